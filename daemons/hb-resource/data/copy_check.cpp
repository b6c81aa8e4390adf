#include "daemons/hb-resource/data/copy_check.hpp"

#include <fmt/format.h>

#include "daemons/hb-resource/data/data_log.hpp"

namespace hb::resource {
namespace {

// Each position costs every node two writes to its disks. A status comes at least once a second.
constexpr unsigned kStatusesPerPosition = 3;

bool is_below(const std::string& path, const std::string& directory) {
    return path != directory && (directory == "/" || path.starts_with(directory + "/"));
}

const DataReport* report_of_partner(const DataFacts& facts) {
    const DataPeer* const other = facts.partner();
    return other == nullptr ? nullptr : facts.agreeing(*other);
}

}  // namespace

// ---- conclusions

bool CopyCheck::is_ours(const DataFacts& facts) const {
    return facts.record().exists() && copy_.status().data == CopyState::kGood &&
           copy_.status().lineage == facts.record().lineage;
}

// D12: the data that is here now is the right one, whatever the mark says.
bool CopyCheck::is_just_forced(const DataFacts& facts) const {
    return facts.record().id.era != mark_.era && facts.record().id.author() == facts.self;
}

std::optional<DataPosition> CopyCheck::acknowledged(const DataFacts& facts) const {
    return facts.record().id.era == mark_.era ? mark_.acknowledged : std::nullopt;
}

bool CopyCheck::lacks_stamp(const DataFacts& facts) const {
    const std::optional<std::uint64_t>& stamp = copy_.status().stamp;
    return is_ours(facts) && stamp && *stamp != facts.entry.copy;
}

// The data under a primary that the suite has promoted cannot have been exchanged.
bool CopyCheck::is_other_copy(const DataFacts& facts) const {
    return lacks_stamp(facts) && mark_.is_stamped && !is_just_forced(facts) &&
           copy_.status().token.empty() && !facts.dropped.d20_stamp;
}

std::string CopyCheck::why_outdated(const DataFacts& facts) const {
    if (!facts.is_member() || !is_ours(facts) || !copy_.status().token.empty()) return {};
    if (is_other_copy(facts))
        return "the data on its disk is not the copy that was in sync. A volume may have been "
               "exchanged, or a backup restored";
    if (is_behind_ && acknowledged(facts))
        return "the data on its disk lacks writes that were acknowledged. It may have been "
               "restored from a backup or a snapshot";
    return {};
}

std::optional<DataHistory> CopyCheck::resting_history() const {
    const DriverStatus& status = copy_.status();
    return status.is_growing() ? std::nullopt : status.history;
}

bool CopyCheck::is_undecided(const DataFacts& facts) const {
    const std::optional<DataHistory> history = resting_history();
    if (!history || facts.dropped.d21_behind) return false;
    const auto is_missed = [&](const std::optional<DataPosition>& position) {
        return position && !has_reached(*history, *position);
    };
    const DataReport* const said = report_of_partner(facts);
    const std::optional<DataPosition> own = acknowledged(facts);
    // The group may be started before act() has taken the position that has just arrived.
    const bool is_news = said != nullptr && said->acknowledged && !facts.dropped.d21_peer &&
                         (!own || is_later(*said->acknowledged, *own));
    return is_missed(own) || (is_news && is_missed(said->acknowledged));
}

std::optional<Kinship> CopyCheck::beside_partner(const DataFacts& facts) const {
    const DataPeer* const other = facts.partner();
    const DataReport* const said = other == nullptr ? nullptr : other->report;
    if (said == nullptr || !said->history || !said->entry.is_member(other->node) ||
        said->lineage != facts.record().lineage || !facts.is_member() || !is_ours(facts))
        return std::nullopt;
    const std::optional<DataHistory> history = resting_history();
    if (!history) return std::nullopt;
    const Kinship found = kinship(*history, *said->history);
    // A fork is still there while a renewed record is on its way to the other node.
    const bool lasts =
        found == Kinship::kForeignFork && said->entry.record.id.era == facts.record().id.era;
    return lasts || facts.agreeing(*other) != nullptr ? std::optional(found) : std::nullopt;
}

bool CopyCheck::awaits_consent() const {
    return !copy_.status().caution.empty() && !has_consent_;
}

// A member that has passed the other checks was moved to another file system on purpose.
bool CopyCheck::lacks_volume(const DataFacts& facts) const {
    const std::string& volume = copy_.status().volume;
    if (volume.empty() || mark_.volume.empty() || !is_below(mark_.volume, volume) ||
        facts.dropped.d20_volume)
        return false;
    return !facts.is_member() || !is_ours(facts) || !why_outdated(facts).empty() ||
           is_undecided(facts);
}

bool CopyCheck::is_held(const DataFacts& facts) const {
    return copy_.status().is_held || lacks_volume(facts) || awaits_consent();
}

std::string CopyCheck::problem(const DataFacts& facts) const {
    if (copy_.status().is_held) return copy_.status().problem;
    if (lacks_volume(facts) && !copy_.runs(Verb::kRejoin))
        return fmt::format(
            "the data was on the volume {}, which is not mounted. Mount it. If that volume is gone "
            "for good, run 'hactl data rebuild' to make a new copy without it",
            mark_.volume);
    if (std::string why = why_outdated(facts); !why.empty()) return why;
    if (std::string why = copy_.problem(); !why.empty()) return why;
    return stamp_problem_;
}

// ---- inputs

void CopyCheck::status_begins(const DataFacts& facts) {
    required_ = facts.is_member() ? acknowledged(facts) : std::nullopt;
}

void CopyCheck::see_status(const DataFacts& facts) {
    const DriverStatus& status = copy_.status();
    is_behind_ = required_ && status.history && !has_reached(*status.history, *required_) &&
                 !facts.dropped.d21_behind;
    if (status.caution.empty()) has_consent_ = false;
    ++statuses_since_saving_;
    may_call_ = !call_;
}

bool CopyCheck::take(const DriverDone& done, const DataFacts& facts, DataOutput& out) {
    if (!call_ || call_->id != done.id) return false;
    const Call call = std::move(*call_);
    call_.reset();
    const LocalCopy::Ended ended{.action = call.action,
                                 .end = done.end,
                                 .is_repeated_failure = !stamp_problem_.empty(),
                                 .text = done.text};
    log_call(ended, facts, out);
    stamp_problem_.clear();
    if (ended.ok())
        last_stamp_ = call.action;
    else
        stamp_problem_ =
            fmt::format("the copy could not {} ({})", purpose_of(Verb::kStamp), done.text);
    return ended.ok() && call.changes_number;
}

// ---- saving

// D12: an admin may have given acknowledged writes up.
void CopyCheck::enter_era(const DataFacts& facts) {
    if (is_just_forced(facts)) mark_ = {.name = mark_.name};
    mark_.era = facts.record().id.era;
    mark_.acknowledged.reset();
    required_.reset();
    is_behind_ = false;
}

// The running primary has the last word. Otherwise a position from a branch that an admin has
// given up would count for ever.
void CopyCheck::learn_position(const DataFacts& facts, const Use& use) {
    const auto take_position = [&](const std::optional<DataPosition>& heard) {
        std::optional<DataPosition>& own = mark_.acknowledged;
        if (!heard) return;
        if (own && !is_later(*heard, *own) &&
            (heard->token != use.token || own->token == use.token))
            return;
        own = heard;
        statuses_since_saving_ = 0;
    };
    if (use.serves) {
        const bool is_first = !mark_.acknowledged || mark_.acknowledged->token != use.token;
        if (facts.is_member() && (is_first || statuses_since_saving_ >= kStatusesPerPosition))
            take_position(copy_.status().acknowledged);
        return;
    }
    const DataPeer* const primary = facts.primary();
    if (primary == nullptr && facts.dropped.d21_peer) return;
    for (const DataPeer& peer : facts.peers)
        if (const DataReport* const said = facts.agreeing(peer);
            said != nullptr && (primary == nullptr || primary == &peer))
            take_position(said->acknowledged);
}

void CopyCheck::stamp(const DataFacts& facts, const Use& use, DataOutput& out) {
    const DriverStatus& status = copy_.status();
    if (call_ || !status.stamp) return;
    const bool is_in_use = !use.token.empty();
    const bool changes_number = lacks_stamp(facts) &&
                                (is_in_use || (!facts.in_maintenance && use.is_usable)) &&
                                (!is_other_copy(facts) || use.has_fresh_number);
    DriverAction action{.verb = Verb::kStamp,
                        .stamp = {std::to_string(*status.stamp), std::to_string(facts.entry.copy)}};
    const bool has_position = !lacks_stamp(facts) && mark_.acknowledged &&
                              mark_.acknowledged->token == use.token && status.history &&
                              status.history->timelines.back().token == use.token;
    if (has_position && mark_.acknowledged) action.stamp.push_back(to_string(*mark_.acknowledged));
    if (!changes_number && (!has_position || action == last_stamp_)) return stamp_problem_.clear();
    if (!may_call_ || !copy_.is_certain() || copy_.runs(Verb::kRejoin) || is_held(facts) ||
        facts.is_leaving)
        return;
    may_call_ = false;
    call_ = Call{++out.last_id, action, changes_number};
    out.actions.emplace_back(
        DriverCall{out.last_id, facts.spec, std::move(action), facts.spec.times.start});
}

void CopyCheck::act(const DataFacts& facts, const Use& use, DataOutput& out) {
    if (!facts.record().exists()) return;
    if (mark_.era != facts.record().id.era) enter_era(facts);
    if (!facts.is_member()) {
        required_.reset();
        is_behind_ = false;
    }
    const std::string why = why_outdated(facts);
    if (!std::exchange(was_outdated_, !why.empty()) && was_outdated_)
        say_of_data(
            facts, Level::kWarn, "data-outdated",
            fmt::format("this node cannot be the primary of {}, because {}", facts.spec.name, why),
            out);
    const DriverStatus& status = copy_.status();
    if (is_ours(facts) && status.stamp == facts.entry.copy) {
        mark_.is_stamped = true;
        if (status.is_growing() && !lacks_volume(facts)) mark_.volume = status.volume;
    }
    learn_position(facts, use);
    stamp(facts, use, out);
    if (mark_ == saved_) return;
    saved_ = mark_;
    out.actions.emplace_back(mark_);
}

}  // namespace hb::resource
