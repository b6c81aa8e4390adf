#include "tests/sim/node.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"
#include "tests/sim/comm_process.hpp"
#include "tests/sim/master_process.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

Node::Node(Cluster& cluster, NodeId id, NodeClock clock)
    : cluster_(cluster),
      world_(cluster.world()),
      id_(id),
      name_(cluster.config().node_name(id)),
      clock_(clock),
      kernel_(
          world_, cluster.config(), name_ + " kernel",
          [this](std::size_t group) { cluster_.tell([&](Checker& c) { c.held(id_, group); }); },
          [this](std::size_t group) {
              return in_maintenance(cluster_.config().groups[group].name);
          }) {
    files_.written = files_.in_force = cluster.config().timings();
}

Node::~Node() = default;

MonoTime Node::local_now() const {
    if (world_.now() != asked_at_) {
        asked_at_ = world_.now();
        local_now_ = clock_.local(asked_at_);
    }
    return local_now_;
}

CommProcess* Node::comm() {
    return static_cast<CommProcess*>(slot(Kind::kComm).process.get());
}
MembershipProcess* Node::membership() {
    return static_cast<MembershipProcess*>(slot(Kind::kMembership).process.get());
}
ResourceProcess* Node::resource() {
    return static_cast<ResourceProcess*>(slot(Kind::kResource).process.get());
}

bool Node::anything_runs() const {
    return std::ranges::any_of(slots_, [](const Slot& s) { return s.process != nullptr; });
}
bool Node::all_work() const {
    return std::ranges::all_of(kKinds, [this](Kind k) { return works(k); });
}

// ---- the machine

void Node::power_off() {
    if (!machine_.powered) return;
    world_.say(name_, "POWER OFF");
    cluster_.disturbed();
    machine_.powered = false;
    watchdog_.armed = false;
    machine_.boots++;
    machine_.freeze = Freeze::kNone;
    suite_.wanted = false;
    end_master();
    for (Kind k : kAllKinds)
        die(k, false);
    kernel_.power_off();
    for (SimStore* const store : cluster_.stores()) {
        store->kill_calls(id_);
        store->power_off(id_);
    }
    on_host_ = {};
    cluster_.tell([&](Checker& c) { c.powered(id_, false); });
}

void Node::set_illness(Illness illness) {
    world_.say(name_, "its ILLNESS is number {}", static_cast<int>(illness));
    if (kernel().illness() != Illness::kNone) machine_.ill_until = world_.now();
    kernel().set_illness(illness);
    disk_.full = kernel().state_hangs();
    cluster_.disturbed();
}

void Node::boot(bool lose_disk) {
    if (machine_.powered) return;
    if (lose_disk) {
        disk_.generation = 0;
        disk_.peers.clear();
        disk_.pings = false;
        disk_.witness = {};
        disk_.route_serial = 0;
        disk_.texts.clear();
        disk_.files = {};
        disk_.change = {};
        disk_.data = {};
        disk_.was_lost = true;
        cluster_.tell([&](Checker& c) { c.lost_state(id_); });
    }
    boot_without_suite();
    start_suite();
}

void Node::boot_without_suite() {
    if (machine_.powered) return;
    world_.say(name_, "BOOT{}", disk_.generation == 0 ? ", nothing on disk" : "");
    cluster_.disturbed();
    machine_.powered = true;
    if (cluster_.config().drop_membership.q2_disk) disk_.witness = {};
    machine_.powered_since = world_.now();
    cluster_.tell([&](Checker& c) { c.powered(id_, true); });
}

void Node::restore_files(const Timings& files) {
    world_.say(name_, "its configuration is RESTORED");
    files_.written = files;
}

void Node::restore_state(StateDirectory state) {
    world_.say(name_, "its state directory is RESTORED, with the word {}",
               to_string(state.witness));
    // These describe the device and the history of the run, which no backup changes.
    state.full = disk_.full;
    state.takes = disk_.takes;
    state.was_lost = disk_.was_lost;
    state.has_come_back_blank = disk_.has_come_back_blank;
    state.was_restored = true;
    state.has_vote = disk_.has_vote && state.witness == disk_.witness;
    state.files_since = world_.now();
    disk_ = std::move(state);
    cluster_.tell([&](Checker& c) { c.lost_state(id_); });
}

void Node::freeze(Freeze how) {
    if (!machine_.powered || machine_.freeze != Freeze::kNone || how == Freeze::kNone) return;
    static constexpr const char* kNames[] = {"", "SIGSTOP of all processes",
                                             "PAUSE of the machine, clock runs on",
                                             "PAUSE of the machine and its clock"};
    world_.say(name_, "{}", kNames[static_cast<std::size_t>(how)]);
    cluster_.disturbed();
    machine_.freeze = how;
    machine_.frozen_at = world_.now();
    for (Slot& s : slots_)
        s.frozen = true;
    kernel_.set_frozen(true);
}

