// Matchers for the lines of `hactl health test`. `name` is the check's name, or the end of it, and
// `why` is the beginning of the reason.
#pragma once

#include <gmock/gmock.h>

#include <string>
#include <string_view>

namespace hb::lab {

inline std::string escaped_for_regex(std::string_view text) {
    std::string escaped;
    for (const char c : text) {
        if (std::string_view(R"(\.[()*+?{|^$)").contains(c)) escaped += '\\';
        escaped += c;
    }
    return escaped;
}

inline auto has_health_result(std::string_view name, const std::string& result_regex) {
    return ::testing::ContainsRegex(escaped_for_regex(name) + R"(' \(line [0-9]+ of ha\.cf\) )" +
                                    result_regex);
}

inline auto has_passed_check(std::string_view name) {
    return has_health_result(name, "passed in [0-9.]+ ms");
}

inline auto has_failed_check(std::string_view name, std::string_view why = {}) {
    return has_health_result(name, "failed after [0-9.]+ ms: " + escaped_for_regex(why));
}

}  // namespace hb::lab
