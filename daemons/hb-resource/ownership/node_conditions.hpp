// NodeConditions: the conditions of a group on each node. This is the only place where the findings
// of this node's observers become conditions; those of a peer come with its report.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/text.hpp"
#include "daemons/hb-resource/ownership/client_routes.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

[[nodiscard]] inline std::string cut_for_report(const std::string& text) {
    constexpr std::size_t kBytes = 190;
    return shortened(text, kBytes);
}

class NodeConditions {
  public:
    NodeConditions(const Situation& known, Outbox& outbox, const Contact& contact,
                   const ClientRoutes& routes)
        : known_(known), outbox_(outbox), contact_(contact), routes_(routes) {}

    void carriers_are(const NoCarrier& m);
    void add_to(TestPlan& plan) const;
    void heard(const AddressesUnanswered& m) { unanswered_ = m.of_groups; }
    void health_is(const ipc::GroupsHealth& m);
    void bgp_is(const BgpState& m);
    void host_is_stopping() { is_host_stopping_ = true; }
    [[nodiscard]] bool is_host_stopping() const { return is_host_stopping_; }
    // By a reload: the groups with a health check.
    void checks_change(const std::set<GroupName>& before, const std::set<GroupName>& now);
    [[nodiscard]] const std::optional<BgpState>& bgp() const { return bgp_; }

    // Returns what this node publishes in its report of the group.
    [[nodiscard]] Conditions to_report(const Group& g) const;
    // Returns all conditions of any node, as they count in the present view.
    [[nodiscard]] Conditions on(NodeId node, const Group& g) const;
    // Returns those by which nodes are compared, whether they are eligible or not (T4).
    [[nodiscard]] Conditions faults_on(NodeId node, const Group& g) const;

  private:
    [[nodiscard]] Conditions own_faults(const Group& g) const;
    void add_unmet_needs(const Group& g, Conditions& all) const;

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const ClientRoutes& routes_;
    std::set<std::string> no_carrier_;  // interfaces
    std::map<GroupName, std::string> ill_;
    std::map<GroupName, IpAddress> unanswered_;
    std::set<GroupName> unchecked_ = known_.s.checked;
    std::optional<BgpState> bgp_;
    bool is_host_stopping_ = false;
};

}  // namespace hb::resource
