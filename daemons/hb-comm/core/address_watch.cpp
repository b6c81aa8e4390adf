#include "daemons/hb-comm/core/address_watch.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "common/model/probe_window.hpp"

namespace hb::comm {
namespace {

bool is_arp_probe(const ArpSeen& arp) {
    return arp.sender.bytes == IpAddress{}.bytes;
}
// Clients ask for it, too, but from addresses of theirs.
bool may_want(const ArpSeen& arp) {
    return arp.asked_by_node || is_arp_probe(arp);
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
    // Behind a proxy, the replies of that node's kernel come with the proxy's MAC address.
    const auto node = p.node ? p.answers.find(*p.node) : p.answers.end();
    if (node != p.answers.end() && !switched_off_.contains(node->first) &&
        node->second + deadtime_ / 2 > p.status.answered)
        p.status.by = node->first;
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
    hosts_ = wish.hosts;
    for (const PlacedAddress& where : wish.claims) {
        const auto foreign = foreign_probes_.find(where);
        // It came while we still only probed, after the gate had opened: answer it now.
        if (!claims_.contains(where) && foreign != foreign_probes_.end() &&
            now - foreign->second.when <= window_)
            out.emplace_back(foreign->second.answer);
    }
    const std::set<PlacedAddress> before =
        std::exchange(claims_, {wish.claims.begin(), wish.claims.end()});
    for (const PlacedAddress& where : before)
        if (!claims_.contains(where)) named_.end_trial(where);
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
        named_.end_trial(where);
        probe.phase = Phase::kForgetting;
        probe.status.is_in_doubt = false;
        probe.status.proxy.reset();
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
           .shows_life = shows_life_,
           .hosts = hosts_},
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
    if (now < doubt.next || named_.is_on_trial(where)) return;
    const Interface& there = interfaces_[where.interface];
    if (!there.has_carrier) {
        renew_doubt(where, now + kBetweenDoubts);
    } else if (there.controls == doubt.controls_before) {
        if (now >= there.control_asked + kBetweenDoubts) ask_control(where.interface, now, out);
        doubt.next = now + kBetweenDoubts;
    } else if (doubt.sent < kProbesPerWindow) {
        ask({.where = where, .ordinary = doubt.sent++ % 2 == 1}, now, out);
        doubt.next = now + interval_;
    } else {
        out.emplace_back(ipc::ProbeStatus{
            .where = where, .carrier = true, .window_complete = now, .control_heard = true});
        renew_doubt(where, now + kBetweenDoubts);
    }
}

void AddressWatch::begin_window(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    named_.end_trial(p.status.where);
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

void AddressWatch::ask(SendArpProbe probe, MonoTime now, std::vector<AddressAction>& out) const {
    probe.asks_gateway = probe.ordinary && !std::ranges::contains(hosts_, probe.where.interface,
                                                                  &PlacedAddress::interface);
    out.emplace_back(probe);
    std::ranges::copy(named_.beside(probe, now), std::back_inserter(out));
    for (const PlacedAddress& host : hosts_)
        if (host.interface == probe.where.interface)
            out.emplace_back(
                SendHolderQuestion{probe.where, {HolderQuestion::Form::kPing, {}}, host.address});
}

void AddressWatch::send_probe(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    // The holder may have been there until now: that we ask seldom must not cost it time.
    if (std::exchange(p.answered, false) && p.calm && p.status.answered)
        note_answer(p, {now, p.status.by.value_or(MacAddress{})});
    ask({.where = p.status.where, .ordinary = p.ordinary}, now, out);
    p.ordinary = !p.ordinary;
    ++p.sent;
    p.last_sent = now;
    p.next = now + interval_;
}

void AddressWatch::end_window(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    if (p.whole) {
        p.status.window_complete = now;
        p.status.is_in_doubt = false;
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
    p.status.is_decoy_answered = now < p.decoy_answered + deadtime_;
    out.push_back(p.status);
}

void AddressWatch::asked_for(const PlacedAddress& where, const ArpSeen& arp, MonoTime now,
                             std::vector<AddressAction>& out) {
    // The mark tells a node that no table has answered, and saves it the trial.
    const SendArpAnswer answer{where, arp.sender_mac, arp.sender, shows_life_ || arp.asked_by_node,
                               arp.ping};
    if (claims_.contains(where)) return out.push_back(answer);
    const auto probe = probes_.find(where);
    if (probe == probes_.end()) return;
    Probe& p = probe->second;
    foreign_probes_[where] = {now, answer};
    // A host that is no node may ask, too: a switch that tracks devices, a monitoring tool. It does
    // not want the address.
    if (!arp.asked_by_node || p.phase == Phase::kForgetting) return;
    p.status.crossed = true;
    // Rank 0 meets a foreign probe with its next one, at the time when it would have left.
    const Duration back_off =
        static_cast<std::int64_t>(rank(self_)) * (window_ + 2 * probe_delay_bound(deadtime_));
    withdraw(p, std::max(now + back_off, p.last_sent + interval_), now, out);
}

void AddressWatch::named(const PlacedAddress& where, const ArpSeen& arp, MonoTime now,
                         std::vector<AddressAction>& out) {
    const auto probe = probes_.find(where);
    if (arp.answered_by_node && probe != probes_.end()) probe->second.node = arp.sender_mac;
    if (arp.counts_as == HolderAnswer::kProof)
        return believe(where, {now, arp.sender_mac}, now, out);
    const bool is_asked = probe != probes_.end() && probe->second.phase != Phase::kForgetting;
    if (is_asked && arp.counts_as == HolderAnswer::kOfProxy)
        probe->second.status.proxy = arp.sender_mac;
    if (is_asked && named_.takes_any_mac(where, arp.sender_mac)) probe->second.decoy_answered = now;
    if ((!is_asked && !claims_.contains(where)) || switched_off_.contains(arp.sender_mac) ||
        !named_.heard(where, arp, window_, now))
        return;
    renew_doubt(where, now);
    // The gateway's own answer tells its MAC address.
    if (now >= interfaces_[where.interface].control_asked + deadtime_)
        ask_control(where.interface, now, out);
    if (!is_asked) return;
    Probe& p = probe->second;
    p.whole = false;
    p.status.is_in_doubt = true;
    p.status.window_complete.reset();
    tell(p, now, out);
}

void AddressWatch::believe(const PlacedAddress& where, const Heard& answer, MonoTime now,
                           std::vector<AddressAction>& out) {
    const bool is_off = switched_off_.contains(answer.by);
    if (!is_off) named_.end_trial(where);
    if (claims_.contains(where)) {
        if (!is_off) note_conflict(where, answer, now, out);
        return;
    }
    const auto probe = probes_.find(where);
    if (probe == probes_.end()) return;
    Probe& p = probe->second;
    note_answer(p, answer);
    if (is_off) return;
    p.untold = true;  // told with the next step, unless we withdraw: a flood is one
    if (p.phase == Phase::kForgetting) return;
    // After an answer G8 waits for d anyway: a holder is asked seldom, and at once by every rank.
    p.answered = answer.when == now;
    withdraw(p, p.last_sent + calm_interval(), now, out);
}

void AddressWatch::note_conflict(const PlacedAddress& where, const Heard& answer, MonoTime now,
                                 std::vector<AddressAction>& out) {
    announced_[where] = answer;
    renew_doubt(where, now + std::max(calm_interval(), kBetweenDoubts));
    std::erase_if(conflicts_, [&](const auto& c) { return now - c.second >= deadtime_; });
    if (conflicts_.size() >= kConflicts) return;
    if (conflicts_.try_emplace({where, answer.by}, now).second)
        out.push_back(ipc::AddressConflict{where, answer.by});
}

// Only a window after the trial frees the address, so that it is as fresh as any other (L1, G9).
void AddressWatch::go_on_with_trials(MonoTime now, std::vector<AddressAction>& out) {
    std::vector<SendHolderQuestion> questions;
    const auto verdicts = named_.on_deadline(now, 2 * deadtime_, questions);
    std::ranges::copy(questions, std::back_inserter(out));
    for (const auto& [where, trial] : verdicts) {
        const auto probe = probes_.find(where);
        // The holder may have been there until the trial first asked it.
        const MonoTime answered =
            std::min(now, trial.answered() + 2 * probe_delay_bound(deadtime_));
        if (probe != probes_.end() && trial.is_decoy_answered())
            probe->second.decoy_answered = trial.answered();
        if (trial.is_in_use())
            believe(where, {answered, trial.named()}, now, out);
        else if (probe != probes_.end() && probe->second.phase == Phase::kProbing)
            begin_window(probe->second, now, out);
    }
}

void AddressWatch::note_life(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out) {
    if (!shows_life_ || !(arp.asked_by_node || arp.answered_by_node || arp.is_ip_reply)) return;
    std::erase_if(suites_, [&](const auto& told) { return now - told.second >= deadtime_ / 8; });
    if (suites_.size() < kConflicts &&
        suites_.try_emplace({arp.sender_mac, arp.is_ip_reply}, now).second)
        out.emplace_back(ipc::SuiteSeen{arp.sender_mac, now, arp.is_ip_reply});
}

void AddressWatch::arp(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out) {
    if (arp.from_this_host) return;
    control(arp.interface);
    note_life(arp, now, out);
    if (may_want(arp)) asked_for({arp.target, arp.interface}, arp, now, out);
    if (!is_arp_probe(arp)) named({arp.sender, arp.interface}, arp, now, out);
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
    named_.end_all_trials();
    for (auto& [where, probe] : probes_)
        if (probe.phase == Phase::kProbing) begin_anew(probe, now, out);
}

void AddressWatch::probe_failed(const PlacedAddress& where) {
    named_.end_trial(where);
    if (const auto it = probes_.find(where); it != probes_.end()) it->second.whole = false;
    if (const auto it = doubts_.find(where); it != doubts_.end())
        renew_doubt(where, it->second.next + kBetweenDoubts);
}

void AddressWatch::missed() {
    named_.end_all_trials();
    for (auto& [where, probe] : probes_)
        probe.whole = false;
}

void AddressWatch::step(Probe& p, MonoTime now, std::vector<AddressAction>& out) {
    if (p.untold && now >= p.told + interval_) tell(p, now, out);
    if (now < p.next || named_.is_on_trial(p.status.where)) return;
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
    go_on_with_trials(now, out);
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
    const MonoTime next = named_.is_on_trial(p.status.where) ? kForever : p.next;
    return p.untold ? std::min(next, p.told + interval_) : next;
}

MonoTime AddressWatch::next_deadline() const {
    MonoTime next = named_.next_deadline();
    for (const auto& [where, probe] : probes_)
        next = std::min(next, due(probe));
    for (const auto& [where, doubt] : doubts_)
        if (!named_.is_on_trial(where)) next = std::min(next, doubt.next);
    return next;
}

}  // namespace hb::comm
