#include "daemons/hb-resource/ownership/reservations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/lexer.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kReservationsHeading = "ha-suite reservations 1";
constexpr Duration kDefencePeriod = 1s;
constexpr unsigned kPeriodsOfChallenge = 3;
constexpr Duration kUnfitDiskPeriod = 60s;
// Storage that accepts a command and does nothing must not get it again without a pause.
constexpr unsigned kMostExtraOrders = 8;

bool may_have_mounted(const Group* g) {
    return g != nullptr && (g->is_active() || g->is_ours());
}

}  // namespace

Result<SavedDisks> parse_reservations(std::string_view text) {
    if (take_until(text, '\n') != kReservationsHeading) return failure("unknown format");
    SavedDisks all;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const std::string_view path = take_until(line, '\t');
        if (!path.starts_with('/')) return failure("a line does not begin with a path");
        all.emplace(path, line);
    }
    return all;
}

Reservations::Reservations(const Situation& known, Outbox& outbox, const Contact& contact)
    : known_(known),
      outbox_(outbox),
      contact_(contact),
      saved_(outbox.recall(StateFile::kReservations, parse_reservations)) {
    for (const auto& [path, id] : saved_)
        disks_[path] = {.paths = {path}, .proved_id = id};
}

// ---- what is known

std::uint64_t Reservations::Disk::rival() const {
    if (!seen) return 0;
    const auto found = std::ranges::find_if(
        seen->keys, [this](std::uint64_t one) { return one != key && is_key_of_suite(one); });
    return found == seen->keys.end() ? 0 : *found;
}

const Reservations::Disk* Reservations::disk_of(const Group& g) const {
    if (g.settings.disks.empty()) return nullptr;
    const auto found = disks_.find(g.settings.disks.front().path);
    return found == disks_.end() ? nullptr : &found->second;
}

const Group* Reservations::group_of(const Disk& d) const {
    const auto found = known_.groups.find(d.group);
    return found == known_.groups.end() ? nullptr : &found->second;
}

// The newest, also if the peer is away.
const GroupReport* Reservations::peers_word(const Disk& d) const {
    for (const auto& [id, peer] : known_.peers)
        if (peer.report)
            if (const auto said = peer.report->groups.find(d.group);
                said != peer.report->groups.end())
                return &said->second;
    return nullptr;
}

std::string Reservations::why_unfit(const Disk& d) const {
    if (!d.seen) return {};
    if (!d.seen->unfit.empty() && !known_.s.dropped.g19_when) return d.seen->unfit;
    if (!std::ranges::all_of(d.seen->keys, is_key_of_suite))
        return "another program has a key on the disk";
    return d.refusal;
}

bool Reservations::may_be_holder(const Disk& d) const {
    return is_key_of_suite(d.holder()) && d.holder() % 2 == rank(known_.s.self) % 2 &&
           d.holder() != d.foreign_key;
}

// Whether one of the two nodes takes no part.
bool Reservations::is_declined(const Disk& d) const {
    const Group* const g = group_of(d);
    const GroupReport* const said = peers_word(d);
    return g == nullptr || !g->settings.reserves_disk || !why_unfit(d).empty() ||
           d.refuses_holder || (said != nullptr && !said->reservation);
}

bool Reservations::is_wanted(const Disk& d) const {
    if (is_declined(d) || group_of(d)->maintenance.on) return false;
    const GroupReport* const said = peers_word(d);
    return !d.proved_id.empty() || (said != nullptr && said->reservation->is_fit);
}

// A peer that has stopped the group can mount the disk again only with a clean cache.
bool Reservations::may_release(const Disk& d) const {
    const Group* const g = group_of(d);
    if (known_.s.dropped.g19_kept && !may_have_mounted(g) && !d.challenge) return true;
    if (!is_declined(d) && !g->maintenance.on) return false;
    return std::ranges::all_of(known_.peers, [&](const auto& peer) {
        const Report* const report = known_.report_of(peer.first);
        if (report == nullptr || !known_.in_view(peer.first)) return false;
        if (g == nullptr) return report->haresources == known_.s.haresources;
        const GroupReport* const said = known_.said_by(peer.first, d.group);
        return said != nullptr && said->state == GroupState::kStopped;
    });
}

