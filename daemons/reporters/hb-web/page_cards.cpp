#include "daemons/reporters/hb-web/page_cards.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/markup.hpp"
#include "common/model/group_name.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/incident_html.hpp"

namespace hb::web {

namespace {

struct Reading {
    const char* tone;
    std::string text;
};

std::string signed_line(const Reading& reading) {
    return fmt::format("<p class=\"sign {}\">{}</p>", reading.tone, as_markup(reading.text));
}

std::string small_line(std::string_view text) {
    return text.empty() ? "" : fmt::format("<small>{}</small>", as_markup(text));
}

std::string card_fact(const char* name, const std::string& lines) {
    return lines.empty() ? "" : fmt::format("<dt>{}</dt><dd>{}</dd>\n", name, lines);
}

std::string card(std::string_view name, const Reading& state, const std::string& body) {
    return fmt::format(
        "<article class=\"card\">\n<div class=\"top fill {}\"><h2>{}</h2> "
        "<b class=\"sign\">{}</b></div>\n<div class=\"pad\">\n{}</div>\n</article>\n",
        state.tone, as_markup(name), as_markup(state.text), body);
}

// In a split brain a group is on several nodes, so the owner alone does not tell.
std::optional<GroupState> state_on(const GroupSummary& group, NodeId node) {
    const auto said = group.by_node.find(node);
    const GroupState state = group.owner == node           ? group.state
                             : said == group.by_node.end() ? GroupState::kUnknown
                                                           : said->second;
    if (state == GroupState::kStopped || state == GroupState::kUnknown) return std::nullopt;
    return state;
}

std::string group_title(const GroupSummary& group) {
    const std::string_view first = address_in(group.name);
    const bool is_address = IpAddress::parse(first).has_value();
    const std::string addresses =
        as_markup(group.addresses.empty() && is_address ? first : group.addresses);
    if (addresses.empty()) return as_markup(group.shown());
    return group.label.empty() && is_address
               ? addresses
               : fmt::format("{} <code>{}</code>", as_markup(group.shown()), addresses);
}

Reading check_reading(const CheckState& check) {
    const std::string what = fmt::format("The check '{}'", check.check);
    if (check.idle) return {"idle", what + " runs only on the node that has the group"};
    if (!check.stale.empty())
        return {"odd", fmt::format("{} has no recent result: {}", what, check.stale)};
    if (check.fails) return {"bad", fmt::format("{} fails: {}", what, check.said)};
    if (check.answered) return {"good", what + " passes"};
    return {"idle", what + " has no result yet"};
}

bool is_good_copy(const DataSummary& data, const CopySummary& copy) {
    return copy.report && copy.report->state == CopyState::kGood && data.is_in_sync(copy);
}

// A copy whose driver fails may still be in sync, as long as nothing is written.
bool has_trouble(const CopySummary& copy) {
    return copy.report && !copy.report->problem.empty();
}

// The in-sync set has at most two members, so a third copy outside it is no fault.
bool is_spare_copy(const DataSummary& data, const CopySummary& copy) {
    return data.record.set.size() == 2 && !data.record.names(copy.node);
}

Reading data_reading(const DataSummary& data) {
    const CopySummary* const primary = data.primary();
    if (primary == nullptr) return {"bad", "No primary is reachable"};
    if (primary->report->is_blocked) return {"bad", "Writes are blocked"};
    const auto copies = std::ranges::count_if(
        data.copies, [&](const CopySummary& copy) { return is_good_copy(data, copy); });
    if (copies < 2) return {"odd", "Only one copy of the data is up to date"};
    return {"good", "Two copies of the data are in sync"};
}

class Cards {
  public:
    Cards(const ClusterStatus& status, const Verdict& verdict, std::int64_t said_ms,
          std::int64_t now_ms)
        : status_(status), verdict_(verdict), said_ms_(said_ms), now_ms_(now_ms) {}

