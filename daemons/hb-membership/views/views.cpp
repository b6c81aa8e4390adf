#include "daemons/hb-membership/views/views.hpp"

#include <algorithm>

#include "common/base/assert.hpp"
#include "daemons/hb-membership/views/facts.hpp"

namespace hb::membership {

Views::Views(const MembershipSettings& settings, Peers& peers)
    : settings_(settings), peers_(peers), follows_(settings.self), says_follows_(settings.self) {}

bool Views::mine() const {
    return accepted_ && accepted_->id.coordinator == settings_.self;
}

bool Views::has_accepted(const Peer& p) const {
    const View* theirs = p.accepted();
    return theirs != nullptr && *theirs == *accepted_;
}

void Views::saw_number(std::uint64_t number) {
    highest_number_ = std::max(highest_number_, number);
}

void Views::listen_anew(MonoTime now) {
    accepted_at_ = std::max(accepted_at_, now);
}

void Views::settle(MonoTime now, bool judged, const OwnState& own, std::vector<Event>& events) {
    settled_at_ = now;
    for (Peer& p : peers_)
        p.backoff.note_connection(p.connected(), now);
    leave_out_the_mute(now, events);
    bool changed = true;
    while (changed) {
        changed = follow();
        changed = accept(now, own, events) || changed;
        changed = propose(now, judged, own, events) || changed;
        changed = install(events) || changed;
    }
}

// ---- V7

// Until when the peer may need to lose the node that it follows, which we lost already: it heard
// the same last frame, or the one before. kNever: it follows no such node.
MonoTime Views::turns_until(const Peer& p) const {
    if (settings_.dropped.v7_turning || !p.connected() || !p.published.view) return kNever;
    const NodeId follows = p.published.view->value.follows;
    if (follows == p.node || follows == settings_.self || rank(follows) >= peers_.size())
        return kNever;
    const Peer& lost = peers_[rank(follows)];
    if (lost.connected() || lost.backoff.disconnected_since() == kNever) return kNever;
    return lost.backoff.disconnected_since() + p.deadtime / 2;
}

bool Views::turning(const Peer& p) const {
    return settled_at_ < turns_until(p);
}

// It was in our view, and will follow us as soon as it has lost whom it follows.
bool Views::joins_when_turned(const Peer& p) const {
    const Member* known = accepted_ ? accepted_->find(p.node) : nullptr;
    return known != nullptr && known->incarnation == p.incarnation && turning(p);
}

// V2: lower ranks only, so that the choice comes to rest.
bool Views::follow() {
    NodeId choice = settings_.self;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self) break;
        if (p.connected() && (p.follows(p.node) || turning(p))) {
            choice = p.node;
            break;
        }
    }
    if (choice == settings_.self || peers_[rank(choice)].follows(choice)) says_follows_ = choice;
    if (choice == follows_) return false;
    follows_ = choice;
    return true;
}

// ---- V4

bool Views::acceptable(const Peer& from) const {
    const View* view = from.accepted();
    if (view == nullptr || view->id.coordinator != from.node) return false;
    if (!settings_.dropped.v4_follow && follows_ != from.node) return false;
    if (!from.heard()) return false;
    const Member* me = view->find(settings_.self);
    if (me == nullptr) return false;
    if (me->incarnation != settings_.incarnation && !settings_.dropped.v4_incarnation) return false;
    if (!accepted_) return true;
    if (settings_.dropped.v4_higher) return *view != *accepted_;
    return view->id > accepted_->id;
}

bool Views::accept(MonoTime now, const OwnState& own, std::vector<Event>& events) {
    if (own.report != nullptr && own.report->leaving) return false;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !acceptable(p)) continue;
        // With V4's order dropped two views could replace each other without end.
        if (settings_.dropped.v4_higher && accepted_at_ == now && accepted_) continue;
        take(*p.accepted(), now, events);
        return true;
    }
    return false;
}

void Views::take(View view, MonoTime now, std::vector<Event>& events) {
    // I1: accepted never falls within one incarnation.
    HB_ASSERT(!accepted_ || view.id > accepted_->id || settings_.dropped.v4_higher);
    HB_ASSERT(view.contains(settings_.self));
    saw_number(view.id.number);
    accepted_ = std::move(view);
    installed_ = false;
    accepted_at_ = now;
    goodbye_since_.reset();
    std::string members;
    for (const Member& m : accepted_->members)
        members += (members.empty() ? "" : " ") + name(m.node);
    events.push_back(facts::view_accepted(*accepted_, members, name(accepted_->id.coordinator)));
}

