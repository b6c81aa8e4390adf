#include "tools/hactl/host/check_rights.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <functional>
#include <optional>
#include <string>

#include "common/config/command_words.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/process_stat.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"

namespace hb::hactl {

namespace {

constexpr Duration kRightsPatience = 2s;  // the path may be on a mount that hangs

bool is_denied_access(const std::string& path, int mode) {
    return ::access(path.c_str(), mode) != 0 && errno == EACCES;
}

// The kernel reads a binary itself, but an interpreter has to be able to read its script.
bool is_script_file(const std::string& path) {
    std::ifstream file(path);
    return file.get() == '#' && file.get() == '!';
}

struct NeededRight {
    std::string what;  // "execute /etc/ha.d/check"
    std::function<bool()> is_denied;
};

std::optional<NeededRight> right_needed_by(const config::HealthCheck& check) {
    if (check.runs_program()) {
        const std::string path = config::first_program(check.target);
        if (::access(path.c_str(), X_OK) != 0) return std::nullopt;  // check_system() has said so
        const int mode = is_script_file(path) ? X_OK | R_OK : X_OK;
        return NeededRight{"execute " + path, [=] { return is_denied_access(path, mode); }};
    }
    if (check.kind == config::CheckKind::kFile) {
        const std::string path = config::unquoted(check.target);
        return NeededRight{"access " + path, [=] { return is_denied_access(path, F_OK); }};
    }
    // A named user sees its own processes, and those may be the ones that are meant.
    if (check.kind == config::CheckKind::kProcess && check.user.empty())
        return NeededRight{"see the processes of other users (/proc is mounted with hidepid)",
                           runtime::hides_processes};
    return std::nullopt;
}

bool is_denied_to(runtime::EventLoop& loop, runtime::ChildSpec checker, const NeededRight& right) {
    constexpr int kDenied = 1;
    checker.private_text.clear();
    checker.death_signal = SIGKILL;
    checker.function = [&right] { return right.is_denied() ? kDenied : 0; };
    std::optional<bool> is_denied;
    runtime::Timer patience(loop, [&]() noexcept { is_denied = false; });
    patience.arm(runtime::now() + kRightsPatience);
    const auto child = runtime::ChildProcess::start(
        loop, checker, {.on_exit = [&](const runtime::ExitStatus& end) noexcept {
            is_denied = !end.signalled && end.code == kDenied;
        }});
    while (child && !is_denied)
        loop.wait();
    return is_denied.value_or(false);
}

}  // namespace

void check_rights_of_checks(const config::Settings& settings, config::Diagnostics& diagnostics) {
    if (settings.health.empty() || ::geteuid() != 0) return;
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) return;
    runtime::EventLoop loop;
    for (const config::HealthCheck& check : settings.health) {
        const auto right = right_needed_by(check);
        const auto checker = skeleton::checker_of(check.user, {}, "hb-health", *accounts);
        if (!right || !checker || !is_denied_to(loop, *checker, *right)) continue;
        config::HealthCheck as_root = check;
        as_root.user = "root";
        diagnostics.warning(
            check.position,
            fmt::format("this health check can never pass, because the user {} cannot {}. Grant "
                        "this access, or run the check as root by changing the line to: {}",
                        check.user.empty() ? skeleton::kSuiteUser : check.user, right->what,
                        suggested_line(as_root)));
    }
}

}  // namespace hb::hactl