bool Reservations::is_proof(const Group& g) const {
    const Disk* const d = disk_of(g);
    return d != nullptr && d->seen && d->error.empty() && !is_declined(*d) &&
           !d->proved_id.empty() && d->proved_id == d->seen->id;
}

bool Reservations::is_lost(const Group& g) const {
    const Disk* const d = disk_of(g);
    return d != nullptr && is_key_of_suite(d->holder()) && !may_be_holder(*d) &&
           !known_.s.dropped.g19_loss;
}

void Reservations::describe(const Group& g, GroupReport& report) const {
    const Disk* const d = disk_of(g);
    if (d == nullptr || !g.settings.reserves_disk) return;
    const std::string unfit =
        d->refuses_holder ? "the storage has refused a write of the host that had reserved it, as "
                            "with multipath in a hypervisor"
                          : why_unfit(*d);
    report.no_reservation = cut_for_report(!unfit.empty()      ? unfit
                                           : !d->error.empty() ? d->error
                                                               : d->untestable);
    if (!unfit.empty()) return;
    report.reservation = {.is_fit = d->seen.has_value(),
                          .tested = d->tested,
                          .was_refused = d->was_refused,
                          .is_proof = is_proof(g)};
}

// ---- answers

void Reservations::heard(const DiskAnswered& m, MonoTime now) {
    Disk& d = disks_.at(m.path);
    const DiskOrder order = std::exchange(d.asked, std::nullopt).value();
    d.error = m.answer.error;
    if (m.answer.result != DiskResult::kFailed) {
        d.seen = m.answer.state;
        note_result(d, order, m.answer.result, now);
    } else {
        d.challenge.reset();
    }
    if (d.extra_orders == 0 || order.command == DiskCommand::kRegister) {
        const bool is_at_rest = !why_unfit(d).empty() && !is_key_of_suite(d.holder());
        d.due = now + (is_at_rest ? kUnfitDiskPeriod : kDefencePeriod);
    }
}

void Reservations::note_result(Disk& d, const DiskOrder& order, DiskResult result, MonoTime now) {
    using enum DiskCommand;
    const bool is_holder = result == DiskResult::kDone && d.holder() == order.key;
    if (order.command == kTest) {
        if (d.holder() == order.key) note_test(d, result);
    } else if (result == DiskResult::kUnsupported) {
        d.refusal = "the storage lacks lasting reservations (APTPL), or PREEMPT AND ABORT";
    } else if (order.command == kRegister && result == DiskResult::kDone) {
        d.key = order.key;
        d.held.reset();
        if (d.challenge) d.challenge = Challenge{.victim = d.holder()};
    } else if (order.command == kLook) {
        if (d.challenge) ++d.challenge->periods;
    } else if (is_holder && order.command != kRelease) {
        d.key = order.key;
        d.held = now;
    } else if (result == DiskResult::kRefused && d.holder() == order.key &&
               order.command != kPreempt) {
        d.foreign_key = order.key;
        d.key = 0;
    }
    if (!std::ranges::contains(d.seen->keys, d.key)) d.key = 0;
    if (d.key == 0 || d.holder() != d.key) d.held.reset();

    if (!d.challenge) return;
    const bool is_overtaken = d.holder() != d.challenge->victim && d.holder() != d.key;
    if (d.key != 0 && !is_overtaken && result == DiskResult::kDone) return;
    d.challenge.reset();
    d.challenge_at = now + kDefencePeriod;
    d.defeat = result;
}

