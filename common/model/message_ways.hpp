// The words with which hb-message can be started. hb-message and `hactl check` both need them.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace hb {

inline constexpr std::string_view kMessageWays =
    "'mail ADDRESS', 'webhook URL', 'ntfy URL' or 'nagios HOST SERVICE COMMAND_FILE'";

inline constexpr char kSendmail[] = "/usr/sbin/sendmail";
inline constexpr char kCurl[] = "/usr/bin/curl";

[[nodiscard]] inline bool is_message_way(std::span<const std::string> words) {
    if (words.size() == 4) return words[0] == "nagios";
    return words.size() == 2 && (words[0] == "mail" || words[0] == "webhook" || words[0] == "ntfy");
}

}  // namespace hb
