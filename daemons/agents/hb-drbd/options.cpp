#include "daemons/agents/hb-drbd/options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::drbd {
namespace {

constexpr const char* kHandlerLine =
    "handlers { fence-peer \"/usr/lib/heartbeat/drbd-fence-peer\"; }";

// Takes a word, a quoted text, or one of { } ; from the beginning of `text`.
std::string_view take_token(std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (text.starts_with('#')) {
        static_cast<void>(take_until(text, '\n'));
        return {};
    }
    std::size_t end = std::max<std::size_t>(text.find_first_of(" \t\r\n{};"), 1);
    if (text.starts_with('"')) {
        for (end = 1; end < text.size() && text[end] != '"'; ++end)
            if (text[end] == '\\') ++end;
        ++end;
    }
    const std::string_view token = text.substr(0, end);
    text.remove_prefix(token.size());
    return token;
}

std::string option_or(const Options& options, const std::string& key, const char* usual) {
    const auto found = options.find(key);
    return found == options.end() ? usual : plain_text(found->second, 100);
}

}  // namespace

Options parse_options(std::string_view text) {
    Options of_common;
    Options of_resource;
    std::vector<std::string_view> words;
    std::size_t depth = 0;
    bool is_common = false;
    while (!text.empty()) {
        const std::string_view token = take_token(text);
        if (token == "{" && depth++ == 0) is_common = !words.empty() && words.front() == "common";
        if (token == "}" && depth > 0) --depth;
        if (token == ";" && !words.empty())
            (is_common ? of_common : of_resource)[std::string(words[0])] =
                words.size() > 1 ? words[1] : "yes";
        if (token == "{" || token == "}" || token == ";")
            words.clear();
        else if (!token.empty())
            words.push_back(token);
    }
    of_resource.merge(of_common);
    return of_resource;
}

std::vector<std::string> weaknesses(const Options& options, bool is_drbd_9) {
    std::vector<std::string> found;
    const auto expect = [&](const char* section, const char* key, const char* usual,
                            const char* right, const char* harm) {
        if (const std::string value = option_or(options, key, usual); value != right)
            found.push_back(fmt::format(
                "the setting '{0} {1}' is unsafe, because {2}. Change it to '{3} {{ {0} {4}; }}'",
                key, value, harm, section, right));
    };
    expect("net", "allow-two-primaries", "no", "no", "both nodes can write at once");
    expect("net", "protocol", "C", "C",
           "DRBD acknowledges a write before the data has reached the peer's disk");
    expect(is_drbd_9 ? "net" : "disk", "fencing", "dont-care", "resource-and-stonith",
           "data that is written just after the replication link fails can be lost");
    expect("net", "on-congestion", "block", "block",
           "under heavy load, the primary acknowledges writes without waiting for its peer");
    if (is_drbd_9)
        expect("options", "auto-promote", "yes", "no",
               "any node that mounts the device becomes primary");
    for (const char* key : {"after-sb-0pri", "after-sb-1pri", "after-sb-2pri"})
        if (option_or(options, key, "") != "discard-zero-changes" &&
            option_or(options, key, "") != "consensus")
            expect("net", key, "disconnect", "disconnect",
                   "DRBD discards one node's writes after a split brain");
    for (const char* key : {"disk-flushes", "md-flushes"})
        expect("disk", key, "yes", "yes",
               "a power failure can cause data loss if the disk's write cache has no battery");
    return found;
}

const char* handler_named_in(std::string_view command) {
    for (const char* name : {"drbd-fence-peer", "drbd-peer-outdater"})
        if (command.contains(name)) return name;
    return nullptr;
}

std::vector<std::string> weaknesses_of_file(const Options& options) {
    std::vector<std::string> found;
    if (options.contains("become-primary-on"))
        found.emplace_back(
            "'become-primary-on' makes a node primary at boot, outside the control of ha-suite: "
            "remove that line");
    const std::string handler = option_or(options, "fence-peer", "");
    if (handler.empty())
        found.push_back(
            fmt::format("no fence-peer handler is set, so DRBD will block every takeover if its "
                        "'fencing' option is enabled. Add '{}' to drbd.conf",
                        kHandlerLine));
    else if (handler_named_in(options.at("fence-peer")) == nullptr)
        found.push_back(
            fmt::format("the fence-peer handler {} does not consult ha-suite before it lets a node "
                        "run without its peer. Replace the handler with '{}'",
                        handler, kHandlerLine));
    return found;
}

}  // namespace hb::drbd
