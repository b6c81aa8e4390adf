// A provider whose API routes one address for each group, and who judges P2 and P3. A call takes
// effect at some moment before it ends, unless it is killed first. Until the world is repaired,
// the API fails or hangs now and then.
//
// NOT promised: that a request which has left a host is not carried out later. The owner's next
// question repairs that.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;

inline constexpr const char* kProviderType = "ProviderAddress";
inline constexpr const char* kNoLateCall = "P2 no call outlasts its group";
inline constexpr const char* kNoTugOfWar = "P3 no address is taken from an unheard owner";

class SimProvider final : public Checker {
  public:
    explicit SimProvider(Cluster& cluster) : cluster_(cluster) {}

    using Done = std::function<void(const resource::OperationDone&)>;
    void call(NodeId node, const resource::RunOperation& operation, const Done& done);
    void cancel(NodeId node, std::uint64_t id);
    // The words that the node remembers as started, until its next boot.
    [[nodiscard]] std::set<std::string>& started_on(NodeId node) { return started_[node]; }

    void repair() { is_repaired_ = true; }
    [[nodiscard]] std::optional<std::string> not_at_rest() const;

    void starts(NodeId node, const GroupName& group) override { taken_.erase({node, group}); }
    void reported(NodeId node, const Report& report) override;
    void powered(NodeId node, bool on) override;
    void died(NodeId node, Kind kind) override;

  private:
    using CallKey = std::pair<NodeId, std::uint64_t>;
    struct Call {
        resource::RunOperation operation;
        resource::OperationDone::Outcome outcome{};
        Done done;
    };
    void later(NodeId node, Duration delay, std::function<void()> what);
    void take_effect(const CallKey& key);
    void finish(const CallKey& key);
    void judge_taking_back(NodeId node, const GroupName& group);

    Cluster& cluster_;
    std::map<GroupName, NodeId> points_to_;
    std::map<CallKey, Call> calls_;
    std::set<std::pair<NodeId, GroupName>> taken_;  // the node has routed it since its last start
    std::map<NodeId, std::set<std::string>> started_;
    std::set<NodeId> left_;  // in order, and no peer has been in its view since
    bool is_repaired_ = false;
};

}  // namespace hb::sim
