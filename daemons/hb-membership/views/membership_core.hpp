// MembershipCore: who is there. Node states, views (rules V1 to V6 of docs/internals/protocol.md),
// and the replicated state: it numbers what this node publishes and passes on, in order, what peers
// publish.
//
// It owns no socket and no clock. Inputs come from hb-comm, hb-resource and hb-ipfail with the
// present time; actions are carried out in order (X1: a view goes to hb-comm before hb-resource
// hears of it). Bytes of topics are decoded by the shell on the way in: a topic that does not
// decode never gets here.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "common/model/status_view.hpp"
#include "daemons/hb-membership/views/files_agreement.hpp"

namespace hb::membership {

// Each drops one rule (docs/internals/protocol.md, section 11). For the simulator only:
// no configuration and no command line can set them.
struct TestOnlyRulesDropped {
    bool v1_wait = false;    // judge only after waiting
    bool v1_newer = false;   // (in CommCore's place the simulator replays frames)
    bool v4_follow = false;  // accept from any sender
    bool v4_incarnation = false;
    bool v4_higher = false;
    bool v6_table_first = false;
    bool v6_connected_only = false;
    bool v7_turning = false;  // one view for one failure
    bool t93_behind = false;  // leases overtake views and reports
    bool x1_comm_first = false;
    bool q2_parting = false;   // from `with` to `without` in one step
    bool q2_disk = false;      // no word is kept; that of the witness will do
    bool q11_at_once = false;  // after a vote both set the witness aside, as after its loss
    bool q12_in_time = false;  // any answer of the witness will do, and those that one node hears
    bool q3_level = false;     // steps also while the other node is behind
    bool q3_contact = false;   // the witness's silence counts during a cut shorter than a lease
    bool q11_unused = false;   // a vote that was never used sets the witness aside
    bool q13_behind = false;   // a node trusts a word that the witness has left behind
    bool q14_claim = false;    // the witness is not told of a lost node
    bool q15_bound = false;    // a loser sets the witness aside while the winner relies on its vote
    bool f1_seen = false;      // numbers go by what is in force alone
    bool f2_one = false;       // several offers at once
    bool f2_life = false;      // an answer to an earlier life is an answer
    bool f3_all = false;       // files are in force without the word of the other nodes
    bool f5_first = false;     // a node joins the others with older files
    DataRulesDropped data;
};

struct MembershipSettings {
    NodeId self{};
    std::vector<std::string> node_names;  // by rank
    Incarnation incarnation;
    Duration keepalive{};
    Duration warntime{};
    Duration deadtime{};
    Duration initdead{};
    // Of a reload not long ago: the deadtime that peers may still judge us by, until then.
    Duration deadtime_before{};
    MonoTime before_until = kNever;
    // The first life under this master waits initdead for peers never heard; a respawned one
    // deadtime.
    bool respawned = false;
    ConfigDigests config{};                  // of what this process was given
    bool witness = false;                    // ha.cf names one
    bool watchdog_evidence = false;          // Q15
    WitnessWord witness_word;                // on disk
    ipc::FilesMemory files;                  // the same
    ipc::DataMemory data;                    // the same
    std::map<DataName, NodeSet> data_nodes;  // the nodes that have a copy, by haresources
    Release release;
    TestOnlyRulesDropped dropped;
};

// A decoded topic of a peer.
using TopicValue = std::variant<ViewTopic, Report, Table, PingReport, FilesTopic, ChecksTopic>;

// ---- inputs

struct PeerFrame {  // FrameSeen with its topics decoded; `seen.topics` is empty
    ipc::FrameSeen seen;
    std::vector<std::pair<TopicVersion, TopicValue>> topics;
};
struct CommGone {};
struct ResourceGone {};  // its channel was read to the end (X1)
struct IpfailSays {
    PingReport ping;
};
struct IpfailGone {};
struct HealthGone {};
struct NewConfig {  // the configuration was read again
    ConfigDigests config;
    std::map<DataName, NodeSet> data_nodes = {};
};
struct WitnessWordKept {  // it is on disk
    WitnessWord word;
};
struct NewTimings {  // the configuration was read again
    Duration keepalive{};
    Duration warntime{};
    Duration deadtime{};
    Duration initdead{};
    bool witness = false;
    bool watchdog_evidence = false;
};

using MembershipInput =
    std::variant<ipc::CommHello, PeerFrame, ipc::LinkChanged, ipc::LinkMeasured, ipc::CommGap,
                 ipc::CommListens, CommGone, ipc::ResourceHello, ipc::Publish, ResourceGone,
                 IpfailSays, IpfailGone, NewConfig, NewTimings, ipc::WitnessSeen, WitnessWordKept,
                 FilesRequest, ipc::FilesDone, ChecksTopic, HealthGone, ipc::ProgramsOnDisk,
                 ipc::HostTroubles, ipc::DataWishes, ipc::DataKept>;

// ---- actions

// Topics to publish, values; the shell encodes them. All of one action travel in one frame.
struct PublishValues {
    Incarnation incarnation;
    std::vector<std::pair<TopicVersion, TopicValue>> topics;
    std::optional<MonoTime> answers_gap;  // as hb-resource said it last
    bool may_wait = false;                // for the next frame
    bool only_starts = false;             // as ipc::Publish says
};

// (The shell sends MembershipHello first on every fresh channel to hb-comm, which answers
// CommHello.)
using MembershipAction =
    std::variant<PublishValues, ipc::MembershipReady, ipc::ViewChanged, ipc::PeerStatus,
                 ipc::PeerReport, ipc::PeerTable, ipc::PeerPing, ipc::Lease, ipc::AskWitness,
                 ipc::RememberWitness, ipc::WitnessStanding, ipc::WitnessLease, ipc::FilesOrder,
                 FilesAnswer, ipc::RememberData, ipc::DataStanding, Event, ipc::PeersFiles>;

// ---- what status shows

using hb::NodeView;
using hb::StatusView;

class MembershipCore {
  public:
    MembershipCore(MembershipSettings settings, MonoTime now);
    ~MembershipCore();
    MembershipCore(MembershipCore&&) noexcept;
    MembershipCore& operator=(MembershipCore&&) noexcept;

    void handle(const MembershipInput& input, MonoTime now, std::vector<MembershipAction>& out);
    void on_deadline(MonoTime now, std::vector<MembershipAction>& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none
    [[nodiscard]] WitnessWord witness_word() const;
    [[nodiscard]] StatusView status() const;
    // Of that only what each node is, by rank: nothing of any size is copied.
    [[nodiscard]] std::vector<NodeStatus> node_statuses() const;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace hb::membership
