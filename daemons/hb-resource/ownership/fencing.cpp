#include "daemons/hb-resource/ownership/fencing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

namespace {
constexpr std::uint32_t kAskedTries = 3;  // what an admin asked for is not tried for ever
// G15: servers that were switched on together may be minutes apart.
constexpr int kInitdeadsToBoot = 10;
constexpr Duration kLongestBootWait = 2min;

bool has_failed(const ipc::FenceState& state) {
    return state.failed > 0 || state.needs_human;
}
}  // namespace

Fencing::Fencing(const Situation& known, Outbox& outbox, const Contact& contact,
                 const NodeConditions& conditions, MaintenanceRules& maintenance)
    : known_(known),
      outbox_(outbox),
      contact_(contact),
      conditions_(conditions),
      maintenance_(maintenance),
      trust_(known, outbox, contact),
      race_(known, contact) {
    const auto names = split(known.s.stored.text(StateFile::kLost), '\n');
    for (const auto& [id, p] : known.peers) {
        peers_[id].is_declared_lost = std::ranges::contains(names, known.name_of(id));
        if (peers_[id].is_declared_lost) remembered_lost_.insert(id);
    }
}

bool Fencing::covers(NodeId peer, NodeId by) const {
    const std::vector<NodeSet>& devices = known_.s.fencing;
    return rank(by) < devices.size() && devices[rank(by)].contains(peer);
}

bool Fencing::is_in_use() const {
    return std::ranges::any_of(peers_, [this](const auto& peer) {
        return covers(peer.first) || covers(known_.s.self, peer.first);
    });
}

bool Fencing::has_arbiter() const {
    return (known_.s.config.has_quorum() && !contact_.quorum_ignored()) ||
           contact_.witness().has_won();
}

bool Fencing::is_unmet(NodeId peer) const {
    return covers(peer) && known_.peers.at(peer).met_generation == 0 && !has_arbiter() &&
           !is_fenced(peer);
}

bool Fencing::is_off(NodeId peer, std::uint64_t generation) const {
    const Peer& p = peers_.at(peer);
    return p.confirmed == generation || p.groups_confirmed == generation;
}

// A host that was switched off may boot at once, but waits a deadtime for its peers before it
// starts anything. Until then no host has an address with its MAC.
MonoTime Fencing::off_for_certain_until(NodeId peer, MonoTime now) const {
    const Peer& p = peers_.at(peer);
    if (!p.confirmed || !is_fenced(peer) || known_.in_view(peer)) return kNever;
    if (known_.s.dropped.g8_off_for_ever) return kForever;
    const Duration deadtime =
        std::min(known_.short_deadtime(now), known_.peers.at(peer).status.deadtime);
    return p.confirmed_at + deadtime * 3 / 4;
}

std::set<MacAddress> Fencing::macs_of_the_off(MonoTime now) const {
    std::set<MacAddress> macs;
    for (const auto& [id, p] : known_.peers)
        if (p.report && now < off_for_certain_until(id, now))
            macs.insert(p.report->macs.begin(), p.report->macs.end());
    return macs;
}

// G15, G16.
void Fencing::choose_waits(NodeId peer, MonoTime now) {
    const config::Settings& config = known_.s.config;
    Peer& p = peers_.at(peer);
    p.turn = {};
    if (!p.wanted) p.answers = {.wished_at = now};
    if (p.asked_by) return;
    p.answers.note(now < p.seen_at + config.deadtime || known_.peers.at(peer).is_heard(), now);
    p.turn = race_.turn_against(peer, p.answers);
    if (!is_unmet(peer)) return;
    // Hosts that were switched on together end their waits together, so the second keeps its
    // distance from a first one that can fence it.
    const Duration distance = std::min(p.turn.delay, race_.longest_attempt(peer, known_.s.self));
    p.turn.patience = std::max(p.turn.patience, distance) +
                      std::min(kInitdeadsToBoot * config.initdead, kLongestBootWait);
}

