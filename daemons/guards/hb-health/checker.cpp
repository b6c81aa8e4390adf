#include "daemons/guards/hb-health/checker.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>

#include <map>
#include <utility>

#include "common/config/parser.hpp"
#include "common/ipc/health_checker.hpp"
#include "common/runtime/channel.hpp"
#include "daemons/guards/hb-health/host_checks.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"
#include "daemons/lib/skeleton/line_command.hpp"
#include "proto/codec.hpp"

namespace hb::health {

int run_checker() {
    ::signal(SIGPIPE, SIG_IGN);
    ::prctl(PR_SET_NAME, "hb-health");  // hb-master starts it by a descriptor of its file
    const auto given = skeleton::read_lines();
    if (!given) {
        fmt::print(stderr, "hb-health: {}\n", given.error().text);
        return 1;
    }
    std::map<std::string, config::HealthCheck, std::less<>> mine;
    for (const std::string& line : given->lines) {
        config::Parsed parsed = config::parse_ha_cf("health " + line);
        for (config::HealthCheck& check : parsed.settings.health) {
            check.secrets = given->secrets;
            mine.emplace(line, std::move(check));
        }
    }
    runtime::EventLoop loop;
    HostChecks checks(loop);
    for (const auto& [line, check] : mine)
        checks.prepare(check);
    std::unique_ptr<runtime::Channel> channel;
    const auto answer = [&channel](const ipc::CheckMade& made) {
        channel->send(proto::encode(ipc::CheckerToHealth(made)));
    };
    const auto hear = [&](std::string_view bytes) {
        const auto message = proto::decode<ipc::HealthToChecker>(bytes);
        if (!message) return loop.stop();
        const auto& [id, line] = std::get<ipc::MakeCheck>(*message);
        const auto check = mine.find(line);
        if (check == mine.end())
            return answer(
                {id,
                 "it is new or has changed, and the process that runs the checks has not loaded it",
                 false});
        checks.start(check->second, [id, answer](const CheckResult& result) {
            answer({id, result.problem, result.is_known, result.output, result.http_status,
                    result.stall});
        });
    };
    channel = std::make_unique<runtime::Channel>(
        loop, runtime::UniqueFd(skeleton::kCheckerFd),
        runtime::Channel::Callbacks{
            .on_message = [&](std::string_view bytes,
                              const std::vector<runtime::UniqueFd>&) noexcept { hear(bytes); },
            .on_closed = [&](runtime::CloseReason) noexcept { loop.stop(); }});
    loop.run();
    return 0;
}

}  // namespace hb::health
