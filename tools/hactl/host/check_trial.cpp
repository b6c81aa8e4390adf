#include "tools/hactl/host/check_trial.hpp"

#include <signal.h>
#include <unistd.h>

#include <optional>
#include <utility>

#include "common/runtime/privileges.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"

namespace hb::hactl {

CheckTrial::CheckTrial(runtime::EventLoop& loop, const std::string& program,
                       const std::string& user, const std::vector<config::HealthCheck>& checks)
    : loop_(loop), link_(loop) {
    if (program.empty()) return;
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    const bool is_root = ::geteuid() == 0;
    auto start =
        skeleton::checker_of(user, checks, program, accounts.value_or(skeleton::Accounts{}));
    auto channel = runtime::make_channel_pair();
    if (!start || !channel || (is_root && !accounts)) return;
    if (!is_root) start->identity.reset();
    start->fds = {{channel->second.get(), skeleton::kCheckerFd}};
    start->death_signal = SIGKILL;
    auto process = runtime::ChildProcess::start(
        loop, *start, {.on_exit = [](const runtime::ExitStatus&) noexcept {}});
    if (!process) return;
    process_ = std::move(*process);
    link_.use(std::move(channel->first));
    // To start a process takes longer than most checks. It answers what it does not know at once.
    make({.kind = config::CheckKind::kFile});
}

health::CheckResult CheckTrial::make(const config::HealthCheck& check) {
    std::optional<health::CheckResult> made;
    link_.start(check, [&made](const health::CheckResult& result) { made = result; });
    while (!made)
        loop_.wait();
    return *made;
}

}  // namespace hb::hactl
