// One of two cables is pulled and the interface notices: the link is dead at once, says why, and
// what runs stays where it is.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class PulledCable : public ClusterTest {
  protected:
    [[nodiscard]] bool link_is(const char* state, const char* fault) {
        const nlohmann::json seen = cluster().link(1, "eth1");
        return seen.is_object() && seen.at("status") == state && seen.at("fault") == fault;
    }
};

TEST_F(PulledCable, is_a_dead_link_at_once_and_moves_nothing) {
    ClusterConfig config;
    config.media = {"bcast eth1 eth0"};
    config.deadtime = "20s";  // nothing below can have waited for it
    config.initdead = "20s";
    run_cluster(config);
    cluster().wait("both links are up", [&] { return link_is("up", "none"); });
    begin();

    node(1).pull(Cable::kHeartbeat, Carrier::kLost);
    says(1, "eth1 detects no signal");
    says(1, "Link node2:eth1 dead.");
    cluster().wait("hactl says so", [&] { return link_is("dead", "no-carrier"); }, 10s);
    // The other end of the switch is lit: there it is silence, and one deadtime away.
    EXPECT_FALSE(lab().log().find("node2", "detects no signal", log_));
    EXPECT_FALSE(lab().log().find("node2", "no carrier", log_));

    node(1).plug(Cable::kHeartbeat);
    cluster().wait("the link is up again", [&] { return link_is("up", "none"); }, 10s);
    EXPECT_FALSE(lab().log().find("node1", "is dead", log_));
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