// T13: a stop failed on a member that is heard. One node of the view has it switched off, so that
// the others may have the group: the first of those that can.
std::string Fencing::failed_stop_of(NodeId peer) const {
    const Report* const report = known_.in_view(peer) ? known_.report_of(peer) : nullptr;
    if (report == nullptr || report->leaving) return {};
    const auto& members = known_.view->members;
    const auto first_that_can = std::ranges::find_if(
        members, [&](const Member& m) { return m.node != peer && covers(peer, m.node); });
    if (first_that_can != members.end() && first_that_can->node != known_.s.self) return {};
    for (const auto& [name, r] : report->groups) {
        // H5: that node has made sure that another one is fit.
        if (r.conditions.has(ConditionKind::kNeedsPowerOff))
            return fmt::format("the host {} is failing, and cannot let go by itself",
                               known_.name_of(peer));
        const auto ours = known_.groups.find(name);
        if (r.state != GroupState::kFailed || ours == known_.groups.end()) continue;
        const Group& g = ours->second;
        if (g.maintenance.on) continue;  // no node could start it
        const auto can_have_it = [&](const Member& m) {
            Conditions found = conditions_.on(m.node, g);
            found.remove(ConditionKind::kGivesAway);  // that wish ends if no other node is left
            return m.node != peer && !found.has(ConditionKind::kNotReported) && !found.forbid();
        };
        if (std::ranges::any_of(members, can_have_it))
            return fmt::format("the group {} could not be stopped on {}", name,
                               known_.name_of(peer));
    }
    return {};
}

std::string Fencing::reason_for(NodeId peer) const {
    if (is_fenced(peer)) return {};
    if (const auto& admin = peers_.at(peer).asked_by) return fmt::format("requested by {}", *admin);
    if (known_.in_view(peer)) return failed_stop_of(peer);
    const auto gate = gates_want_.find(peer);
    return gate == gates_want_.end() ? std::string() : gate->second;
}

// A new view asks for no fencing before it has a table: what was wanted before goes on.
bool Fencing::lingers(NodeId peer, MonoTime now) const {
    const Peer& p = peers_.at(peer);
    return p.wanted && !contact_.is_lost() && !is_fenced(peer) && !known_.in_view(peer) &&
           !known_.peers.at(peer).is_heard() && now - p.last_wanted < known_.s.config.deadtime;
}

void Fencing::decide(const Report& own, MonoTime now) {
    race_.watch(own);
    for (auto& [id, p] : peers_) {
        const bool ours = covers(id) && !known_.departure.is_asked();
        // Without hb-membership nothing new is known: what goes on goes on.
        if (ours && (!known_.membership_there || !known_.view)) continue;
        const std::string why = ours ? reason_for(id) : std::string();
        if (why.empty()) {
            p.wanted = ours && lingers(id, now);
            continue;
        }
        p.last_wanted = now;
        choose_waits(id, now);
        if (std::exchange(p.wanted, true)) continue;
        p.state.reset();
        p.why = why;
        outbox_.say(Level::kWarn, "fencing-asked",
                    fmt::format("{} has to be fenced: {}", known_.name_of(id), why),
                    {{"HB_NODE", known_.name_of(id)}, {"HB_REASON", why}});
    }
    tell_fence();
}

void Fencing::tell_fence() {
    ipc::FenceWishes wishes;
    for (const auto& [id, p] : peers_) {
        const PeerFacts& facts = known_.peers.at(id);
        if (p.wanted)
            wishes.wishes.push_back({.peer = id,
                                     .generation = facts.known_generation,
                                     .delay = p.turn.delay,
                                     .why = p.why,
                                     .patience = p.turn.patience});
        if (covers(id) && facts.is_heard()) wishes.heard.push_back({id, facts.known_generation});
    }
    wishes.false_devices.assign(trust_.false_devices().begin(), trust_.false_devices().end());
    wishes.has_arbiter = known_.s.config.witness || known_.s.config.has_quorum();
    if (!there_ || told_ == wishes) return;
    outbox_.after_publish(wishes);
    told_ = std::move(wishes);
}

std::string Fencing::progress(NodeId peer) const {
    if (!there_) return "hb-fence is being restarted";
    const Peer& p = peers_.at(peer);
    if (!p.wanted) return {};
    const std::string wait =
        p.turn.patience == Duration::zero() ? "waiting for the fencing delay to expire"
        : is_unmet(peer)
            ? "it gets time to boot, unless its device says that it is off"
            : fmt::format(
                  "it may be fencing this node, and gets up to {} for that, unless "
                  "its device says that it is off",
                  hb::to_string(std::chrono::ceil<std::chrono::seconds>(p.turn.patience)));
    if (!p.state) return p.turn.delay + p.turn.patience > Duration::zero() ? wait : "";
    const ipc::FenceState& state = *p.state;
    if (state.needs_human) return state.text;
    if (state.phase == ipc::FencePhase::kConfirmed)
        return "it is said to be off, but has just answered on the network";
    const bool waits = state.phase == ipc::FencePhase::kWaiting;
    if (waits && state.failed == 0) return state.text.empty() ? wait : wait + "; " + state.text;
    std::string text = fmt::format("attempt {}", waits ? state.failed : state.failed + 1);
    if (!state.text.empty()) text += ": " + state.text;
    return text;
}

