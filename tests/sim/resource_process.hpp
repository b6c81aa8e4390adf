// A simulated hb-resource, on the agents of a simulated kernel.
//
// It keeps a copy of what it was told (Seen), in which checkers look up whether a start was allowed
// without asking the core under test.
#pragma once

#include <map>
#include <optional>

#include "tests/sim/kernel_agents.hpp"
#include "tests/sim/process.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

struct Seen {
    std::optional<View> view;
    std::map<NodeId, Report> reports;
    std::map<NodeId, Table> tables;
    std::map<NodeId, ipc::PeerStatus> status;
    std::map<NodeId, MonoTime> lease_sent;     // behind view and report (T9.3)
    std::map<NodeId, MonoTime> straight_sent;  // from hb-comm (L2, L3)
    std::optional<MonoTime> ping_answered;
    struct Probe {
        std::optional<MonoTime> answered;
        std::optional<WorldTime> contested_at;  // another host answered, or probed at the same time
    };
    std::map<IpAddress, Probe> probes;
    std::optional<WorldTime> asked_at;  // here, any request, the newest
    std::optional<WorldTime> takeover_asked;
    std::optional<WorldTime> active_asked;
    std::optional<WorldTime> standby_asked;
    std::optional<WorldTime> move_asked;
    bool membership_there = false;  // MembershipReady came: what is published leaves at once
};

class ResourceProcess final : public Process {
  public:
    ResourceProcess(Node& node, ipc::Setup given);

    void born() override;
    void hear(Kind from, ipc::Message message) override;
    void neighbour_gone(Kind who) override;
    void carrier_changed() { agents_->look_at_carrier(); }

    // What it published last; before that, nothing.
    [[nodiscard]] const std::optional<Report>& published() const { return published_; }
    [[nodiscard]] const std::optional<Table>& published_table() const { return table_; }
    [[nodiscard]] const std::optional<ipc::Watch>& watch() const { return watch_; }  // newest sent
    [[nodiscard]] const KernelAgents& agents() const { return *agents_; }
    [[nodiscard]] const Seen& seen() const { return seen_; }
    [[nodiscard]] GroupState state(const GroupName& group) const;

  private:
    void says(const ipc::Message& message) override;
    void publishes(const ipc::Publish& publish);
    void note(const ipc::MembershipToResource& message);
    void note(const ipc::ProbeStatuses& statuses);
    void trace_report(const Report& before, const Report& now) const;
    void trace_table(const Table& table) const;
    void trace_watch(const ipc::Watch& watch) const;

    KernelAgents* agents_ = nullptr;  // of its shell
    std::optional<Report> published_;
    std::optional<Table> table_;
    std::optional<ipc::Watch> watch_;
    Seen seen_;
};

}  // namespace hb::sim
