#include "common/config/host/script_facts.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "common/base/text.hpp"
#include "common/config/host/interpreter.hpp"

namespace hb::config {

namespace {

constexpr std::size_t kTextBytes = 65536;
constexpr const char* kLsbFunctions = "/lib/lsb/init-functions";

// Calls `each` with every line, without blanks around it and without a comment line's text.
template <typename F>
void for_lines(std::string_view text, F&& each) {
    while (!text.empty()) {
        const std::string_view line = take_until(text, '\n');
        const std::size_t begin = line.find_first_not_of(" \t");
        if (begin != std::string_view::npos && line[begin] != '#') each(line.substr(begin), begin);
    }
}

// $1, ${2}, $@, "$*"; not $0, which is no argument.
bool has_argument(std::string_view line) {
    for (std::size_t at = line.find('$'); at != std::string_view::npos;
         at = line.find('$', at + 1)) {
        std::string_view rest = line.substr(at + 1);
        if (rest.starts_with('{')) rest.remove_prefix(1);
        if (!rest.empty() &&
            std::string_view("123456789@*").find(rest[0]) != std::string_view::npos)
            return true;
    }
    return false;
}

// Looks at its arguments, and does nothing with them.
bool is_condition(std::string_view line) {
    constexpr auto kWords =
        std::to_array<std::string_view>({"case ", "if ", "elif ", "[ ", "[[ ", "test ", "while "});
    return std::ranges::any_of(kWords, [&](std::string_view w) { return line.starts_with(w); });
}

std::string name_of_script(const std::string& path) {
    return path.substr(path.rfind('/') + 1);
}

}  // namespace

bool is_init_script(const FoundAgent& script, const AgentDirectories& directories) {
    return script.path.starts_with(directories.init_d + "/");
}

bool knows_status(std::string_view text) {
    // The functions of LSB may answer in the script's place, by the unit of its name.
    for (const std::string_view knowing : {"status", kLsbFunctions})
        if (!text.starts_with("#!") || text.find(knowing) != std::string_view::npos) return true;
    bool does_something = false;
    bool hands_on = false;
    for_lines(text, [&](std::string_view line, std::size_t) {
        does_something = true;
        hands_on = hands_on || (has_argument(line) && !is_condition(line));
    });
    return hands_on || !does_something;
}

bool is_heartbeat_wrapper(std::string_view text) {
    return text.find("ra_execocf") != std::string_view::npos;
}

bool needs_resource_agents(std::string_view text) {
    bool needs = is_heartbeat_wrapper(text);
    for_lines(text, [&](std::string_view line, std::size_t) {
        if (!line.starts_with(". ") && !line.starts_with("source ")) return;
        needs = needs || line.contains("shellfuncs") || line.contains("HA_FUNCS");
    });
    return needs;
}

std::vector<std::string> files_read(std::string_view text) {
    std::vector<std::string> files;
    for_lines(text, [&](std::string_view line, std::size_t indent) {
        if (indent > 0 || !(line.starts_with(". /") || line.starts_with("source /"))) return;
        const std::string_view file = line.substr(line.find('/'));
        const std::string_view word = file.substr(0, file.find_first_of(" \t;&|"));
        if (word.find_first_of("$*?`\"'") == std::string_view::npos) files.emplace_back(word);
    });
    return files;
}

bool starts_by_su(std::string_view text) {
    constexpr std::string_view kBeforeCommand = " \t;&|(`\"'=";
    bool starts = false;
    for_lines(text, [&](std::string_view line, std::size_t) {
        if (line.find("test -") != std::string_view::npos) return;  // asks what a user may do
        for (std::size_t at = line.find("su "); at != std::string_view::npos;
             at = line.find("su ", at + 1)) {
            const bool is_command = at == 0 || kBeforeCommand.contains(line[at - 1]);
            const std::string_view rest = line.substr(at + 3);
            starts = starts || (is_command && rest.find_first_of("-$") != std::string_view::npos);
        }
    });
    return starts;
}

std::string script_text(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    std::string text(kTextBytes, '\0');
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(in.gcount()));
    return text;
}

std::string why_idle(const FoundAgent& script, const AgentDirectories& directories) {
    if (!is_init_script(script, directories)) return {};
    if (::access(directories.systemd_runs.c_str(), F_OK) != 0) return {};
    const auto unit = find_unit(name_of_script(script.path), directories);
    if (!unit || !unit->is_masked) return {};
    if (script_text(script.path).find(kLsbFunctions) == std::string::npos) return {};
    return fmt::format("unit {0} is masked, so {1} does nothing: run 'systemctl unmask {0}'",
                       unit->name, script.path);
}

std::vector<std::string> script_warnings(const FoundAgent& script,
                                         const AgentDirectories& directories) {
    std::vector<std::string> warnings;
    const std::string text = script_text(script.path);
    if (const std::string idle = why_idle(script, directories); !idle.empty())
        warnings.push_back(idle);
    if (const std::string problem = interpreter_of(script.path).problem; !problem.empty())
        warnings.push_back(fmt::format("{} cannot run on this host: {}", script.path, problem));
    if (!knows_status(text))
        warnings.push_back(fmt::format(
            "{} has no 'status' action, so ha-suite cannot monitor it. 'hactl status' will report "
            "this as a problem. To hide that report, set 'monitor off' for this resource in ha.cf",
            script.path));
    for (const std::string& file : files_read(text))
        if (::access(file.c_str(), R_OK) != 0)
            warnings.push_back(fmt::format("the script {} needs the file {}, which is missing",
                                           script.path, file));
    return warnings;
}

}  // namespace hb::config
