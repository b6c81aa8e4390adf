#include "common/status/route_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/status/problem_table.hpp"

namespace hb {
namespace {

// The routing daemon exports a route, and is asked for it, within this time.
constexpr Duration kExportTime = 5s;

std::string why_no_session(const BgpState& bgp, const IpAddress& address) {
    if (!bgp.trouble.empty()) return bgp.trouble;
    if (bgp.sessions.empty())
        return bgp.daemon +
               " has no usable BGP neighbour: either none is configured, or bgp_neighbors in ha.cf "
               "excludes all of them";
    std::vector<std::string> states;
    states.reserve(bgp.sessions.size());
    for (const BgpSession& session : bgp.sessions)
        states.push_back(fmt::format("{} is {}", session.neighbor, session.state));
    return fmt::format("{} has no established BGP session for IPv{} ({})", bgp.daemon,
                       address.is_v4() ? 4 : 6, fmt::join(states, ", "));
}

class RouteSearch {
  public:
    RouteSearch(const ClusterStatus& status, NodeId node, const BgpState& bgp, Problems& out)
        : status_(status), id_(node), node_(status.nodes.at(rank(node))), bgp_(bgp), out_(out) {}

    void run() {
        bool is_fit = true;
        for (const GroupSummary& group : status_.groups) {
            const auto state = group.by_node.find(id_);
            if (state == group.by_node.end()) continue;
            is_fit = is_fit && !group.on(id_).has(ConditionKind::kNoSession);
            for (const IpAddress& address : group.routed)
                if (auto found = look_at(group, state->second, address)) {
                    out_.push_back(std::move(*found));
                    break;
                }
        }
        for (const BgpSession& session : bgp_.sessions)
            if (is_fit && session.state != kEstablished)
                ProblemsOf{out_, node_.name}.add(
                    "bgp-session-down",
                    fmt::format("the BGP session between {} and {} is down (state {})", node_.name,
                                session.neighbor, session.state),
                    "repair the session. If clients do not depend on this neighbour, "
                    "list only the other neighbours under bgp_neighbors in ha.cf");
    }

  private:
    [[nodiscard]] std::optional<Problem> look_at(const GroupSummary& group, GroupState state,
                                                 const IpAddress& address) const {
        const std::string text = address.to_string();
        const bool runs = state == GroupState::kRunning;
        const BgpRoute* const route = bgp_.route_of(address);
        const std::string compare =
            fmt::format("on {}, compare the configuration of {} with the output of 'hactl bgp {}'",
                        node_.name, bgp_.daemon, bgp_.daemon == "FRR" ? "frr" : "bird");
        if (!bgp_.can_announce(address) && group.on(id_).has(ConditionKind::kNoSession))
            return make_problem("no-bgp-session", group.name,
                                fmt::format("{0} cannot announce {1} over BGP, so clients {2} "
                                            "{3} on {0}. Reason: {4}",
                                            node_.name, text,
                                            runs ? "cannot reach" : "would not be able to reach",
                                            group.shown(), why_no_session(bgp_, address)),
                                fmt::format("repair the routing daemon or its BGP session on {}",
                                            node_.name))
                .on(id_, !runs);
        if (runs && route == nullptr)
            return make_problem(
                       "route-not-announced", group.name,
                       fmt::format(
                           "{} is running on {}, but {} is not announcing the address {} over BGP",
                           group.shown(), node_.name, bgp_.daemon, text),
                       compare)
                .suspect_for(kExportTime,
                             fmt::format("{} is about to announce {}", node_.name, text));
        if (state == GroupState::kStopped && route != nullptr)
            return make_problem("route-without-group", group.name,
                                fmt::format("{0} is announcing the address {1} over BGP, "
                                            "although group {2} is not running on {0}",
                                            node_.name, text, group.shown()),
                                compare)
                .allow(kExportTime, fmt::format("{} is withdrawing {}", node_.name, text));
        if (runs && route->med <= metric_of(node_.routing.serial + 1))
            return make_problem(
                       "route-metric", group.name,
                       fmt::format("{0} announces {1} over BGP with {2}, so routers would keep its "
                                   "route after a "
                                   "failover",
                                   node_.name, text,
                                   route->med == 0 ? "no route metric (MED)"
                                                   : fmt::format("a route metric (MED) of only {}",
                                                                 route->med)),
                       compare)
                .explain(
                    fmt::format("if the configuration is correct, the metric has reached its lower "
                                "limit. To reset the metric, move {} to another node",
                                group.shown()));
        return std::nullopt;
    }

    const ClusterStatus& status_;
    NodeId id_;
    const NodeSummary& node_;
    const BgpState& bgp_;
    Problems& out_;
};

}  // namespace

void add_route_problems(const ClusterStatus& status, Problems& out) {
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        if (const std::optional<BgpState>& bgp = node.routing.bgp) {
            RouteSearch(status, node_id(r), *bgp, out).run();
        } else if (node.routing.serial != 0) {
            const std::string text =
                fmt::format("the routing daemon of {} has not answered yet", node.name);
            ProblemsOf{out, node.name}
                .add("bgp-unknown", text,
                     fmt::format("run 'journalctl -u ha-suite' on {}", node.name))
                .allow(kStepTime);
        }
    }
}

}  // namespace hb
