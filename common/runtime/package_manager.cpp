#include "common/runtime/package_manager.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::runtime {

static std::set<std::string> verified_among(const std::set<std::string>& paths) {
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

// The scripts of packages copy files such as /usr/share/memcached/memcached.conf.default, by
// themselves or with ucf, and the package manager does not know the copies.
static void add_copies_of_templates(const std::set<std::string>& paths,
                                    std::set<std::string>& untouched) {
    namespace fs = std::filesystem;
    constexpr int kDeepest = 2;
    std::multimap<fs::path, std::string> by_name;
    for (const std::string& path : paths)
        if (!untouched.contains(path)) by_name.emplace(fs::path(path).filename(), path);
    if (by_name.empty()) return;
    std::error_code error;
    for (fs::recursive_directory_iterator at("/usr/share", error); !error && at != end(at);
         at.increment(error)) {
        if (at.depth() == kDeepest) at.disable_recursion_pending();
        for (const fs::path& name : {at->path().filename(), at->path().stem()})
            for (auto [copy, last] = by_name.equal_range(name); copy != last; ++copy)
                if (const auto text = read_state_file(at->path());
                    text && *text && !fs::equivalent(at->path(), copy->second, error) &&
                    text == read_state_file(copy->second))
                    untouched.insert(copy->second);
    }
}

std::set<std::string> untouched_among(const std::set<std::string>& paths) {
    if (paths.empty()) return {};
    std::set<std::string> untouched = verified_among(paths);
    add_copies_of_templates(paths, untouched);
    return untouched;
}

}  // namespace hb::runtime
