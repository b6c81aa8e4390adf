// Q14: a node that was declared lost starts nothing until it has met its peer. This checker does
// not ask the witness what it knows, but whether the survivor has had the chance to tell it.
//
// NOT promised: anything of a node that has not reached such a witness ever since its boot. A
// witness forgets a claim that it could not save when it restarts, and when both nodes do. A
// survivor that can run no group claims nothing (D16), because only the lost node could serve.
#pragma once

#include <map>

#include "tests/sim/checkers/checker.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

inline constexpr const char* kSecondPrimary = "Q14 no second primary";

class LostChecker final : public Checker {
  public:
    explicit LostChecker(Cluster& cluster) : cluster_(cluster) {}

    void asked(const ipc::AdminRequest& request) override;
    void granted(NodeId node, const ipc::AdminRequest& request) override;
    void accepted(NodeId node, const Incarnation&, const View& view) override;
    void starts(NodeId node, const GroupName& group) override;
    void data_changed(const SimData& data) override;

    // The node was declared lost, has not met the survivor since, and no witness can have told it.
    [[nodiscard]] bool is_unwarned(NodeId node) const;

  private:
    struct Loss {
        NodeId survivor{};
        WorldTime told_since{};                  // the survivor has been able to tell the witness
        std::uint64_t known_in_boot = 0;         // of the witness
        std::uint64_t survivors_generation = 0;  // a restart can fall between two looks
        bool has_missed_witness = false;
    };

    void look();
    void follow(NodeId node, Loss& loss);

    Cluster& cluster_;
    std::map<NodeId, Loss> losses_;
    bool is_looking_ = false;
};

}  // namespace hb::sim
