// The server processes of an instance: finding, starting, signalling and stopping them.
//
// The driver starts a server only as a standby. It trusts only a server that it has started itself,
// and keeps a note about that one, which becomes void when the server ends.
#pragma once

#include <optional>
#include <string>

#include "daemons/agents/hb-postgresql/connection.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"
#include "daemons/agents/hb-postgresql/programs.hpp"

namespace hb::postgresql {

// A word for one life of a process; it is empty if the process is gone.
[[nodiscard]] std::string process_identity(int pid);
// The processes of all servers of this user.
[[nodiscard]] std::vector<int> server_processes();

struct ServerNote {
    std::string token;          // of the promotion, once that is complete
    bool commits_wait = false;  // the server is known to hold commits back for its standby name
    std::string limits;         // the options that raised the shared limits
    std::uint64_t log_start = 0;
};

enum class Purpose {
    kReplica,
    kPromotion,  // may take no connections before it is promoted
    kTrial,      // logs where the driver can read it
};

enum class Stop { kClean, kNow };

enum class Child { kOther, kArchiver, kSession, kStartup, kCheckpointer };
// The processes of a server are told apart by their titles, which needs no connection.
[[nodiscard]] Child kind_of_process(int pid);

class Server {
  public:
    explicit Server(const Instance& instance) : instance_(instance) {}

    // Returns nothing for a stale postmaster.pid, even if another process has its number now.
    [[nodiscard]] std::optional<PidFile> find() const;
    [[nodiscard]] bool is_primary() const;
    [[nodiscard]] bool is_own_primary() const;  // the driver has promoted it
    // The driver has started it as a replica, and has not begun to promote it.
    [[nodiscard]] bool is_own_replica() const;
    // A standby pauses when its primary raises a shared limit, until it is started with that limit.
    [[nodiscard]] bool needs_higher_limits() const;

    // A word for this life of the server; it is empty if none runs.
    [[nodiscard]] std::string identity() const;
    // A package has replaced them, so the libraries that the server loads may not fit any more.
    [[nodiscard]] bool has_old_programs() const;
    [[nodiscard]] std::vector<int> processes() const;
    [[nodiscard]] std::vector<int> children(Child kind) const;

    // The data has run as a primary that the driver did not start.
    [[nodiscard]] bool ran_outside() const;
    // Says why the data must be neither started nor replaced unasked; empty if it may.
    [[nodiscard]] std::string why_held() const;

    [[nodiscard]] std::optional<ServerNote> note() const;
    void keep(const ServerNote& note) const;
    // The note about a server that has ended because one of its processes died. Without the
    // driver's settings it would have restarted. Returns nothing if anybody has stopped it.
    [[nodiscard]] std::optional<ServerNote> note_of_crash() const;
    void forget_crash() const;

    // Stops what runs, and returns when the new server takes signals.
    void restart(Purpose purpose, const Part& part = {}) const;
    // Starts a server on the files as they are. Returns where its output begins in the log.
    [[nodiscard]] std::uint64_t start(const Words& options) const;
    // As start(), but makes sure that the server has read the driver's settings.
    [[nodiscard]] std::uint64_t start_configured(const Words& options) const;
    // Returns false if the server keeps waiting for WAL that it needs before it can open.
    [[nodiscard]] bool await_open() const;
    void stop(Stop how) const;
    void signal(int number) const;
    // Recovers the stopped database without clients, and leaves it cleanly shut down.
    void recover_alone() const;

    // While the database postgres is missing, template1 takes its place.
    [[nodiscard]] Connection connect(Milliseconds limit, const std::string& name = "ha-suite",
                                     const std::string& database = "postgres",
                                     const Settings& more = {}) const;
    // Throws, with the reason from the log, if the server has ended.
    PidFile require_running() const;
    // The server's last error, and the name of its log.
    [[nodiscard]] std::string complaint() const;
    [[nodiscard]] Path current_log() const;
    [[nodiscard]] Words environment() const;

  private:
    [[nodiscard]] bool runs_here(int pid, bool if_hidden) const;
    [[nodiscard]] Words command() const;
    [[nodiscard]] Words raised_limits() const;
    [[nodiscard]] std::string end_of_log() const;
    void remove_stale_locks() const;
    void shut_down(const std::function<bool()>& has_ended) const;

    const Instance& instance_;
};

}  // namespace hb::postgresql
