// The suite is stopped as the service manager stops it: resources released, peers told.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class OrderlyStop : public ClusterTest {};

TEST_F(OrderlyStop, of_the_other_moves_nothing) {
    run_cluster();
    EXPECT_EQ(cluster().stop(2), 0);
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    cluster().start(2);
    cluster().wait_all_active();
    nothing_moved();
}

TEST_F(OrderlyStop, of_all_leaves_the_address_nowhere) {
    run_cluster();
    EXPECT_EQ(cluster().stop(2), 0);
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_TRUE(lab().addresses().holders(kVip).empty());
    // hb-master does not wait for the helpers that it has killed, because a disk may hold them.
    cluster().wait("no process is left",
                   [&] { return !cluster().has_processes(1) && !cluster().has_processes(2); });
    start_cluster();
}

}  // namespace
}  // namespace hb::lab
