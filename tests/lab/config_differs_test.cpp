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

}  // namespace
}  // namespace hb::lab
