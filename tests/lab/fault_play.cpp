#include "tests/lab/fault_play.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::lab {
namespace {

// Writes that are to wait are watched for several deadtimes.
constexpr Duration kWatchOfWaiting = 3s;

}  // namespace

FaultPlay::FaultPlay(ReplicatedPostgresql& database, unsigned variant)
    : db(database), arbiter(database.arbiter()), variant_(variant) {
    const ReplicatedPostgresql::Pair pair = db.wait_whole();
    primary = pair.primary;
    replica = pair.replica;
    if (arbiter == Arbiter::kThirdNode) third = 1 + 2 + 3 - primary - replica;
    note(fmt::format("node{} is the primary", primary));
}

unsigned FaultPlay::pick(unsigned choices) {
    return std::exchange(variant_, variant_ / choices) % choices;
}

void FaultPlay::note(const std::string& text) {
    db.cluster().lab().log().write("fault", text);
    notes_ += (notes_.empty() ? "" : "; ") + text;
}

// ---- deeds

void FaultPlay::cut_off(unsigned n) {
    for (const Cable cable : {Cable::kHeartbeat, Cable::kService})
        node(n).pull(cable, Carrier::kKept);
}

void FaultPlay::pause(unsigned n) {
    cut_off(n);
    node(n).freeze();
    paused_.insert(n);
}

void FaultPlay::power_off(unsigned n) {
    if (node(n).is_on()) node(n).power_off();
}

// A node takes long to end on a busy machine, and the next one would see it go.
void FaultPlay::power_off_all() {
    const unsigned nodes = db.cluster().config().nodes;
    for (unsigned n = 1; n <= nodes; ++n)
        cut_off(n);
    for (unsigned n = 1; n <= nodes; ++n)
        power_off(n);
}

void FaultPlay::boot(unsigned n) {
    db.power_on(n);
    db.cluster().start(n);
}

void FaultPlay::block_replication(unsigned n) {
    node(n).network().run({"nft", "-f", "-"},
                          "add table inet lab\n"
                          "add chain inet lab sql { type filter hook output priority 0; }\n"
                          "add rule inet lab sql oifname != lo tcp dport 5432 drop\n");
}

void FaultPlay::boot_without(unsigned n, const std::string& path) {
    db.power_on(n);
    db.shell(n, "rm -r " + path);
    note(fmt::format("node{} has lost {}", n, path));
}

void FaultPlay::kill_database(unsigned n) {
    node(n).kill("postgres");
    has_killed_database_ = true;
}

void FaultPlay::ask(unsigned n, const Argv& words) {
    db.wait(fmt::format("node{} accepts hactl {}", n, join(words)), [&] {
        const CommandResult result = db.cluster().hactl(n, words);
        if (result.exit_code != 0) db.cluster().lab().log().write("fault", result.err);
        return result.exit_code == 0;
    });
}

void FaultPlay::force(unsigned n) {
    note(fmt::format("an admin forces node{}", n));
    if (arbiter == Arbiter::kFencing)
        db.wait("the fencing has ended, so that the force is accepted", [&] {
            return node(n)
                       .run({"hactl", "data", "force", ReplicatedPostgresql::kGroup, "--dry-run"})
                       .exit_code == 0;
        });
    const CommandResult result =
        node(n).run({"hactl", "data", "force", ReplicatedPostgresql::kGroup, "--yes"},
                    ReplicatedPostgresql::kGenerous);
    // On a busy machine the command may end before the group runs.
    if (result.exit_code != 0 && !result.err.contains("is not running yet"))
        throw LabError("hactl data force: " + result.out + result.err);
    has_forced_ = true;
}

// ---- checks

void FaultPlay::goes_on(unsigned n, unsigned lost) {
    db.wait(fmt::format("node{} is the primary, and has dropped node{}", n, lost), [&] {
        const auto replicas = db.replicas_of(n);
        return replicas && std::ranges::count(*replicas, lost) == 0;
    });
    const LabTime since = LabClock::now();
    db.wait(fmt::format("node{} acknowledges new commits", n), [&] {
        const auto commit = db.writers().begun_after(since);
        return commit && commit->node == n;
    });
    db.judge(n);
}

void FaultPlay::waits(unsigned asked, const std::string& complaint) {
    const LabTime since = LabClock::now();
    db.wait_complaint(asked, complaint);
    db.pass(kWatchOfWaiting);
    if (const auto commit = db.writers().begun_after(since))
        throw LabError(fmt::format("writes have to wait, but commit {} was acknowledged by {}",
                                   commit->number, commit->promotion));
    note("writes wait");
}

bool FaultPlay::driver_has(unsigned n, const std::string& file) {
    return node(n).has_file(fmt::format("{}/{}", ReplicatedPostgresql::kDriverFiles, file));
}

bool FaultPlay::catch_driver(unsigned n, const std::string& file,
                             const std::function<bool()>& is_over) {
    bool is_caught = false;
    db.wait(fmt::format("the driver of node{} has the file '{}', or is past it", n, file), [&] {
        is_caught =
            db.cluster().lab().wakeup().wait(500ms, [&] { return driver_has(n, file); }, 2ms);
        return is_caught || is_over();
    });
    return is_caught;
}

// ---- the repair

void FaultPlay::bring_back(unsigned n) {
    if (!node(n).is_on()) return;
    node(n).open_firewall();
    if (paused_.erase(n) != 0) node(n).thaw();
    for (const Cable cable : {Cable::kService, Cable::kHeartbeat})
        if (node(n).is_pulled(cable)) node(n).plug(cable);
}

// An admin switches nodes on, and does more only after a force.
void FaultPlay::do_admins_part(unsigned n) {
    if (!db.cluster().is_running(n)) return boot(n);  // also a node that was fenced just now
    const auto status = db.cluster().status(n);
    if (!status || status->at("data").empty()) return;
    const nlohmann::json& copy = status->at("data").front().at("copies").at(n - 1);
    if (has_forced_ && copy.at("needs_admin") &&
        db.cluster()
                .hactl(n, {"data", "rebuild", ReplicatedPostgresql::kGroup, "--yes"})
                .exit_code == 0)
        note(fmt::format("an admin rebuilds node{}", n));
}

void FaultPlay::repair() {
    const unsigned nodes = db.cluster().config().nodes;
    db.cluster().lab().log().write("fault", "the repair begins");
    db.cluster().lab().heal();
    if (db.has_witness()) db.witness().connect(true);
    for (unsigned n = 1; n <= nodes; ++n)
        bring_back(n);
    const LabTime since = LabClock::now();
    db.wait("there are two copies again", [&] {
        for (unsigned n = 1; n <= nodes; ++n)
            do_admins_part(n);
        return db.writers().begun_after(since, /*only_through_address=*/true) && db.whole();
    });
    db.judge_whole();
    // The failures of several faults would add up to the limit of `restarts`.
    for (unsigned n = 1; has_killed_database_ && n <= nodes; ++n)
        ask(n, {"cleanup", ReplicatedPostgresql::kGroup});
}

}  // namespace hb::lab
