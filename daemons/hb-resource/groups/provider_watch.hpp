// ProviderWatch: keeps the addresses that a provider's API moves pointed at this node, while their
// groups run here (P1 to P5 of docs/internals/protocol.md). Pure: it says which calls to make, and
// GroupAgents makes them.
//
// The runner's start and stop of such a resource come here, and always succeed. A failure of the
// provider says nothing of the service, so it is only reported and tried again, after growing
// pauses. Each resource has at most one call under way.
//
// While a group is stopped here, a trial asks now and then whether the provider would answer. It
// changes nothing, so no start or stop waits for it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/groups/growing_pause.hpp"
#include "daemons/hb-resource/groups/rules.hpp"

namespace hb::resource {

class ProviderWatch {
  public:
    // An OperationDone answers a call that start() or stop() was given.
    using Action = std::variant<RunOperation, CancelOperation, OperationDone, GroupTrouble, Event>;
    using Out = std::vector<Action>;

    // A provider may need a moment until it reports what it was told.
    static constexpr Duration kSettling = 2s;
    static constexpr int kQuestionsPerTrial = 5;  // the owner asks so much more often

    explicit ProviderWatch(const TestOnlyRulesDropped& dropped) : dropped_(dropped) {}

    // The group consists of these resources from now on.
    void has(const RunnerSettings& settings, MonoTime now, Out& out);
    // A reload has removed the group.
    void forget(const GroupName& group);

    // ---- what the group's runner does. `was_started`: this node has not stopped the group since.
    void start(const RunOperation& call, const std::string& word, bool was_started, MonoTime now,
               Out& out);
    // `leaves_it`: the agent is not called, as in a restart of the group's services.
    void stop(const RunOperation& call, const std::string& word, bool leaves_it, Out& out);
    // The group runs, and this resource was started before this process or this setting.
    void adopt(const GroupName& group, const std::string& word, MonoTime now);
    [[nodiscard]] bool runs(const GroupName& group) const;
    void stands(const GroupName& group, GroupAnswer answer, MonoTime now, Out& out);

    // ---- what the core says
    // P2: the group has to stop. `at_once`: it may belong to another node already.
    void halt(const GroupName& group, bool at_once, Out& out);
    void leave_alone(const GroupName& group, bool on, MonoTime now);
    void may_take_back(bool on, MonoTime now, Out& out);     // P3
    void route_again(const GroupName& group, MonoTime now);  // P4

    void handle(const OperationDone& done, MonoTime now, Out& out);
    void on_deadline(MonoTime now, Out& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

  private:
    struct Address {
        RunnerResource settings;
        std::size_t resource = 0;
        bool is_kept = false;     // from its start until its stop
        bool is_taken = false;    // in this run of its group
        bool was_here = false;    // in this run: to route it again is to take it back
        bool must_route = false;  // whatever its status says
        MonoTime due = kForever;
        GrowingPause pause = {};
        Duration between_questions{};                  // grows while the address needs no routing
        std::optional<std::uint64_t> stop_waits = {};  // the runner's call
        bool skips_stop = false;
        ConditionKind trouble_kind{};
        std::string trouble = {};
        MonoTime trial_due = kForever;
        std::uint64_t trial = 0;  // the call whose answer counts
        unsigned failed_trials = 0;
    };
    struct Group {
        std::map<std::string, Address> addresses;  // by word
        bool runs = false;
        bool is_tried = false;  // it is stopped
        bool is_hurried = false;
        bool left_alone = false;
        GroupTrouble trouble;  // as told
    };
    struct Call {
        GroupName group;
        std::string word;
        Operation operation{};
        std::optional<std::uint64_t> answers;  // a call of the runner
        bool takes_back = false;
        bool is_cancelled = false;
    };

    [[nodiscard]] bool is_called(const std::string& word) const;
    [[nodiscard]] bool may_route(const Group& group, const Address& address) const;
    void call(const GroupName& name, Address& address, Operation operation, Out& out,
              std::optional<std::uint64_t> answers = {});
    void begin_trial(const GroupName& name, Address& address, Out& out);
    void tried(const OperationDone& done, MonoTime now, Out& out);
    static void end_trials(Group& group);
    void cancel_if(const auto& is_unwanted, Out& out);
    void go_on_stopping(Out& out);
    static void routed(const GroupName& name, Address& address, const OperationDone& done,
                       MonoTime now, Out& out);
    void asked(const GroupName& name, Address& address, const OperationDone& done, MonoTime now,
               Out& out);
    static void note_trouble(const GroupName& name, Address& address, ConditionKind kind,
                             const std::string& text, Out& out);
    void tell_trouble(const GroupName& name, Out& out);

    const TestOnlyRulesDropped& dropped_;
    std::map<GroupName, Group> groups_;
    std::map<std::uint64_t, Call> calls_;
    std::uint64_t next_id_ = 1;
    bool may_take_back_ = false;
};

}  // namespace hb::resource
