// Two nodes and a witness behind a router (docs/guide/witness.md). One group has an address; the
// other has none, so that no network can tell who has it: only the vote keeps it from running
// twice.
#include <fmt/format.h>

#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Witness : public ClusterTest {
  protected:
    void run_with_witness(const std::string& second_address = {}) {
        ClusterConfig config;
        config.groups = {{}, {1, "thing"}};
        config.keepalive = "150ms";
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/thing", kClockedScript);
        start_cluster();
        witness_ = std::make_unique<WitnessHost>(lab());
        if (!second_address.empty())
            lab().far().ip("addr add " + second_address + "/24 dev eth0\n");
        witness_->serve(cluster(),
                        second_address.empty() ? WitnessHost::address() : second_address);
        wait_witness(true);
        begin();
    }

    void wait_witness(bool counts) { WitnessHost::wait_counts(cluster(), counts); }
    // The length of a fault, not a wait for anything.
    void pass(Duration length) {
        lab().wakeup().wait(length, [] { return false; });
    }
    bool has_thing(unsigned n) { return node(n).has_file("/run/clocked"); }
    void both_groups_stayed() {
        nothing_moved();
        EXPECT_FALSE(node(1).has_file("/run/clocked.stopped"));
        EXPECT_FALSE(node(2).has_file("/run/clocked.started"));
        EXPECT_TRUE(has_thing(1));
    }

    WitnessHost& witness() { return *witness_; }
    void TearDown() override {
        if (HasFailure() && witness_) std::printf("%s", witness_->log().c_str());
        witness_.reset();
        ClusterTest::TearDown();
    }

  private:
    std::unique_ptr<WitnessHost> witness_;
};

TEST_F(Witness, is_set_up_and_lost_and_taken_back_and_nothing_moves) {
    run_with_witness();
    witness().kill();
    wait_witness(false);
    witness().start();
    wait_witness(true);
    witness().connect(false);
    wait_witness(false);
    witness().connect(true);
    wait_witness(true);
    both_groups_stayed();
}

TEST_F(Witness, counts_again_when_its_cluster_was_removed_and_added) {
    run_with_witness();
    witness().remove_clusters();
    wait_witness(false);
    witness().add_again();
    wait_witness(true);
    nothing_moved();
}

TEST_F(Witness, comes_and_goes_and_nothing_moves) {
    run_with_witness();
    for (unsigned i = 0; i < 10; ++i) {
        i % 2 == 0 ? witness().kill() : witness().connect(false);
        pass(i % 5 == 0 ? 1200ms : 150ms);
        i % 4 == 0 ? witness().replace() : i % 2 == 0 ? witness().start() : witness().connect(true);
        pass(i % 3 * 200ms);
    }
    both_groups_stayed();
}

TEST_F(Witness, keeps_a_group_from_running_twice_when_the_nodes_lose_each_other) {
    run_with_witness();
    lab().split({1}, {2});
    says(2, "node node1: is dead");
    says(2, "not taking over thing: the witness has not voted for the takeover");
    EXPECT_TRUE(stays([&] { return has_thing(1) && !has_thing(2); }));
    nothing_moved();
    lab().heal();
    cluster().wait_settled();
    nothing_moved();
}

TEST_F(Witness, lets_nothing_move_for_one_cable_or_one_way) {
    run_with_witness();
    for (const unsigned n : {1U, 2U}) {
        const auto expect_no_move = [&](const char* what) {
            SCOPED_TRACE(fmt::format("node{}: {}", n, what));
            EXPECT_TRUE(stays([&] { return has_thing(1) && !has_thing(2); }));
            nothing_moved();
        };
        node(n).pull(Cable::kHeartbeat, Carrier::kKept);
        expect_no_move("heartbeat cable");
        node(n).plug(Cable::kHeartbeat);
        cluster().wait_settled();
        for (const Direction direction : {Direction::kIn, Direction::kOut}) {
            node(n).block_heartbeats(direction);
            expect_no_move(direction == Direction::kIn ? "heartbeats in" : "heartbeats out");
            node(n).open_firewall();
            cluster().wait_settled();
        }
    }
}

TEST_F(Witness, lets_the_other_node_take_over) {
    run_with_witness("10.88.0.201");  // its kernel would answer from the first address
    node(1).power_off();
    cluster().wait_owner(2);
    cluster().wait("node2 has the thing", [&] { return has_thing(2); });
    says(2, "the witness voted for this node");
    // It needs no witness now.
    witness().kill();
    EXPECT_TRUE(stays([&] { return has_thing(2); }));
}

TEST_F(Witness, is_found_when_its_name_has_another_address) {
    run_with_witness();
    const auto name_it = [&](const char* address) {
        for (const unsigned n : {1U, 2U})
            node(n).write_file("/etc/hosts", fmt::format("{} witness.example.org\n", address));
    };
    name_it("10.88.0.201");
    node(1).run({"sed", "-i", "s/^witness .*/witness witness.example.org/", "/etc/ha.d/ha.cf"});
    hactl(1, {"apply", "ha.cf"});
    wait_witness(false);
    name_it(WitnessHost::address());
    wait_witness(true);
    both_groups_stayed();
}

