#include "common/config/checks/check_messages.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <span>
#include <string>
#include <vector>

#include "common/config/command_words.hpp"
#include "common/config/role_words.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"
#include "common/model/message_ways.hpp"
#include "common/runtime/package_manager.hpp"

namespace hb::config {

namespace {

using Reasons = std::vector<std::string>;

// Only a misspelt way is quoted: any other word may be a secret.
std::string why_no_message_way(std::span<const std::string> words) {
    constexpr std::array<std::string_view, 4> kWays = {"mail", "webhook", "ntfy", "nagios"};
    const std::string_view meant = words.empty() ? "" : closest(words[0], kWays);
    if (meant.empty() || meant == words[0])
        return fmt::format("its arguments must be {}", kMessageWays);
    return fmt::format("the method '{}' is unknown; did you mean '{}'?", words[0], meant);
}

void check_message_url(const std::string& url, Reasons& reasons) {
    const std::string lower = to_lower(url);
    const std::size_t scheme = lower.find("://");
    // curl takes a URL without a scheme for HTTP.
    const std::size_t host = scheme == std::string::npos ? 0 : scheme + 3;
    if ((host != 0 && !lower.starts_with("http://") && !lower.starts_with("https://")) ||
        host == url.size() || url[host] == '/' || url.contains(' ') ||
        (host == 0 && (lower.starts_with("http:") || lower.starts_with("https:") ||
                       lower.starts_with("http/") || lower.starts_with("https/"))))
        reasons.emplace_back("its URL is not of the form https://HOST/PATH");
}

void check_nagios_words(std::span<const std::string> words, bool has_user, Reasons& reasons) {
    if (words[1].contains(';') || words[2].contains(';'))
        reasons.emplace_back("Nagios does not allow ';' in host or service names");
    const std::string& path = words[3];
    struct stat pipe{};
    if (!path.starts_with('/')) {
        reasons.push_back(fmt::format("the command file [{}] is not an absolute path", path));
    } else if (::stat(path.c_str(), &pipe) != 0) {
        if (errno == ENOENT)
            reasons.push_back(
                fmt::format("the command file [{}] does not exist; Nagios creates it when started "
                            "with check_external_commands=1",
                            path));
    } else if (!S_ISFIFO(pipe.st_mode)) {
        reasons.push_back(fmt::format(
            "the command file [{}] is not a named pipe; remove the file, and restart Nagios",
            path));
    } else if (!has_user && (pipe.st_mode & S_IWOTH) == 0) {
        reasons.push_back(fmt::format(
            "it has no permission to write to [{}]. Run hb-message as the user who owns that file. "
            "For example, if the owner is nagios, begin the line with 'notify nagios'",
            path));
    }
}

}  // namespace

std::string missing_message_program(const NotifyLine& line) {
    const CommandWords command = split_command(line.command, line.secrets);
    if (command.needs_shell() || !command.program().ends_with("/hb-message")) return {};
    const auto words = std::span(command.words).subspan(1);
    if (!is_message_way(words) || words[0] == "nagios") return {};
    const char* const program = words[0] == "mail" ? kSendmail : kCurl;
    return ::access(program, X_OK) == 0 ? "" : program;
}

void check_message_line(const NotifyLine& line, Diagnostics& diagnostics) {
    const CommandWords command = split_command(line.command, line.secrets);
    if (!command.program().ends_with("/hb-message")) return;
    if (command.needs_shell()) {
        if (line.command.contains('|'))
            diagnostics.warning(line.position,
                                "notify: the '|' hides the exit status of hb-message, so failed "
                                "deliveries go unnoticed. Remove the '|' and the rest of the line");
        return;
    }
    const auto words = std::span(command.words).subspan(1);
    Reasons reasons;
    if (!is_message_way(words))
        reasons.push_back(why_no_message_way(words));
    else if (words[0] == "nagios")
        check_nagios_words(words, !line.user.empty(), reasons);
    else if (words[0] != "mail")
        check_message_url(words[1], reasons);
    else if (words[1].contains("://") || words[1].empty() || words[1].ends_with('@') ||
             words[1].starts_with('@'))
        reasons.emplace_back("the mail address must have the form USER or USER@DOMAIN");
    const std::string missing = missing_message_program(line);
    if (missing == kCurl) reasons.push_back(fmt::format("{} is missing; install curl", kCurl));
    if (missing == kSendmail)
        reasons.push_back(fmt::format("{} is missing; install a mail server or the package {}",
                                      kSendmail, runtime::uses_dnf() ? "esmtp" : "msmtp-mta"));
    for (const std::string& reason : reasons)
        diagnostics.warning(line.position,
                            "notify: hb-message cannot send messages, because " + reason);
}

void check_role_line(const NotifyLine& line, const Settings& settings, Diagnostics& diagnostics) {
    const CommandWords command = split_command(line.command);
    if (command.needs_shell() || !command.program().ends_with("/hb-role")) return;
    const auto warn = [&](const std::string& text) {
        diagnostics.warning(line.position, "notify: hb-role " + text);
    };
    const auto scripts = read_role_words(std::span(command.words).subspan(1));
    if (!scripts) return warn("will not run any program. Reason: " + scripts.error().text);
    for (const RoleScript& script : *scripts) {
        const std::string& program = script.argv.front();
        const auto is_its_group = [&](const Group& group) {
            return group.name == script.group || group.label == script.group;
        };
        if (std::ranges::none_of(settings.groups, is_its_group))
            warn(fmt::format("will never run {}, because haresources has no group '{}'", program,
                             script.group));
        if (!script.node.empty() && !std::ranges::contains(settings.nodes, script.node))
            warn(fmt::format("will never run {}, because ha.cf has no node '{}'", program,
                             script.node));
        // The program of another node need not be installed here.
        if (script.node.empty() && ::access(program.c_str(), X_OK) != 0)
            warn(fmt::format("cannot run {}, because that file is not executable", program));
    }
}

}  // namespace hb::config
