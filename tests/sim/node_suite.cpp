// The suite on a simulated node, seen from outside hb-master: systemd, the births and deaths of
// processes, the watchdog device, and the admin who edits the files.
#include <algorithm>

#include "common/model/watchdog_times.hpp"
#include "daemons/guards/hb-fence/fence_daemon.hpp"
#include "daemons/guards/hb-health/health_daemon.hpp"
#include "daemons/hb-ipfail/ipfail_daemon.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/comm_process.hpp"
#include "tests/sim/fence_agents.hpp"
#include "tests/sim/health_checks.hpp"
#include "tests/sim/master_process.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/node.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

namespace {
constexpr std::uint64_t kEpoch = 1'700'000'000;  // any day
}

std::uint64_t Node::unix_time() const {
    // In ms, so that a node that lost its disk and boots within a second has a newer generation, as
    // real machines have. Wall clocks of hosts differ by a few seconds.
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(world_.now()).count();
    return kEpoch + static_cast<std::uint64_t>(ms) + rank(id_) % 3 * 1000;
}

void Node::start_suite() {
    if (!machine_.powered || master_ || anything_runs()) return;
    suite_.wanted = true;
    if (disk_.takes == Duration{} && !disk_.full) return begin_suite();
    // The generation is on disk before anything is started; without room for it nothing is, and
    // systemd tries again.
    const Duration later =
        disk_.full ? world_.prng().between(10ms, cluster_.config().deadtime) : disk_.takes;
    world_.say(name_, "hb-master {}", disk_.full ? "finds the disk full" : "waits for the disk");
    world_.after(later, [this, master = suite_.master, full = disk_.full] {
        if (master != suite_.master || !suite_.wanted) return;
        if (full) return start_suite();
        if (machine_.powered && !master_ && !anything_runs()) begin_suite();
    });
}

void Node::begin_suite() {
    kernel_.cancel_clean_up();
    if (!cluster_.config().drop_world.agents_gone) kill_calls();
    suite_.master++;
    if (is_open(disk_.change.phase))
        files_.written = with_texts(files_.written, config::texts_of_phase(disk_.change));
    files_.in_force = files_.written;
    cluster_.network().set_port(id_, files_.in_force.other_port);
    if (generation_ != 0 && disk_.peers.empty()) disk_.has_come_back_blank = true;
    generation_ = std::max(disk_.generation + 1, unix_time());
    disk_.generation = generation_;
    world_.say(name_, "hb-master starts, generation {}", generation_);
    cluster_.disturbed();
    for (Slot& s : slots_)
        s.respawns = 0;
    master_ = std::make_unique<MasterProcess>(*this, watchdog_.armed);
    if (cluster_.config().watchdog && !watchdog_.armed) {
        watchdog_.armed = true;
        watchdog_.fed = world_.now();
        watch_over(machine_.boots);
    }
    master_->start();
}

void Node::kill_calls() {
    kernel_.kill_calls();
    for (SimStore* const store : cluster_.stores())
        store->kill_calls(id_);
}

void Node::end_master() {
    master_.reset();
    suite_.master++;
}

void Node::master_exits(bool restarts) {
    world_.say(name_, "suite ends");
    for (const StateRow& row : kStateTable)
        if (!suite_.wanted && row.survives == Survives::kCrash) on_host_.texts.erase(row.file);
    end_master();
    if (restarts && suite_.wanted)
        world_.after(100ms, [this, master = suite_.master] {
            if (master == suite_.master) start_suite();
        });
}

std::unique_ptr<Process> Node::make(Kind k, ipc::Setup given) {
    switch (k) {
        case Kind::kComm:
            return std::make_unique<CommProcess>(*this, std::move(given));
        case Kind::kMembership:
            return std::make_unique<MembershipProcess>(*this, std::move(given));
        case Kind::kResource:
            return std::make_unique<ResourceProcess>(*this, std::move(given));
        case Kind::kIpfail:
            return std::make_unique<Process>(
                *this, k, std::move(given), [](Process& host, const ipc::Setup& setup) {
                    return std::make_unique<ipfail::IpfailDaemon>(host, setup);
                });
        case Kind::kFence:
            return std::make_unique<Process>(
                *this, k, std::move(given), [this](Process& host, const ipc::Setup& setup) {
                    const Duration d = cluster_.config().deadtime;
                    return std::make_unique<fence::FenceDaemon>(
                        host, setup, std::make_unique<FenceAgents>(*this),
                        fence::FenceSettings{.first_pause = d / 2,
                                             .longest_pause = d * 4,
                                             .drop_pause = cluster_.config().drop_fence_pause});
                });
        case Kind::kHealth:
            return std::make_unique<Process>(
                *this, k, std::move(given), [this](Process& host, const ipc::Setup& setup) {
                    return std::make_unique<health::HealthDaemon>(
                        host, setup, std::make_unique<HealthChecks>(*this));
                });
        case Kind::kMaster:
            break;
    }
    HB_UNREACHABLE();
}

