// DataFacts: what the rest of hb-resource knows that concerns one set of replicated data. The parts
// of this folder decide by these values alone.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/config/data_spec.hpp"
#include "common/model/data_record.hpp"
#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {

// Another node that has a copy.
struct DataPeer {
    NodeId node{};
    std::string name;
    bool is_absent = false;               // this node has a view, and the peer is not in it
    bool is_silent = false;               // it is not heard either
    std::optional<std::uint64_t> off_in;  // the generation in which it is confirmed to be off
    const DataReport* report = nullptr;   // null while it is absent, or has not reported
    bool is_older = false;       // it runs the group without these rules, with drbddisk as a script
    bool ran_heartbeat = false;  // it was last heard running Heartbeat itself
};

// D12: how a force stands that was ordered while another node was absent.
enum class Choice : std::uint8_t {
    kNone,
    kDue,    // it is not on disk yet, or this node has only just started
    kHolds,  // the copy may be promoted whatever the record says, and acknowledges nothing
    kVoid,   // that node is back, so a promotion has to be undone
};

struct DataFacts {
    const config::DataSpec& spec;
    const DataRulesDropped& dropped;
    NodeId self{};
    std::string_view own_name = {};  // for an admin, who may be asking from another node
    MonoTime now{};
    DataEntry entry = {};  // on disk
    // hb-membership has all wishes of this node and writes nothing, so `entry` will not change for
    // any reason of ours.
    bool is_settled = false;
    bool has_view = false;
    std::vector<DataPeer> peers = {};
    std::optional<NodeId> owner = {};  // by the group's row
    std::optional<NodeId> preferred = {};
    bool gate_is_open = false;  // nothing but the data keeps the group from starting here
    bool has_arbiter = false;   // a witness that counts, fencing or a third node
    bool is_leaving = false;    // or the resource was taken out of haresources
    bool is_dismissed = false;  // D6: it leaves for good, by `nodes=` or `hactl node remove`
    bool has_weak_key = false;
    bool in_maintenance = false;
    bool is_stopping = false;
    bool must_hurry = false;  // L10
    bool is_cut_off = false;  // this node has lost its majority, or is isolated
    bool witness_counts = false;
    MonoTime address_answered = kNever;  // by another host, for an address of the group
    TestPace pace{};
    bool host_is_doubted = false;          // H1
    bool has_stepped_aside = false;        // H3, and no process of the group can run any more
    bool awaits_preparation = false;       // D29: a planned stop of the group does
    bool awaits_files = false;             // the group's files here are not the agreed ones
    std::optional<NodeId> successor = {};  // D31: an admin wants the group there
    Choice choice{};

    [[nodiscard]] const DataRecord& record() const { return entry.record; }
    [[nodiscard]] bool is_member() const { return entry.is_member(self); }
    [[nodiscard]] bool has_yielded(NodeId node) const { return record().yielded.contains(node); }
    [[nodiscard]] const DataPeer* peer(NodeId node) const {
        const auto found = std::ranges::find(peers, node, &DataPeer::node);
        return found == peers.end() ? nullptr : &*found;
    }
    // The other node of a set that has this one.
    [[nodiscard]] const DataPeer* partner() const {
        const DataMember* const other = record().beside(self);
        return other == nullptr ? nullptr : peer(other->node);
    }
    // D24
    [[nodiscard]] bool is_contradicted_by(const DataPeer& other) const {
        return other.report != nullptr && other.report->entry.record.contradicts(record()) &&
               !dropped.d24_split;
    }
    // D24: the record names this copy, and another record with its id says otherwise.
    [[nodiscard]] bool is_contested() const {
        const auto contradicts = [this](const DataPeer& p) { return is_contradicted_by(p); };
        return is_member() && (entry.is_split || std::ranges::any_of(peers, contradicts));
    }
    // Returns the peer's report if it is about the same record.
    [[nodiscard]] const DataReport* agreeing(const DataPeer& other) const {
        const bool agrees = other.report != nullptr &&
                            other.report->entry.record.id == record().id &&
                            !is_contradicted_by(other);
        return agrees ? other.report : nullptr;
    }
    // D8: the primary that this node may follow.
    [[nodiscard]] const DataPeer* primary() const {
        const auto found = std::ranges::find_if(peers, [this](const DataPeer& p) {
            return p.report != nullptr && p.report->role == DataRole::kPrimary &&
                   !p.report->token.empty() && !p.report->host.empty() && record().names(p.node);
        });
        return found == peers.end() ? nullptr : &*found;
    }
};

}  // namespace hb::resource