    [[nodiscard]] std::string section() const {
        std::string overview, cards;
        for (std::size_t r = 0; r < status_.nodes.size(); ++r) {
            overview += overview_of(node_id(r));
            cards += node_card(node_id(r));
        }
        return fmt::format(
            "<section aria-label=\"Nodes\">\n<ul class=\"overview{}\">\n{}</ul>\n"
            "<div class=\"cards\">\n{}{}{}</div>\n</section>\n",
            status_.groups.size() > 2 || status_.nodes.size() > 3 ? " always" : "", overview,
            ownerless_card(), cards, status_.witness ? witness_card(*status_.witness) : "");
    }

  private:
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }
    [[nodiscard]] std::string time_before(Duration ago) const {
        return html::short_time(said_ms_ - ago / 1ms, now_ms_);
    }
    [[nodiscard]] bool has_problem(const std::string& about) const {
        return std::ranges::contains(verdict_.problems, about, &Problem::about);
    }

    [[nodiscard]] Reading node_reading(const NodeSummary& node) const {
        if (node.status == NodeStatus::kDead) return {"bad", "Unreachable"};
        if (node.status == NodeStatus::kInit && !node.heard_ago && node.name != name(status_.self))
            return {"idle", "Not seen yet"};
        if (node.isolated) return {"bad", "Isolated"};
        if (node.leaving) return {"odd", "Shutting down"};
        if (node.status != NodeStatus::kActive) return {"odd", "Starting"};
        if (!node.in_view) return {"odd", "Not a member"};
        if (node.standby) return {"odd", "On standby"};
        if (has_problem(node.name) || std::ranges::any_of(node.checks, &CheckState::fails))
            return {"odd", "Needs attention"};
        for (const DataSummary& data : status_.data)
            for (const CopySummary& copy : data.copies) {
                if (name(copy.node) != node.name) continue;
                if (!is_good_copy(data, copy) && !is_spare_copy(data, copy))
                    return {"odd", "Data not in sync"};
                if (has_trouble(copy)) return {"odd", "Needs attention"};
            }
        return {"good", "Online"};
    }

    // These lines stand above the cards where those do not fit on one screen.
    [[nodiscard]] std::string overview_of(NodeId id) const {
        std::vector<std::string_view> groups;
        for (const GroupSummary& group : status_.groups)
            if (state_on(group, id)) groups.push_back(group.shown());
        const Reading state = node_reading(status_.nodes.at(rank(id)));
        return fmt::format(
            "<li class=\"card pad\"><b>{}</b>{}{}</li>\n", as_markup(name(id)), signed_line(state),
            groups.empty() ? "" : as_markup(fmt::format("Owns {}", fmt::join(groups, ", "))));
    }

    [[nodiscard]] Reading failover_of(const GroupSummary& group, NodeId owner) const {
        const GroupVerdict& verdict = verdict_.of(group);
        if (verdict.failover == Failover::kByAdmin)
            return {"odd", "No automatic failover: an admin has to replace a failed primary"};
        std::vector<std::string> able, unsure, reasons;
        for (const auto& [node, spare] : verdict.spares) {
            if (spare.answer == Takeover::kYes) able.push_back(name(node));
            if (spare.answer == Takeover::kMaybe) unsure.push_back(name(node));
            reasons.push_back(fmt::format("{} {}", name(node), spare.why));
        }
        const std::string head = fmt::format("If {} fails, ", name(owner));
        const std::string who = fmt::to_string(fmt::join(able.empty() ? unsure : able, " or "));
        const std::string why =
            able.empty() && !reasons.empty() ? fmt::format(": {}", fmt::join(reasons, ", ")) : "";
        if (verdict.failover == Failover::kAutomatic)
            return {"good", head + who + " can take over"};
        if (verdict.failover == Failover::kDoubtful)
            return {"odd", head + who + " might not be able to take over" + why};
        return {"odd",
                head + "no node can take over" +
                    (verdict.failover == Failover::kNoQuorum ? ": the cluster would have no quorum"
                                                             : why)};
    }

