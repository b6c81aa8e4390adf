// AdminWishes: standby, takeover and moves, as admins ask for them. Every request is answered at
// once, with what will happen or why not. A wish is state that the coordinator reads; it is dropped
// when it is fulfilled, and when it cannot be.
#pragma once

#include <string>
#include <vector>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class AdminWishes {
  public:
    AdminWishes(const Situation& known, Outbox& outbox, const Contact& contact,
                const NodeConditions& conditions)
        : known_(known), outbox_(outbox), contact_(contact), conditions_(conditions) {}

    void standby(const ipc::AdminRequest& r);
    void end_standby();
    void takeover(const ipc::AdminRequest& r, MonoTime now);
    void move(const ipc::AdminRequest& r, MonoTime now);
    void move_back(const ipc::AdminRequest& r, MonoTime now);
    // Returns what would keep the group from starting here again, or the empty text.
    [[nodiscard]] std::string why_no_restart(const ipc::AdminRequest& r, const Group& g) const;
    void note_restart(const Group& g) { wishes_[g].restart = true; }

    // True: the request would make a group's service worse, and has been answered.
    [[nodiscard]] bool refuses_for_health(const ipc::AdminRequest& r);
    // Takes over the wishes that an earlier life of this process published.
    void adopt(const Group& g, const GroupReport& r);
    void enter_view(const Group& g) { wishes_[g].alone_since.reset(); }
    void cancel(const Group& g) { wishes_[g] = {}; }
    void drop_what_is_over(MonoTime now);
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupWishes& add_group(GroupSlot slot) { return wishes_.add(slot); }

  private:
    // Of the groups that a request means: how many are asked for, and how many cannot be.
    struct Count {
        std::size_t asked = 0;
        std::size_t refused = 0;
        std::size_t maintained = 0;
    };

    void note(const ipc::AdminRequest& r, const Group& g, const GroupWishes& wish);
    [[nodiscard]] bool is_in_view(const ipc::AdminRequest& r);
    [[nodiscard]] std::string refusal_of(NodeId node, const Group& g) const;
    [[nodiscard]] bool can_have(NodeId node, const Group& g) const;
    [[nodiscard]] std::vector<NodeId> destinations(const ipc::AdminRequest& r,
                                                   const Group& g) const;
    void drop_takeover(const Group& g, MonoTime now);
    void drop_move(const Group& g, MonoTime now);
    void drop_standby(const Group& g, MonoTime now);
    [[nodiscard]] bool is_given_away(const Group& g) const;
    [[nodiscard]] bool has_waited_for_another(const Group& g, MonoTime now) const;
    [[nodiscard]] Duration patience() const { return 10s + 3 * known_.s.config.deadtime; }

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const NodeConditions& conditions_;
    PerGroup<GroupWishes> wishes_;
};

}  // namespace hb::resource
