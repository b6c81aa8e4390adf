// Two nodes whose files differ say so, as long as it lasts.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class ConfigDiffers : public ClusterTest {};

TEST_F(ConfigDiffers, is_said_and_shown_until_it_is_over) {
    prepare_cluster();
    std::string other = cluster().config().ha_cf();
    const std::string keepalive = "keepalive 250ms";
    const std::size_t at = other.find(keepalive);
    ASSERT_NE(at, std::string::npos) << other;
    node(2).write_file("/etc/ha.d/ha.cf", other.replace(at, keepalive.size(), "keepalive 200ms"));
    start_cluster();
    cluster().wait_log(1, "node2 does not have the same configuration (ha.cf) as this node.");
    cluster().wait_log(2, "node1 does not have the same configuration (ha.cf) as this node.");
    const auto differs = [&](unsigned asked, unsigned about) {
        const auto status = cluster().status(asked);
        return status ? status->at("nodes").at(about - 1).at("config_differs") : nlohmann::json();
    };
    EXPECT_EQ(differs(1, 2), nlohmann::json::array({"ha.cf"}));
    EXPECT_EQ(differs(1, 1), nlohmann::json::array());
    EXPECT_EQ(differs(2, 1), nlohmann::json::array({"ha.cf"}));
    EXPECT_THAT(cluster().hactl(1, {"status"}).out, HasSubstr("hactl diff node2"));

    cluster().stop(2);
    cluster().write_config(2);
    cluster().start(2);
    cluster().wait_log(1, "node2 has the same ha.cf and haresources as this node");
    cluster().wait_settled();
    EXPECT_EQ(differs(1, 2), nlohmann::json::array());
    EXPECT_EQ(lab().log().count("node1", "does not have the same configuration ("), 1U);
}

TEST_F(ConfigDiffers, a_group_is_added_by_restarting_one_node_after_the_other) {
    constexpr const char* kAdded = "10.77.0.101";
    run_cluster();
    const auto restart_with_group = [&](unsigned n) {
        node(n).write_file("/etc/ha.d/haresources",
                           cluster().config().haresources() + "node2 " + kAdded + "/24/eth0\n");
        cluster().stop(n);
        cluster().start(n);
        cluster().wait_all_active();
    };
    restart_with_group(2);
    says(2, "node1 does not have the group");
    nothing_moved();

    restart_with_group(1);
    cluster().wait_owner(1, kVip);
    cluster().wait("node2 has the new address", [&] { return node(2).holds(kAdded); });
    EXPECT_TRUE(lab().addresses().overlaps(kAdded).empty());
}

}  // namespace
}  // namespace hb::lab
