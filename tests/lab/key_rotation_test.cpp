// Keys are changed on a running cluster without a lost heartbeat; a wrong key is refused and said.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Keys : public ClusterTest {
  protected:
    void reload(unsigned n, const std::string& authkeys) {
        const std::size_t mark = lab().log().mark();
        node(n).write_file("/etc/ha.d/authkeys", authkeys, 0600);
        node(n).signal(cluster().master(n), SIGHUP);
        cluster().wait_log(n, "Authentication keys read again", mark);
    }
};

TEST_F(Keys, rotate_without_a_refused_frame) {
    run_cluster();
    const std::string both =
        "1 sha1 a-key-of-the-lab-4f9c27d1e8b3065a7d2c91e4b7f\n2 hmac-sha256 "
        "a-newer-key-of-the-lab-8e1b5c7309fd24a6c1e9\n";
    for (const unsigned n : {1U, 2U})
        reload(n, "auth 1\n" + both);
    for (const unsigned n : {1U, 2U})
        reload(n, "auth 2\n" + both);
    for (const unsigned n : {1U, 2U})
        reload(n, "auth 2\n2 hmac-sha256 a-newer-key-of-the-lab-8e1b5c7309fd24a6c1e9\n");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    unsaid({"is dead", "bad frame"});
    nothing_moved();
}

TEST_F(Keys, that_are_wrong_are_refused_at_a_bounded_rate_and_put_right) {
    run_cluster();
    const std::string wrong = "auth 1\n1 sha1 not-the-key\n";
    node(2).write_file("/etc/ha.d/authkeys", wrong, 0600);
    EXPECT_THAT(
        hactl(2, {"reload"}, 3),
        HasSubstr("node1 signs with key 1, but the new authkeys defines that key differently"));
    unsaid({"bad frame"});
    cluster().stop(2);
    cluster().start(2);
    says(1, "bad frame");
    says(1, "node node2: is dead");
    cluster().wait("hactl status says why", [&] {
        return cluster().hactl(1, {"status"}).out.contains("are rejected (wrong key 1");
    });
    says(2, "is in use by");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    EXPECT_LT(lab().log().count("node1", "bad frame", log_), 20U);
    node(2).write_file("/etc/ha.d/authkeys", cluster().config().authkeys, 0600);
    cluster().stop(2);
    cluster().start(2);
    cluster().wait_settled();
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
