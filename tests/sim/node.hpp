// One node: a machine with a kernel, a disk and cables, systemd, hb-master and its daemons, and
// ordered channels between these.
//
// Messages of one channel keep their order and take a small random time, so processes interleave. A
// dead process's channel is read to its end before its neighbours hear that it is gone (X1), and
// before anything of its successor.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/change/cluster_change.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/message.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-comm/compat/old_heartbeats.hpp"
#include "daemons/hb-comm/links/announced_deadtimes.hpp"
#include "daemons/hb-master/core/supervisor_core.hpp"
#include "tests/sim/clock.hpp"
#include "tests/sim/cluster_config.hpp"
#include "tests/sim/kind.hpp"
#include "tests/sim/service_net.hpp"
#include "tests/sim/sim_kernel.hpp"
#include "tests/sim/sim_network.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;
class CommProcess;
class MasterProcess;
class MembershipProcess;
class Process;
class ResourceProcess;

// What a host remembers of groups until it boots.
struct OnHost {
    std::map<StateFile, std::string> texts;
    resource::Memory memory;  // as the file `maintenance` has it

    [[nodiscard]] bool has_lost(const std::string& node) const {
        const auto file = texts.find(StateFile::kLost);
        return file != texts.end() && ("\n" + file->second).contains("\n" + node + "\n");
    }
};

struct StateDirectory {
    bool full = false;
    Duration takes{};  // for one write
    std::uint64_t generation = 0;
    std::map<NodeId, std::uint64_t> peers;
    bool pings = false;
    WitnessWord witness;
    std::uint64_t route_serial = 0;
    std::map<StateFile, std::string> texts;  // of ipc::Store
    bool has_vote = false;
    DataEntries data;
    bool was_lost = false;  // at some time in this run
    bool has_come_back_blank = false;  // H8: a later start found no record of any peer
    bool was_restored = false;
    config::FileSet files;
    WorldTime files_since{};
    WorldTime files_refused{};  // for lack of space
    config::ClusterChange change;
};

[[nodiscard]] inline master::Exit killed_exit() {
    return {.signalled = true, .code = 9, .text = "killed by signal 9"};
}

enum class Freeze : std::uint8_t {
    kNone,
    kProcesses,       // SIGSTOP of everything; the kernel goes on
    kMachine,         // a paused virtual machine whose clock runs on
    kMachineAndClock  // its clock stands still with it
};

class Node {
  public:
    Node(Cluster& cluster, NodeId id, NodeClock clock);
    ~Node();

