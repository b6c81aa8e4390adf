// The nodes do not hear each other any more, and then they do.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Split : public ClusterTest {
  protected:
    // A ping through the router would still find the owner (G8).
    void split_everything() {
        lab().router().sysctl("ipv4/ip_forward", "0");
        lab().split({1}, {2});
    }
};

// All networks, without ping nodes, fencing or quorum: the one case in which both own, as
// docs/internals/protocol.md says in advance. The heal ends it.
TEST_F(Split, of_everything_ends_with_one_owner_that_announces_itself) {
    two_owners_are_allowed();
    run_cluster();
    split_everything();
    cluster().wait("both have the address",
                   [&] { return lab().addresses().holders(kVip) == std::set<unsigned>{1, 2}; });
    says(2, "runs on node2");
    const std::size_t announced = arp().announcements().size();
    lab().heal();
    says(1, "was running on both node1 and node2, because the nodes had lost contact");
    cluster().wait_settled();
    cluster().wait("node1 announces the address again", [&] {
        const std::vector<Announcement> all = arp().announcements();
        for (std::size_t i = announced; i < all.size(); ++i)
            if (all[i].mac == node(1).mac(Cable::kService)) return true;
        return false;
    });
    arp().restart();
    EXPECT_TRUE(stays([&] { return arp().double_owners().empty(); }));
    EXPECT_EQ(arp().owner(kVip), node(1).mac(Cable::kService));
}

// The other node takes the addresses on its side and dies there, so the two never meet again.
TEST_F(Split, that_the_other_owner_does_not_survive_ends_with_announcements_too) {
    two_owners_are_allowed();
    ClusterConfig config;
    config.groups = {
        {.preferred = 1, .resources = "10.77.0.100/24/eth0 IPv6addr::fd77::100/64/eth0"}};
    run_cluster(config);
    split_everything();
    cluster().wait("node2 has the address", [&] { return node(2).holds(kVip); });
    node(2).power_off();
    lab().heal();
    // Its successor knows nothing of the repetitions that follow a start.
    cluster().respawn(1, "hb-resource");
    const std::size_t before = arp().announcements().size();
    for (const char* address : {kVip, kVipV6})
        cluster().wait(std::string("node1 announces ") + address, [&] {
            const std::vector<Announcement> all = arp().announcements();
            for (std::size_t i = before; i < all.size(); ++i)
                if (all[i].address == address && all[i].mac == node(1).mac(Cable::kService))
                    return true;
            return false;
        });
}

}  // namespace
}  // namespace hb::lab
