// What this node knows of one other node: what it hears of it, what its newest head said, what it
// published. Plain data; Judging and Views change it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_set.hpp"
#include "common/model/status_view.hpp"
#include "daemons/hb-membership/views/backoff.hpp"

namespace hb::membership {

template <typename T>
struct Versioned {
    TopicVersion version;
    T value;
};

// `view` is of the peer's present incarnation; the others may be of an earlier one of the same
// generation.
struct PublishedTopics {
    std::optional<Versioned<ViewTopic>> view;
    std::optional<Versioned<Report>> report;
    std::optional<Versioned<Table>> table;
    std::optional<Versioned<PingReport>> ping;
    std::optional<Versioned<FilesTopic>> files;
    std::optional<Versioned<ChecksTopic>> checks;
};

// What the head of the peer's newest fresh frame said.
struct FreshHead {
    std::optional<MonoTime> received;
    bool hears_us = false;
    NodeSet hears;
    bool complete = false;  // every topic that it names was passed on
    // Since when every fresh frame said that the peer does not hear us (G2).
    std::optional<MonoTime> unheard_since;
    bool unheard_for_deadtime = false;

    void forget_unheard() {
        unheard_since.reset();
        unheard_for_deadtime = false;
    }
};

struct Peer {
    NodeId node{};

    // ---- hearing (V1)
    ipc::Hearing hearing = ipc::Hearing::kNever;
    MonoTime since{};  // of `hearing`
    MonoTime last_heard = kNever;
    Duration deadtime{};           // it announced; ours until it did
    std::uint64_t generation = 0;  // newest heard
    Session session;               // of the newest frame
    bool late = false;
    bool silence_was_ours = false;  // called silent while our own hb-comm stood still
    NodeStatus status = NodeStatus::kInit;
    std::vector<PeerLink> links;  // by LinkId

    // ---- what it says
    Incarnation incarnation;  // of its hb-membership; 0.0: none yet
    MonoTime met{};           // since when this life of it is heard
    FreshHead head;
    // Since when no frame of it echoes our present session: it may be a recording (section 8).
    std::optional<MonoTime> unproven_since;
    // The nodes that its previous session heard. They may rely on its acknowledgement for up to a
    // deadtime (G3), though the new session has not heard any node yet.
    NodeSet heard_before;
    MonoTime heard_before_until = kNever;
    bool nonsense_said = false;
    PublishedTopics published;

    ConfigDifference config_told;  // from ours, as was said last
    Backoff backoff;

    [[nodiscard]] bool heard() const { return hearing == ipc::Hearing::kHeard; }
    [[nodiscard]] bool leaving() const {
        return published.report && published.report->value.leaving;
    }
    [[nodiscard]] bool connected() const { return heard() && head.hears_us && !leaving(); }
    [[nodiscard]] bool deaf() const {
        return heard() && head.unheard_for_deadtime && head.complete;
    }
    [[nodiscard]] const View* accepted() const {
        return published.view && published.view->value.accepted ? &*published.view->value.accepted
                                                                : nullptr;
    }
    // A new hb-membership that has nothing to tell does not publish that topic at all.
    [[nodiscard]] const ChecksTopic* present_checks() const {
        const bool is_present =
            published.checks && heard() && published.checks->version.incarnation == incarnation;
        return is_present ? &published.checks->value : nullptr;
    }
    [[nodiscard]] const GroupFilesReport& group_files() const {
        static const GroupFilesReport kNone;
        return present_checks() != nullptr ? present_checks()->record.group_files : kNone;
    }
    [[nodiscard]] bool follows(NodeId n) const {
        return published.view && published.view->value.follows == n;
    }
};

// By rank; our own place is there too and never used.
using Peers = std::vector<Peer>;

}  // namespace hb::membership
