#include "daemons/hb-resource/data/preparation.hpp"

#include <algorithm>
#include <utility>

#include "daemons/hb-resource/data/data_log.hpp"

namespace hb::resource {

void Preparation::take(const DriverAdvanced& advanced) {
    if (call_ == advanced.id && !is_cancelled_) work_ = advanced.work;
}

void Preparation::take(const DriverDone& done, const DataFacts& facts, DataOutput& out) {
    if (call_ != done.id) return;
    call_.reset();
    work_ = {};
    if (std::exchange(is_cancelled_, false)) return;
    ends_at_ = std::min(ends_at_, facts.now);
    log_call({.action = {Verb::kPrepare}, .end = done.end, .text = done.text}, facts, out);
}

void Preparation::act(bool is_wanted, const DataFacts& facts, DataOutput& out) {
    if (!is_wanted) ends_at_ = kForever;
    if (call_ && (!is_wanted || is_over(facts.now)) && !std::exchange(is_cancelled_, true)) {
        work_ = {};
        out.actions.emplace_back(EndDriverCall{*call_});
    }
    if (!is_wanted || ends_at_ != kForever) return;
    // A cancelled call that has not ended yet hangs with its disk, and so would this one.
    ends_at_ = call_ ? facts.now : facts.now + kLongest;
    if (call_) return;
    call_ = ++out.last_id;
    out.actions.emplace_back(
        DriverCall{*call_, facts.spec, {Verb::kPrepare}, facts.spec.times.stop});
}

}  // namespace hb::resource
