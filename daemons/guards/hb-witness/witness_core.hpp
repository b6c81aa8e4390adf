// WitnessCore: the witness of one cluster of two nodes: which round it is in, and to which node it
// gives its vote in it (rules Q4, Q9, Q10 and Q14 of docs/internals/protocol.md).
//
// It owns no socket and no clock. Frames handed in are authentic; what does not answer the present
// session changes nothing but the answer. A ballot is on disk before any node hears of it.
#pragma once

#include <array>
#include <optional>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/frame.hpp"
#include "common/model/witness.hpp"
#include "common/wire/send_times.hpp"
#include "common/wire/witness_talk.hpp"

namespace hb::witness {

// Each drops one rule. For the simulator only.
struct TestOnlyRulesDropped {
    bool q4_silent = false;    // a node that was never heard counts as silent
    bool q4_once = false;      // a vote may follow another in one round
    bool q4_both = false;      // a round begins on the word of one node
    bool q4_pending = false;   // the other node is answered while a vote waits for the disk
    bool q14_pending = false;  // a lost node learns of a claim only when that is on disk
    bool q9_idle = false;      // the other node may hold something
    bool q9_fresh = false;     // ... or may have begun after its frame
    bool q10 = false;          // an old frame gets a new answer
};

struct Ballot {
    WitnessWord round;  // a `with`; none: no round yet
    std::optional<NodeId> vote;
    bool operator==(const Ballot&) const = default;
};

struct SendToNode {
    NodeId node{};
    FrameHeader header;
    WitnessFrame frame;
};
struct KeepBallot {  // answered by kept()
    Ballot ballot;
};
using WitnessAction = std::variant<SendToNode, KeepBallot, Event>;

class WitnessCore {
  public:
    using Out = std::vector<WitnessAction>;
    struct Identity {
        std::uint32_t cluster = 0;     // in the header of its frames
        std::uint64_t generation = 0;  // of this run of the witness
        Session session;
    };

    WitnessCore(const Identity& self, const Ballot& on_disk, MonoTime now,
                const TestOnlyRulesDropped& dropped = {});

    // Returns whether the frame was believed. A SendToNode in `out` answers this very frame.
    bool heard(const FrameHeader& header, const WitnessFrame& frame, MonoTime now, Out& out);
    void kept(const Ballot& ballot, MonoTime now, Out& out);
    // The nodes show this in their status. No decision depends on it.
    void set_disk_works(bool works) { disk_works_ = works; }
    // When everything that waited to be read was handed in.
    void on_deadline(MonoTime now, Out& out);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] const Ballot& ballot() const { return ballot_; }
    [[nodiscard]] bool hears(NodeId node) const { return hears(nodes_[rank(node)]); }

  private:
    struct Node {
        wire::WitnessTalk talk;
        WitnessFrame said;
        std::uint64_t claimed = 0;  // outlasts a restart of that node, until the nodes meet
        bool is_silent = false;     // it was judged, and is not heard
        MonoTime leased = kNever;   // the newest frame from here that it had was sent then
        // The newest frame from here when it came to be alone.
        std::uint64_t alone_after = 0;
        std::optional<SendToNode> last_sent;
    };

    [[nodiscard]] static bool hears(const Node& n) {
        return n.talk.received() != kNever && !n.is_silent;
    }
    [[nodiscard]] MonoTime silent_at(const Node& n) const;
    [[nodiscard]] bool asks_alone(const Node& n, MonoTime now) const;
    [[nodiscard]] std::optional<Ballot> claimed_ballot(MonoTime now) const;
    [[nodiscard]] bool is_declared_lost(std::size_t node) const;
    [[nodiscard]] bool ignores_vote(std::size_t node) const;
    [[nodiscard]] bool may_have_vote(std::size_t node, MonoTime now) const;
    [[nodiscard]] bool runs_nothing(const Node& other, const Node& n) const;
    [[nodiscard]] bool loses_pending_vote(std::size_t node) const;
    void awake(MonoTime now);
    void judge(MonoTime now);
    void decide(MonoTime now, Out& out);
    void send(std::size_t node, MonoTime now, Out& out);

    Identity self_;
    TestOnlyRulesDropped dropped_;
    Ballot ballot_;  // on disk
    std::optional<Ballot> wanted_;
    MonoTime asked_at_ = kNever;  // to keep it
    bool disk_works_ = true;
    std::array<Node, 2> nodes_;
    wire::SendTimes times_{256};
    Duration deadtime_{};  // the longest that a node named; 0: none has spoken
    MonoTime listening_since_;
    MonoTime wake_at_ = kForever;  // as planned when it was last asked
};

}  // namespace hb::witness
