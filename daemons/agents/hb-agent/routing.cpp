// VirtualRoute, VirtualRule: ip(8) adds and deletes the entry, and says whether it is there.
#include "common/config/agents/routing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "daemons/agents/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

class RoutingEntry {
  public:
    explicit RoutingEntry(const Call& call)
        : commands_(*(call["route"].empty()
                          ? config::routing_commands(config::RoutingKind::kRule, call["rule"])
                          : config::routing_commands(config::RoutingKind::kRoute, call["route"]))),
          is_rule_(call["route"].empty()),
          is_optional_(call.yes("optional")),
          unlisted_("routing", call) {}

    [[nodiscard]] Answer start() const {
        auto added = ip(commands_.add);
        // Another program may have deleted it already, which is no reason not to watch it.
        if (exists_after(added) && !is_listed()) added = ip(commands_.add);
        if (!exists_after(added)) {
            if (!is_optional_) return {Code::kGenericError, added.error().text};
            say("WARNING: an optional route or rule could not be added, so the group runs without "
                "it: " +
                added.error().text);
        }
        return added || is_listed() ? unlisted_.clear() : unlisted_.set();
    }

    [[nodiscard]] Answer stop() const {
        const auto removed = ip(commands_.remove);
        // "No such process", of a rule "No such file": a listed entry is only similar to ours.
        if (!removed && !removed.error().text.contains("No such") && is_listed())
            return {Code::kGenericError, removed.error().text};
        return unlisted_.clear();
    }

    [[nodiscard]] Answer monitor() const {
        return {unlisted_.is_set() || is_listed() ? Code::kSuccess : Code::kNotRunning, {}};
    }

  private:
    static bool exists_after(const Result<std::string>& added) {
        return added || added.error().text.contains("File exists");
    }

    // What it printed.
    static Result<std::string> ip(std::vector<std::string> words) {
        const std::string command = fmt::format("ip {}", fmt::join(words, " "));
        words.insert(words.begin(), runtime::find_in_path("ip"));
        if (words.front().empty())
            return failure("the 'ip' command is missing: install the package iproute2");
        std::string output;
        if (runtime::run_program(std::move(words), &output) == 0) return output;
        return failure(
            fmt::format("'{}' failed: {}", command, output.substr(0, output.find('\n'))));
    }

    // ip fails where the interface or the table does not exist; then the entry does not either.
    [[nodiscard]] bool is_listed() const {
        std::vector<std::string> words = commands_.list;
        if (!is_rule_) return !ip(std::move(words)).value_or("").empty();
        // Not every ip selects rules by their protocol, and an equal rule of the host is not ours.
        const auto keyword = std::ranges::find_if(
            words, [](const std::string& word) { return word == "proto" || word == "protocol"; });
        const std::string protocol = *(keyword + 1);
        words.erase(keyword, keyword + 2);
        words.insert(words.begin(), "-details");
        if (whole_number<unsigned>(protocol)) words.insert(words.begin(), "-Numeric");
        std::string listed = ip(std::move(words)).value_or("");
        std::ranges::replace(listed, '\n', ' ');
        return listed.contains(fmt::format(" proto {} ", protocol));
    }

    config::RoutingCommands commands_;
    bool is_rule_;
    bool is_optional_;
    // Started without an entry to watch: it is optional and was refused, or the host has its equal.
    Marker unlisted_;
};

constexpr Agent routing_actions(std::string_view type) {
    return {type, [](const Call& call) { return RoutingEntry(call).start(); },
            [](const Call& call) { return RoutingEntry(call).stop(); },
            [](const Call& call) { return RoutingEntry(call).monitor(); }};
}

}  // namespace

const Agent kVirtualRouteActions = routing_actions("VirtualRoute");
const Agent kVirtualRuleActions = routing_actions("VirtualRule");

}  // namespace hb::agent