    // ---- who and what
    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] Cluster& cluster() { return cluster_; }
    [[nodiscard]] SimKernel& kernel() { return kernel_; }
    [[nodiscard]] const SimKernel& kernel() const { return kernel_; }
    [[nodiscard]] MonoTime local_now() const;
    [[nodiscard]] const NodeClock& clock() const { return clock_; }
    [[nodiscard]] std::uint64_t generation() const { return generation_; }
    [[nodiscard]] std::uint64_t unix_time() const;  // of its wall clock, in ms
    [[nodiscard]] std::uint32_t respawns(Kind k) const { return slots_[index(k)].respawns; }

    // Null when dead.
    [[nodiscard]] CommProcess* comm();
    [[nodiscard]] MembershipProcess* membership();
    [[nodiscard]] ResourceProcess* resource();
    [[nodiscard]] bool alive(Kind k) const { return slots_[index(k)].process != nullptr; }
    [[nodiscard]] bool frozen(Kind k) const { return slots_[index(k)].frozen; }
    [[nodiscard]] bool works(Kind k) const { return alive(k) && !frozen(k); }
    // When it last began to work without a break: for promise.hpp.
    [[nodiscard]] WorldTime works_since(Kind k) const { return slots_[index(k)].works_since; }
    [[nodiscard]] WorldTime born_at(Kind k) const { return slots_[index(k)].born_at; }
    [[nodiscard]] bool powered() const { return machine_.powered; }
    // Its services do not work.
    [[nodiscard]] bool is_ill() const { return is_ill_; }
    void set_ill(bool ill) {
        if (is_ill_ && !ill) ill_until_ = world_.now();
        is_ill_ = ill;
    }
    [[nodiscard]] bool was_ever_ill() const { return is_ill_ || ill_until_ > WorldTime{}; }
    [[nodiscard]] bool was_ill_since(WorldTime then) const { return is_ill_ || ill_until_ >= then; }
    [[nodiscard]] Freeze freeze_state() const { return machine_.freeze; }
    [[nodiscard]] bool kernel_answers() const {
        return machine_.powered && machine_.freeze != Freeze::kMachine &&
               machine_.freeze != Freeze::kMachineAndClock;
    }
    [[nodiscard]] bool carrier() const { return machine_.carrier; }
    [[nodiscard]] WorldTime thawed_at() const { return machine_.thawed_at; }
    [[nodiscard]] WorldTime killed_at() const { return machine_.killed_at; }
    [[nodiscard]] WorldTime powered_since() const { return machine_.powered_since; }
    [[nodiscard]] bool suite_wanted() const { return suite_.wanted; }
    [[nodiscard]] bool stopping() const { return master_alive() && !suite_.wanted; }
    [[nodiscard]] bool master_alive() const { return master_ != nullptr; }
    [[nodiscard]] bool anything_runs() const;
    [[nodiscard]] bool all_work() const;
    [[nodiscard]] bool holds_anything() const;

    // ---- the machine
    void power_off();
    void boot(bool lose_disk = false);
    void boot_without_suite();
    // From a backup, while the machine is off.
    void restore_files(const Timings& files);
    void restore_state(StateDirectory state);
    void freeze(Freeze how);
    void thaw();
    void set_carrier(bool carrier);  // of the service interface, seen by hb-comm
    // The disk of the state directory: a write takes so long, or there is no room for it.
    void set_disk(Duration takes) { disk_.takes = takes; }
    void fill_disk(bool full) { disk_.full = full; }
    void set_illness(Illness illness);
    [[nodiscard]] WorldTime ill_until() const { return machine_.ill_until; }

    // ---- the suite
    void start_suite();
    void stop_suite();                      // orderly
    void kill(Kind k, Duration away = {});  // its successor comes so much later than others do
    // At the nth action from now on that this process carries out (0: the next).
    void kill_at_action(Kind k, unsigned nth);
    // Everything at once; systemd cleans up and starts anew after `restart`, or never.
    void kill_all(std::optional<Duration> restart);
    void kill_master(Duration restart);
    void freeze_one(Kind k);
    void thaw_one(Kind k);

    // ---- ha.cf and haresources. A change takes effect with the next start or reload.
    void write_times(Duration keepalive, Duration warntime, Duration deadtime);
    // These groups and parts are missing from haresources.
    void write_groups(std::set<GroupName> without) { files_.written.without = std::move(without); }
    void write_witness_line(bool there) { files_.written.witness_line = there; }
    [[nodiscard]] const Timings& written() const { return files_.written; }
    [[nodiscard]] const Timings& timings() const { return files_.in_force; }
    // When the line `witness` came into force, or ceased to be.
    [[nodiscard]] WorldTime witness_line_since() const { return files_.witness_line_since; }
    // As `hactl reload`. Without a working hb-master nothing happens.
    void reload(std::function<void()> if_refused = {});
    // Reloads until everything is there again, and restarts where no reload is accepted.
    void want_all_groups();
    void announces(Duration deadtime);  // said by hb-comm: its frames do from now on
    // The shortest that a frame announced which was sent then or later.
    [[nodiscard]] Duration shortest_since(MonoTime sent) const;

    // As `hactl apply --restart` after an edit of the port and the groups.
    void change_all(const Timings& files);
    [[nodiscard]] const config::FileSet& proposal() const { return proposal_; }

    // ---- from the networks
    void frame_arrived(LinkId link, const FramePtr& frame);
    void arp_arrived(const ArpPacket& packet);
    void pong_arrived(const Pong& pong);
    void witness_arrived(const FrameHeader& header, const WitnessFrame& frame);
    // A frame of Heartbeat itself (old_heartbeat.hpp).
    void old_heartbeat_arrived(const comm::OldHeartbeat& frame);
    // When such frames of that node came, the newest last.
    [[nodiscard]] const std::deque<WorldTime>& old_heartbeats_of(NodeId n) { return old_heard_[n]; }

    // ---- for daemons
    using Work = std::move_only_function<void(Process&)>;
    // The neighbour hears it when it gets there, if the channel still leads to it.
    void send(Kind from, Kind to, ipc::Message message);
    // A channel holds so much, and no more: while its reader stands still the rest waits.
    [[nodiscard]] bool has_room(Kind from, Kind to) const {
        constexpr std::size_t kMessages = 8;
        const Slot& reader = slots_[index(to)];
        return !reader.frozen || reader.unread[index(from)].size() < kMessages;
    }
    [[nodiscard]] bool leads_to(Kind from, Kind to) const {
        return slots_[index(from)].ends[index(to)] != 0;
    }
    // What is there of `from`, before its time: a process reads that before it judges.
    void drain(Kind from, Kind to);
    // A result for a process of its own (an agent call that ended); lost when that process died.
    void post(Kind to, std::uint64_t life, Duration delay, Work work);
    [[nodiscard]] std::uint64_t life(Kind k) const { return slots_[index(k)].life; }
    // True while the process may go on with its actions; false when it was just killed in the
    // middle of them.
    bool before_action(Kind k);
    void exits(Kind k, int code);
    void tell_master(Kind from, const ipc::DaemonToMaster& message);
    [[nodiscard]] bool pings_known() const { return disk_.pings; }  // one has answered it
    [[nodiscard]] WitnessWord witness_word() const { return disk_.witness; }
    // It got there by the vote, and the other node has not followed it since.
    [[nodiscard]] bool has_vote() const { return disk_.has_vote; }
    [[nodiscard]] const config::FileSet& files() const { return disk_.files; }
    [[nodiscard]] WorldTime files_since() const { return disk_.files_since; }
    [[nodiscard]] OnHost& on_host() { return on_host_; }
    [[nodiscard]] bool in_maintenance(const GroupName& group) const {
        const auto it = on_host_.memory.find(group);
        return it != on_host_.memory.end() && it->second.maintenance.on;
    }
    [[nodiscard]] std::string who(Kind k) const { return name_ + " " + to_string(k); }

    // ---- for hb-master
    [[nodiscard]] StateDirectory& disk() { return disk_; }
    // The daemon runs from now on, with channels to those of `neighbours` that run.
    void spawn(Kind k, ipc::Setup setup, const std::set<Kind>& neighbours);
    void runs_with(const Timings& files);
    void kill_calls();  // of agents and drivers
    void disarm_watchdog() { watchdog_.armed = false; }
    void master_exits(bool restarts);

  private:
    struct Message {
        std::uint64_t life = 0;      // of the reader
        std::uint64_t sender = 0;    // its life
        std::shared_ptr<Work> work;  // empty once it is read
        WorldTime there{};           // then it can be read, though nothing woke the reader yet
    };
    struct Slot {
        std::unique_ptr<Process> process;
        std::array<std::deque<Message>, kAllKinds.size()> unread;  // by sender
        std::uint64_t life = 0;                                    // never reused on this node
        std::uint32_t respawns = 0;
        bool frozen = false;
        bool running = false;  // inside a handler: deaths wait for its end
        bool dies = false;
        std::optional<int> exits;  // ... by itself, with this code
        std::optional<unsigned> dies_at_action;
        std::deque<Work> backlog;
        std::size_t from_outside = 0;                        // of the backlog
        std::array<std::uint64_t, kAllKinds.size()> ends{};  // life the channel leads to, 0: none
        std::array<WorldTime, kAllKinds.size()> last_arrival{};  // of messages to each neighbour
        WorldTime armed = WorldTime::max();
        MonoTime armed_for{};  // the same by the clock of the node
        WorldTime works_since{};
        WorldTime born_at{};
    };
    struct Machine {
        bool powered = false;
        std::uint64_t boots = 0;
        WorldTime powered_since{};
        Freeze freeze = Freeze::kNone;
        WorldTime frozen_at{};
        bool carrier = true;  // of the service interface
        WorldTime thawed_at = -std::chrono::hours(1);
        WorldTime killed_at = -std::chrono::hours(1);
        WorldTime ill_until = -std::chrono::hours(1);
    };
    struct Watchdog {
        bool armed = false;
        WorldTime fed{};
    };
    struct Files {  // ha.cf and haresources
        Timings written;
        Timings in_force;
        WorldTime witness_line_since{};  // in force, or no longer
        unsigned tries = 0;              // to have everything there again
        std::optional<comm::AnnouncedDeadtimes> announced;
    };
    struct Suite {
        bool wanted = false;       // systemd's view: it should run
        std::uint64_t master = 0;  // counts masters: what an old one planned never happens
    };
    [[nodiscard]] Slot& slot(Kind k) { return slots_[index(k)]; }
    void begin_suite();
    void end_master();
    std::unique_ptr<Process> make(Kind k, ipc::Setup setup);
    void run(Kind k, std::uint64_t life, Work work);
    void run_now(Slot& s, Kind k, Work& work);
    void arm(Kind k);
    void die(Kind k, bool notice);
    void die_all();
    void let_run(Kind k);
    void outside(Kind to, Work work);
    [[nodiscard]] WorldTime channel_arrival(Kind from, Kind to);
    void systemd_after(Duration delay);
    void watch_over(std::uint64_t boot);

    Cluster& cluster_;
    World& world_;
    NodeId id_;
    std::string name_;
    NodeClock clock_;
    mutable WorldTime asked_at_ = -1ns;  // the clock: it is asked often
    mutable MonoTime local_now_{};
    SimKernel kernel_;
    std::array<Slot, kAllKinds.size()> slots_;
    bool is_ill_ = false;
    WorldTime ill_until_{};

    Machine machine_;
    Watchdog watchdog_;
    Files files_;
    Suite suite_;
    StateDirectory disk_;
    std::unique_ptr<MasterProcess> master_;  // null when dead
    std::uint64_t generation_ = 0;
    config::FileSet proposal_;
    OnHost on_host_;
    std::map<NodeId, std::deque<WorldTime>> old_heard_;
};

}  // namespace hb::sim