void Node::spawn(Kind k, ipc::Setup setup, const std::set<Kind>& neighbours) {
    Slot& s = slot(k);
    s.life++;
    s.respawns = setup.incarnation.respawn;
    s.frozen = s.dies = false;
    s.exits.reset();
    s.dies_at_action.reset();
    s.armed = WorldTime::max();
    s.works_since = s.born_at = world_.now();
    if (k == Kind::kComm) announces(setup.settings.deadtime);
    s.process = make(k, std::move(setup));
    world_.say(who(k), "starts, respawn count {}", s.respawns);
    cluster_.tell([&](Checker& c) { c.born(id_, k); });
    const std::uint64_t life = s.life;
    Work born = [](Process& p) { p.born(); };
    run_now(s, k, born);
    for (Kind other : kAllKinds) {
        Slot& o = slot(other);
        s.ends[index(other)] = 0;
        if (!neighbours.contains(other) || !o.process) continue;
        s.ends[index(other)] = o.life;
        world_.at(channel_arrival(k, other), [this, k, other, life, other_life = o.life] {
            run(other, other_life, [this, k, other, life](Process& p) {
                slot(other).ends[index(k)] = life;
                p.neighbour_here(k);
            });
        });
        run(k, life, [other](Process& p) { p.neighbour_here(other); });
    }
}

void Node::kill(Kind k, Duration away) {
    if (!slot(k).process) return;
    world_.say(who(k), "KILLED");
    cluster_.disturbed();
    die(k, true);
    if (master_) master_->daemon_ended(k, killed_exit(), away);
}

void Node::kill_at_action(Kind k, unsigned nth) {
    if (!slot(k).process) return;
    world_.say(who(k), "will be killed at its action {}", nth);
    cluster_.disturbed();
    slot(k).dies_at_action = nth;
}

void Node::die(Kind k, bool notice) {
    Slot& s = slot(k);
    if (!s.process) return;
    const std::uint64_t life = s.life;
    s.process.reset();
    s.backlog.clear();
    s.from_outside = 0;
    s.frozen = s.dies = false;
    s.dies_at_action.reset();
    cluster_.tell([&](Checker& c) { c.died(id_, k); });
    if (!notice) return;
    for (Kind other : kAllKinds) {
        Slot& o = slot(other);
        if (!master::are_neighbours(k, other) || !o.process) continue;
        world_.at(channel_arrival(k, other), [this, k, other, life, other_life = o.life] {
            run(other, other_life, [this, k, other, life](Process& p) {
                if (slot(other).ends[index(k)] != life) return;
                slot(other).ends[index(k)] = 0;
                p.neighbour_gone(k);
            });
        });
    }
}

void Node::die_all() {
    for (Kind k : kAllKinds)
        die(k, false);
}

void Node::kill_all(std::optional<Duration> restart) {
    if (!machine_.powered || !anything_runs()) return;
    world_.say(name_, "KILL of everything, {}",
               restart ? fmt::format("clean-up after {} ms", to_ms(*restart)) : "no clean-up");
    cluster_.disturbed();
    end_master();
    machine_.killed_at = world_.now();
    die_all();
    if (world_.prng().chance(500)) kill_calls();
    if (restart) systemd_after(*restart);
}

void Node::kill_master(Duration restart) {
    if (!master_) return;
    world_.say(name_, "KILL of hb-master");
    cluster_.disturbed();
    end_master();
    for (Kind k : kAllKinds)
        post(k, life(k), world_.prng().between(50us, 1ms), [](Process& p) { p.master_gone(); });
    systemd_after(restart);
}