TEST_F(Witness, is_found_behind_a_dead_address_of_its_name) {
    run_with_witness("10.88.0.202");
    const auto name_it = [&](const char* address) {
        for (const unsigned n : {1U, 2U})
            node(n).write_file(
                "/etc/hosts", fmt::format("10.88.0.77 w.example.org\n{} w.example.org\n", address));
    };
    name_it("10.88.0.202");
    node(1).run({"sed", "-i", "s/^witness .*/witness w.example.org/", "/etc/ha.d/ha.cf"});
    hactl(1, {"apply", "ha.cf"});
    says(1, "the witness w.example.org answers at 10.88.0.202");
    lab().far().ip("addr del 10.88.0.202/24 dev eth0\naddr add 10.88.0.203/24 dev eth0\n");
    name_it("10.88.0.203");
    says(1, "the witness w.example.org answers at 10.88.0.203");
}

TEST_F(Witness, is_not_changed_on_a_node_that_needs_its_support) {
    run_with_witness();
    node(1).pull(Cable::kHeartbeat, Carrier::kKept);
    says(1, "is dead");
    hactl(1, {"witness", "remove"});
    EXPECT_TRUE(hactl(1, {"reload"}, 3).contains("would stop the local groups"));
    both_groups_stayed();
}

TEST_F(Witness, is_added_twice_without_a_change_and_removed_by_apply) {
    run_with_witness();
    const std::string key = node(1).read_file("/etc/ha.d/witness.key");
    EXPECT_TRUE(
        hactl(1, {"witness", "add", WitnessHost::address()}).contains("Nothing has changed"));
    EXPECT_EQ(node(1).read_file("/etc/ha.d/witness.key"), key);

    hactl(1, {"witness", "remove"});
    hactl(1, {"apply", "ha.cf"});
    witness().kill();
    for (const unsigned n : {1U, 2U})
        cluster().wait("no witness in the status", [&] {
            return hactl(n, {"status", "--json"}).contains("\"witness\": null");
        });
    both_groups_stayed();
}

// Of the three connections between node1, node2 and the witness.
struct Cuts {
    const char* name;
    // Cut at one moment. "1w": nothing gets from node1 to the witness.
    std::vector<std::string> ways;
    unsigned owner;  // afterwards; 0: none
};

void PrintTo(const Cuts& cuts, std::ostream* out) {
    *out << cuts.name;
}

class WitnessCuts : public Witness, public ::testing::WithParamInterface<Cuts> {
  protected:
    // In the switch, by one transaction. Clients reach both nodes.
    void cut(const std::vector<std::string>& ways) {
        std::string rules =
            "add table bridge lab\n"
            "add chain bridge lab split { type filter hook forward priority 0; }\n";
        for (const std::string& way : ways)
            for (const char network : {'s', 'h'}) {
                const auto end = [&](char host, const char* address, const char* port) {
                    return host == 'w' ? fmt::format("ip {} {}", address, WitnessHost::address())
                                       : fmt::format("{} \"{}{}.*\"", port, network, host);
                };
                rules +=
                    fmt::format("add rule bridge lab split {} {} drop\n",
                                end(way[0], "saddr", "iifname"), end(way[1], "daddr", "oifname"));
            }
        lab().switch_network().run({"nft", "-f", "-"}, rules);
    }
};

TEST_P(WitnessCuts, never_give_a_group_two_owners) {
    run_with_witness();
    cut(GetParam().ways);
    if (GetParam().owner == 1) {
        pass(kLongEnough);
        return both_groups_stayed();
    }
    says(1,
         "stopping all resources, because this node has lost contact with its peer and the witness "
         "has not voted for this node");
    cluster().wait("node1 has let go", [&] { return !has_thing(1) && !node(1).holds(kVip); });
    if (GetParam().owner == 0) {
        EXPECT_TRUE(stays([&] { return !has_thing(2) && !node(2).holds(kVip); }));
        return;
    }
    cluster().wait_owner(2);
    cluster().wait("node2 has the thing", [&] { return has_thing(2); });
    EXPECT_LT(clocked_overlap(node(1), node(2)), 0);
}

TEST_F(WitnessCuts, that_come_back_right_after_their_repair_give_no_group_two_owners) {
    run_with_witness();
    for (int time = 1; time <= 3; ++time) {
        cut({"12", "21", "1w", "w1"});
        cluster().wait("node2 has the thing", [&] { return has_thing(2); });
        ASSERT_FALSE(has_thing(1)) << "cut " << time;
        EXPECT_LT(clocked_overlap(node(1), node(2)), 0) << "cut " << time;
        lab().switch_network().run({"nft", "delete", "table", "bridge", "lab"});
        cluster().wait("the thing has failed back", [&] { return has_thing(1); });
    }
}

INSTANTIATE_TEST_SUITE_P(
    Each, WitnessCuts,
    testing::Values(Cuts{"owner_from_witness", {"1w", "w1"}, 1},
                    Cuts{"spare_from_witness", {"2w", "w2"}, 1},
                    Cuts{"owner_from_both", {"12", "21", "1w", "w1"}, 2},
                    Cuts{"spare_from_both", {"12", "21", "2w", "w2"}, 1},
                    Cuts{"owner_is_deaf", {"21", "w1"}, 2}, Cuts{"owner_is_mute", {"12", "1w"}, 2},
                    Cuts{"spare_is_deaf", {"12", "w2"}, 1}, Cuts{"spare_is_mute", {"21", "2w"}, 1},
                    Cuts{"all_three", {"12", "21", "1w", "w1", "2w", "w2"}, 0}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace hb::lab
