// FenceCore: switches off the nodes that have to be off, and says when a device confirmed it.
//
// hb-resource says which nodes (FenceWishes, always all of them); whoever is not among them any
// more is left alone, also in the middle of a try: a node that returns must not be shot for being
// late. For each node: wait its delay; then level by level, the lowest first: every device of the
// level is told `off` and then asked for its `status`. Only "off" as the answer to status is a
// confirmation (rule G5), and after a failed `off` the agent has to say it in words too. One device
// that does not confirm ends its level; when the last level is through, a pause, and all again,
// without end: a pause of 5 s first, doubled up to a minute. A level with a human in it waits for
// `hactl fence confirm` meanwhile.
//
// A wish may ask for patience first (G15, G16). Meanwhile a device is only asked for the status,
// and "off" ends the wait. Every status goes to hb-resource, which finds the lies (G14). A level
// with a device that has lied is skipped. A device that is too slow for G16 is reported until it is
// quicker.
//
// It owns no process and no clock. A device is used by one call at a time. What it believes of a
// node is forgotten with the wish: a new wish asks the device again.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/settings.hpp"
#include "common/ipc/fence_resource.hpp"

namespace hb::fence {

struct FenceSettings {
    NodeId self{};
    std::vector<std::string> node_names;  // by rank
    config::Fencing fencing;
    Duration first_pause = 5s;  // between two tries; doubles
    Duration longest_pause = 60s;
    Duration first_check = 2s;  // of devices, after our birth
    Duration deadtime{};        // zero: pauses of this host go unnoticed
    bool drop_pause = false;    // for the simulator only
};

// ---- inputs

enum class Outcome : std::uint8_t {
    kDone = 1,  // exit code 0. Of a status: it is on
    kOff,       // exit code 2 of a status, and of nothing else
    kFailed,
};
struct CallDone {  // the answer to every RunAgent, also to one that was killed
    std::uint64_t call = 0;
    Outcome outcome{};
    std::string text;           // what it said last
    bool is_code_only = false;  // of kOff: it has not printed "Status: OFF"
};

using FenceInput = std::variant<ipc::FenceWishes, ipc::FenceRequest, CallDone>;

// ---- actions

// kList: only the shell asks for that, before a call that needs the number of an outlet.
enum class AgentAction : std::uint8_t { kOff = 1, kStatus, kOn, kMonitor, kList };
[[nodiscard]] const char* to_string(AgentAction action);  // as agents know it

struct RunAgent {
    std::uint64_t call = 0;
    std::size_t device = 0;  // index into fencing.devices
    AgentAction action{};
    std::optional<NodeId> target;  // none: kMonitor
};
struct KillAgent {  // CallDone follows all the same
    std::uint64_t call = 0;
};

using FenceOutput = std::variant<RunAgent, KillAgent, ipc::FenceState, ipc::FenceDeviceTrouble,
                                 ipc::DeviceAnswer, ipc::AdminAnswer, Event>;

class FenceCore {
  public:
    FenceCore(FenceSettings settings, MonoTime now);

