// The clusters that `ha-lab chaos` disturbs: their nodes, groups and times. Plain values.
#pragma once

#include <array>
#include <chrono>
#include <string_view>

namespace hb::chaos {

using namespace std::chrono_literals;

// A length of time, or an instant as the time since a history or a round began.
using Time = std::chrono::milliseconds;
inline constexpr Time kNever = std::chrono::hours(1'000'000);

// The first versions of the suite that have some of the things that a history uses.
inline constexpr std::string_view kVersionWithData = "0.2.0";
inline constexpr std::string_view kVersionWithSelfTests = "0.3.0";
inline constexpr std::string_view kVersionWithPairWatchdog = "0.4.0";
inline constexpr std::string_view kVersionWithDrains = "0.4.0";
inline constexpr std::string_view kVersionWithPager = "0.4.0";
inline constexpr std::string_view kVersionWithLocalData = "0.6.0";

// The manual advises a `handover` for services that stop slowly. `hactl init` leaves it at 0.
inline constexpr Time kLongHandover = 2s;

struct Profile {
    std::string_view name;
    unsigned nodes = 2;
    bool witness = false;
    bool changes_nodes = false;  // the guest is removed in one round, and added in the next
    bool is_routed = false;      // BIRD announces the address
    bool has_database = false;   // the workload: kDataGroup begins with a replicated PostgreSQL
    bool has_devices = false;    // for fencing
    bool has_watchdogs = false;  // and they count as evidence
    bool has_drains =
        false;  // the workload: kDataGroup is an address, whose server runs everywhere
    Time handover = kLongHandover;  // a random plan draws it

    // The workload: kDataGroup mounts a shared disk, which needs one of these two proofs.
    [[nodiscard]] constexpr bool has_disk() const { return has_devices || has_watchdogs; }
    [[nodiscard]] constexpr Profile with_database(bool has = true) const {
        Profile profile = *this;
        profile.has_database = has;
        return profile;
    }
};

// Each profile is played with each of these that suits it.
struct Workload {
    std::string_view name;
    bool has_database = false;
    bool has_disk = false;
    bool has_drains = false;

    [[nodiscard]] constexpr bool suits(const Profile& profile) const {
        return has_disk == profile.has_disk() && !(has_drains && profile.is_routed);
    }
    [[nodiscard]] constexpr Profile on(Profile profile) const {
        profile.has_database = has_database;
        profile.has_drains = has_drains;
        return profile;
    }
};
inline constexpr std::array kWorkloads = {Workload{"services"}, Workload{"postgresql", true},
                                          Workload{.name = "shared-disk", .has_disk = true},
                                          Workload{.name = "on-both", .has_drains = true}};

inline constexpr std::array kProfiles = {
    Profile{"pair", 2, false},
    Profile{"witness", 2, true},
    Profile{"three", 3, false},
    Profile{.name = "nodes", .nodes = 3, .changes_nodes = true},
    Profile{.name = "routed", .witness = true, .is_routed = true},
    Profile{.name = "fenced", .has_devices = true},
    Profile{.name = "watchdog", .witness = true, .has_watchdogs = true},
    Profile{
        .name = "fenced-watchdog", .witness = true, .has_devices = true, .has_watchdogs = true}};
inline constexpr unsigned kGuest = 3;

// Each group has a service. The manual promises less for a group that has no address.
struct Group {
    std::string_view name;
    unsigned preferred = 1;
    std::string_view address;
};

inline constexpr std::array kGroups = {Group{"web", 1, "10.77.0.100"}, Group{"jobs", 2, ""}};
inline constexpr std::string_view kDataGroup = kGroups.front().name;
inline constexpr std::string_view kFilesGroup = kGroups.back().name;

[[nodiscard]] constexpr std::string_view address_of(const Group& group, const Profile& profile) {
    return profile.is_routed && !group.address.empty() ? "192.0.2.10" : group.address;
}

// These are long for a lab, because several histories share a machine with other work.
inline constexpr Time kDeadtime = 2s;
// These are shorter than the defaults, so that a round takes seconds and not minutes.
inline constexpr Time kSickTimeout = 9s;
inline constexpr Time kFailbackDelay = 3s;
inline constexpr Time kDrainTime = 3s;
// The time limit for a start or a stop of the database, and the length of a strain, which exceeds
// it even if the hosts have to boot first.
inline constexpr Time kDataTimeout = 15s;
inline constexpr Time kStrainTime = kDataTimeout + 12s;
// Beside a ready replica, slow work holds no commit up for longer. Most of it is for a busy
// machine.
inline constexpr Time kLongestPause = 10s;
// The longest stop for which docs/reference/promises.md says "never" of a node that is cut off.
[[nodiscard]] constexpr Time longest_safe_stop(const Profile& profile) {
    return kDeadtime / 4 + profile.handover;
}
inline constexpr Time kFenceDelay = 2s;
inline constexpr Time kFenceTimeout = 6s;
inline constexpr Time kFenceCheck = 10s;
// With a shared disk, a stop of a service has this time.
inline constexpr Time kStopTimeout = 6s;
// These three follow from the others, by docs/reference/fence-devices.md. The wait for a watchdog
// is longer than that for a rival's attempt at fencing, and `handover` adds to it.
inline constexpr Time kWatchdogTimeout = kDeadtime + 1s;
inline constexpr Time kWaitForProof = kDeadtime + 5s + 2 * kWatchdogTimeout + 1s;
inline constexpr Time kWaitForBoot = 10 * 2 * kDeadtime;
// The groups of a lost node run elsewhere after this time. 4.5 s are for a busy machine. A
// database has to be promoted besides, and to be found by its clients.
[[nodiscard]] constexpr Time takeover_limit(const Profile& profile) {
    return kDeadtime + longest_safe_stop(profile) + 4500ms + (profile.has_database ? 6s : 0s) +
           (profile.has_disk() ? kWaitForProof + profile.handover : 0s);
}

}  // namespace hb::chaos
