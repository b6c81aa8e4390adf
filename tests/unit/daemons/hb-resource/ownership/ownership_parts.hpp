// The parts of an OwnershipCore of node a, to be asked one by one: what a, b and c say of the group
// "g", which prefers a, is set by hand, and nothing is settled.
#pragma once

#include "daemons/hb-resource/ownership/ownership_impl.hpp"
#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource::test {

inline constexpr NodeId kC = node_id(2);
inline constexpr MonoTime kStart = MonoTime{} + 1000s;

inline OwnershipSettings three_nodes() {
    OwnershipSettings s = settings(kA);
    s.config.nodes = {"a", "b", "c"};
    s.config.quorum = true;
    return s;
}

struct Parts : OwnershipCore::Impl {
    explicit Parts(OwnershipSettings to = three_nodes()) : Impl(std::move(to), kStart) {
        known.membership_there = known.view_told = known.view_installed = true;
    }

    const Group& g() const { return known.groups.at("g"); }
    // Takes the group to that state by transitions that exist.
    void becomes(GroupState state, const GroupName& name = "g") {
        using enum GroupState;
        Group& group = groups.edit(known.groups.at(name));
        if (state == kFailed) return group.enter(kFailed, StateCause::kStopFailed);
        group.enter(kStopped, StateCause::kAnswer);
        if (state != kStopped) group.enter(kStarting, StateCause::kRow);
        if (state == kRunning) group.enter(kRunning, StateCause::kAnswer);
        if (state == kStopping) group.enter(kStopping, StateCause::kMustStop);
    }
    // The coordinator, which is another node, has written this row.
    void accepts(const Row& row) {
        const ViewId& view = known.view->id;
        known.peers.at(view.coordinator).table = Table{.view = view, .rows = {{"g", row}}};
        table.accept_rows();
    }
    // All that came of it so far, and is not told again.
    std::vector<OwnershipAction> took() {
        std::vector<OwnershipAction> all;
        outbox.release_after(all);
        return all;
    }
    std::vector<std::string> events() {
        std::vector<std::string> ids;
        for (const OwnershipAction& a : took())
            if (const auto* event = std::get_if<Event>(&a)) ids.push_back(event->id);
        return ids;
    }

    void enter(std::vector<NodeId> nodes) {
        known.view = View{
            .id = {.number = 2, .coordinator = nodes.front(), .coordinator_incarnation = {7, 1}}};
        for (const NodeId n : nodes)
            known.view->members.push_back({n, {7, 1}});
        known.view_since = kStart;
    }
    void hears(NodeId n, MonoTime since = kStart) {
        ipc::PeerStatus& status = known.peers.at(n).status;
        status.hearing = ipc::Hearing::kHeard;
        status.judged = true;
        status.since = since;
    }
    void reports(NodeId n, GroupState state) {
        Report r;
        r.view = known.view->id;
        r.groups["g"].state = state;
        known.peers.at(n).report = r;
    }
    void acknowledges(NodeId n, MonoTime sent) {
        contact.acknowledged(ipc::Acknowledged{.peer = n, .sent = sent}, sent);
    }
};

}  // namespace hb::resource::test