// The holder's write has to be accepted, and the other's refused.
void Reservations::note_test(Disk& d, DiskResult result) {
    d.tried = d.tested = d.holder();
    d.was_refused = result == DiskResult::kRefused;
    d.untestable.clear();
    if (result == DiskResult::kUnsupported) {
        d.untestable = "the storage cannot be tested, because it lacks COMPARE AND WRITE";
        d.tested = 0;
        d.proved_id.clear();
    } else if (!d.was_refused && !may_be_holder(d)) {
        d.untestable = "the storage has accepted a write although the other host has reserved it";
    } else if (d.was_refused && may_be_holder(d) && !known_.s.dropped.g19_own) {
        d.refuses_holder = true;
    }
}

void Reservations::judge() {
    for (auto& [path, d] : disks_)
        d.group.clear();
    for (const auto& [name, g] : known_.groups) {
        if (g.settings.disks.empty() || g.settings.disks.front().path.empty()) continue;
        Disk& d = disks_[g.settings.disks.front().path];
        d.group = name;
        d.paths.clear();
        for (const config::SharedDisk& disk : g.settings.disks)
            d.paths.push_back(disk.path);
        if (may_have_mounted(&g)) d.challenge.reset();
        const GroupReport* const said = peers_word(d);
        const bool runs_on_peer = known_.view && known_.view->members.size() > 1 &&
                                  said != nullptr && said->state != GroupState::kStopped;
        if (may_have_mounted(&g) || runs_on_peer) d.defeat.reset();
        if (is_declined(d)) {
            d.proved_id.clear();
        } else if (known_.s.dropped.g19_test && d.seen) {
            d.proved_id = d.seen->id;
        } else if (said != nullptr && d.tested != 0 && d.tested == d.holder() &&
                   said->reservation->tested == d.tested) {
            const bool is_holder = may_be_holder(d);
            const bool has_passed =
                d.was_refused != is_holder && said->reservation->was_refused == is_holder;
            d.proved_id = has_passed ? d.seen->id : "";
        }
    }
    std::erase_if(disks_, [this](const auto& entry) {
        const Disk& d = entry.second;
        const bool is_done = d.error.empty() ? d.seen && !may_be_holder(d) : may_release(d);
        return d.group.empty() && !d.asked && is_done;
    });
    save();
}

void Reservations::save() {
    SavedDisks all;
    for (const auto& [path, d] : disks_)
        if (!d.proved_id.empty() || (d.seen ? is_key_of_suite(d.holder()) : saved_.contains(path)))
            all[path] = d.proved_id;
    if (all == saved_) return;
    saved_ = std::move(all);
    std::string text = fmt::format("{}\n", kReservationsHeading);
    for (const auto& [path, id] : saved_)
        text += fmt::format("{}\t{}\n", path, id);
    outbox_.before_publish(ipc::Store{StateFile::kReservations, std::move(text)});
}

// ---- orders

std::uint64_t Reservations::fresh_key(MonoTime now) const {
    const auto ticks = static_cast<std::uint64_t>(now.time_since_epoch() / 1us);
    return kKeyPrefix << 32U | (ticks << 1U & 0xffffffffU) | rank(known_.s.self) % 2;
}

void Reservations::send(Disk& d, const Step& step, MonoTime now) {
    if (d.asked) return;
    if (now >= d.due)
        d.extra_orders = 0;
    else if (step.is_urgent && d.error.empty() && d.extra_orders < kMostExtraOrders)
        ++d.extra_orders;
    else
        return;
    d.asked = step.order;
    outbox_.after_publish(OrderDisk{d.paths, step.order});
}

