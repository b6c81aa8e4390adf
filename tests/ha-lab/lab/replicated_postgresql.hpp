// A replicated PostgreSQL in a cluster of the lab: a copy on each node's own disk, the witness or
// the fence devices that decide a failover, clients that write all the time, and their judge.
//
// A wait that does not end throws WaitError; a broken promise throws LabError.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/ha-lab/lab/bmc.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/commit_writers.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::lab {

// Says who speaks for a node that is silent.
enum class Arbiter : std::uint8_t { kNone, kWitness, kFencing, kThirdNode };

class ReplicatedPostgresql {
  public:
    static constexpr const char* kGroup = "db";
    static constexpr const char* kDisk = "/var/lib/database";
    static constexpr const char* kData = "/var/lib/database/data";
    static constexpr const char* kDriverFiles = "/var/lib/database/data.ha-suite";
    // A rebuild runs a dozen programs, on a machine that may be busy.
    static constexpr Duration kGenerous = 180s;

    // Returns the directory of PostgreSQL's programs; it is empty if none is installed.
    [[nodiscard]] static std::string programs();
    // Returns why this machine cannot have one, or nothing.
    [[nodiscard]] static std::string cannot_run(Arbiter arbiter);
    // `options` follow the resource: "::copies=2".
    [[nodiscard]] static ClusterConfig config(Arbiter arbiter, const std::string& options = {});

    // The cluster has config(arbiter). Nothing is made or started yet.
    ReplicatedPostgresql(Cluster& cluster, Arbiter arbiter);

    // --- the beginning
    // Makes a stopped database, and runs `sql` in it. `settings` are lines of postgresql.conf.
    void make_database(unsigned node, const std::string& sql = CommitWriters::kTable,
                       const std::string& settings = {});
    void start_writers(CommitWriters::Pace pace = {});
    // Starts the suite, the witness and the writers, and waits until the database is whole.
    void start(CommitWriters::Pace pace = {});

    // --- its parts
    [[nodiscard]] Cluster& cluster() { return cluster_; }
    [[nodiscard]] WitnessHost& witness() { return *witness_; }
    [[nodiscard]] CommitWriters& writers() { return *writers_; }
    // Switches a node on, also for its fence device. The suite is not started.
    void power_on(unsigned node);
    // Runs commands in a node, which must succeed; returns their output.
    std::string shell(unsigned node, const std::string& commands);
    // Asks the server of a node from that node itself; returns the first column.
    std::vector<std::string> sql(unsigned node, const std::string& text);

    // --- the status; null while the node does not answer
    [[nodiscard]] nlohmann::json data(unsigned asked);
    [[nodiscard]] nlohmann::json copy(unsigned asked, unsigned about);
    // Returns the other members of the in-sync set, if the node says that it is the primary.
    [[nodiscard]] std::optional<std::vector<unsigned>> replicas_of(unsigned primary);
    // Returns the problems and the group's reason, as the node words them.
    [[nodiscard]] std::string complaints(unsigned asked);

    struct Pair {
        unsigned primary = 0;
        unsigned replica = 0;
    };
    // Whole: all nodes run and agree on two copies in sync, and the failover is as good as the
    // arbiter allows.
    [[nodiscard]] std::optional<Pair> whole();

    // --- waits, during which the fence devices do what they are told
    void wait(const std::string& what, const std::function<bool()>& holds);
    void pass(Duration time);
    // Waits until a commit that began after this call is acknowledged through the group's address;
    // returns its node.
    unsigned wait_writes();
    Pair wait_whole();
    void wait_complaint(unsigned asked, const std::string& text);

    // --- the judge
    // No two primaries have acknowledged at once, and the node has every acknowledged commit.
    void judge(unsigned primary);
    // Waits until the database is whole, and judges both copies.
    Pair judge_whole();
    // The commits that were acknowledged between `time` and now may be lost: an admin chose so.
    void give_up_commits_since(LabTime time);

    // Tells all that helps to understand a failure.
    [[nodiscard]] std::string story();

  private:
    void serve_fence_devices();
    [[nodiscard]] bool agrees(unsigned asked, Pair pair);
    [[nodiscard]] AcknowledgedCommits promised() const;
    [[nodiscard]] std::vector<long> numbers_on(unsigned node);
    [[nodiscard]] std::string told(const AcknowledgedCommit& commit);

    Cluster& cluster_;
    const Arbiter arbiter_;
    std::unique_ptr<WitnessHost> witness_;
    std::map<unsigned, std::unique_ptr<Bmc>> fence_devices_;
    std::vector<std::pair<LabTime, LabTime>> given_up_;
    nlohmann::json whole_record_;
    LabTime whole_since_;
    std::unique_ptr<CommitWriters> writers_;
};

}  // namespace hb::lab
