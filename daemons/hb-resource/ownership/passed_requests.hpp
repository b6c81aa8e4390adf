// PassedRequests: an admin's request for another node travels in this node's report, and the answer
// in that node's (O4). A request is carried out at most once, and only in the view that it was
// made in, so a node that returns from behind a cut finds no old one.
#pragma once

#include <map>
#include <optional>

#include "daemons/hb-resource/ownership/outbox.hpp"

namespace hb::resource {

class PassedRequests {
  public:
    PassedRequests(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    // ---- on the admin's node
    void pass(const ipc::AdminRequest& r, NodeId to, MonoTime now);
    // Gives the admin the answer, or says that none will come.
    void follow(MonoTime now);
    // The admin's connection has ended with hb-membership.
    void abandon() { open_.reset(); }
    [[nodiscard]] MonoTime next_deadline() const { return open_ ? open_->until : kForever; }

    // ---- on the other node
    // The caller has a returned request answered in the outbox, and then calls send_answer().
    [[nodiscard]] std::optional<ipc::AdminRequest> take(NodeId from);
    void send_answer(NodeId to);

    void describe(Report& report) const;

  private:
    struct Open {
        ipc::AdminRequest request;
        PassedRequest passed;
        std::optional<ViewId> view;
        MonoTime until;
    };

    const Situation& known_;
    Outbox& outbox_;
    std::uint64_t serial_ = 0;
    std::optional<Open> open_;
    std::map<NodeId, PassedAnswer> answers_;  // the latest for each peer
};

}  // namespace hb::resource
