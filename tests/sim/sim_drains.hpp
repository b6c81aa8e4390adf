// The processes of hb-drain and hb-graceful on all nodes, and the checker of K4 to K8. A process
// becomes ready, fails, finishes or stays silent at random. That of an old host is ready only while
// a peer forwards, as its trial would find.
#pragma once

#include <map>
#include <utility>

#include "daemons/hb-resource/ownership/sink.hpp"
#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;

inline constexpr const char* kDrainIsTried = "K4 a drain is tried first";
inline constexpr const char* kOwnerAccepts = "K5 an owner accepts its clients";
inline constexpr const char* kLeavesAfterDrain = "K6 a node leaves after its drains";
inline constexpr const char* kReloadsAfterMove = "K7 a server is reloaded after the move";
inline constexpr const char* kDrainEndsInTime = "K8 a drain ends in time";

class SimDrains final : public Checker {
  public:
    explicit SimDrains(Cluster& cluster) : cluster_(cluster) {}

    void start(NodeId node, const resource::StartDrain& order, const resource::Sink& sink);
    void reload(NodeId node, const GroupName& group);
    void end(NodeId node, const GroupName& group) { processes_.erase({node, group}); }
    [[nodiscard]] bool are_over() const { return processes_.empty(); }

    void reported(NodeId node, const Report& report) override;
    void starts(NodeId node, const GroupName& group) override;
    void granted(NodeId node, const ipc::AdminRequest& request) override;
    void died(NodeId node, Kind kind) override;
    void powered(NodeId node, bool /*on*/) override { died(node, Kind::kResource); }

  private:
    using Key = std::pair<NodeId, GroupName>;
    struct Process {
        std::uint64_t number = 0;
        DrainSide side{};
        resource::Sink sink;
        bool is_ready = false;
        // ---- of an old host, by its own clock
        bool has_moved = false;
        bool is_reloaded = false;
        std::optional<MonoTime> began = {};
        MonoTime shortened = kForever;
    };

    // It does nothing if that process has ended by then.
    void later(const Key& key, Duration delay, std::function<void(Process&)> work);
    void count_again(const Key& key, std::size_t open);
    void answer_for_reloader(const Key& key, ReloadWord success);
    void check_deadline(NodeId node, Process& process, bool stands_by);
    void say_later(const Key& key, DrainWord word, Duration delay);
    void say(const Key& key, DrainWord word);

    Cluster& cluster_;
    std::map<Key, Process> processes_;
    std::uint64_t started_ = 0;
};

}  // namespace hb::sim