    [[nodiscard]] std::string reason_of(const GroupSummary& group) const {
        if (verdict_.of(group).is_explained) return {};
        if (!group.decided_by || group.cause.kind == CauseKind::kUnknown) return group.reason;
        if (group.cause.kind == CauseKind::kRunsThere) return group.remarks;
        return fmt::format("Reason: {}{}{}", cause_of(group),
                           group.remarks.empty() ? "" : ". Note: ", group.remarks);
    }

    [[nodiscard]] std::string cause_of(const GroupSummary& group) const {
        return describe(group.cause.kind, group.owner ? name(*group.owner) : "its owner",
                        group.cause.node ? name(*group.cause.node) : "");
    }

    [[nodiscard]] std::string group_tile(const GroupSummary& group, const Reading& state,
                                         std::string more) const {
        for (const DataSummary& data : status_.data)
            if (data.group == group.name) more += signed_line(data_reading(data));
        return fmt::format(
            "<div class=\"group {}\"><h3>{}</h3>{}{}{}</div>\n", state.tone, group_title(group),
            signed_line({state.tone, state.text + (group.maintenance ? ", in maintenance" : "")}),
            more, small_line(reason_of(group)));
    }

    [[nodiscard]] std::string group_on(const GroupSummary& group, NodeId id, GroupState is) const {
        const bool is_changing = is == GroupState::kStarting || is == GroupState::kStopping;
        Reading state{is_changing ? "move" : "bad",
                      fmt::format("{} on {}", to_string(is), name(id))};
        if (group.owner != id) return group_tile(group, state, {});
        if (group.age) state.text += " since " + time_before(*group.age);
        const auto runs = [](const auto& each) { return each.second == GroupState::kRunning; };
        if (std::ranges::count_if(group.by_node, runs) > 1)
            return group_tile(group, state,
                              signed_line({"bad", "The group is also running on another node"}));
        const bool is_served = verdict_.of(group).is_served();
        if (is == GroupState::kRunning && !is_served)
            state.text += group.unreachable ? ", but clients cannot reach it" : ", but not healthy";
        if (!is_served) return group_tile(group, state, {});
        state.tone = group.maintenance ? "odd" : "good";
        return group_tile(
            group, state,
            group.maintenance || group.is_stopped ? "" : signed_line(failover_of(group, id)));
    }

    // A status has only the links between the node that answers and its peers.
    [[nodiscard]] std::string links_of(NodeId id) const {
        std::string lines;
        for (std::size_t r = 0; r < status_.nodes.size(); ++r) {
            if (id != status_.self && id != node_id(r)) continue;
            const std::string& to = name(id == status_.self ? node_id(r) : status_.self);
            for (const LinkStatus& link : status_.nodes[r].links) {
                const bool flaps = link.state.flaps >= ipc::kLinkFlaps;
                const Reading is = !link.state.up ? Reading{"bad", "down"}
                                   : flaps        ? Reading{"odd", "flapping"}
                                                  : Reading{"good", "up"};
                lines += signed_line(
                    {is.tone, fmt::format("{} {} {} is {}", link.name,
                                          id == status_.self ? "to" : "from", to, is.text)});
            }
        }
        return lines;
    }

    [[nodiscard]] std::string pings() const {
        std::string lines;
        for (const PingSummary& ping : status_.pings) {
            if (ping.status == PingState::kPing)
                lines += signed_line({"good", ping.name + " answers"});
            else if (ping.status == PingState::kDead)
                lines += signed_line({"bad", ping.name + " does not answer"});
            else
                lines += signed_line({"idle", ping.name + " has not answered yet"});
        }
        return lines;
    }

