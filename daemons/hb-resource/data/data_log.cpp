#include "daemons/hb-resource/data/data_log.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/text.hpp"

namespace hb::resource {

void say_of_data(const DataFacts& facts, Level level, std::string id, std::string text,
                 DataOutput& out) {
    out.actions.emplace_back(Event{std::move(id),
                                   level,
                                   std::move(text),
                                   {{"HB_GROUP", facts.spec.group}, {"HB_DATA", facts.spec.name}}});
}

void log_call(const LocalCopy::Ended& ended, const DataFacts& facts, DataOutput& out) {
    const DriverAction& action = ended.action;
    const DataName& name = facts.spec.name;
    if (!ended.ok()) {
        if (ended.was_cancelled || ended.is_repeated_failure) return;
        const bool is_verdict =
            ended.end != DriverDone::End::kFailed && ended.end != DriverDone::End::kTimedOut;
        return say_of_data(facts, is_verdict ? Level::kWarn : Level::kError, "data-call-failed",
                           fmt::format("the copy of {} on this node could not {}. Reason: {}", name,
                                       purpose_of(action.verb), ended.text),
                           out);
    }
    std::string text;
    if (action.verb == Verb::kPromote) text = "is the primary now";
    if (action.verb == Verb::kDemote) text = "is no longer the primary";
    if (action.verb == Verb::kStop) text = "is stopped";
    if (action.verb == Verb::kRestart) text = "was restarted, and is still the primary";
    if (action.verb == Verb::kRejoin) text = "was resynchronized from " + action.host;
    if (action.verb == Verb::kFollow && !action.host.empty())
        text = "now replicates from " + action.host;
    if (action.verb == Verb::kWait && action.name == kNoReplica)
        text = "now acknowledges writes without waiting for a replica";
    if (action.verb == Verb::kBringUp) text = "is up";
    if (action.verb == Verb::kAbandon)
        text = "was detached from its disk, so that blocked writes fail instead of hanging";
    if (action.verb == Verb::kRejoin && action.host.empty())
        text = "is being resynchronized from the peer";
    if (action.verb == Verb::kWait && releases(mirror_value<PeerVerdict>(action.name)))
        text = "is now allowed to accept writes without replicating them, because the peer is " +
               action.name;
    if (text.empty()) return;
    if (std::string_view said = ended.text; !said.empty())
        text += ": " + shortened(take_until(said, '\n'), limits::kDataProblemBytes);
    say_of_data(facts, Level::kInfo, "data-role",
                fmt::format("the copy of {} on this node {}", name, text), out);
}

}  // namespace hb::resource
