#include "common/config/host/interpreter.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string_view>
#include <vector>

#include "common/base/text.hpp"
#include "common/config/host/script_environment.hpp"

namespace hb::config {
namespace {

constexpr std::size_t kFirstLineBytes = 256;  // the kernel reads no more

std::string first_line(const std::string& script) {
    std::ifstream in(script, std::ios::binary);
    std::string line(kFirstLineBytes, '\0');
    in.read(line.data(), static_cast<std::streamsize>(line.size()));
    line.resize(static_cast<std::size_t>(in.gcount()));
    return line.substr(0, line.find('\n'));
}

std::vector<std::string> words_of(std::string_view line) {
    std::vector<std::string> words;
    while (true) {
        line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
        if (line.empty()) return words;
        words.emplace_back(line.substr(0, line.find_first_of(" \t")));
        line.remove_prefix(words.back().size());
    }
}

bool is_in_path(const std::string& program) {
    for (std::string_view path = kScriptPath; !path.empty();) {
        const std::string_view directory = take_until(path, ':');
        if (::access(fmt::format("{}/{}", directory, program).c_str(), X_OK) == 0) return true;
    }
    return false;
}

}  // namespace

Interpreter interpreter_of(const std::string& script) {
    if (::access(script.c_str(), X_OK) != 0) return {.problem = std::strerror(errno)};
    const std::string line = first_line(script);
    if (!line.starts_with("#!"))
        return {.is_shell = !line.starts_with("\x7f"
                                              "ELF")};
    if (line.ends_with('\r'))
        return {.problem =
                    "it has Windows (CRLF) line endings, which break the #! line. Convert the file "
                    "with sed -i 's/\\r$//'"};
    const std::vector<std::string> words = words_of(std::string_view(line).substr(2));
    if (words.empty()) return {.is_shell = true};
    if (::access(words[0].c_str(), X_OK) != 0)
        return {.problem = fmt::format("its interpreter {} is missing", words[0])};
    const bool asks_env = words[0].ends_with("/env") && words.size() > 1 &&
                          !words[1].starts_with('-') && !words[1].contains('=');
    if (asks_env && !is_in_path(words[1]))
        return {.problem = fmt::format("its interpreter {} is missing", words[1])};
    return {};
}

}  // namespace hb::config
