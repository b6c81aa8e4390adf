#include "tools/hactl/diagnose/net_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/status/route_problems.hpp"
#include "common/status/verdict.hpp"

namespace hb::hactl {

namespace {

class Writer {
  public:
    void head(const std::string& line) { report_.text += line + "\n"; }
    void say(const std::string& line) { report_.text += "    " + line + "\n"; }
    void trouble(const std::string& line) {
        report_.text += "  ! " + line + "\n";
        report_.troubles++;
        report_.problems.push_back(line);
    }
    [[nodiscard]] NetReport take() { return std::move(report_); }

  private:
    NetReport report_;
};

std::string join(const std::vector<std::string>& words) {
    return fmt::format("{}", fmt::join(words, ", "));
}

std::string macs(const NetFacts& facts, const std::vector<MacAddress>& list) {
    std::vector<std::string> words;
    for (const MacAddress& mac : list) {
        const auto node = facts.nodes_at.find(mac);
        words.push_back(node == facts.nodes_at.end()
                            ? mac.to_string()
                            : fmt::format("{} ({})", mac.to_string(), node->second));
    }
    return join(words);
}

const GroupSummary* group_of(const NetFacts& facts, const GroupName& name) {
    if (!facts.status) return nullptr;
    const auto it = std::ranges::find(facts.status->groups, name, &GroupSummary::name);
    return it == facts.status->groups.end() ? nullptr : &*it;
}

void address(const NetFacts& facts, const AddressFacts& a, Writer& out) {
    const GroupSummary* group = group_of(facts, a.group);
    std::string where;
    bool mine = false, elsewhere = false;
    if (group != nullptr) {
        where = fmt::format(", {}", to_string(group->state));
        if (group->owner)
            where += fmt::format(" on {}", facts.status->nodes.at(rank(*group->owner)).name);
        mine = group->owner == facts.status->self && group->state == GroupState::kRunning;
        elsewhere = group->owner && *group->owner != facts.status->self &&
                    group->state == GroupState::kRunning;
    }
    out.head(fmt::format("  {}: group {}{}", a.address, group != nullptr ? group->shown() : a.group,
                         where));
    if (!a.here.empty()) {
        const std::string here = "the address is configured on this node, on " + join(a.here);
        if (elsewhere)
            out.trouble(here + ", although its group is running on another node");
        else
            out.say(here);
    } else if (mine) {
        out.trouble("the address is missing from this node, although its group is running here");
    } else {
        out.say("the address is not configured on this node");
    }
    if (a.interface.empty()) return out.say("other hosts were not probed: " + a.not_asked);
    if (!a.here.empty() && !a.answered.empty())
        return out.trouble(fmt::format("another host on {} is also using this address: {}",
                                       a.interface, macs(facts, a.answered)));
    if (a.answered.size() > 1)
        return out.trouble(fmt::format("more than one host on {} is using this address: {}",
                                       a.interface, macs(facts, a.answered)));
    if (!a.answered.empty())
        return out.say(
            fmt::format("the address is in use on {} by {}", a.interface, macs(facts, a.answered)));
    if (elsewhere && a.here.empty())
        return out.trouble(fmt::format(
            "no host on {} answers at this address, although its group is running", a.interface));
    out.say(fmt::format("no {1}host on {0} answers at this address", a.interface,
                        a.here.empty() ? "" : "other "));
}

// The worst that an address has shown on each interface.
void networks(const NetFacts& facts, Writer& out) {
    std::map<std::string, NetworkKind> kinds;
    for (const AddressFacts& a : facts.addresses)
        if (a.network != NetworkKind::kUnknown) {
            NetworkKind& kind = kinds.try_emplace(a.interface, a.network).first->second;
            kind = std::min(kind, a.network);
        }
    if (!kinds.empty()) out.head("\nKind of network");
    for (const auto& [interface, kind] : kinds)
        out.say(fmt::format("{}: {}", interface,
                            network_text(kind, facts.status && facts.status->witness)));
}

// What hb-comm says of a peer on that link; null: nothing.
const LinkStatus* link_of(const NetFacts& facts, const std::string& peer, const std::string& link) {
    if (!facts.status) return nullptr;
    const auto node = std::ranges::find(facts.status->nodes, peer, &NodeSummary::name);
    if (node == facts.status->nodes.end()) return nullptr;
    const auto it = std::ranges::find(node->links, link, &LinkStatus::name);
    return it == node->links.end() ? nullptr : &*it;
}

void sender(const NetFacts& facts, const MediumFacts& m, const SenderFacts& s, Writer& out) {
    for (const auto& [key, count] : s.keys)
        out.say(fmt::format("{} received from {} ({}), signed with key {}",
                            counted(count, "heartbeat"), s.from, s.node, key));
    for (const auto& [why, count] : s.refused)
        out.trouble(fmt::format("rejected {} from {}: {}", counted(count, "packet"), s.from, why));
    if (s.has_other_nodes)
        out.say(
            "if a host has been renamed, stop ha-suite there. Then run 'hactl node replace OLD "
            "NEW' on a node whose ha.cf still has the old name");
    if (s.keys.empty()) return;
    const LinkStatus* link = link_of(facts, s.node, m.interface);
    if (link != nullptr && !link->state.up && link->state.fault != ipc::LinkFault::kOneWayOut)
        out.trouble(
            fmt::format("packets arrive on {} from {}, but do not reach the hb-comm daemon. "
                        "Something on this host, probably a firewall, drops incoming udp/{}",
                        m.interface, s.node, m.port));
}

// Peers of which nothing came on this medium.
void silent_peers(const NetFacts& facts, const MediumFacts& m, Writer& out) {
    if (!facts.status) return;
    const bool refused =
        std::ranges::any_of(m.senders, [](const SenderFacts& s) { return !s.refused.empty(); });
    for (std::size_t r = 0; r < facts.status->nodes.size(); r++) {
        const NodeSummary& node = facts.status->nodes[r];
        if (r == rank(facts.status->self)) continue;
        const LinkStatus* link = link_of(facts, node.name, m.interface);
        if (link == nullptr) continue;
        const bool seen = std::ranges::any_of(m.senders, [&](const SenderFacts& s) {
            return s.node == node.name && !s.keys.empty();
        });
        if (link->state.fault == ipc::LinkFault::kOneWayOut) out.trouble(link->state.detail);
        if (seen) continue;
        if (link->state.up)
            out.say(
                fmt::format("no valid heartbeat from {} was captured, although the link is up. Use "
                            "--seconds to listen for longer",
                            node.name));
        else
            out.trouble(fmt::format(
                "no valid heartbeat was received from {}: {}", node.name,
                refused ? "the rejected packets listed above may be that node's heartbeats"
                        : "either the node is not sending, or the network drops its packets"));
    }
}

void medium(const NetFacts& facts, const MediumFacts& m, Writer& out) {
    out.head(fmt::format("  {}, udp/{}", m.name, m.port));
    if (!m.note.empty()) return out.say(m.note);
    if (!m.trouble.empty()) return out.trouble(m.trouble);
    if (m.sent > 0) {
        out.say(fmt::format("{} sent by this node", counted(m.sent, "packet")));
    } else if (facts.status) {
        out.trouble("this node sent no heartbeats on this link");
        out.say("a ucast heartbeat cannot leave while no host has the address of its line");
    }
    for (const SenderFacts& s : m.senders)
        sender(facts, m, s, out);
    silent_peers(facts, m, out);
}

void routing(const ClusterStatus& status, Writer& out) {
    if (std::ranges::all_of(status.groups, [](const auto& g) { return g.routed.empty(); })) return;
    out.head("\nBGP");
    for (const NodeSummary& node : status.nodes) {
        const BgpState bgp = node.routing.bgp.value_or(BgpState{.trouble = "no report"});
        out.head(fmt::format("  {}: {}", node.name, bgp.daemon.empty() ? bgp.trouble : bgp.daemon));
        for (const BgpSession& session : bgp.sessions)
            out.say(fmt::format("session with {}: {}{}{}", session.neighbor, session.state,
                                session.ipv4 ? ", IPv4" : "", session.ipv6 ? ", IPv6" : ""));
        for (const BgpRoute& route : bgp.routes)
            out.say(fmt::format("announces {} with MED {}", host_prefix(route.address), route.med));
        if (bgp.routes.empty() && !bgp.daemon.empty()) out.say("announces no routed address");
    }
    Problems problems;
    add_route_problems(status, problems);
    for (const Problem& problem : problems)
        is_passing(problem, status) ? out.say(problem.progress) : out.trouble(problem.text);
}

}  // namespace

NetReport report(const NetFacts& facts) {
    Writer out;
    out.head(fmt::format("This is {}.", facts.node));
    if (!facts.status) out.trouble(facts.no_status);
    out.head("\nAddresses");
    for (const AddressFacts& a : facts.addresses)
        address(facts, a, out);
    if (facts.addresses.empty()) out.say("haresources contains no addresses");
    networks(facts, out);
    if (facts.status) routing(*facts.status, out);
    out.head(fmt::format("\nHeartbeat packets captured in {:.1f} s", facts.seconds));
    for (const std::string& line : facts.wrong_lines)
        out.trouble(line);
    for (const MediumFacts& m : facts.media)
        medium(facts, m, out);
    if (facts.missed > 0)
        out.say(fmt::format("{} packets were not captured, because they arrived too fast",
                            facts.missed));
    out.head("\nPacket filter of this host");
    for (const FilterLine& line : facts.filters)
        out.say(fmt::format("{}: {}", line.chain, line.text));
    if (!facts.no_filters.empty())
        out.say("the firewall rules could not be read: " + facts.no_filters);
    else if (facts.filters.empty())
        out.say(
            "found no nftables rule for the heartbeat port, and no rule that drops all packets");
    out.say("this check does not examine nftables sets, maps, or jumps to other chains");
    return out.take();
}

}  // namespace hb::hactl
