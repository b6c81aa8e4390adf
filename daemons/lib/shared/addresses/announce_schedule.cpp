#include "daemons/lib/shared/addresses/announce_schedule.hpp"

#include <algorithm>
#include <iterator>

namespace hb::resource {

AnnounceSchedule::Place AnnounceSchedule::place(const Entry& entry) {
    return {entry.rank, entry.begun + kAnnounceTimes[entry.round], entry.announce.address,
            entry.announce.link};
}

bool AnnounceSchedule::advance(Entry& entry) {
    if (entry.rank == Rank::kFirst && entry.announce.address.is_v4()) {
        entry.rank = Rank::kSecond;
        return true;
    }
    entry.rank = Rank::kAgain;
    return ++entry.round < (entry.announce.is_brief ? kBriefRounds : std::size(kAnnounceTimes));
}

DueAnnounce AnnounceSchedule::packets_of(const Entry& entry) {
    using enum AnnounceForm;
    const Announce& announce = entry.announce;
    if (entry.rank != Rank::kAgain)
        return {announce, entry.rank == Rank::kFirst ? kFirst : kSecond};
    // Linux heeds no question for another host within a second of its last news, so the broadcast
    // address is asked for twice in a row.
    const bool is_for_gateway = entry.round % 3 == 1 || !announce.broadcast;
    std::optional<IpAddress> asked = announce.broadcast;
    if (is_for_gateway && announce.gateway) asked = announce.gateway;
    if (announce.is_brief || asked == announce.address) asked.reset();
    if (!announce.address.is_v4()) return {announce, kFirst, asked};
    if (entry.round == 1) return {announce, asked ? kNeither : kFirst, asked};
    if (!asked) return {announce, kBoth};
    return {announce, entry.round % 2 == 0 ? kFirst : kSecond, asked};
}

void AnnounceSchedule::start(const Announce& announce, MonoTime now) {
    const Key key{announce.address, announce.link};
    if (const auto found = entries_.find(key); found != entries_.end()) forget(found);
    const Entry entry{announce, now, Rank::kFirst, 0};
    queue_.insert(place(entry));
    entries_.emplace(key, entry);
}

void AnnounceSchedule::stop(const IpAddress& address) {
    for (auto at = entries_.lower_bound({address, 0});
         at != entries_.end() && at->first.first == address;) {
        const auto next = std::next(at);
        forget(at);
        at = next;
    }
}

void AnnounceSchedule::forget(std::map<Key, Entry>::iterator at) {
    queue_.erase(place(at->second));
    entries_.erase(at);
}

const AnnounceSchedule::Place* AnnounceSchedule::next_of(Rank rank) const {
    const auto first = queue_.lower_bound({rank, kNever, IpAddress{}, 0});
    return first == queue_.end() || std::get<Rank>(*first) != rank ? nullptr : &*first;
}

MonoTime AnnounceSchedule::due(const Place& place) const {
    const bool waits = std::get<Rank>(place) == Rank::kSecond && more_to_come_;
    return std::get<MonoTime>(place) + (waits ? kSecondFormWaits : Duration{});
}

std::vector<DueAnnounce> AnnounceSchedule::take_due(MonoTime now) {
    std::vector<DueAnnounce> taken;
    taken_.clear();
    if (now < next_turn_) return taken;
    std::size_t packets = 0;
    for (const Rank rank : kRanks) {
        for (const Place* next = next_of(rank); next != nullptr && due(*next) <= now;
             next = next_of(rank)) {
            const auto found = entries_.find({std::get<IpAddress>(*next), std::get<int>(*next)});
            Entry& entry = found->second;
            const DueAnnounce now_due = packets_of(entry);
            const bool has_question_too = now_due.asked && now_due.form != AnnounceForm::kNeither;
            packets += now_due.form == AnnounceForm::kBoth || has_question_too ? 2 : 1;
            if (packets > kPacketsPerTurn) break;
            queue_.erase(*next);
            taken.push_back(now_due);
            taken_.push_back(entry);
            if (advance(entry))
                queue_.insert(place(entry));
            else
                entries_.erase(found);
        }
    }
    if (!taken.empty()) next_turn_ = now + kAnnounceTurn;
    return taken;
}

void AnnounceSchedule::postpone(std::size_t count) {
    while (count-- > 0 && !taken_.empty()) {
        const Entry& entry = taken_.back();
        const Key key{entry.announce.address, entry.announce.link};
        if (const auto found = entries_.find(key); found != entries_.end()) forget(found);
        queue_.insert(place(entry));
        entries_.emplace(key, entry);
        taken_.pop_back();
    }
}

MonoTime AnnounceSchedule::next_deadline() const {
    MonoTime next = kForever;
    for (const Rank rank : kRanks)
        if (const Place* first = next_of(rank)) next = std::min(next, due(*first));
    return next == kForever ? next : std::max(next, next_turn_);
}

}  // namespace hb::resource