    void handle(const FenceInput& input, MonoTime now, std::vector<FenceOutput>& out);
    void on_deadline(MonoTime now, std::vector<FenceOutput>& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none
    // A new hb-resource: is told everything that is known.
    void greet(std::vector<FenceOutput>& out) const;

  private:
    using Out = std::vector<FenceOutput>;
    enum class Stage : std::uint8_t { kPause, kOff, kStatus, kConfirmed };

    struct Job {  // one node that has to be off
        ipc::FenceWish wish;
        Stage stage = Stage::kPause;
        MonoTime wished_at{};
        MonoTime until{};                            // end of the pause
        MonoTime asks_at{};                          // the next status in the time of patience
        bool is_spared = false;                      // that time
        std::size_t passed_over = 0;                 // questions of that time that have failed
        std::map<std::size_t, MonoTime> ordered_at;  // by device: its first `off`
        MonoTime off_ended_at{};
        std::uint32_t failed = 0;
        unsigned level = 0;
        std::vector<std::size_t> devices;  // of this level, not confirmed yet, in order
        std::optional<std::uint64_t> call;
        std::string problem;   // newest, of this try or the one before
        std::string off_said;  // when `off` failed: why
        bool has_off_failed = false;
        bool human_asked = false;
        std::string confirmed_by;
        std::vector<std::uint64_t> witnesses;  // the devices that have confirmed
    };
    struct Device {
        std::optional<std::uint64_t> call;  // it is busy with
        MonoTime check_at = kForever;
        std::string trouble;  // it did not answer its newest check
        Duration took{};      // its newest `off`
        NodeId switched_off{};
        bool checked = false;
        std::vector<NodeId> unchecked;  // the targets that the present check has yet to ask for
        bool has_said_off = false;      // in that check
    };
    struct Call {
        std::size_t device = 0;
        AgentAction action{};
        std::optional<NodeId> target;
        std::optional<std::uint64_t> test;  // request that asked
        bool abandoned = false;             // its answer is not waited for
        bool is_check = false;
        std::uint64_t generation = 0;  // of the target, as known when the call began
    };
    struct Test {
        std::uint64_t id = 0;
        NodeId target{};
        std::vector<std::size_t> devices;  // not asked yet
        bool under_way = false;
        bool ok = true;
        std::string text;
    };
    struct PowerOn {
        std::size_t device = 0;
        NodeId target{};
    };
    struct Past {
        MonoTime when{};
        FenceRecord record;
    };

    void on(const ipc::FenceWishes& in, MonoTime now, Out& out);
    void on(const ipc::FenceRequest& in, MonoTime now, Out& out);
    void on(const CallDone& in, MonoTime now, Out& out);
    void confirm_by_human(const ipc::FenceRequest& in, MonoTime now, Out& out);
    [[nodiscard]] bool watches_for_pauses() const;
    void notice_pause(MonoTime now);
    void step(MonoTime now, Out& out);
    void take_wish(const ipc::FenceWish& wish, MonoTime now, Out& out);
    void take_false_devices(const std::vector<std::uint64_t>& marks, MonoTime now, Out& out);
    void take_heard(const std::vector<ipc::HeardNode>& heard, MonoTime now);
    [[nodiscard]] static bool is_patient(const Job& job, MonoTime at);
    [[nodiscard]] static MonoTime due(const Job& job);
    [[nodiscard]] std::vector<std::size_t> devices_to_ask(NodeId node) const;
    [[nodiscard]] std::optional<std::size_t> device_to_ask(const Job& job, MonoTime at) const;
    void pause(Job& job, MonoTime now, Out& out);
    void call_of_pause(Job& job, const Call& call, const CallDone& done, MonoTime now, Out& out);
    void begin_check(std::size_t device, Out& out);
    void check_soon(std::size_t device, MonoTime when);
    [[nodiscard]] std::uint64_t mark_of(std::size_t device, NodeId node) const {
        return settings_.fencing.mark_of(device, node, name_of(node));
    }
    [[nodiscard]] bool is_false(std::size_t device, NodeId node) const {
        return false_devices_.contains(mark_of(device, node));
    }
    void begin_try(Job& job, MonoTime now, Out& out);
    void next_level(Job& job, MonoTime now, Out& out);
    void ask_human(Job& job, Out& out);
    void try_failed(Job& job, MonoTime now, Out& out);
    void call_of_job(Job& job, const Call& call, const CallDone& done, MonoTime now, Out& out);
    void device_failed(Job& job, std::size_t device, std::string why, MonoTime now, Out& out);
    void confirmed(Job& job, std::string by, MonoTime now, Out& out);
    void call_of_test(const Call& call, const CallDone& done, Out& out);
    void call_of_check(const Call& call, const CallDone& done, MonoTime now, Out& out);
    [[nodiscard]] bool may_race_with(NodeId peer) const;
    [[nodiscard]] std::string slowness_of(std::size_t device) const;
    void note_duration(std::size_t device, NodeId target, Duration took, Out& out);
    void tell_trouble(Out& out);
    void abandon(Job& job, Out& out);
    void run(std::size_t device, AgentAction action, std::optional<NodeId> target,
             std::optional<std::uint64_t> test, std::optional<std::uint64_t>& slot, Out& out);
    [[nodiscard]] bool is_free(std::size_t device, Out& out);
    [[nodiscard]] ipc::FenceState state_of(const Job& job) const;
    void remember(NodeId target, bool ok, std::string by, std::string text, MonoTime now);
    [[nodiscard]] const std::string& name_of(NodeId n) const {
        return settings_.node_names.at(rank(n));
    }
    [[nodiscard]] const config::FenceDevice& device(std::size_t d) const {
        return settings_.fencing.devices.at(d);
    }

    FenceSettings settings_;
    std::map<NodeId, Job> jobs_;
    std::map<NodeId, std::uint64_t> heard_;  // the generation of each
    std::set<std::uint64_t> false_devices_;
    bool has_arbiter_ = false;
    std::vector<Device> devices_;
    std::map<std::uint64_t, Call> calls_;
    std::deque<Test> tests_;
    std::deque<PowerOn> power_on_;
    std::deque<Past> past_;  // newest first
    ipc::FenceDeviceTrouble trouble_;
    std::uint64_t next_call_ = 1;
    MonoTime ran_at_{};
    MonoTime no_off_until_ = kNever;
};

}  // namespace hb::fence
