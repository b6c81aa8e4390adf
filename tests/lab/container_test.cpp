// hb-master as process 1, without systemd, and with exactly the capabilities of
// docs/guide/containers.md.
#include <fstream>

#include "common/config/values.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// Returns them as setpriv takes them: "+net_admin,+net_raw".
std::string capabilities_of_the_manual() {
    std::ifstream page(source_path("docs/guide/containers.md"));
    std::string all;
    for (std::string word; page >> word;)
        if (word == "--cap-add" && page >> word)
            all += (all.empty() ? "+" : ",+") + config::to_lower(word);
    return all;
}

using Container = ClusterTest;

TEST_F(Container, runs_with_the_capabilities_of_the_manual) {
    prepare_cluster({.more = {"logfile /var/lib/ha-suite/log"}});
    const Argv limited = {"setpriv", "--bounding-set", "-all," + capabilities_of_the_manual(),
                          "--inh-caps", "-all"};
    Argv start = {"unshare", "--pid", "--fork", "--mount-proc"};
    start.insert(start.end(), limited.begin(), limited.end());
    start.insert(start.end(), {"/media/libexec/hb-master", "--libexec-dir", "/media/libexec"});
    const auto container = node(1).spawn(start, "hb-master");
    cluster().start(2);
    cluster().wait_owner(1);
    const auto inside = [&](const Argv& words) {
        Argv all = limited;
        all.emplace_back("/media/bin/hactl");
        all.insert(all.end(), words.begin(), words.end());
        const CommandResult result = node(1).run(all, 100s);
        EXPECT_EQ(result.exit_code, 0) << join(words) << ": " << result.out << result.err;
        return result.out;
    };
    inside({"status", "--check", "--wait"});
    begin();
    node(1).write_file("/etc/ha.d/ha.cf", cluster().config().ha_cf() + "rtprio 3\n");
    inside({"apply", "--restart"});
    EXPECT_FALSE(container->has_ended());
    nothing_moved();

    node(2).power_off();
    says(1, "node node2: is dead");
    cluster().wait("the timeline tells it",
                   [&] { return inside({"timeline"}).contains("node2: is dead"); });
    cluster().boot(2);
    inside({"status", "--check", "--wait"});
    node(1).signal("hb-master", SIGTERM);
    cluster().wait_owner(2);
    ASSERT_TRUE(node(1).wait_exit(*container, Cluster::kGenerous));
    EXPECT_EQ(container->exit_code(), 0);
}

}  // namespace
}  // namespace hb::lab
