#include "daemons/hb-resource/ownership/leaving.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {

void Leaving::ask(MonoTime now) {
    if (departure_.is_asked()) return;
    departure_.ask(now);
    outbox_.say(Level::kInfo, "leaving",
                fmt::format("Giving up all HA resources: {} is leaving the cluster.",
                            known_.name_of(known_.s.self)));
}

void Leaving::master_is_gone(MonoTime now) {
    if (std::exchange(master_gone_, true)) return;
    departure_.hurry();
    outbox_.say(Level::kCrit, "master-gone",
                "Emergency Shutdown: Master Control process died. Releasing all resources.");
    ask(now);
}

void Leaving::say_left() {
    std::string stuck;
    bool some_stay = false;
    for (const auto& [name, g] : known_.groups) {
        some_stay = some_stay || g.state() == GroupState::kRunning;
        if (g.state() == GroupState::kFailed) stuck += (stuck.empty() ? "" : ", ") + name;
    }
    if (!stuck.empty())
        return outbox_.say(Level::kError, "left",
                           "Not all HA resources could be relinquished: the attempt to stop " +
                               stuck + " failed.");
    outbox_.say(
        Level::kInfo, "left",
        some_stay ? "All HA resources relinquished except those in maintenance, which keep running."
                  : "All HA resources relinquished.");
}

// A group in maintenance runs on, and a part of it stays with it.
bool Leaving::is_all_down() const {
    return std::ranges::all_of(
               known_.groups,
               [&](const auto& entry) {
                   const Group& g = entry.second;
                   if (g.state() == GroupState::kStopped || g.state() == GroupState::kFailed)
                       return true;
                   return (g.state() == GroupState::kRunning || g.held_back) && g.maintenance.on &&
                          (departure_.is_said() || !maintenance_.unaware_peer(g));
               }) &&
           std::ranges::all_of(known_.retired, [](const auto& g) {
               return g.second.state() == GroupState::kFailed ||
                      g.second.state() == GroupState::kRunning;
           });
}

// hb-comm repeats the goodbye until every peer that is heard acknowledged a frame that was sent
// after it.
bool Leaving::is_known_to_peers() const {
    return known_.membership_there && std::ranges::all_of(known_.peers, [&](const auto& entry) {
               const auto& [id, p] = entry;
               return !p.is_heard() || (p.report && p.report->leaving) ||
                      contact_.straight().newest(id) >= *departure_.said() + 2ms;
           });
}

void Leaving::go_on(MonoTime now) {
    if (!departure_.is_asked() || departure_.is_over() || !is_all_down()) return;
    if (!departure_.is_said()) {
        if (!replicas_.have_left(now) || drains_.hold_departure()) return;
        departure_.say_goodbye(now);
        say_left();
        return;
    }
    if (!is_known_to_peers() && !departure_.is_out_of_patience(now, known_.s.config.deadtime))
        return;
    departure_.finish();
    const auto is_failed = [](const auto& g) { return g.second.state() == GroupState::kFailed; };
    outbox_.after_publish(
        LeaveDone{.all_stopped = std::ranges::none_of(known_.groups, is_failed) &&
                                 std::ranges::none_of(known_.retired, is_failed)});
}

}  // namespace hb::resource