MonoTime Fencing::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [id, p] : peers_) {
        if (p.wanted) next.at(p.last_wanted + known_.s.config.deadtime);
        next.at(off_for_certain_until(id, from));
        if (p.order_ends) next.at(*p.order_ends);
        if (!p.wanted) continue;
        next.at(alive_until(p));
        next.at(p.seen_at + known_.s.config.deadtime);
    }
    next.at(trust_.next_deadline(from));
    return next.get();
}

void Fencing::describe(Report& report) const {
    std::string text = trust_.trouble();
    report.has_false_device = !text.empty();
    report.has_slow_device = text.empty() && trouble_.is_only_slow;
    if (!text.empty() && !trouble_.text.empty()) text += "; ";
    report.fence_trouble = cut_for_report(text + trouble_.text);
    report.lost = lost();
    for (const auto& [id, p] : peers_)
        if (p.order_ends && known_.peers.at(id).is_heard()) report.ordered_off.insert(id);
}

// ---- G14

// The MAC addresses of a node that was never heard are not known, so any marked packet may be its.
// A kernel alone fences nobody, and gets no turn under G16.
void Fencing::heard(const ipc::SuiteSeen& m) {
    const std::optional<NodeId> sender = known_.node_with(m.by);
    for (const auto& [id, facts] : known_.peers) {
        if (sender ? id != *sender : m.is_only_kernel || facts.report.has_value()) continue;
        if (!m.is_only_kernel) peers_.at(id).seen_at = m.when;
        peers_.at(id).alive_at = m.when;
        if (!known_.s.dropped.g14_life) trust_.saw_life(id, m.when);
    }
}

// A host that was answering a moment ago gets the time to do so again.
MonoTime Fencing::alive_until(const Peer& p) const {
    return known_.s.dropped.g14_life ? kNever : p.alive_at + known_.s.config.deadtime / 2;
}

void Fencing::judge(MonoTime now) {
    trust_.judge();
    for (auto& [id, p] : peers_) {
        if (p.order_ends && now >= *p.order_ends) p.order_ends.reset();
        if (p.confirmed && trust_.is_any_false(p.confirmed_by)) p.confirmed.reset();
        if (!p.wanted || !p.state || p.state->phase != ipc::FencePhase::kConfirmed ||
            p.state->generation != known_.peers.at(id).known_generation ||
            trust_.is_any_false(p.state->devices) || now < alive_until(p))
            continue;
        const ipc::FenceState state = *std::exchange(p.state, std::nullopt);
        confirm(id, state.text, p.state_at);
        p.confirmed_by = state.devices;
    }
}

// ---- what hb-fence says

void Fencing::fence_is_there() {
    there_ = true;
    told_.reset();
    for (auto& [id, p] : peers_)
        p.state.reset();
}

void Fencing::fence_is_gone() {
    there_ = false;
    trouble_ = {};
    for (const std::uint64_t id : requests_)
        outbox_.after_publish(
            ipc::AdminAnswer{.id = id, .ok = false, .text = "hb-fence died; try again"});
    requests_.clear();
}

void Fencing::confirm(NodeId peer, const std::string& by, MonoTime now) {
    Peer& p = peers_.at(peer);
    p.confirmed = known_.peers.at(peer).known_generation;
    p.confirmed_at = now;
    p.confirmed_by.clear();
    p.asked_by.reset();
    p.wanted = false;
    maintenance_.release_keeper(peer);
    const std::string& node = known_.name_of(peer);
    outbox_.say(Level::kInfo, "fence-confirmed",
                fmt::format("{} is powered off (confirmed by {})", node, by), {{"HB_NODE", node}});
}

