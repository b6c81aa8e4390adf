#include "daemons/agents/hb-drbd/actions.hpp"

#include <fmt/format.h>

#include <thread>

#include "common/base/time.hpp"
#include "daemons/agents/hb-drbd/options.hpp"
#include "daemons/agents/hb-drbd/tools.hpp"
#include "daemons/agents/hb-drbd/verdict_file.hpp"

namespace hb::drbd {
namespace {

constexpr Duration kLookAtState = 30ms;
constexpr int kLooksForHandler = 30;
constexpr int kLooksForDetach = 300;
constexpr int kTriesToDemote = 30;

bool comes_to_hold(const std::string& resource, int looks, bool (*holds)(const State&)) {
    for (;; std::this_thread::sleep_for(kLookAtState)) {
        const Result<State> state = present_state({resource});
        if (state && holds(*state)) return true;
        if (--looks == 0) return false;
    }
}

// Returns nothing if the resources differ, so that the suite gives its answer again.
std::optional<PeerVerdict> common_verdict(const Words& resources) {
    std::optional<PeerVerdict> verdict = read_verdict(resources.front());
    for (const std::string& resource : resources) {
        const std::optional<PeerVerdict> own = read_verdict(resource);
        if (own == PeerVerdict::kAbandoned) return own;
        if (own != verdict) verdict.reset();
    }
    return verdict;
}

std::string weakness_line(const Words& resources) {
    for (const std::string& resource : resources) {
        const Result<std::string> shown = run_tool({"drbdsetup", "show", resource});
        if (!shown) continue;
        if (const Words found = weaknesses(parse_options(*shown), is_drbd_9()); !found.empty())
            return fmt::format("weakness={}\n", found.front());
    }
    return {};
}

// For copies that DRBD calls in sync. A broken drbd.conf would otherwise show only in a failover.
std::string problem_line(const Words& resources, const State& state) {
    if (state.behind > 0)
        return fmt::format(
            "problem='drbdadm verify' has found {} KiB of out-of-sync data. To resynchronize from "
            "the primary, run 'drbdadm disconnect' and then 'drbdadm connect'\n",
            state.behind / 1024);
    for (const std::string& resource : resources)
        if (const Result<void> read = drbdadm({"sh-dev"}, resource); !read)
            return fmt::format("problem=an error in drbd.conf would make a failover fail. {}\n",
                               read.error().text);
    return {};
}

}  // namespace

// ---- looking

Result<std::string> status_of(const std::string& instance) {
    const Result<Words> resources = resources_of(instance);
    if (!resources) return std::unexpected(resources.error());
    // D14: the verdict is read first, so that it held already when the state was seen.
    const std::optional<PeerVerdict> verdict = common_verdict(*resources);
    const Result<std::string> events = present_events();
    if (!events) return std::unexpected(events.error());
    State state = state_of(*events, *resources);
    for (const std::string& resource : *resources) {
        const MirrorState one = state_of(*events, {resource}).mirror;
        if (!one.is_connected() && one.disk > DiskState::kInconsistent &&
            has_own_writes(ask_kernel({"get-gi"}, resource).value_or("")))
            state.mirror.has_own_writes = true;
    }
    return status_lines(state) + (verdict ? fmt::format("waits={}\n", to_string(*verdict)) : "") +
           (state.mirror.is_in_sync() ? weakness_line(*resources) + problem_line(*resources, state)
                                      : "");
}

Result<std::string> check_options(const Words& resources) {
    std::string text;
    for (const std::string& resource : resources) {
        const Result<std::string> dumped = run_tool({"drbdadm", "dump", resource});
        if (!dumped) return dumped;
        const Options options = parse_options(*dumped);
        for (const Words& found : {weaknesses(options, is_drbd_9()), weaknesses_of_file(options)})
            for (const std::string& sentence : found)
                text += fmt::format("drbd.conf, resource {}: {}\n", resource, sentence);
    }
    return text;
}

// events2 begins with the present state, so no change since the caller's status is missed.
Result<void> watch(const Words& resources, const std::string& known) {
    std::string first_state;
    bool has_begun = false;
    return follow_tool({"drbdsetup", "events2", "all"}, [&](std::string_view line) {
        if (has_begun) return !concerns(line, resources);
        first_state.append(line).push_back('\n');
        has_begun = ends_first_state(line);
        return !has_begun || state_word(state_of(first_state, resources)) == known;
    });
}

// ---- acting

Result<void> bring_up(const std::string& resource) {
    const Result<State> state = present_state({resource});
    if (!state) return std::unexpected(state.error());
    const bool is_abandoned = read_verdict(resource) == PeerVerdict::kAbandoned;
    if (state->mirror.disk != DiskState::kDown && !is_abandoned)
        return state->mirror.link == MirrorLink::kStandAlone ? tell_kernel({"connect"}, resource)
                                                             : Result<void>();
    // `up` fails on a resource of which a part is there.
    if (const Result<void> down = tell_kernel({"down"}, resource);
        !down && state->mirror.disk != DiskState::kDown)
        return down;
    if (const Result<void> up = drbdadm({"up"}, resource); !up) return up;
    return write_verdict(resource, PeerVerdict::kAwaited);
}

Result<void> give_verdict(const std::string& resource, PeerVerdict verdict) {
    if (const Result<void> written = write_verdict(resource, verdict);
        !written || !releases(verdict))
        return written;
    if (comes_to_hold(resource, kLooksForHandler,
                      [](const State& state) { return !state.mirror.is_frozen; }))
        return {};
    // The handler has ended without an answer, or drbd.conf names another one.
    return tell_kernel({"resume-io"}, resource);
}

Result<void> promote(const std::string& resource, bool by_force) {
    return tell_kernel(by_force ? Words{"primary", "--force"} : Words{"primary"}, resource);
}

Result<void> demote(const std::string& resource) {
    if (const Result<State> state = present_state({resource}); state && !state->has_primary)
        return {};
    // udev opens the device for a moment after each unmount.
    for (int tries = 1;; ++tries, std::this_thread::sleep_for(kLookAtState)) {
        const Result<void> done = tell_kernel({"secondary"}, resource);
        if (done) return {};
        if (tries == kTriesToDemote)
            return failure(fmt::format(
                "{}. To see which processes use the device, run 'fuser -vm $(drbdadm sh-dev {})'",
                done.error().text, resource));
    }
}

Result<void> outdate(const std::string& resource, bool may_disconnect) {
    const Result<State> before = present_state({resource});
    if (!before) return std::unexpected(before.error());
    if (before->mirror.disk < DiskState::kConsistent ||
        (before->mirror.is_connected() && !may_disconnect))
        return {};
    if (!before->mirror.is_connected()) return tell_kernel({"outdate"}, resource);
    // While DRBD believes in the link, `outdate` succeeds and does nothing.
    if (Result<void> done = tell_kernel({"disconnect", "--force"}, resource); !done) return done;
    if (Result<void> done = tell_kernel({"outdate"}, resource); !done) return done;
    return tell_kernel({"connect"}, resource);
}

// A write that was resumed while the disk is still there would make a split brain.
Result<void> abandon(const std::string& resource) {
    if (const Result<State> state = present_state({resource}); state && !state->mirror.is_frozen)
        return {};
    if (const Result<void> written = write_verdict(resource, PeerVerdict::kAbandoned); !written)
        return written;
    if (is_drbd_9()) return tell_kernel({"secondary", "--force"}, resource);
    const Result<void> detached = tell_kernel({"detach", "--force"}, resource);
    if (!comes_to_hold(resource, kLooksForDetach,
                       [](const State& state) { return state.is_detached; }))
        return detached ? failure("DRBD did not detach the disk in time") : detached;
    return tell_kernel({"resume-io"}, resource);
}

Result<void> rejoin(const std::string& resource) {
    const Result<State> state = present_state({resource});
    if (!state) return std::unexpected(state.error());
    const MirrorState& mirror = state->mirror;
    if (mirror.disk == DiskState::kDown) return bring_up(resource);
    if (mirror.disk == DiskState::kDiskless) return drbdadm({"attach"}, resource);
    if (mirror.is_connected())
        return mirror.is_in_sync() ? drbdadm({"invalidate"}, resource) : Result<void>();
    if (mirror.link != MirrorLink::kStandAlone)
        if (Result<void> done = tell_kernel({"disconnect"}, resource); !done) return done;
    return tell_kernel({"connect", "--discard-my-data"}, resource);
}

}  // namespace hb::drbd
