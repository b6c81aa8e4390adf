#include "daemons/hb-comm/core/named_macs.hpp"

#include <algorithm>

#include "common/wire/arp_packet.hpp"

namespace hb::comm {

bool NamedMacs::heard(const PlacedAddress& where, const ArpSeen& answer, Duration window,
                      MonoTime now) {
    if (const auto trial = trials_.find(where); trial != trials_.end()) {
        trial->second.heard(answer.sender_mac, answer.counts_as, now);
        return false;
    }
    const auto table = tables_.find({where, answer.sender_mac});
    if (table != tables_.end() && now < table->second.until) return false;
    trials_.try_emplace(where, answer.sender_mac, answer.counts_as, window, now);
    return true;
}

std::vector<SendHolderQuestion> NamedMacs::beside(const SendArpProbe& probe, MonoTime now) const {
    using enum HolderQuestion::Form;
    std::vector<SendHolderQuestion> all;
    for (auto at = tables_.lower_bound({probe.where, MacAddress()});
         at != tables_.end() && at->first.first == probe.where; ++at) {
        if (now >= at->second.until) continue;
        all.push_back({probe.where, {probe.ordinary ? kFromHost : kFromNobody, at->first.second}});
        all.push_back({probe.where, {kPing, at->first.second}});
        // A node that this one has never met may claim the address, and the table not know that.
        all.push_back({probe.where, {kPing, wire::kBroadcastMac}});
        if (probe.ordinary) all.push_back({probe.where, {kSyn, at->first.second}});
    }
    return all;
}

std::vector<NamedMacs::Verdict> NamedMacs::on_deadline(MonoTime now, Duration lasts,
                                                       std::vector<SendHolderQuestion>& questions) {
    std::erase_if(tables_, [&](const auto& table) { return now >= table.second.until; });
    std::vector<Verdict> verdicts;
    for (auto& [where, trial] : trials_) {
        for (const HolderQuestion& question : trial.step(now))
            questions.push_back({where, question});
        if (!trial.is_over()) continue;
        verdicts.push_back({where, trial});
        if (!trial.is_in_use())
            tables_[{where, trial.named()}] = {now + lasts, trial.is_decoy_answered()};
    }
    std::erase_if(trials_, [](const auto& trial) { return trial.second.is_over(); });
    return verdicts;
}

MonoTime NamedMacs::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [where, trial] : trials_)
        next = std::min(next, trial.next_deadline());
    return next;
}

}  // namespace hb::comm