void Fencing::heard(const ipc::FenceState& m, MonoTime now) {
    const auto it = peers_.find(m.peer);
    if (it == peers_.end()) return;
    Peer& p = it->second;
    if (m.phase == ipc::FencePhase::kTrying)
        p.order_ends = now + race_.longest_attempt(known_.s.self, m.peer);
    if (m.phase == ipc::FencePhase::kConfirmed) p.order_ends.reset();
    // A node that need not be fenced any more has returned: what a device said before is void.
    if (!p.wanted || m.generation != known_.peers.at(m.peer).known_generation) return;
    const std::string& node = known_.name_of(m.peer);
    if (p.state != m) p.state_at = now;
    p.state = m;
    if (m.phase == ipc::FencePhase::kConfirmed) return;  // judge() takes it
    if (p.is_declared_lost && has_failed(m)) {
        confirm(m.peer, "an admin, because the fence device has failed", now);
    } else if (p.asked_by && m.failed >= kAskedTries) {
        outbox_.say(
            Level::kError, "fence-request-failed",
            fmt::format("{} could not be fenced (requested by {}): {}", node, *p.asked_by, m.text),
            {{"HB_NODE", node}, {"HB_REASON", m.text}});
        p.asked_by.reset();
    }
}

void Fencing::heard(const ipc::AdminAnswer& m) {
    if (requests_.erase(m.id) > 0) outbox_.after_publish(m);
}

// Frames that were on their way when it went off are heard a moment later.
void Fencing::peer_changed(const PeerFacts& peer, const ipc::PeerStatus& before) {
    const ipc::PeerStatus& status = peer.status;
    Peer& p = peers_.at(status.peer);
    if (peer.is_heard() && std::exchange(p.is_declared_lost, false)) p.asked_by.reset();
    if (!p.confirmed) return;
    const bool newer = *p.confirmed != peer.known_generation;
    const bool returned = before.hearing == ipc::Hearing::kSilent && peer.is_heard();
    const bool heard_since = status.last_heard != kNever &&
                             status.last_heard > p.confirmed_at + known_.s.config.deadtime / 4;
    if (!newer && !returned && !heard_since) return;
    p.confirmed.reset();
    if (newer) return;
    const std::string& node = known_.name_of(status.peer);
    outbox_.say(Level::kError, "fence-disproved",
                fmt::format("{0} is still sending heartbeats, although a fence device or an admin "
                            "confirmed that {0} was powered off",
                            node),
                {{"HB_NODE", node}});
}

// ---- admins

std::string Fencing::why_not_lost(NodeId peer) const {
    const std::string& name = known_.name_of(peer);
    if (known_.peers.at(peer).is_heard()) return name + " is still sending heartbeats";
    for (const auto& [id, other] : known_.peers)
        if (other.is_heard() && other.status.hears.contains(peer))
            return fmt::format("{} still hears {}", known_.name_of(id), name);
    if (known_.peers.at(peer).old_heartbeat.runs) return name + " still runs Heartbeat";
    return known_.view && !known_.in_view(peer) && known_.peers.at(peer).status.judged
               ? ""
               : fmt::format("this node is still listening for {}", name);
}

void Fencing::declare_lost(NodeId peer, const std::string& who, MonoTime now) {
    Peer& p = peers_.at(peer);
    p.is_declared_lost = true;
    if (is_fenced(peer)) return;
    if (!covers(peer) || (p.wanted && p.state && has_failed(*p.state)))
        return confirm(peer, who, now);
    p.asked_by = who;
}

void Fencing::keep_losses(MonoTime now) {
    NodeSet all;
    for (const auto& [id, p] : peers_) {
        if (!p.is_declared_lost || p.asked_by) continue;
        all.insert(id);
        if (!is_fenced(id) && why_not_lost(id).empty()) confirm(id, "an admin, earlier", now);
    }
    if (std::exchange(remembered_lost_, all) != all) {
        std::string names;
        for (const NodeId node : all)
            names += known_.name_of(node) + "\n";
        outbox_.before_publish(ipc::Store{StateFile::kLost, std::move(names)});
    }
}

bool Fencing::witness_hears_the_lost() {
    for (auto& [id, p] : peers_) {
        if (!std::exchange(p.is_declared_lost, false)) continue;
        p.confirmed.reset();
        p.asked_by.reset();
        const std::string& node = known_.name_of(id);
        outbox_.say(Level::kError, "fence-disproved",
                    fmt::format("the witness hears {0}, so {0} no longer counts as lost", node),
                    {{"HB_NODE", node}});
        return true;
    }
    return false;
}

bool Fencing::are_all_missing_lost() const {
    if (known_.view->members.size() > peers_.size()) return false;
    return std::ranges::all_of(peers_, [this](const auto& peer) {
        return known_.in_view(peer.first) || peer.second.is_declared_lost;
    });
}