void Node::thaw() {
    if (machine_.freeze == Freeze::kNone) return;
    const Duration length = world_.now() - machine_.frozen_at;
    world_.say(name_, "THAW after {} ms", to_ms(length));
    cluster_.disturbed();
    const bool clock_stood = machine_.freeze == Freeze::kMachineAndClock;
    if (clock_stood) clock_.pause(length);
    asked_at_ = -1ns;
    machine_.freeze = Freeze::kNone;
    machine_.thawed_at = world_.now();
    cluster_.tell([&](Checker& c) { c.thawed(id_, length, clock_stood); });
    kernel_.set_frozen(false);
    if (master_) master_->thaw();
    for (Kind k : kAllKinds) {
        Slot& s = slot(k);
        if (!s.process) continue;
        world_.after(world_.prng().between(0us, 300us), [this, k, life = s.life] {
            if (slot(k).life == life && machine_.freeze == Freeze::kNone) let_run(k);
        });
    }
}

void Node::set_carrier(bool carrier) {
    machine_.carrier = carrier;
    cluster_.tell([&](Checker& c) { c.impaired(id_); });
    outside(Kind::kComm, [carrier](Process& p) {
        static_cast<CommProcess&>(p).network().carrier(kServiceInterface, carrier);
    });
    outside(Kind::kResource,
            [](Process& p) { static_cast<ResourceProcess&>(p).carrier_changed(); });
}

// ---- from the networks. Sockets hold so much and no more.

void Node::outside(Kind to, Work work) {
    constexpr std::size_t kSocketBuffer = 200;
    Slot& s = slot(to);
    if (!s.process) return;
    if (s.frozen) {
        if (s.from_outside >= kSocketBuffer) return;
        s.from_outside++;
    }
    run(to, s.life, std::move(work));
}

void Node::frame_arrived(LinkId link, const FramePtr& frame) {
    outside(Kind::kComm, [link, frame](Process& p) {
        static_cast<CommProcess&>(p).network().frame(link, frame);
    });
}

void Node::arp_arrived(const ArpPacket& packet) {
    if (!kernel_answers()) return;
    if (packet.request && packet.sender != packet.target && !packet.to_host &&
        (kernel_.answers_for(packet.target) || packet.target == host_address(id_))) {
        cluster_.service().send(id_, {.request = false,
                                      .sender_mac = mac_of(id_),
                                      .sender = packet.target,
                                      .target = packet.sender,
                                      .to = packet.sender_mac,
                                      .is_ip = packet.is_ip});
    }
    if (packet.is_ip && packet.request && !packet.is_ping) return;
    outside(Kind::kComm,
            [packet](Process& p) { static_cast<CommProcess&>(p).network().arp(packet); });
}

void Node::pong_arrived(const Pong& pong) {
    if (!kernel_answers()) return;
    outside(Kind::kComm, [pong](Process& p) { static_cast<CommProcess&>(p).network().pong(pong); });
}

void Node::witness_arrived(const FrameHeader& header, const WitnessFrame& frame) {
    if (!machine_.powered) return;
    outside(Kind::kComm, [header, frame](Process& p) {
        static_cast<CommProcess&>(p).network().witness(header, frame);
    });
}

void Node::old_heartbeat_arrived(const comm::OldHeartbeat& frame) {
    if (!works(Kind::kComm)) return;
    std::deque<WorldTime>& heard = old_heard_[frame.node];
    heard.push_back(world_.now());
    if (heard.size() > 8) heard.pop_front();
    outside(Kind::kComm,
            [frame](Process& p) { static_cast<CommProcess&>(p).network().old_heartbeat(frame); });
}

// ---- channels

WorldTime Node::channel_arrival(Kind from, Kind to) {
    WorldTime& last = slot(from).last_arrival[index(to)];
    last = std::max(last, world_.now() + cluster_.config().channel.draw(world_.prng()));
    return last;
}

void Node::send(Kind from, Kind to, ipc::Message said) {
    const std::uint64_t life = slot(from).ends[index(to)];
    if (life == 0) return;
    auto message = std::make_shared<Work>(
        [from, said = std::move(said)](Process& p) mutable { p.hear(from, std::move(said)); });
    auto& unread = slot(to).unread[index(from)];
    while (!unread.empty() && !*unread.front().work)
        unread.pop_front();
    const WorldTime arrival = channel_arrival(from, to);
    unread.push_back({life, slot(from).life, message, world_.now() + (arrival - world_.now()) / 2});
    const auto read = [message](Process& p) {
        if (Work unread_work = std::exchange(*message, nullptr)) unread_work(p);
    };
    world_.at(arrival, [this, to, life, read] { run(to, life, read); });
}