// ---- V3

bool Views::wanted(const Peer& p) const {
    if (!p.connected() || !p.published.view || p.backoff.excludes()) return false;
    return p.follows(settings_.self) || joins_when_turned(p) || settings_.dropped.v4_follow;
}

// A node whose present life was just heard gets the round trip (at most its deadtime) that it needs
// to hear us and to follow us, lest every start and every respawn make a view of one first. Only
// before the first view of our life, and for members of our view.
bool Views::meeting(const Peer& p) const {
    if (p.node == settings_.self || !p.heard()) return false;
    if (accepted_) {
        const Member* known = accepted_->find(p.node);
        if (known == nullptr || known->incarnation == p.incarnation) return false;
    }
    return !p.published.view || (p.connected() && p.follows(p.node) && p.node > settings_.self);
}

MonoTime Views::met_at(const Peer& p) const {
    return p.met + p.deadtime;
}

View Views::wanted_view(bool& member_is_higher) const {
    View view{{0, settings_.self, settings_.incarnation}, {}};
    member_is_higher = false;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self) {
            view.members.push_back({p.node, settings_.incarnation});
        } else if (wanted(p)) {
            view.members.push_back({p.node, p.incarnation});
            const View* theirs = p.accepted();
            if (theirs != nullptr && (!accepted_ || theirs->id > accepted_->id))
                member_is_higher = true;
        }
    }
    return view;
}

bool Views::propose(MonoTime now, bool judged, const OwnState& own, std::vector<Event>& events) {
    if (follows_ != settings_.self) goodbye_since_.reset();
    if (follows_ != settings_.self || !judged) return false;
    if (own.report != nullptr && own.report->leaving) return false;
    bool member_is_higher = false;
    View next = wanted_view(member_is_higher);
    if (mine() && accepted_->members == next.members && !member_is_higher) {
        goodbye_since_.reset();
        return false;
    }
    if (std::ranges::any_of(peers_, [&](const Peer& p) { return meeting(p) && now < met_at(p); }))
        return false;
    if (accepted_ && !settings_.dropped.v6_table_first &&
        goodbye_unanswered(*accepted_, settings_.self, peers_, own,
                           !settings_.dropped.v6_connected_only)) {
        if (!goodbye_since_) goodbye_since_ = now;
        if (now < *goodbye_since_ + settings_.deadtime * 3 / 4) return false;
        events.push_back(facts::goodbye_unanswered(*accepted_));
    }
    next.id.number = highest_number_ + 1;
    take(std::move(next), now, events);
    return true;
}

// V3's end: a member that did not accept within its deadtime is left out, for longer each time.
void Views::leave_out_the_mute(MonoTime now, std::vector<Event>& events) {
    if (!mine() || installed_) return;
    for (const Member& m : accepted_->members) {
        Peer& p = peers_[rank(m.node)];
        if (m.node == settings_.self || !p.connected() || has_accepted(p)) continue;
        if (!p.follows(settings_.self) && !settings_.dropped.v4_follow) continue;  // not asked yet
        if (now < accepted_at_ + p.deadtime) continue;
        const Duration length = p.backoff.exclude(p.deadtime, now);
        events.push_back(facts::left_out(name(p.node), *accepted_, length));
    }
}

// ---- V5

bool Views::install(std::vector<Event>& events) {
    if (!mine() || installed_) return false;
    for (const Member& m : accepted_->members)
        if (m.node != settings_.self && !has_accepted(peers_[rank(m.node)])) return false;
    installed_ = true;
    events.push_back(facts::view_installed(*accepted_));
    return true;
}

// ---- time

MonoTime Views::next_deadline() const {
    MonoTime next = kForever;
    // What was due at the last settle() was done there, or waits for something else than time.
    const auto consider = [&](MonoTime t) {
        if (t > settled_at_) next = std::min(next, t);
    };
    if (goodbye_since_) consider(*goodbye_since_ + settings_.deadtime * 3 / 4);
    for (const Peer& p : peers_) {
        if (p.node == settings_.self) continue;
        if (meeting(p)) consider(met_at(p));
        if (const MonoTime t = turns_until(p); t != kNever) consider(t);
        consider(p.backoff.next_deadline());
        if (mine() && !installed_ && accepted_->contains(p.node) && p.connected() &&
            !has_accepted(p))
            consider(accepted_at_ + p.deadtime);
    }
    return next;
}

}  // namespace hb::membership