std::optional<Reservations::Step> Reservations::next_step(const Disk& d, MonoTime now) const {
    using enum DiskCommand;
    const Group* const g = group_of(d);
    const GroupReport* const said = peers_word(d);
    const bool may_test = !is_declined(d) && d.tried != d.holder();
    if (may_be_holder(d) && may_release(d)) return Step{{kRelease, d.holder()}};
    if (may_have_mounted(g) && !contact_.is_lost()) {
        if (d.held && d.rival() != 0 && !known_.s.dropped.g19_defence)
            return Step{{kPreempt, d.key, d.rival()}};
        if (d.held && may_test) return Step{{kTest, d.key}};
        if (may_be_holder(d)) return Step{{kReserve, d.holder()}, !d.held};
        // This cannot take the disk from a holder, so the group need not be stopped for it.
        if (d.seen && d.holder() == 0 && g->state() == GroupState::kRunning && is_wanted(d))
            return d.key != 0 ? Step{{kReserve, d.key}} : Step{{kRegister, fresh_key(now)}};
    }
    if (may_test && is_key_of_suite(d.holder()) && !may_be_holder(d) && said != nullptr &&
        said->reservation->tested == d.holder() && !d.challenge)
        return Step{{kTest, d.holder()}};
    const bool is_in_play = (g != nullptr && g->settings.reserves_disk) || !d.seen ||
                            is_key_of_suite(d.holder()) || (said != nullptr && said->reservation);
    return is_in_play ? std::optional(Step{{kLook}, false}) : std::nullopt;
}

void Reservations::act(MonoTime now) {
    for (auto& [path, d] : disks_)
        if (const std::optional<Step> step = next_step(d, now)) send(d, *step, now);
}

std::optional<DiskOrder> Reservations::go_on_challenging(Disk& d, bool waits, MonoTime now) {
    using enum DiskCommand;
    if (!d.challenge) {
        if (now < d.challenge_at) return std::nullopt;
        return DiskOrder{kRegister, fresh_key(now)};
    }
    if (d.held && d.rival() != 0) return DiskOrder{kPreempt, d.key, d.rival()};
    if (d.holder() == d.key) return DiskOrder{kReserve, d.key};
    if (waits && d.challenge->periods < kPeriodsOfChallenge) return std::nullopt;
    return d.holder() == 0 ? DiskOrder{kReserve, d.key} : DiskOrder{kSeize, d.key, d.holder()};
}

GateVerdict Reservations::try_to_win(const Group& g, const GateVerdict& open, MonoTime now) {
    if (disk_of(g) == nullptr) return open;
    Disk& d = disks_.at(g.settings.disks.front().path);
    if (!is_key_of_suite(d.holder())) {
        if (!d.error.empty() || is_declined(d) || (d.seen && !is_wanted(d))) return open;
    } else if (!why_unfit(d).empty()) {
        return may_be_holder(d) ? open : why_not_won(g);
    }
    if (d.challenge && d.held && d.rival() == 0 && now - *d.held < kDefencePeriod && !d.asked) {
        d.challenge.reset();
        return open;
    }
    const bool waits = open.is_unproved && !known_.s.dropped.g19_wait;
    if (d.seen && !d.asked)
        if (const std::optional<DiskOrder> order = go_on_challenging(d, waits, now)) {
            send(d, {*order}, now);
            if (d.asked && order->command == DiskCommand::kRegister) d.challenge = Challenge{};
        }
    return why_not_won(g);
}

GateVerdict Reservations::why_not_won(const Group& g) const {
    const Disk* const d = disk_of(g);
    GateVerdict verdict{.rule = "G19", .reason = "reserving the shared disk"};
    if (d == nullptr || (d->error.empty() && why_unfit(*d).empty() && !d->defeat)) {
        verdict.a_moment = true;
    } else if (!d->error.empty()) {
        verdict.reason = d->error;
    } else if (const std::string unfit = why_unfit(*d); !unfit.empty()) {
        verdict.reason = fmt::format(
            "another host has reserved {}, and this one cannot take it over, because {}",
            config::printable(d->paths.front()), unfit);
    } else if (d->defeat == DiskResult::kInUse) {
        verdict.reason =
            "the shared disk is still in use on this host, although the group is stopped";
    } else {
        verdict.reason = "another host defends its reservation of the shared disk";
        verdict.is_answered = true;
    }
    return verdict;
}

MonoTime Reservations::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [path, d] : disks_) {
        if (!d.asked) next.at(d.due);
        next.at(d.challenge_at);
    }
    return next.get();
}

}  // namespace hb::resource