NodeSet Fencing::lost() const {
    NodeSet all;
    for (const auto& [id, p] : peers_)
        if (p.is_declared_lost && is_fenced(id)) all.insert(id);
    return all;
}

void Fencing::request(const ipc::AdminRequest& r, MonoTime now) {
    if (!r.target || rank(*r.target) >= known_.s.config.nodes.size())
        return outbox_.answer(r, false, "no such node");
    const NodeId target = *r.target;
    if (target == known_.s.self)
        return outbox_.answer(r, false,
                              "a node cannot fence itself: run the command on another node");
    const std::string& node = known_.name_of(target);
    const bool confirms = r.kind == ipc::RequestKind::kFenceConfirm;
    if (confirms && !covers(target)) return confirm_without_device(r, now);
    if (!covers(target))
        return outbox_.answer(r, false, fmt::format("this node has no fence device for {}", node));
    if (!there_) return outbox_.answer(r, false, "hb-fence is being restarted; try again");
    if (r.kind == ipc::RequestKind::kFenceTest) return ask(r, ipc::FenceRequestKind::kTest, 0);
    const PeerFacts& peer = known_.peers.at(target);
    if (confirms) {
        if (peer.is_heard())
            return outbox_.answer(
                r, false,
                fmt::format(
                    "{} is still sending heartbeats, which shows that it is not powered off",
                    node));
        if (r.dry_run) return outbox_.answer(r, true, node + " is now considered powered off");
        maintenance_.release_keeper(target);  // a device may be asked besides (G5)
        if (is_fenced(target))
            return outbox_.answer(r, true, fmt::format("{} is off already", node));
        return ask(r, ipc::FenceRequestKind::kConfirm, peer.known_generation);
    }
    if (peer.is_heard() && !r.force)
        return outbox_.answer(
            r, false,
            fmt::format("{0} is still running. Run 'hactl standby --node {0}' to move its groups "
                        "away cleanly, or use --force to power it off anyway",
                        node));
    if (!peer.is_heard() && is_fenced(target))
        return outbox_.answer(r, true, fmt::format("{} is off", node));
    if (!r.dry_run) {
        peers_.at(target).confirmed.reset();
        peers_.at(target).asked_by = r.who;
    }
    outbox_.answer(r, true, fmt::format("switching {} off", node));
}

// For what that node kept in maintenance, and for what is to be added to haresources, a human's
// word is enough.
void Fencing::confirm_without_device(const ipc::AdminRequest& r, MonoTime now) {
    const PeerFacts& peer = known_.peers.at(*r.target);
    const std::string& node = known_.name_of(*r.target);
    if (peer.is_heard())
        return outbox_.answer(
            r, false,
            fmt::format("{} is still sending heartbeats, which shows that it is not powered off",
                        node));
    const bool kept = maintenance_.keeps_anything(*r.target);
    const bool other_groups = peer.report && peer.report->haresources != known_.s.haresources &&
                              !known_.in_view(*r.target);
    if (!r.dry_run) {
        maintenance_.release_keeper(*r.target);
        Peer& p = peers_.at(*r.target);
        p.confirmed = peer.known_generation;
        p.confirmed_at = now;
        p.groups_confirmed = std::max(peer.status.generation, peer.known_generation);
    }
    outbox_.answer(
        r, true,
        fmt::format(
            "{} is now considered powered off{}", node,
            kept ? ". Its groups that were in maintenance mode are now allowed to start on other "
                   "nodes"
            : other_groups
                ? ". Its different haresources file no longer prevents you from adding groups"
                : ""));
}

void Fencing::request_history(const ipc::AdminRequest& r) {
    if (known_.s.fencing.empty() || known_.s.fencing[rank(known_.s.self)].empty())
        return outbox_.answer(r, false, "this node has no fence device");
    if (!there_) return outbox_.answer(r, false, "hb-fence is being restarted; try again");
    ask(r, ipc::FenceRequestKind::kHistory, 0);
}

void Fencing::ask(const ipc::AdminRequest& r, ipc::FenceRequestKind kind,
                  std::uint64_t generation) {
    requests_.insert(r.id);
    outbox_.after_publish(ipc::FenceRequest{
        .id = r.id, .kind = kind, .peer = r.target, .generation = generation, .who = r.who});
}

}  // namespace hb::resource
