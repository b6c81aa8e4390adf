#include "daemons/lib/skeleton/checker_start.hpp"

#include "daemons/lib/skeleton/line_command.hpp"

namespace hb::skeleton {

std::optional<runtime::ChildSpec> checker_of(const std::string& user,
                                             const std::vector<config::HealthCheck>& checks,
                                             const std::string& program, const Accounts& accounts) {
    const auto login = user.empty() ? std::nullopt : runtime::login_of(user);
    if (!user.empty() && !login) return std::nullopt;
    const Role role = login ? Role::kCheckOfUser : Role::kCheck;
    PrivateLines own;
    for (const config::HealthCheck& check : checks) {
        if (check.user != user) continue;
        own.lines.push_back(line_of(check));
        own.secrets.insert(check.secrets.begin(), check.secrets.end());
    }
    runtime::ChildSpec start{.argv = {program, kCheckerOption},
                             .identity = identity_of(role, accounts, login),
                             .capture_output = false,
                             .inherit_output = true,
                             .is_ordinary = true,
                             .is_confined = row_of(role).is_confined};
    give_lines(own, start);
    return start;
}

}  // namespace hb::skeleton
