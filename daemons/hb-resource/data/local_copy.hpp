// LocalCopy: what this node knows of its copy, and the calls of the driver from which it knows
// that. It runs one action at a time, asks for the status between them, and repeats an action that
// has failed only after a growing pause. It does not choose the actions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/ipc/data.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::resource {

// The answer to a start, stop or status of the resource.
struct DataAnswer {
    OperationDone done;
};
// The primary has ended by itself, or has returned, so the group's monitor should ask for its
// status now.
struct PrimaryChanged {
    GroupName group;
    DataName name;
};
using DataAction =
    std::variant<DriverCall, EndDriverCall, DataAnswer, PrimaryChanged, DataMark, Event>;

// The actions of all sets of data, and the ids of their calls.
struct DataOutput {
    std::vector<DataAction> actions;
    std::uint64_t last_id = 0;
};

class LocalCopy {
  public:
    struct Ended {
        DriverAction action;
        DriverDone::End end{};
        bool was_cancelled = false;
        bool is_repeated_failure = false;
        std::string text;
        Duration took{};
        [[nodiscard]] bool ok() const { return end == DriverDone::End::kOk; }
    };

    // Does nothing while another action runs, or while this one has to pause.
    void begin(const DriverAction& action, const config::DataSpec& spec, MonoTime now,
               DataOutput& out);
    void cancel(DataOutput& out);
    // Returns true if a status begins.
    bool poll(const config::DataSpec& spec, Duration interval, MonoTime now, DataOutput& out,
              const std::vector<std::string>& peer_hosts = {});
    // The next status that counts is one that begins after this call.
    void look_again();
    // As look_again(), and the copy is not certain until then.
    void doubt();
    // Returns nothing for the call of another set of data, and for a status that is out of date.
    [[nodiscard]] std::optional<Ended> take(const DriverDone& done, MonoTime now);

    // Returns false if that is not the running action.
    [[nodiscard]] bool take(const DriverAdvanced& advanced);

    // The newest status, with the effects of the actions since. Its role is kUnknown at first.
    [[nodiscard]] const DriverStatus& status() const { return status_; }
    [[nodiscard]] bool is_known() const { return status_.role != DataRole::kUnknown; }
    // False from the end of an action with unknown effects until the next status.
    [[nodiscard]] bool is_certain() const { return is_known() && !is_in_doubt_; }
    // A promotion that was cut short may still take effect, whatever the status says.
    [[nodiscard]] bool may_be_primary() const {
        return status_.role == DataRole::kPrimary || is_promoting_;
    }
    [[nodiscard]] const DriverAction* running() const { return call_ ? &call_->action : nullptr; }
    [[nodiscard]] bool runs(Verb verb) const { return call_ && call_->action.verb == verb; }
    // The last that the running action has reported.
    [[nodiscard]] DataWork work() const { return call_ ? call_->work : DataWork{}; }
    [[nodiscard]] bool has_long_work() const { return call_ && !call_->work.phase.empty(); }
    [[nodiscard]] bool is_idle() const { return !call_ && !poll_id_; }
    [[nodiscard]] const DataEnds& ends() const { return ends_; }
    [[nodiscard]] std::string host() const {
        return ends_.hosts.empty() ? "" : ends_.hosts.front();
    }
    // Why the newest status or action has failed; empty if it has not.
    [[nodiscard]] std::string problem() const;
    [[nodiscard]] bool has_failed_status() const { return !status_problem_.empty(); }
    [[nodiscard]] bool has_failed(Verb verb) const {
        return failure_ && failure_->action.verb == verb;
    }
    void forget_failure() { failure_.reset(); }
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    struct Call {
        std::uint64_t id = 0;
        DriverAction action;
        MonoTime began{};
        DataWork work = {};
        bool is_cancelled = false;
    };
    struct Failure {
        DriverAction action;
        std::string text;
        Duration pause{};
        MonoTime at{};
    };

    [[nodiscard]] bool hides_status() const;
    [[nodiscard]] std::optional<Ended> take_status(const DriverDone& done, MonoTime now);
    void note_effect(const DriverAction& action);

    DriverStatus status_;
    DataEnds ends_;
    std::string status_problem_;
    bool is_in_doubt_ = false;
    bool is_promoting_ = false;
    std::optional<Call> call_;
    std::optional<Failure> failure_;
    std::optional<std::uint64_t> poll_id_;
    bool is_poll_stale_ = false;
    std::optional<MonoTime> polled_at_;  // none: a status is due at once
    Duration interval_{};
};

}  // namespace hb::resource
