// A node that stands still: SIGSTOP to every process, while its kernel goes on and answers.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Freeze : public ClusterTest {};

// The service cable of the frozen owner is out as well: the other takes over, and the owner lets go
// before it says anything else.
TEST_F(Freeze, behind_a_dead_cable_lets_go_at_the_thaw) {
    two_owners_are_allowed();  // the frozen one is off the service network, and its kernel keeps it
    ClusterConfig config;
    config.auto_failback = "off";
    run_cluster(config);
    node(1).freeze();
    node(1).pull(Cable::kService, Carrier::kKept);
    cluster().wait("node2 has the address", [&] { return node(2).holds(kVip); });
    // A group of addresses outlasts a pause that is shorter than the deadtime.
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }, 1s));
    begin();
    node(1).thaw();
    cluster().wait("node1 has let go", [&] { return !node(1).holds(kVip); });
    EXPECT_TRUE(node(2).holds(kVip));
    for (const AddressEvent& event : lab().addresses().events_of(kVip, addresses_))
        EXPECT_EQ(event.node, 1U) << "node2 lost what it had taken";
    says(1, "paused for");
    node(1).plug(Cable::kService);
    arp().restart();
    cluster().wait_all_active();
    cluster().wait_owner(2);
    EXPECT_TRUE(arp().double_owners().empty());
}

}  // namespace
}  // namespace hb::lab
