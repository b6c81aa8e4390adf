// A group with a file system and the real daemons: mounted by hb-agent under hb-resource's
// privileges, seen by everybody on its node, put back when somebody takes it away, and moved.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class FileSystem : public ClusterTest {
  protected:
    [[nodiscard]] bool is_mounted(unsigned n) {
        return node(n).run({"mountpoint", "-q", "/run/srv"}).exit_code == 0;
    }
};

TEST_F(FileSystem, is_mounted_on_one_node_kept_and_moved) {
    const std::string word = "Filesystem::tmpfs::/run/srv::tmpfs::size=1m";
    ClusterConfig config;
    config.keepalive = "10ms";
    config.deadtime = "1s";
    config.groups = {ClusterConfig::Group{}, {.preferred = 1, .resources = word}};
    config.more = {"monitor 60min"};
    prepare_cluster(config);
    start_cluster();
    cluster().wait("it is mounted on node1", [&] { return is_mounted(1) && !is_mounted(2); });

    EXPECT_EQ(node(1).run({"umount", "/run/srv"}).exit_code, 0);
    cluster().wait_log(
        1, word + " has failed (not running): restarting it on this node (attempt 1 of 3)");
    cluster().wait("it is put back", [&] { return is_mounted(1); });

    // hb-resource dies; its successor finds what is there.
    cluster().wait("the restart has ended", [&] {
        const auto status = cluster().status(1);
        return status && !status->dump().contains("is being restarted");
    });
    cluster().respawn(1, "hb-resource");
    cluster().wait("the successor has found it", [&] {
        const std::string story = cluster().hactl(1, {"why", word}).out;
        return story.find("runs the group", story.find("hb-resource is being restarted")) !=
               std::string::npos;
    });
    EXPECT_TRUE(is_mounted(1));

    EXPECT_EQ(node(1).run({"umount", "/run/srv"}).exit_code, 0);
    // The successor knows of the first attempt.
    cluster().wait_log(1, "restarting it on this node (attempt 2 of 3)");
    cluster().wait("it is put back again", [&] { return is_mounted(1); });

    cluster().wait("hb-resource is back and takes the wish",
                   [&] { return cluster().hactl(1, {"standby"}).exit_code == 0; });
    cluster().wait("it has moved", [&] { return is_mounted(2) && !is_mounted(1); });
}

}  // namespace
}  // namespace hb::lab
