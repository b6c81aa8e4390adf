#include "tools/keepalived/check_command.hpp"

#include <algorithm>
#include <optional>
#include <regex>

#include "common/base/ip_address.hpp"
#include "common/base/text.hpp"
#include "common/config/command_words.hpp"
#include "tools/keepalived/conf_tree.hpp"

namespace hb::keepalived {

namespace {

constexpr std::size_t kLongest = 1000;  // a regular expression needs stack for each letter

// `command` is quoted_command() of the words. A program of the same name in another directory may
// be anything.
std::optional<HealthTarget> built_in_for(const std::string& command, const CheckScript& script) {
    const auto form = [](const char* pattern) {
        return std::regex(std::string("'?(?:(?:/usr)?/s?bin/)?") + pattern);
    };
    // The kernel keeps 15 letters of a name, and pgrep takes a pattern.
    static const std::regex kKillall = form(R"(killall (?:-q )?-0 (\w[\w.-]{0,13}))");
    static const std::regex kPgrep = form(R"(pgrep (?:-x|--exact) (\w[\w-]{0,13}))");
    static const std::regex kUnit = form(
        R"(systemctl(?: -q| --quiet)* is-active(?: -q| --quiet)* (\w[\w@.:-]*)(?: -q| --quiet)*)");
    static const std::regex kBash = form(R"(bash -c '< ?/dev/tcp/([\d.]+)/([1-9]\d*)')");
    static const std::regex kNetcat =
        form(R"(nc (?:-w ?(\d{1,6}) )?-[vn]*z[vn]* (?:-w ?(\d{1,6}) )?([\d.]+) ([1-9]\d*))");
    static const std::regex kExists = form(R"((?:test -e (/\S+)|\[' -e (/\S+) '\]'))");

    std::smatch found;
    const auto is = [&](const std::regex& one) { return std::regex_match(command, found, one); };
    // Only root may signal the processes of all users.
    if ((script.is_root && is(kKillall)) || is(kPgrep)) return HealthTarget{"process", found[1]};
    if (is(kUnit)) return HealthTarget{"unit", found[1]};
    if (is(kBash) && IpAddress::parse(found.str(1)))
        return HealthTarget{"tcp", found.format("$1:$2")};
    if (is(kNetcat) && IpAddress::parse(found.str(3))) {
        const auto waits_enough = [&](std::size_t option) {
            return !found[option].matched || std::stod(found[option]) >= script.timeout;
        };
        if (waits_enough(1) && waits_enough(2)) return HealthTarget{"tcp", found.format("$3:$4")};
    }
    if (is(kExists)) return HealthTarget{"file", found.format("$1$2")};
    return std::nullopt;
}

// A dollar or a star may be meant as a letter, and is one for keepalived 2.
std::string operator_in(const std::string& command) {
    const std::string sign = config::split_command(command).shell_sign;
    if (sign == "$" && command.contains("$(")) return "$(";
    return sign == "$" || sign == "*" || sign == "~" ? "" : sign;
}

}  // namespace

HealthTarget health_target(const CheckScript& script, const FindProgram& find_program) {
    const std::string& command = script.command;
    if (command.size() > kLongest)
        return {"", "the command is too long. Put it into a script of its own"};
    std::vector<std::string> words = words_in(command);
    if (words.empty()) return {"", "it has no 'script' command"};
    // keepalived 2 still gives this form to a shell.
    const bool is_redirection = command.starts_with('<');
    const std::string sign = is_redirection ? "" : operator_in(command);
    if (is_redirection || !sign.empty()) {
        const bool needs_bash =
            command.contains("/dev/tcp/") || command.contains("[[") || command.contains("&>");
        words = {needs_bash ? "/bin/bash" : "/bin/sh", "-c", command};
    }
    if (const auto built_in = built_in_for(quoted_command(words), script)) return *built_in;
    const std::string program = words.front();
    if (!program.contains('/')) words.front() = find_program(program);
    if (!words.front().starts_with('/'))
        return {"", "there is no program '" + program + "' on this host"};
    const std::string target = quoted_command(words);
    if (const std::string_view why = why_unwritable(target); !why.empty())
        return {"", std::string(why)};
    return {"script", target, sign};
}

std::string quoted_command(const std::vector<std::string>& words) {
    std::string command;
    for (const std::string& word : words)
        command += (command.empty() ? "" : " ") + shell_word(word);
    return command;
}

std::string with_loopback_for(const std::string& address, std::string text) {
    const bool is_v6 = address.contains(':');
    const std::string_view loopback = is_v6 ? "::1" : "127.0.0.1";
    const std::string_view of_addresses = is_v6 ? "0123456789abcdefABCDEF:" : "0123456789.";
    for (std::size_t at = text.find(address); at != std::string::npos;
         at = text.find(address, at + 1)) {
        const std::size_t end = at + address.size();
        if ((at == 0 || !of_addresses.contains(text[at - 1])) &&
            (end == text.size() || !of_addresses.contains(text[end])))
            text.replace(at, address.size(), loopback);
    }
    return text;
}

std::string_view why_unwritable(std::string_view text) {
    if (text.contains('#'))
        return "the command contains '#', which would begin a comment in ha.cf. Put the command "
               "into a script";
    const auto is_control = [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; };
    if (std::ranges::any_of(text, is_control) ||
        config::first_not_utf8(text) != std::string_view::npos)
        return "the command contains control characters or invalid UTF-8, which ha.cf does not "
               "allow. Put the command into a script";
    return {};
}

}  // namespace hb::keepalived
