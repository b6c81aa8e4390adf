// hb-health: checks whether the services of groups work on this node, whether it has the group or
// not. A program file of its own: no other program of the suite needs libcurl.
#include <fmt/format.h>

#include <exception>
#include <map>
#include <string_view>

#include "daemons/guards/hb-health/checker.hpp"
#include "daemons/guards/hb-health/health_daemon.hpp"
#include "daemons/guards/hb-health/host_checks.hpp"
#include "daemons/lib/shared/checker_link.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::health {
namespace {

// Those of hacluster are made here, all others by a process of their user.
class AllChecks final : public Checks {
  public:
    AllChecks(skeleton::Process& process, const config::Settings& settings)
        : process_(process), own_(process.loop()) {
        for (const config::HealthCheck& check : settings.health)
            if (check.user.empty()) own_.prepare(check);
    }
    void start(const config::HealthCheck& check, Done done) override {
        Checks& made_by = check.user.empty() ? static_cast<Checks&>(own_) : link(check.user);
        made_by.start(check, std::move(done));
    }
    void connect(const std::string& user, runtime::UniqueFd channel) override {
        link(user).use(std::move(channel));
    }

  private:
    CheckerLink& link(const std::string& user) {
        const auto on_silent = [this, user] { process_.tell_master(ipc::CheckerSilent{user}); };
        return links_.try_emplace(user, process_.loop(), on_silent).first->second;
    }

    skeleton::Process& process_;
    HostChecks own_;
    std::map<std::string, CheckerLink> links_;
};

int run(int argc, char** argv) {
    if (argc > 1 && std::string_view(argv[1]) == skeleton::kCheckerOption) return run_checker();
    return skeleton::daemon_main(argc, argv,
                                 {.program = ipc::Program::kHealth,
                                  .make = [](skeleton::Process& process, const ipc::Setup& setup) {
                                      return std::make_unique<HealthDaemon>(
                                          process, setup,
                                          std::make_unique<AllChecks>(process, setup.settings));
                                  }});
}

}  // namespace
}  // namespace hb::health

int main(int argc, char** argv) {
    try {
        return hb::health::run(argc, argv);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-health: {}\n", problem.what());
        return 1;
    }
}
