// The calls that a resource gets, and their results. hb-resource and hb-agent both use them.
#pragma once

#include <cstdint>
#include <string>

namespace hb::resource {

enum class Operation : std::uint8_t { kStart = 1, kStop, kStatus };

struct OperationDone {
    std::uint64_t id = 0;
    // kUnknown: of a status; it could not be asked, which says nothing of the resource.
    enum class Outcome : std::uint8_t {
        kOk,
        kRunning,
        kNotRunning,
        kFailed,
        kTimeout,
        kUnknown,
    } outcome{};
    std::string detail;
    bool refused = false;         // a start that the agent did not even try: nothing was changed
    std::uint32_t restarted = 0;  // a status: so often since the last one, by the service manager
    // A status call may report one further finding.
    enum class Hint : std::uint8_t {
        kNone,
        kSaidStopped,   // not running, and a script has said so outright
        kChanging,      // to a probe: systemd has a job for it
        kEndedInOrder,  // not running, to the monitor: its start may be the next command
        kCannotStart,   // not running, to a probe: the next one should come soon
        kAiling,        // running, but its agent is trying to bring a part of it back
        kBeyondRepair,  // failed, and its agent has already tried all that a restart would do
        kMadeRoom,      // as kEndedInOrder, and another program now has a port of the group
    } hint{};
    int ocf_code = 0;  // of the status of an OCF agent, with its reason
    std::string ocf_reason = {};
};

}  // namespace hb::resource