// The unit's main process is gone: what is left is killed, then the clean-up, then a new start.
void Node::systemd_after(Duration delay) {
    world_.after(delay, [this, master = suite_.master] {
        if (master != suite_.master || !machine_.powered) return;
        if (machine_.freeze == Freeze::kMachine || machine_.freeze == Freeze::kMachineAndClock) {
            systemd_after(10ms);  // systemd stands still, too
            return;
        }
        cluster_.disturbed();
        machine_.freeze = Freeze::kNone;
        kernel_.set_frozen(false);
        if (anything_runs()) machine_.killed_at = world_.now();
        die_all();
        world_.say(name_, "systemd cleans up");
        for (SimStore* const store : cluster_.stores()) {
            store->kill_calls(id_);
            if (store->is_primary(id_) &&
                !in_maintenance(cluster_.config().groups[store->group()].name))
                store->clean_up(id_);
        }
        kernel_.clean_up([this, master] {
            if (master == suite_.master) start_suite();
        });
    });
}

void Node::stop_suite() {
    if (!master_ || stopping()) return;
    world_.say(name_, "STOP");
    cluster_.disturbed_in_order();
    suite_.wanted = false;
    master_->stop();
}

bool Node::holds_anything() const {
    for (std::size_t g = 0; g < cluster_.config().groups.size(); g++)
        if (kernel_.holds(g)) return true;
    return false;
}

// The watchdog device: resets the machine when nobody fed it for its timeout, whatever stands
// still.
void Node::watch_over(std::uint64_t boot) {
    const Duration timeout = *cluster_.config().watchdog;
    world_.after(watchdog_report_interval(cluster_.config().deadtime), [this, boot, timeout] {
        if (boot != machine_.boots || !machine_.powered || !watchdog_.armed) return;
        if (master_ && master_->feeds_watchdog()) watchdog_.fed = world_.now();
        if (world_.now() - watchdog_.fed <= timeout) return watch_over(boot);
        world_.say(name_, "the watchdog RESETS the machine");
        power_off();
        world_.after(cluster_.config().deadtime * 3, [this, off = machine_.boots] {
            if (off == machine_.boots && !machine_.powered) this->boot();
        });
    });
}

// ---- ha.cf and haresources

void Node::write_times(Duration keepalive, Duration warntime, Duration deadtime) {
    files_.written.keepalive = keepalive;
    files_.written.warntime = warntime;
    files_.written.deadtime = deadtime;
}

void Node::runs_with(const Timings& files) {
    if (files.witness_line != files_.in_force.witness_line)
        files_.witness_line_since = world_.now();
    files_.in_force = files;
}

void Node::reload(std::function<void()> if_refused) {
    if (!master_ || machine_.freeze != Freeze::kNone) return;
    master_->reload([if_refused = std::move(if_refused)](const ReloadOutcome& outcome) {
        if (!outcome.ok && if_refused) if_refused();
    });
}

void Node::change_all(const Timings& files) {
    proposal_ = texts_of(files);
    proposal_.is_forced = true;
    proposal_.change = {.id = static_cast<std::uint64_t>(world_.now().count()), .author = name_};
    if (MembershipProcess* const asked = membership()) asked->apply_files(/*proposal=*/1);
}

void Node::want_all_groups() {
    files_.written.without.clear();
    files_.written.witness_line = true;
    const bool is_reloading = master_ && master_->is_reloading();
    if (timings().without.empty() && timings().witness_line && !is_reloading) return;
    constexpr unsigned kReloads = 40;
    if (++files_.tries > kReloads) {
        // A group that was left in maintenance by a node that lacks it now: only a start helps.
        stop_suite();
        start_suite();  // once it has stopped
    } else {
        // Something may be in another group on another node. First they all get the same.
        reload([this] {
            for (std::size_t r = 0; r < cluster_.size(); r++)
                files_.written.without.insert(cluster_.node(r).timings().without.begin(),
                                              cluster_.node(r).timings().without.end());
            reload();
        });
    }
    world_.after(cluster_.config().deadtime / 4, [this] { want_all_groups(); });
}

void Node::announces(Duration deadtime) {
    if (files_.announced)
        files_.announced->announce(deadtime, local_now());
    else
        files_.announced.emplace(deadtime, local_now());
}

Duration Node::shortest_since(MonoTime sent) const {
    return files_.announced ? files_.announced->shortest_since(sent) : timings().deadtime;
}

}  // namespace hb::sim
