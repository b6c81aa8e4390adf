// O1 to O4: once every node has said that a stop is on its disk, no node starts the group until an
// admin asks for that. No group is restarted more often than admins have asked.
//
// NOT promised: anything after a state directory was lost or restored.
#pragma once

#include <map>

#include "tests/sim/cluster.hpp"

namespace hb::sim {

class StopChecker final : public Checker {
  public:
    explicit StopChecker(Cluster& cluster) : cluster_(cluster) {}

    void asked(const ipc::AdminRequest& request) override {
        if (request.kind == ipc::RequestKind::kRestart) groups_[request.group].restarts_left++;
    }

    void lost_state(NodeId) override { has_lost_state_ = true; }

    void reported(NodeId node, const Report& report) override {
        for (const auto& [name, said] : report.groups) {
            if (said.order.counter == 0 && !groups_.contains(name)) continue;
            Book& book = groups_[name];
            if (said.order > book.newest) {
                book.newest = said.order;
                book.saved = {};
            }
            if (said.order == book.newest && !report.has_unsaved_orders) book.saved.insert(node);
            const bool stops = said.is_restarting && said.state == GroupState::kStopping;
            const bool was_starting =
                std::exchange(book.is_starting[node], said.state == GroupState::kStarting);
            if (!said.is_restarting) book.has_stopped[node] = false;
            if (std::exchange(book.is_stopping[node], stops) || !stops) continue;
            // The start of a restart may be aborted, and that stop is no second restart.
            const bool is_up =
                cluster_.node(node).kernel().all_up(cluster_.config().group_index(name));
            if (std::exchange(book.has_stopped[node], true) && (was_starting || !is_up)) continue;
            if (--book.restarts_left < 0)
                cluster_.violated("O4 at most once", name + " is restarted once too often");
        }
    }

    void starts(NodeId node, const GroupName& group) override {
        const auto book = groups_.find(group);
        if (book != groups_.end() && book->second.newest.is_stopped &&
            book->second.saved.size() == cluster_.size())
            cluster_.violated("O1 stays stopped",
                              cluster_.config().node_name(node) + " starts " + group,
                              excuse_if(has_lost_state_, Excuse::kForgottenStop));
    }

  private:
    struct Book {
        RunOrder newest;
        NodeSet saved;
        int restarts_left = 0;
        std::map<NodeId, bool> is_starting;
        std::map<NodeId, bool> is_stopping;
        std::map<NodeId, bool> has_stopped;  // in the restart that is under way
    };

    Cluster& cluster_;
    std::map<GroupName, Book> groups_;
    bool has_lost_state_ = false;
};

}  // namespace hb::sim
