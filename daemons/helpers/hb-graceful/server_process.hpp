// ServerProcess: the main process of nginx or HAProxy, and its workers, as /proc shows them. It is
// signalled directly, because systemd refuses a reload during a shutdown.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <utility>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/config/web_servers.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::graceful {

class ServerProcess {
  public:
    // Fails unless the unit's main process is that server itself. The signal could end any other
    // program, such as a shell or the client of a container engine.
    [[nodiscard]] static Result<ServerProcess> find(const std::string& unit,
                                                    const config::KnownProgram& server);

    using Workers = std::set<std::pair<MonoTime, pid_t>>;  // by the time of their start
    [[nodiscard]] Workers workers() const;
    // When it last read its files with success, whoever has asked for that.
    [[nodiscard]] Result<MonoTime> loaded() const;
    // Fails if a reload might lose what an admin has told the running server.
    [[nodiscard]] Result<void> expect_nothing_set_by_hand() const;
    // Succeeds when there is a worker beside the `old` ones. If there is one already, another
    // reload has done the work, and no signal is sent.
    [[nodiscard]] Result<void> replace(const Workers& old) const;

  private:
    ServerProcess(const config::KnownProgram& server, pid_t pid, runtime::UniqueFd handle)
        : server_(&server), pid_(pid), handle_(std::move(handle)) {}

    const config::KnownProgram* server_;
    pid_t pid_;
    runtime::UniqueFd handle_;  // the number may be given to another process
};

}  // namespace hb::graceful
