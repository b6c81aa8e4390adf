#include "daemons/hb-resource/ownership/node_conditions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace hb::resource {

Conditions NodeConditions::own_faults(const Group& g) const {
    using enum ConditionKind;
    Conditions all;
    const auto add = [&](ConditionKind kind, const std::string& text) {
        if (!text.empty()) all.add({kind, cut_for_report(text)});
    };
    const auto can_announce = [this](const IpAddress& one) { return bgp_->can_announce(one); };
    const auto is_dark = [this](const std::string& name) { return no_carrier_.contains(name); };
    if (bgp_ && !known_.s.dropped.r4_session &&
        !std::ranges::all_of(g.settings.routed, can_announce))
        all.add({kNoSession});
    else
        all.add_if(std::ranges::any_of(g.addresses.interfaces, is_dark), kNoCarrier);
    all.add_if(routes_.lacks_route(g), kNoRoute);
    all.add_if(unchecked_.contains(g.settings.name) || (!bgp_ && !g.settings.routed.empty()) ||
                   g.sickness.awaits_read,
               kUnchecked);
    if (const auto ill = ill_.find(g.settings.name); ill != ill_.end()) add(kIll, ill->second);
    if (!g.starts.failed) add(kFailedBefore, g.starts.last_failure);
    if (g.sickness.is_sick()) add(kSick, g.sickness.finding.text);
    add(kFullDisk, g.sickness.full_disk);
    add(kNoDisk, g.sickness.no_disk);
    add(kNoUnit, g.addresses.no_unit);
    // Only the codec cuts these three, as it does where the same texts are published elsewhere.
    all.add_if_said(kUnready, g.copies.unready);
    const ipc::GroupStanding& files = known_.files_of(g);
    all.add_if_said(kFailedTest, files.failed_test);
    all.add_if_said(kOldFiles, files.old_files);
    add(kConflict, g.addresses.conflict);
    add(g.status().provider_trouble_kind, g.status().provider_trouble);
    if (g.state() == GroupState::kStopped) add_unmet_needs(g, all);
    if (const std::string& name = g.addresses.needs.unlike_files;
        !name.empty() && g.state() == GroupState::kRunning)
        add(kUnlikeFiles,
            fmt::format("the container {} has other settings than the stack's files give", name));
    if (g.status().is_unconfirmed)
        add(kUnconfirmed, "a status check has given no answer, so the group may or may not run");

    // What follows would only name the symptoms of a stall.
    add(g.sickness.needs_power_off ? kNeedsPowerOff : kStalled, g.sickness.stall);
    if (!g.sickness.stall.empty()) return all;
    add(g.status().trouble_kind, g.status().trouble);
    if (g.state() == GroupState::kStarting || g.state() == GroupState::kStopping)
        add(kSlow, g.copies.work.phase.empty()
                       ? g.status().last_line
                       : "its database is at the " + describe(g.copies.work));
    if (!g.ports.failing.empty() && g.is_active())
        add(kPortClosed, fmt::format("nothing accepts connections on TCP port {} any more",
                                     fmt::join(g.ports.failing, ", ")));
    else if (const auto address = unanswered_.find(g.settings.name); address != unanswered_.end())
        add(kUnanswered, fmt::format("its address {} answers no {}", address->second.to_string(),
                                     address->second.is_v4() ? "ARP" : "NDP"));
    else if (!g.ports.failing.empty())
        add(kPortBlocked,
            fmt::format("the group's TCP port {} can no longer be reached over the network",
                        fmt::join(g.ports.failing, ", ")));
    return all;
}

void NodeConditions::add_unmet_needs(const Group& g, Conditions& all) const {
    using enum ConditionKind;
    const StartNeeds& needs = g.addresses.needs;
    if (!g.ports.taken.empty())
        all.add({kPortTaken, fmt::format("another program listens on TCP port {} there",
                                         fmt::join(g.ports.taken, ", "))});
    if (!g.ports.narrow.empty())
        all.add({kPortNarrow, fmt::format("its service listens on TCP port {} only at other "
                                          "addresses there",
                                          fmt::join(g.ports.narrow, ", "))});
    all.add_if_said(kPortTaken, cut_for_report(needs.taken_port));
    all.add_if_said(kNoPath, cut_for_report(needs.missing_path));
    all.add_if_said(kNewPath, cut_for_report(needs.new_path));
    if (!g.row() || g.row()->owner == known_.s.self) return;
    const GroupReport* const said = known_.said_by(g.row()->owner, g.settings.name);
    if (said == nullptr) return;
    if (const std::string image = other_image(needs, said->images); !image.empty())
        all.add({kOtherImage,
                 cut_for_report(fmt::format("the image {} differs from the owner's", image))});
    all.add_if_said(kOtherAccount, cut_for_report(other_account(needs, said->accounts)));
}