    [[nodiscard]] std::string copies_on(NodeId id) const {
        std::string lines;
        for (const DataSummary& data : status_.data)
            for (const CopySummary& copy : data.copies) {
                if (copy.node != id) continue;
                const bool is_good =
                    data.primary() != nullptr && is_good_copy(data, copy) && !has_trouble(copy);
                lines += signed_line({is_good                     ? "good"
                                      : is_spare_copy(data, copy) ? "idle"
                                                                  : "odd",
                                      fmt::format("{}: {}", shown_name(status_, data),
                                                  copy_text(status_, data, copy))});
            }
        return lines;
    }

    [[nodiscard]] std::string node_card(NodeId id) const {
        const NodeSummary& node = status_.nodes.at(rank(id));
        std::string groups, checks;
        for (const GroupSummary& group : status_.groups)
            if (const auto state = state_on(group, id)) groups += group_on(group, id, *state);
        if (groups.empty()) {
            const bool is_known = std::ranges::all_of(status_.groups, [&](const GroupSummary& g) {
                return g.by_node.contains(id) && g.by_node.at(id) == GroupState::kStopped;
            });
            const std::string text =
                node.status == NodeStatus::kDead && node.heard_ago
                    ? "Last heartbeat at " + time_before(*node.heard_ago)
                : is_known ? "No group runs on " + node.name
                           : node.name + " has not reported which groups it is running";
            groups = fmt::format("<p class=\"empty\">{}</p>\n", as_markup(text));
        }
        for (const CheckState& check : node.checks)
            checks += signed_line(check_reading(check));
        std::string version = as_markup(node.release.version);
        if (node.release.restart_due.value_or(false))
            version += signed_line({"odd", "ha-suite was upgraded and needs a restart"});
        if (node.record.has_unapplied_edit)
            version += signed_line({"odd", "an edit of the configuration is not applied yet"});
        return card(node.name, node_reading(node),
                    groups + "<dl class=\"facts\">\n" + card_fact("Links", links_of(id)) +
                        card_fact("Ping", id == status_.self ? pings() : "") +
                        card_fact("Checks", checks) + card_fact("Data", copies_on(id)) +
                        card_fact("Version", version) + "</dl>\n");
    }

    [[nodiscard]] std::string ownerless_card() const {
        std::string groups;
        for (const GroupSummary& group : status_.groups) {
            const auto has_it = [&](const auto& on) {
                return state_on(group, on.first).has_value();
            };
            if (group.owner && state_on(group, *group.owner)) continue;
            if (std::ranges::any_of(group.by_node, has_it)) continue;
            groups += group_tile(
                group, {verdict_.of(group).lacks_service() ? "bad" : "odd", to_string(group.state)},
                {});
        }
        return groups.empty() ? "" : card("Groups", {"idle", "Not seen running"}, groups);
    }

    [[nodiscard]] std::string witness_card(const WitnessSummary& witness) const {
        const bool counts = witness.heard && witness.counts() && !has_problem(witness.host);
        const Reading state = !witness.heard ? Reading{"bad", "Unreachable"}
                              : witness.vote ? Reading{"good", "Has voted"}
                              : counts       ? Reading{"good", "Ready"}
                                             : Reading{"odd", "Not ready"};
        const std::string text =
            witness.vote ? fmt::format("The witness has voted for {}.", name(*witness.vote))
            : counts ? "If the nodes lose contact, the witness decides which node runs the groups."
                     : "The cluster cannot rely on the witness at the moment.";
        return card("Witness", state,
                    fmt::format("<p class=\"witness\"><code>{}</code></p>{}\n",
                                as_markup(witness.host), small_line(text)));
    }

    const ClusterStatus& status_;
    const Verdict& verdict_;
    std::int64_t said_ms_;
    std::int64_t now_ms_;
};

}  // namespace

std::string cards_section(const ClusterStatus& status, const Verdict& verdict, std::int64_t said_ms,
                          std::int64_t now_ms) {
    return Cards(status, verdict, said_ms, now_ms).section();
}

}  // namespace hb::web
