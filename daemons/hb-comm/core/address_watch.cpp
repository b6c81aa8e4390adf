#include "daemons/hb-comm/core/address_watch.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/model/probe_window.hpp"

namespace hb::comm {
namespace {

bool is_arp_probe(const ArpSeen& arp) {
    return arp.sender.bytes == IpAddress{}.bytes;
}
// Clients ask for it, too, but from addresses of theirs.
bool may_want(const ArpSeen& arp, const IpAddress& address) {
    return arp.target == address && (arp.asked_by_node || is_arp_probe(arp));
}

}  // namespace

AddressWatch::AddressWatch(NodeId self, Duration deadtime)
    : self_(self),
      deadtime_(deadtime),
      window_(probe_window(deadtime)),
      interval_(probe_interval(deadtime)) {}

// Probes of two paces are no window.
void AddressWatch::set_deadtime(Duration deadtime, MonoTime now, std::vector<AddressAction>& out) {
    deadtime_ = std::max(deadtime_, deadtime);
    const Duration before = std::exchange(window_, probe_window(deadtime));
    interval_ = probe_interval(deadtime);
    if (window_ == before) return;
    for (auto& [where, probe] : probes_)
        if (probe.phase == Phase::kProbing) begin_anew(probe, now, out);
}

void AddressWatch::note_answer(Probe& p, const Heard& answer) const {
    // Of more MACs than kAnswerers only the newest answer is kept, without its MAC.
    const bool room = p.answers.size() < kAnswerers || p.answers.contains(answer.by);
    MonoTime& newest = p.answers[room ? answer.by : MacAddress{}];
    newest = std::max(newest, answer.when);
    judge_answers(p);
}

void AddressWatch::judge_answers(Probe& p) const {
    p.status.answered.reset();
    p.status.by.reset();
    for (const auto& [mac, when] : p.answers) {
        if (switched_off_.contains(mac) || (p.status.answered && *p.status.answered >= when))
            continue;
        p.status.answered = when;
        p.status.by = mac == MacAddress{} ? std::nullopt : std::optional(mac);
    }
}

void AddressWatch::set_switched_off(const std::vector<MacAddress>& macs, MonoTime now,
                                    std::vector<AddressAction>& out) {
    std::set<MacAddress> after(macs.begin(), macs.end());
    if (after == switched_off_) return;
    switched_off_ = std::move(after);
    for (auto& [where, probe] : probes_) {
        const std::optional<MonoTime> before = probe.status.answered;
        judge_answers(probe);
        if (probe.status.answered == before || probe.phase == Phase::kForgetting) continue;
        begin_anew(probe, now, out);
    }
}

void AddressWatch::watch(const ipc::Watch& wish, MonoTime now, std::vector<AddressAction>& out) {
    set_switched_off(wish.switched_off, now, out);
    set_decided_from(wish.decided_from, now);
    shows_life_ = wish.shows_life;
    for (const PlacedAddress& where : wish.claims) {
        const auto foreign = foreign_probes_.find(where);
        // It came while we still only probed, after the gate had opened: answer it now.
        if (!claims_.contains(where) && foreign != foreign_probes_.end() &&
            now - foreign->second.when <= window_)
            out.push_back(SendArpAnswer{where, foreign->second.by, {}, shows_life_});
    }
    claims_ = {wish.claims.begin(), wish.claims.end()};
    std::map<PlacedAddress, Doubt> earlier = std::exchange(doubts_, {});
    for (const PlacedAddress& where : wish.unsure)
        doubts_[where] = earlier.contains(where)
                             ? earlier[where]
                             : Doubt{now, interfaces_[where.interface].controls};

    std::erase_if(announced_, [&](const auto& a) { return now - a.second.when >= deadtime_; });
    std::set<PlacedAddress> wanted(wish.probes.begin(), wish.probes.end());
    for (const PlacedAddress& where : claims_)
        wanted.erase(where);
    for (auto& [where, probe] : probes_) {
        if (wanted.contains(where) || probe.phase == Phase::kForgetting) continue;
        probe.phase = Phase::kForgetting;
        probe.answered = false;
        probe.status.window_complete.reset();
    }
    for (const PlacedAddress& where : wanted) {
        const auto [it, fresh] = probes_.try_emplace(where);
        Probe& probe = it->second;
        if (!fresh && probe.phase != Phase::kForgetting) continue;
        probe.status.where = where;
        probe.status.crossed = false;
        if (const auto foreign = announced_.find(where); foreign != announced_.end())
            note_answer(probe, foreign->second);
        begin_window(probe, now, out);
        tell(probe, now, out);
    }
    std::erase_if(probes_, [&](const auto& entry) {
        return entry.second.phase == Phase::kForgetting && !entry.second.status.answered;
    });
    std::erase_if(foreign_probes_, [&](const auto& entry) {
        return !probes_.contains(entry.first) || claims_.contains(entry.first);
    });
}

void AddressWatch::resource_gone(MonoTime now) {
    std::vector<AddressAction> ignored;
    watch({.claims = {claims_.begin(), claims_.end()},
           .decided_from = kNever,
           .shows_life = shows_life_},
          now, ignored);
}

void AddressWatch::ask_control(const std::string& interface, MonoTime now,
                               std::vector<AddressAction>& out) {
    // Windows of one interface that begin together ask once.
    Interface& asked = interfaces_[interface];
    if (std::exchange(asked.control_asked, now) == now) return;
    asked.has_gateway = true;
    out.push_back(AskControl{interface});
}

void AddressWatch::renew_doubt(const PlacedAddress& where, MonoTime until) {
    if (const auto doubt = doubts_.find(where); doubt != doubts_.end())
        doubt->second = {until, interfaces_[where.interface].controls};
}

void AddressWatch::step_doubt(const PlacedAddress& where, Doubt& doubt, MonoTime now,
                              std::vector<AddressAction>& out) {
    if (now < doubt.next) return;
    const Interface& there = interfaces_[where.interface];
    if (!there.has_carrier) {
        renew_doubt(where, now + kBetweenDoubts);
    } else if (there.controls == doubt.controls_before) {
        if (now >= there.control_asked + kBetweenDoubts) ask_control(where.interface, now, out);
        doubt.next = now + kBetweenDoubts;
    } else if (doubt.sent < kProbesPerWindow) {
        out.emplace_back(SendArpProbe{.where = where, .ordinary = doubt.sent++ % 2 == 1});
        doubt.next = now + interval_;
    } else {
        out.emplace_back(ipc::ProbeStatus{
            .where = where, .carrier = true, .window_complete = now, .control_heard = true});
        renew_doubt(where, now + kBetweenDoubts);
    }
}

void AddressWatch::begin_window(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    p.status.carrier = has_carrier(p.status.where.interface);
    p.status.crossed = false;
    p.sent = 0;
    p.rests = false;
    p.whole = true;
    p.controls_before = interfaces_[p.status.where.interface].controls;
    if (!p.status.carrier) {
        p.phase = Phase::kWaiting;
        p.next = kForever;
        return;
    }
    p.phase = Phase::kProbing;
    p.calm = now < windows_from(p);
    if (!p.calm) ask_control(p.status.where.interface, now, out);
    send_probe(p, now, out);
    if (p.calm) p.next = std::min(now + silent_interval(), windows_from(p));
}

MonoTime AddressWatch::windows_from(const Probe& p) const {
    const MonoTime held_until = p.status.answered ? *p.status.answered + deadtime_ : kNever;
    const MonoTime decided = std::max(decided_from_, held_until);
    return decided == kNever ? kNever : decided - window_ * 5 / 4;
}

Duration AddressWatch::calm_interval() const {
    return std::max(deadtime_ / 16, window_);
}

// Switches shut ports for more than 15 ARP packets a second.
Duration AddressWatch::silent_interval() const {
    return std::max(calm_interval(), std::min<Duration>(150ms, deadtime_ / 4));
}

void AddressWatch::set_decided_from(MonoTime when, MonoTime now) {
    if (decided_from_ == when) return;
    decided_from_ = when;
    for (auto& [where, probe] : probes_)
        if (probe.phase == Phase::kProbing && probe.calm)
            probe.next = std::min(probe.next, std::max(now, windows_from(probe)));
}

void AddressWatch::begin_anew(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    p.status.window_complete.reset();
    p.status.control_heard = false;
    begin_window(p, now, out);
    tell(p, now, out);
}

void AddressWatch::send_probe(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    // The holder may have been there until now: that we ask seldom must not cost it time.
    if (std::exchange(p.answered, false) && p.calm && p.status.answered)
        note_answer(p, {now, p.status.by.value_or(MacAddress{})});
    out.push_back(SendArpProbe{.where = p.status.where, .ordinary = p.ordinary});
    p.ordinary = !p.ordinary;
    ++p.sent;
    p.last_sent = now;
    p.next = now + interval_;
}

void AddressWatch::end_window(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    if (p.whole) {
        p.status.window_complete = now;
        const Interface& there = interfaces_[p.status.where.interface];
        p.status.control_heard = there.controls != p.controls_before;
        p.status.no_control_expected = !there.has_gateway && !there.has_ping_node;
    } else {
        p.status.window_complete.reset();
        p.status.control_heard = false;
    }
    tell(p, now, out);
    // It counts for two windows: the next one need not follow at once.
    p.rests = p.whole;
    if (p.rests)
        p.next = now + window_ / 2;
    else
        begin_window(p, now, out);
}

void AddressWatch::withdraw(Probe& p, MonoTime until, MonoTime now,
                            std::vector<AddressAction>& out) {
    p.status.window_complete.reset();
    p.status.control_heard = false;
    if (p.phase != Phase::kProbing) return;
    p.phase = Phase::kWaiting;
    p.next = std::max(now, until);
    tell(p, now, out);
}

void AddressWatch::tell(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    p.untold = false;
    p.told = now;
    out.push_back(p.status);
}

void AddressWatch::arp_for_claim(const PlacedAddress& where, const ArpSeen& arp, MonoTime now,
                                 std::vector<AddressAction>& out) {
    if (may_want(arp, where.address))
        out.push_back(SendArpAnswer{where, arp.sender_mac, arp.sender, shows_life_});
    if (is_arp_probe(arp) || arp.sender != where.address || switched_off_.contains(arp.sender_mac))
        return;
    announced_[where] = {now, arp.sender_mac};
    renew_doubt(where, now + std::max(calm_interval(), kBetweenDoubts));
    std::erase_if(conflicts_, [&](const auto& c) { return now - c.second >= deadtime_; });
    if (conflicts_.size() >= kConflicts) return;
    if (conflicts_.try_emplace({where, arp.sender_mac}, now).second)
        out.push_back(ipc::AddressConflict{where, arp.sender_mac});
}

void AddressWatch::arp_for_probe(Probe& p, const ArpSeen& arp, MonoTime now,
                                 std::vector<AddressAction>& out) {
    const bool named = !is_arp_probe(arp) && arp.sender == p.status.where.address;
    if (named) note_answer(p, {now, arp.sender_mac});
    const bool answers = named && !switched_off_.contains(arp.sender_mac);
    // A host that is no node may ask, too: a switch that tracks devices, a monitoring tool. It does
    // not want the address.
    const bool rival = arp.asked_by_node && arp.target == p.status.where.address;
    p.answered = (p.answered || answers) && p.phase != Phase::kForgetting;
    if (answers) p.untold = true;  // told with the next step, unless we withdraw: a flood is one
    if (may_want(arp, p.status.where.address))
        foreign_probes_[p.status.where] = {now, arp.sender_mac};
    // After an answer G8 waits for d anyway: a holder is asked seldom, and at once by every rank.
    // Rank 0 meets a foreign probe with its next one, at the time when it would have left.
    if ((answers || rival) && p.phase != Phase::kForgetting) {
        p.status.crossed = p.status.crossed || rival;  // an answer is a holder's, not a rival's
        const Duration back_off =
            static_cast<std::int64_t>(rank(self_)) * (window_ + 2 * probe_delay_bound(deadtime_));
        const MonoTime after_rival = std::max(now + back_off, p.last_sent + interval_);
        withdraw(p, rival ? after_rival : p.last_sent + calm_interval(), now, out);
    }
}

void AddressWatch::note_life(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out) {
    if (!shows_life_ || !(arp.asked_by_node || arp.answered_by_node)) return;
    std::erase_if(suites_, [&](const auto& told) { return now - told.second >= deadtime_ / 8; });
    if (suites_.size() < kConflicts && suites_.try_emplace(arp.sender_mac, now).second)
        out.emplace_back(ipc::SuiteSeen{arp.sender_mac, now});
}

void AddressWatch::arp(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out) {
    if (arp.from_this_host) return;
    control(arp.interface);
    note_life(arp, now, out);
    // Which of our addresses the packet is about: at most two.
    std::set<IpAddress> about{arp.sender};
    if (is_arp_probe(arp) || arp.asked_by_node) about.insert(arp.target);
    for (const IpAddress& address : about) {
        const PlacedAddress where{address, arp.interface};
        if (claims_.contains(where)) {
            arp_for_claim(where, arp, now, out);
        } else if (const auto it = probes_.find(where); it != probes_.end()) {
            arp_for_probe(it->second, arp, now, out);
        }
    }
}

void AddressWatch::carrier(const std::string& interface, bool carrier, MonoTime now,
                           std::vector<AddressAction>& out) {
    if (has_carrier(interface) == carrier) return;
    interfaces_[interface].has_carrier = carrier;
    for (auto& [where, probe] : probes_) {
        if (where.interface != interface || probe.phase == Phase::kForgetting) continue;
        begin_anew(probe, now, out);
    }
}

void AddressWatch::stood_still(MonoTime now, std::vector<AddressAction>& out) {
    for (auto& [where, probe] : probes_)
        if (probe.phase == Phase::kProbing) begin_anew(probe, now, out);
}

void AddressWatch::probe_failed(const PlacedAddress& where) {
    if (const auto it = probes_.find(where); it != probes_.end()) it->second.whole = false;
    if (const auto it = doubts_.find(where); it != doubts_.end())
        renew_doubt(where, it->second.next + kBetweenDoubts);
}

void AddressWatch::missed() {
    for (auto& [where, probe] : probes_)
        probe.whole = false;
}

void AddressWatch::step(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    if (p.untold && now >= p.told + interval_) tell(p, now, out);
    if (now < p.next) return;
    if (p.phase == Phase::kWaiting) {
        begin_window(p, now, out);
        tell(p, now, out);
    } else if (p.calm || p.rests) {
        begin_window(p, now, out);
    } else if (p.sent < kProbesPerWindow) {
        send_probe(p, now, out);
    } else {
        end_window(p, now, out);
    }
}

void AddressWatch::on_deadline(MonoTime now, std::vector<AddressAction>& out) {
    for (auto it = probes_.begin(); it != probes_.end();) {
        Probe& probe = it->second;
        if (probe.phase != Phase::kForgetting) {
            step(probe, now, out);
        } else if (!probe.status.answered || now - *probe.status.answered >= deadtime_) {
            it = probes_.erase(it);
            continue;
        }
        ++it;
    }
    for (auto& [where, doubt] : doubts_)
        step_doubt(where, doubt, now, out);
}

MonoTime AddressWatch::due(const Probe& p) const {
    if (p.phase == Phase::kForgetting)
        return p.status.answered ? *p.status.answered + deadtime_ : kForever;
    return p.untold ? std::min(p.next, p.told + interval_) : p.next;
}

MonoTime AddressWatch::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [where, probe] : probes_)
        next = std::min(next, due(probe));
    for (const auto& [where, doubt] : doubts_)
        next = std::min(next, doubt.next);
    return next;
}

}  // namespace hb::comm