Conditions NodeConditions::to_report(const Group& g) const {
    using enum ConditionKind;
    Conditions all = own_faults(g);
    all.add_if(g.starts.failed || !g.addresses.problem.empty(), kStartFailed);
    all.add_if(g.sickness.has_stepped_aside || g.sickness.yields_disk, kSteppedAside);
    all.add_if(known_.is_regrouped(g), kRegrouped);
    all.add_if_said(kNoData, g.copies.no_data);
    all.add_if(g.copies.gives_way, kCrashed);
    // A service that runs has read its files already, and is not stopped for them.
    if (g.state() == GroupState::kStopped) all.add_if_said(kNoFiles, known_.files_of(g).no_files);
    // M6: what is known of a group that runs on without the suite. No decision rests on it.
    if (is_host_stopping_ && known_.departure.is_said() && g.is_active())
        all.add({kLeaving, "its host was shut down"});
    if (const std::optional<bool> answers = g.addresses.unwatched.answers)
        all.add(*answers ? Condition{kRemark, "its address still answers"}
                         : Condition{kFailed, "its address no longer answers"});
    return all;
}

Conditions NodeConditions::on(NodeId node, const Group& g) const {
    using enum ConditionKind;
    if (node != known_.s.self) return known_.conditions_of(node, g.settings.name);
    Conditions all = to_report(g);
    all.add_if(known_.departure.is_said(), kLeaving);
    all.add_if(known_.is_on_standby(), kStandby);
    all.add_if(contact_.is_isolated(), kIsolated);
    all.add_if(g.wishes.move_away, kGivesAway);
    return all;
}

// A peer's report of an earlier view counts too, because a new view repairs nothing.
Conditions NodeConditions::faults_on(NodeId node, const Group& g) const {
    using enum ConditionKind;
    Conditions all;
    if (node == known_.s.self) {
        all = own_faults(g);
    } else if (const auto& report = known_.peers.at(node).report) {
        if (const auto said = report->groups.find(g.settings.name); said != report->groups.end())
            for (const Condition& one : said->second.conditions)
                if (one.effect.start != Outlook::kForbidden) all.add(one);
    }
    // H6: a route that no member has speaks against none of them.
    const auto has_route = [&](const Member& m) { return routes_.is_better(m.node, node, g); };
    if (all.has(kNoRoute) && known_.view && std::ranges::none_of(known_.view->members, has_route))
        all.remove(kNoRoute);
    if (known_.s.dropped.t4_health)
        for (const ConditionKind kind : {kIll, kUnchecked})
            all.remove(kind);
    return all;
}

// H7. Switches shut ports for more than 15 ARP packets a second.
void NodeConditions::add_to(TestPlan& plan) const {
    constexpr std::size_t kMostAsked = 8;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.s.config.learn_ports || plan.neighbours.size() == kMostAsked) return;
        if (g.state() != GroupState::kStopped || g.maintenance.on || !g.row() ||
            g.row()->owner == known_.s.self)
            continue;
        const GroupReport* const said = known_.said_by(g.row()->owner, name);
        if (said == nullptr || said->state != GroupState::kRunning ||
            said->conditions.is_unreachable())
            continue;
        for (const PlacedAddress& place : g.addresses.places)
            if (plan.neighbours.size() < kMostAsked && !no_carrier_.contains(place.interface) &&
                !g.addresses.without_neighbours.contains(place.interface))
                plan.neighbours.push_back({name, place, known_.report_of(g.row()->owner)->macs});
    }
}

// ---- what the observers say

void NodeConditions::health_is(const ipc::GroupsHealth& m) {
    ill_.clear();
    for (const ipc::GroupIll& one : m.ill)
        ill_[one.group] = one.why;
    unchecked_ = {m.unchecked.begin(), m.unchecked.end()};
}

void NodeConditions::bgp_is(const BgpState& m) {
    const BgpState before = std::exchange(bgp_, m).value_or(BgpState{});
    if (!m.trouble.empty() && m.trouble != before.trouble)
        outbox_.say(Level::kWarn, "bgp-no-daemon", m.trouble);
    const auto is_up = [](const BgpState& in, const std::string& neighbor) {
        return std::ranges::any_of(in.sessions, [&](const BgpSession& one) {
            return one.neighbor == neighbor && (one.ipv4 || one.ipv6);
        });
    };
    for (const BgpSession& one : before.sessions)
        if (is_up(before, one.neighbor) && !is_up(m, one.neighbor))
            outbox_.say(Level::kWarn, "bgp-session-down",
                        fmt::format("the BGP session with {} is down", one.neighbor));
    for (const BgpSession& one : m.sessions)
        if (is_up(m, one.neighbor) && !is_up(before, one.neighbor))
            outbox_.say(Level::kInfo, "bgp-session-up",
                        fmt::format("the BGP session with {} is established", one.neighbor));
}

void NodeConditions::checks_change(const std::set<GroupName>& before,
                                   const std::set<GroupName>& now) {
    std::erase_if(ill_, [&](const auto& one) { return !now.contains(one.first); });
    std::erase_if(unchecked_, [&](const GroupName& name) { return !now.contains(name); });
    std::ranges::set_difference(now, before, std::inserter(unchecked_, unchecked_.end()));
}

void NodeConditions::carriers_are(const NoCarrier& m) {
    for (const std::string& name : m.interfaces)
        if (!no_carrier_.contains(name))
            outbox_.say(
                Level::kWarn, "service-no-carrier",
                fmt::format(
                    "{} has no carrier: clients cannot reach the groups that use this interface",
                    name),
                {{"HB_LINK", name}});
    for (const std::string& name : no_carrier_)
        if (!m.interfaces.contains(name))
            outbox_.say(Level::kInfo, "service-carrier",
                        fmt::format("{} has a carrier again", name), {{"HB_LINK", name}});
    no_carrier_ = m.interfaces;
}

}  // namespace hb::resource