void Node::drain(Kind from, Kind to) {
    Slot& s = slot(to);
    auto& unread = s.unread[index(from)];
    // What another life of the sender wrote is in a channel that the reader does not have yet (X1).
    const auto can_be_read = [&] {
        return !unread.empty() && unread.front().there <= world_.now() &&
               unread.front().sender == s.ends[index(from)];
    };
    while (can_be_read() && !s.dies) {
        const Message next = std::move(unread.front());
        unread.pop_front();
        Work work = std::exchange(*next.work, nullptr);
        if (work && next.life == s.life) work(*s.process);
    }
}

void Node::post(Kind to, std::uint64_t life, Duration delay, Work work) {
    world_.after(delay, [this, to, life, work = std::move(work)]() mutable {
        run(to, life, std::move(work));
    });
}

// ---- running

void Node::run(Kind k, std::uint64_t life, Work work) {
    Slot& s = slot(k);
    if (!s.process || s.life != life) return;
    if (s.frozen) {
        s.backlog.push_back(std::move(work));
        return;
    }
    run_now(s, k, work);
}

void Node::run_now(Slot& s, Kind k, Work& work) {
    HB_ASSERT(!s.running);
    s.running = true;
    s.process->entering();
    while (!s.dies && s.process->next_deadline() <= local_now())
        s.process->on_deadline();
    if (!s.dies && work) work(*s.process);
    s.process->handled();
    s.running = false;
    if (!s.dies) return arm(k);
    if (!s.exits) return kill(k);
    world_.say(who(k), "exits");
    die(k, true);
    if (master_)
        master_->daemon_ended(
            k, {.code = *s.exits, .text = fmt::format("exited with {}", *s.exits)}, {});
}

void Node::exits(Kind k, int code) {
    slot(k).dies = true;
    slot(k).exits = code;
}

void Node::tell_master(Kind from, const ipc::DaemonToMaster& message) {
    if (master_) master_->hear(from, message);
}

void Node::arm(Kind k) {
    Slot& s = slot(k);
    const MonoTime deadline = s.process->next_deadline();
    if (deadline == kForever) return;
    if (s.armed != WorldTime::max() && deadline >= s.armed_for) return;
    const WorldTime when = std::max(clock_.world(deadline), world_.now());
    if (when >= s.armed) return;
    s.armed = when;
    s.armed_for = deadline;
    world_.at(when, [this, k, life = s.life, when] {
        Slot& slot_now = slot(k);
        if (slot_now.life != life || !slot_now.process) return;
        if (slot_now.armed == when) slot_now.armed = WorldTime::max();
        if (slot_now.frozen) return;
        Work nothing;
        run_now(slot_now, k, nothing);
    });
}

void Node::let_run(Kind k) {
    Slot& s = slot(k);
    if (!s.process || !s.frozen) return;
    s.frozen = false;
    s.works_since = world_.now();
    for (const Kind other : kAllKinds) {
        if (!works(other)) continue;
        slot(other).process->flush(k);
        s.process->flush(other);
    }
    s.armed = WorldTime::max();
    std::deque<Work> backlog;
    backlog.swap(s.backlog);
    s.from_outside = 0;
    const std::uint64_t life = s.life;
    Work nothing;
    run_now(s, k, nothing);
    for (Work& work : backlog) {
        if (!s.process || s.life != life || s.frozen) return;
        run_now(s, k, work);
    }
}

void Node::freeze_one(Kind k) {
    if (!works(k)) return;
    world_.say(who(k), "SIGSTOP");
    cluster_.disturbed();
    slot(k).frozen = true;
}

void Node::thaw_one(Kind k) {
    if (machine_.freeze != Freeze::kNone || !frozen(k)) return;
    world_.say(who(k), "SIGCONT");
    cluster_.disturbed();
    cluster_.tell([&](Checker& c) { c.went_on(id_, k); });
    let_run(k);
}

bool Node::before_action(Kind k) {
    Slot& s = slot(k);
    if (s.dies) return false;
    if (!s.dies_at_action) return true;
    if (*s.dies_at_action == 0) {
        s.dies = true;
        return false;
    }
    --*s.dies_at_action;
    return true;
}

}  // namespace hb::sim
