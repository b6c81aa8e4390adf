#include "common/runtime/package_manager.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"

namespace hb::runtime {

std::set<std::string> untouched_among(const std::set<std::string>& paths) {
    if (paths.empty()) return {};
    const bool is_rpm = uses_dnf();
    std::string said;
    // Both print lines of the form "PACKAGE: PATH".
    if (is_rpm)
        run_program({"rpm", "-qa", "--queryformat", "[%{=NAME}: %{FILENAMES}\n]"}, &said);
    else {
        std::vector<std::string> search = {"dpkg-query", "--search"};
        search.append_range(paths);
        run_program(std::move(search), &said);
    }
    std::set<std::string> untouched;
    std::vector<std::string> verify = {is_rpm ? "rpm" : "dpkg", "--verify"};
    for (const std::string_view line : split(said, '\n')) {
        const std::size_t end = line.find(": /");
        if (end == std::string_view::npos || line.find(' ') < end ||
            !paths.contains(std::string(line.substr(end + 2))))
            continue;
        untouched.emplace(line.substr(end + 2));
        if (!std::ranges::contains(verify, line.substr(0, end)))
            verify.emplace_back(line.substr(0, end));
    }
    said.clear();
    // rpm's exit code counts the packages with changes.
    if (untouched.empty() || run_program(std::move(verify), &said) >= (is_rpm ? kNotStarted : 1))
        return {};
    for (const std::string_view line : split(said, '\n'))
        if (const std::size_t at = line.find(" /"); at != std::string_view::npos)
            untouched.erase(std::string(line.substr(at + 1)));
    return untouched;
}

}  // namespace hb::runtime
