// FenceRace: whose turn it is when two nodes may fence each other (G16). An order to a device
// cannot be taken back, so a node waits out the attempt of a peer that is alive and goes first. A
// silent peer has most likely hung, and gets only `fence_delay`. It only computes these waits.
#pragma once

#include <optional>
#include <utility>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class FenceRace {
  public:
    struct Turn {  // as in ipc::FenceWish
        Duration delay{};
        Duration patience{};
    };

    // What the peer's suite has shown of itself, on any network, since this node wants it off.
    struct Answers {
        MonoTime wished_at{};
        bool go_on = false;
        std::optional<Duration> ended_after = std::nullopt;

        void note(bool does_answer, MonoTime now) {
            if (std::exchange(go_on, does_answer) && !does_answer) ended_after = now - wished_at;
        }
    };

    FenceRace(const Situation& known, const Contact& contact) : known_(known), contact_(contact) {}

    void watch(const Report& own);
    [[nodiscard]] Turn turn_against(NodeId peer, const Answers& answers) const;
    [[nodiscard]] Duration longest_attempt(NodeId by, NodeId target) const;

  private:
    [[nodiscard]] bool runs_everything(const Report& report) const;
    [[nodiscard]] bool is_content(NodeId peer) const;  // by its last report, it runs everything
    [[nodiscard]] Duration patience_in_view(NodeId peer) const;

    const Situation& known_;
    const Contact& contact_;
    bool is_stuck_ = false;  // a member may fence this node (T13, H5)
};

}  // namespace hb::resource
