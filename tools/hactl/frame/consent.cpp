#include "tools/hactl/frame/consent.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>

namespace hb::hactl {

control::Outcome<void> ask_admin(bool is_sure) {
    using control::ExitCode;
    if (is_sure) return {};
    if (::isatty(STDIN_FILENO) != 1)
        return std::unexpected(control::Trouble{ExitCode::kRefused,
                                                "nothing was changed, because this command needs "
                                                "your confirmation; run it again with --yes"});
    std::fflush(stdout);
    fmt::print(stderr, "Type yes to continue: ");
    std::string answer;
    std::getline(std::cin, answer);
    if (answer == "yes") return {};
    return std::unexpected(control::Trouble{ExitCode::kRefused, "nothing was changed"});
}

bool has_terminal() {
    return ::isatty(STDIN_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1;
}

}  // namespace hb::hactl
