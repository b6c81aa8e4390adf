// ClientRoutes: notices that this host has lost its own route to distant clients, and says whether
// another node would be better off (H6). All sets of families are made of family_bit().
#pragma once

#include <map>

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class ClientRoutes {
  public:
    ClientRoutes(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    void routes_are(const DefaultRoutes& routes, MonoTime now);
    void carriers_are(const NoCarrier& m) { lacks_carrier_ = !m.interfaces.empty(); }
    void judge(MonoTime now);
    // An admin says that the lost routes are not needed. Returns whether there were any.
    bool forget(bool dry_run);

    void describe(Report& report) const;
    // This is true from the moment of the loss, and lacks_route() only once the loss has lasted.
    [[nodiscard]] bool has_lost_route(const Group& g) const;
    [[nodiscard]] bool lacks_route(const Group& g) const;
    // Whether the node has a route for the group that `than` lacks, and all those that it has.
    [[nodiscard]] bool is_better(NodeId node, NodeId than, const Group& g) const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    void follow_groups(MonoTime now);
    [[nodiscard]] std::uint32_t lost() const { return had_ & ~present_; }
    [[nodiscard]] std::uint32_t working_on(NodeId node) const;
    [[nodiscard]] std::uint32_t missed_on(NodeId node) const;

    const Situation& known_;
    Outbox& outbox_;
    std::uint32_t present_ = 0;
    std::uint32_t had_ = 0;      // has worked, and was not seen to come or go with a group
    std::uint32_t proven_ = 0;   // of those: has also worked while no group was here
    std::uint32_t lacking_ = 0;  // of those: is lost, and that has lasted
    std::uint32_t remembered_ = 0;
    std::map<std::uint32_t, MonoTime> counts_at_;  // by lost family
    bool lacks_carrier_ = false;
    MonoTime starting_until_ = kNever;  // kForever while a group is starting here
    MonoTime stopping_until_ = kNever;
};

}  // namespace hb::resource
