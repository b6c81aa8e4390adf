#include "daemons/reporters/hb-message/delivery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/model/message_ways.hpp"
#include "common/runtime/private_words.hpp"

namespace hb::message {

namespace {

// A header and a command of Nagios are one line.
std::string one_line(std::string text) {
    std::ranges::replace_if(text, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    return text;
}

// RFC 2047: a mail header is ASCII. Other text becomes encoded words of at most 75 characters.
std::string header_text(const std::string& text) {
    if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) return text;
    constexpr std::size_t kMost = 45;
    std::string result, word;
    for (const char c : text) {
        const bool begins_character = (static_cast<unsigned char>(c) & 0xC0) != 0x80;
        if (begins_character && word.size() > kMost) {
            result += fmt::format("=?UTF-8?Q?{}?=\n ", word);
            word.clear();
        }
        word += fmt::format("={:02X}", static_cast<unsigned char>(c));
    }
    return result + fmt::format("=?UTF-8?Q?{}?=", word);
}

// Slack and Mattermost would take <!channel> in the output of a check for a mention.
std::string chat_text(std::string_view text) {
    std::string result;
    for (const char c : text)
        result += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
    return result;
}

// ntfy makes an attachment of a body of 4096 bytes or more, which most servers refuse. The events,
// which an empty line ends, go first, from the oldest on. Then the last problems go.
std::string ntfy_text(std::string_view body) {
    constexpr std::size_t kMost = 4095;
    constexpr std::string_view kCut = "This alert is shortened. For more, run 'hactl status'.\n";
    if (body.size() <= kMost) return std::string(body);
    const std::size_t room = kMost - kCut.size();
    while (body.size() > room && !body.starts_with('\n'))
        std::ignore = take_until(body, '\n');
    if (body.size() > room) body = body.substr(0, body.rfind('\n', room - 1) + 1);
    return std::string(kCut).append(body);
}

// The URL is the secret of a webhook, so curl reads it from a file and not from its command line.
Delivery post(const std::string& url, std::vector<std::string> headers, std::string body) {
    // --fail would take a redirect for a success. To follow it could send the message in the clear.
    Delivery how{.argv = {kCurl, "--silent", "--show-error", "--globoff", "--output", "/dev/null",
                          "--write-out", "\\n%{http_code}\\n", "--max-time", "10", "--data-binary",
                          "@-", "--config", runtime::kWordsPath},
                 .input = std::move(body),
                 .private_text = "url = \"",
                 .is_http = true};
    for (std::string& header : headers) {
        how.argv.emplace_back("--header");
        how.argv.push_back(std::move(header));
    }
    for (const char c : one_line(url)) {
        if (c == '"' || c == '\\') how.private_text += '\\';
        how.private_text += c;
    }
    how.private_text += "\"\n";
    return how;
}

}  // namespace

std::optional<Delivery> delivery(const std::vector<std::string>& words, const Message& message,
                                 std::int64_t unix_time) {
    const std::string subject = one_line(message.subject);
    if (!is_message_way(words)) return std::nullopt;
    if (words[0] == "mail")
        return Delivery{
            {kSendmail, "-t"},
            fmt::format("To: {}\nSubject: [{}] {}\nAuto-Submitted: auto-generated\n"
                        "MIME-Version: 1.0\nContent-Type: text/plain; charset=utf-8\n"
                        "Content-Transfer-Encoding: 8bit\n\n{}",
                        one_line(words[1]), message.host, header_text(subject), message.body)};
    if (words[0] == "webhook") {
        static constexpr std::array kHealth = {"good", "at risk", "outage"};
        const nlohmann::ordered_json json = {
            {"version", 1},
            {"host", message.host},
            {"subject", subject},
            {"health", kHealth.at(static_cast<std::size_t>(message.health))},
            // Slack, Mattermost and others show this member.
            {"text", chat_text(fmt::format("{}\n{}", subject, message.body))}};
        return post(words[1], {"Content-Type: application/json"},
                    json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    }
    if (words[0] == "ntfy") {
        static constexpr std::array kPriority = {"default", "high", "urgent"};
        return post(
            words[1],
            {"Title: " + subject,
             std::string("Priority: ") + kPriority.at(static_cast<std::size_t>(message.health))},
            ntfy_text(message.body));
    }
    std::string output = subject;
    std::ranges::replace(output, '|', '/');  // Nagios takes the rest for performance data
    return Delivery{
        .input = fmt::format("[{}] PROCESS_SERVICE_CHECK_RESULT;{};{};{};{}\n", unix_time, words[1],
                             words[2], static_cast<int>(message.health), output),
        .pipe = words[3]};
}

std::string why_not_delivered(const Delivery& how, std::vector<std::string> output,
                              const std::string& failure) {
    std::erase(output, "");
    unsigned code = 0;
    if (how.is_http && !output.empty()) {
        if (const auto number = whole_number<unsigned>(output.back())) {
            code = *number;
            output.pop_back();
        }
    }
    if (!failure.empty() && output.empty()) return failure;
    // curl begins with its reason, and may go on with advice.
    if (!failure.empty()) return how.is_http ? output.front() : output.back();
    if (!how.is_http || code / 100 == 2) return {};
    if (code / 100 == 3)
        return fmt::format(
            "the server replied with a redirect (HTTP {}). Put the URL that it redirects to into "
            "the notify line",
            code);
    return fmt::format("the server replied with HTTP status {}", code);
}

}  // namespace hb::message
