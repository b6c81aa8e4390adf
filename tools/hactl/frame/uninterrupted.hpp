// Keeps Ctrl-C and a broken ssh session from ending hactl between steps that belong together.
#pragma once

#include <csignal>
#include <map>
#include <tuple>

namespace hb::hactl {

[[nodiscard]] auto uninterrupted(const auto& steps) {
    std::map<int, void (*)(int)> before;
    for (const int signal : {SIGINT, SIGHUP, SIGTERM})
        before[signal] = std::signal(signal, SIG_IGN);
    auto result = steps();
    for (const auto& [signal, handler] : before)
        std::ignore = std::signal(signal, handler);
    return result;
}

}  // namespace hb::hactl
