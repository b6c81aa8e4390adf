// A running pair of keepalived is changed over, as docs/guide/coming-from-keepalived.md says.
#include "tests/ha-lab/keepalived.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class ReplaceKeepalived : public ClusterTest {
  protected:
    void SetUp() override {
        if (!has_keepalived())
            GTEST_SKIP() << "keepalived is not installed (tools/install-deps test)";
    }
    void end_keepalived(unsigned n) {
        ASSERT_GT(node(n).signal("keepalived", SIGTERM), 0U);
        cluster().wait("keepalived has ended", [&] { return !node(n).pid_of("keepalived"); });
    }
};

TEST_F(ReplaceKeepalived, node_by_node_with_one_owner) {
    prepare_cluster();
    const auto is_on = [&](unsigned n) {
        return lab().addresses().holders(kVip) == std::set<unsigned>{n};
    };
    // One after the other: two that start together may both take it for a moment.
    for (const unsigned n : {1U, 2U}) {
        start_keepalived(node(n), "0.28", {std::string(kVip) + "/24"});
        cluster().wait("keepalived has the address on node1", [&] { return is_on(1); });
    }

    for (const char* name : {"ha.cf", "haresources", "authkeys"})
        node(1).remove_file("/etc/ha.d/" + std::string(name));
    hactl(1, {"import", "--peer", "node2"});
    for (const char* name : {"ha.cf", "haresources", "authkeys"}) {
        const std::string path = "/etc/ha.d/" + std::string(name);
        node(2).write_file(path, node(1).read_file(path), 0600);
    }
    EXPECT_THAT(node(1).read_file("/etc/ha.d/haresources"),
                HasSubstr("node1 V = 10.77.0.100/24/eth0\n"));

    end_keepalived(2);
    cluster().start(2);
    EXPECT_TRUE(stays([&] { return is_on(1); })) << "keepalived on node1 still has it";
    end_keepalived(1);
    cluster().start(1);
    cluster().wait("the suite has the address", [&] { return is_on(1) || is_on(2); });
    cluster().wait_all_active();
    cluster().wait("it is where it was", [&] { return is_on(1); });
}

}  // namespace
}  // namespace hb::lab
