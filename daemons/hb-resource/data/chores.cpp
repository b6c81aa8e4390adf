#include "daemons/hb-resource/data/chores.hpp"

#include <utility>

#include "daemons/hb-resource/data/data_log.hpp"

namespace hb::resource {
namespace {

constexpr Duration kRestAfterChores = 500ms;
constexpr Duration kRestAfterFailedChores = 10s;
constexpr Duration kChoresDelayLeaving = 10s;

}  // namespace

void Chores::see(const DriverStatus& status) {
    is_known_ = is_known_ || status.has_chores;
    is_due_ = is_last_due_ || (status.has_chores && !call_);
}

bool Chores::take(const DriverDone& done, const DataFacts& facts, DataOutput& out) {
    if (call_ != done.id) return false;
    call_.reset();
    const bool has_worked = done.end == DriverDone::End::kOk;
    log_call({.action = {Verb::kTend},
              .end = done.end,
              .is_repeated_failure = std::exchange(has_failed_, !has_worked),
              .text = done.text},
             facts, out);
    rests_until_ = facts.now + (has_worked ? kRestAfterChores : kRestAfterFailedChores);
    return has_worked;
}

void Chores::act(const DataFacts& facts, const LocalCopy& copy, DataOutput& out) {
    if (!facts.is_leaving)
        leaves_at_.reset();
    else if (!leaves_at_ || copy.runs(Verb::kDemote))
        leaves_at_ = facts.now + kChoresDelayLeaving;
    const bool may_begin = facts.is_leaving ? is_last_due_ : facts.now >= rests_until_;
    if (call_ || !is_due_ || !may_begin || !facts.record().exists() || facts.has_stepped_aside)
        return;
    is_due_ = is_last_due_ = false;
    call_ = ++out.last_id;
    out.actions.emplace_back(DriverCall{*call_, facts.spec, {Verb::kTend}, facts.spec.times.start});
}

}  // namespace hb::resource
