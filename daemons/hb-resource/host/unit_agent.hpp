// UnitAgent: starts, stops and asks systemd units over systemd's private socket, or the system bus
// where there is none. Never waits for an answer.
//
// A start is a job of systemd ("replace"). It has succeeded when systemd says that the job is done,
// and the unit then has neither failed nor been skipped; a unit that had failed before is forgiven
// first, so that a start limit does not stand in the way. A stop is a job, too. What the state of a
// unit means is said by unit_rules.hpp.
//
// Of a unit that was asked for its state once, systemd's signals are passed on: what was killed is
// noticed at once, and not when it is asked again. The same holds when systemd has read its unit
// files again.
//
// Every operation is answered once, at its deadline at the latest, never inside run(). While
// systemd cannot be reached operations wait, and begin again when it can.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

struct sd_bus;
struct sd_bus_slot;
struct sd_bus_message;

namespace hb::resource {

struct UnitOperation {
    std::uint64_t id = 0;  // the caller's; unique among those not answered yet
    Operation operation{};
    std::string unit;  // "nats-server.service"
    std::string word;  // of haresources, for the log
    std::string group;
    Duration timeout{};
    Duration interval{};  // of a status that is repeated; zero: a probe
};

class UnitAgent {
  public:
    struct Callbacks {
        std::move_only_function<void(const OperationDone&) noexcept> on_done;
        std::move_only_function<void(const Event&) noexcept> on_event;
        // Systemd says that something about the unit of this resource has changed.
        std::move_only_function<void(const GroupName& group, const std::string& word) noexcept>
            on_change = {};
        // The answer of fault_of() has changed for some unit.
        std::move_only_function<void() noexcept> on_fault = {};
        // systemd has done a job of somebody else for a unit of this group, such as a reload.
        std::move_only_function<void(const GroupName& group) noexcept> on_foreign_job = {};
    };
    UnitAgent(runtime::EventLoop& loop, Callbacks callbacks);
    ~UnitAgent();
    UnitAgent(const UnitAgent&) = delete;
    UnitAgent& operator=(const UnitAgent&) = delete;

    void run(UnitOperation operation);
    // A start is answered without waiting for its job, which the job of a stop then replaces.
    void cancel(std::uint64_t id);
    // Also passes on the jobs of these units, which no resource names, if systemd can be reached.
    void follow_jobs(std::multimap<std::string, GroupName> units);
    // Why systemd could not load the unit when it was asked last. Empty if it could.
    [[nodiscard]] std::string fault_of(const std::string& unit) const;

  private:
    struct Call;
    struct Watched;
    struct PrimaryName;
    struct CloseBus {
        void operator()(sd_bus* bus) const noexcept;
    };

    [[nodiscard]] bool connect();
    void disconnect(const std::string& problem);
    void begin_all() noexcept;
    void sent(Call& call, int result, sd_bus_slot* slot);  // a question: is it out?
    void refused(Call& call, sd_bus_message* message);
    void begin(Call& call);
    void ask_state(Call& call);
    void watch_unit(const Call& call);
    void ask_property(Call& call);
    void answer(Call& call);
    void ask_primary_name(const std::string& unit);
    [[nodiscard]] bool is_name_of(const std::string& unit, const std::string& primary) const;
    void job_removed(const std::string& job, const std::string& unit, const std::string& result);
    void finish(std::uint64_t id, OperationDone::Outcome outcome, std::string detail,
                OperationDone::Hint hint = {});
    void process() noexcept;
    void watch() noexcept;
    void deadlines() noexcept;
    void look_at_stops() noexcept;
    void arm_deadline();
    void deliver() noexcept;
    void say(const Call& call, Level level, std::string id, std::string text);

    static int on_signal(sd_bus_message* message, void* self, void* error) noexcept;
    static int on_reloading(sd_bus_message* message, void* self, void* error) noexcept;
    static int on_job(sd_bus_message* message, void* call, void* error) noexcept;
    static int on_unit(sd_bus_message* message, void* call, void* error) noexcept;
    static int on_property(sd_bus_message* message, void* call, void* error) noexcept;
    static int on_changed(sd_bus_message* message, void* watched, void* error) noexcept;

    runtime::EventLoop& loop_;
    Callbacks callbacks_;
    std::unique_ptr<sd_bus, CloseBus> bus_;
    std::string problem_;                                                // why there is none
    std::map<std::string, std::unique_ptr<Watched>> watched_;            // by unit
    std::map<std::string, std::string> faults_;                          // by unit
    std::multimap<std::string, GroupName> followed_;                     // by unit
    std::map<std::string, std::unique_ptr<PrimaryName>> primary_names_;  // by unit
    std::map<std::uint64_t, std::unique_ptr<Call>> calls_;
    std::vector<OperationDone> finished_;
    runtime::FdEvent readable_;
    runtime::Timer bus_timer_;
    runtime::Timer connect_again_;
    runtime::Timer deadline_;
    runtime::Timer stops_timer_;
    runtime::Defer deliver_;
};

}  // namespace hb::resource
