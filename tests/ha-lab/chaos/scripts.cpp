#include "tests/ha-lab/chaos/scripts.hpp"

namespace hb::chaos {
namespace {

using Steps = std::vector<Step>;

constexpr Profile kWitnessed = kProfiles[1];
constexpr Profile kThreeNodes = kProfiles[2];
constexpr Profile kWithDevices = kProfiles[5];
constexpr Profile kWithWatchdogs = kProfiles[6];

Step scripted(std::string_view kind, unsigned node, Time from, Time until,
              std::string_view choice = {}) {
    return {.kind = find_kind(kind),
            .at = from,
            .lasts = until - from,
            .node = node,
            .other = node == 1 ? 2U : 1U,
            .group = std::string(kDataGroup),
            .choice = std::string(choice)};
}

Plan plan_of(const Profile& profile, std::vector<Steps> rounds) {
    return {
        .profile = profile, .auto_failback = !profile.has_database, .rounds = std::move(rounds)};
}

// The replica comes back alone with an old volume. It must not be promoted.
Plan restored_replica() {
    return plan_of(kWitnessed.with_database(),
                   {{scripted("power-off", 1, 6s, 26s),
                     scripted("restore-volume", 2, 6050ms, 6200ms, kFirstBackup)}});
}

// The primary boots without its volume, and has time to copy the database from its successor.
Plan missing_volume() {
    return plan_of(kWitnessed.with_database(), {{scripted("volume-missing", 1, 5s, 35s)}});
}

// The witness votes for node2, forgets that, and votes for node1. The status has to ask the admin.
Plan restored_witness() {
    return plan_of(kWitnessed.with_database(),
                   {{scripted("power-off", 1, 1s, 15s), scripted("power-off", 2, 14s, 32s),
                     scripted("restore-witness", 1, 14300ms, 14700ms, kLatestBackup)}});
}

// What a cut does depends on its length and its place between two heartbeats, so both vary.
Plan short_cuts() {
    std::vector<Steps> rounds(6);
    for (Steps& round : rounds)
        for (int n = 0; n < 5; ++n)
            round.push_back(
                scripted("all-cables", 2, n * 3030ms, n * 3030ms + 1440ms - n * 40ms, "lost"));
    return plan_of(kWitnessed, rounds);
}

// The cables fail again before the nodes have taken the witness back into use.
Plan second_cut() {
    return plan_of(kWitnessed, {{scripted("all-cables", 1, 0s, 7s, "lost"),
                                 scripted("all-cables", 1, 8500ms, 16s, "kept")}});
}

// The node has to abort the start, or it releases the group too late.
Plan cut_during_start() {
    return plan_of(kThreeNodes, {{scripted("slow-start", 2, 0s, 10s, "12"),
                                  scripted("takeover", 2, 100ms, 100ms),
                                  scripted("all-cables", 2, 2s, 10s, "kept")}});
}

// node1 is the primary. The strain lasts longer than the time limit of a start or a stop.
Plan strain(std::string_view kind, std::string_view choice, Steps then) {
    then.insert(then.begin(), scripted(kind, 1, 0s, kStrainTime, choice));
    return plan_of(kWitnessed.with_database(), {then});
}

// The nodes lose each other behind a firewall, some time after both devices have become faulty.
Plan faulty_devices(std::string_view kind, std::string_view choice, Time cut) {
    return plan_of(kWithDevices, {{scripted(kind, 1, 0s, cut + 25s, choice),
                                   scripted(kind, 2, 0s, cut + 25s, choice),
                                   scripted("firewall", 2, cut, cut + 25s, kBothWays)}});
}

// The standby waits longer than a peer may take to boot, and has to leave the owner alone.
Plan boot_behind_firewall() {
    return plan_of(kWithDevices, {{scripted("power-off", 2, 0s, 8s),
                                   scripted("firewall", 2, 1s, 20s + kWaitForBoot, kBothWays)}});
}

// The owner is cut off and cannot stop, so only its reset frees the disk.
Plan hanging_stop() {
    return plan_of(kWithWatchdogs, {{scripted("stop-hangs", 1, 0s, 25s),
                                     scripted("all-cables", 1, 1s, 25s, "kept")}});
}

}  // namespace

const std::vector<Script>& scripts() {
    static const std::vector<Script> all = {
        {"restored-witness", "aea21af0", "no recovery", restored_witness()},
        {"short-cuts", "aea21af0", "witness aside", short_cuts()},
        {"missing-volume", "aea21af0", "bare mount point", missing_volume()},
        {"restored-replica", "aea21af0", "lost commit", restored_replica()},
        {"second-cut", "e360721", "two runs", second_cut()},
        {"cut-during-start", "e360721", "two runs", cut_during_start()},
        {"long-recovery", "942283ed", "work killed",
         strain("slow-recovery", {},
                {scripted("power-off", 1, 2s, 3s), scripted("power-off", 2, 2s, 3s)})},
        {"long-checkpoint", "942283ed", "long pause",
         strain("slow-checkpoint", "move", {scripted("move", 1, 2s, 2s)})},
        {"killed-backend", "942283ed", "long pause",
         strain("slow-crash", {}, {scripted("kill-backend", 1, 2s, 2s)})},
        {"full-volumes", "942283ed", "no way out",
         strain("table-fills-volume", "all nodes", {scripted("drop-table", 1, 5s, 5s)})},
        {"slow-devices", "942283ed", "both off", faulty_devices("device-slow", "4", 1s)},
        {"false-devices", "942283ed", "two writers", faulty_devices("device-says-off", {}, 14s)},
        {"pretending-devices", "942283ed", "two writers",
         faulty_devices("device-plays-along", {}, 1s)},
        {"boot-behind-firewall", "942283ed", "wrong victim", boot_behind_firewall()},
        {"hanging-stop", "942283ed", "two writers", hanging_stop()}};
    return all;
}

}  // namespace hb::chaos
