// `hactl node add`, `hactl node remove`, `hactl apply --restart` and a new address: all nodes
// change together or none does, and the service runs all the while.
#include "tests/lab/node_change.hpp"

#include <fmt/format.h>

#include "common/change/cluster_change.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::lab {
namespace {

TEST_F(NodeChange, two_become_three_and_two_again) {
    run_members(2);
    EXPECT_THAT(hactl(1, {"node", "add", "node3", "--dry-run"}), HasSubstr("2 of the 3 nodes"));
    EXPECT_EQ(node(2).read_file(kChangedHaCf), cluster().config().ha_cf());
    add_node3();
    for (const unsigned n : {1U, 2U, 3U})
        wait_well(n);
    EXPECT_THAT(hactl(2, {"node", "add", "node3"}), HasSubstr("Nothing has changed"));
    EXPECT_THAT(hactl(1, {"node", "remove", "node2"}, 3), HasSubstr("split brain"));
    EXPECT_THAT(hactl(2, {"node", "remove", "node2", "--yes"}, 3), HasSubstr("a node that stays"));
    EXPECT_THAT(hactl(3, {"node", "remove", "node2", "--yes"}),
                HasSubstr("are now: node1, node3."));
    EXPECT_THAT(hactl(2, {"status"}), HasSubstr("node2 is being removed"));
    hactl(2, {"node", "add", "node1"}, 3);  // its list of nodes is not final
    wait_well(1);
    cluster().wait("node2 stops", [&] { return cluster().master(2).has_ended(); }, kChangeEnds);
    EXPECT_FALSE(node(2).has_file(kChangedHaCf));
    nothing_moved();
    service_was_left_alone();
    // The number of the last apply names a rank that is gone.
    node(1).write_file(kChangedHaCf, node(1).read_file(kChangedHaCf) + "warntime 600ms\n");
    hactl(1, {"apply"});
    node(1).power_off();
    cluster().wait_owner(3);
}

TEST_F(NodeChange, the_owner_is_removed_after_a_planned_move) {
    run_members(3);
    EXPECT_THAT(hactl(3, {"node", "remove", "node1", "--yes"}),
                HasSubstr("web has moved to node3"));
    wait_well(2);
    cluster().wait_owner(3);
    EXPECT_THAT(node(2).read_file("/etc/ha.d/haresources"), HasSubstr("node3 web"));
    EXPECT_EQ(said_by(3, "/run/calls"), "start\n");
}

TEST_F(NodeChange, a_dead_node_is_removed_and_replaced) {
    run_members(3, "ucast eth1 10.77.1.1\nucast eth1 10.77.1.2\nucast eth1 10.77.1.3\n");
    node(3).power_off();
    cluster().wait("node3 is dead", [&] { return cluster().node_status(1, 3) == "dead"; });
    EXPECT_THAT(hactl(1, {"node", "add", "node4"}, 3),
                HasSubstr("node3 is unreachable or shutting down"));
    EXPECT_THAT(hactl(1, {"node", "remove", "node3", "--yes"}),
                HasSubstr("node3 is unreachable, and will not learn"));
    wait_well(2);
    EXPECT_THAT(said_by(2, kChangedHaCf), Not(HasSubstr("\nucast eth1 10.77.1.3")));
    node(3).boot();
    node(3).run({"sh", "-c", "rm -r /etc/ha.d/ha.cf /var/lib/ha-suite/*"});
    add_node3();
    wait_well(3);
    nothing_moved();
    service_was_left_alone();
}

TEST_F(NodeChange, a_pair_gives_its_witness_up_for_a_third_node_and_gets_it_back) {
    run_members(2);
    WitnessHost witness(lab());
    witness.add_from(hactl(1, {"witness", "add", WitnessHost::address()}));
    hactl(1, {"apply", "--restart"});
    wait_well(1);
    add_node3();
    EXPECT_THAT(said_by(1, "/run/asked"), HasSubstr("will no longer be used"));
    wait_well(2);
    const std::string keys = said_by(3, "/etc/ha.d/authkeys");
    ask_in_background("node remove node2 --rotate-key");
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    EXPECT_NE(said_by(3, "/etc/ha.d/authkeys"), keys);
    wait_well(3);
    EXPECT_THAT(said_by(3, kChangedHaCf), HasSubstr("\nwitness "));
    nothing_moved();
}

TEST_F(NodeChange, a_host_can_be_replaced_as_soon_as_its_suite_has_stopped) {
    run_members(2);
    hactl(1, {"node", "replace", "node2", "node3", "--dry-run"}, 3);
    cluster().stop(2);
    cluster().wait("node2 has left",
                   [&] { return cluster().status(1).value()["nodes"][1]["in_view"] == false; });
    hactl(1, {"node", "replace", "node2", "node3", "--dry-run"});
}

TEST_F(NodeChange, a_replaced_host_keeps_the_witness_and_does_not_take_the_service) {
    run_members(2, "ucast eth1 10.77.1.1\nucast eth1 10.77.1.2\n");
    WitnessHost witness(lab());
    witness.add_from(hactl(1, {"witness", "add", WitnessHost::address()}));
    ask_in_background(fmt::format("witness add {} --apply", WitnessHost::address()));
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    hactl(1, {"node", "replace", "node2", "--yes"}, 3);
    hactl(2, {"node", "reset", "--yes"}, 3);
    edit(1, kChangedGroups, "node1", "node2");
    hactl(1, {"apply", "--restart", kChangedGroups});
    cluster().wait_owner(2);
    const auto replace = [&](const std::string& words, const std::string& old_address) {
        hactl(3, invite_with("node replace --yes " + words));
        cluster().start(3);
        EXPECT_THAT(answer(), HasSubstr("exit 0"));
        wait_well(3);
        EXPECT_THAT(said_by(3, kChangedHaCf), HasSubstr("\nwitness "));
        EXPECT_THAT(said_by(3, kChangedHaCf), Not(HasSubstr("\nucast eth1 " + old_address + " ")));
        EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
        nothing_moved();
    };
    // node2 takes the vote with it, so node1 has to claim it.
    wait_well(1);
    cluster().stop(1);
    cluster().wait("node2 has the vote",
                   [&] { return cluster().status(2).value().at("witness").at("vote") == "node2"; });
    node(2).power_off();
    cluster().start(1);
    cluster().wait("node2 is dead", [&] { return cluster().node_status(1, 2) == "dead"; });
    hactl(1, {"lost", "node2", "--yes"});
    begin();
    hactl(1, {"node", "replace", "node2", "node3"}, 3);
    hactl(1, {"node", "replace", "node2", "node3", "--dry-run"});
    replace("node2 node3", "10.77.1.2");
    hactl(1, {"node", "replace", "node2", "node3"});
    node(3).power_off();
    node(3).boot();
    cluster().start(3);
    wait_well(3);
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    hactl(3, {"move", "web", "--back"});
    cluster().wait_owner(3);
    cluster().wait("node3 has been tried", [&] {
        const std::string path = "/var/lib/ha-suite/untried";
        return !node(3).has_file(path) || node(3).read_file(path).empty();
    });

    wait_well(1);
    node(3).power_off();
    cluster().wait_owner(1);
    begin();
    node(3).boot();
    hactl(3, {"node", "reset", "--yes"});
    EXPECT_FALSE(node(3).has_file(kChangedHaCf));
    node(3).run({"sh", "-c", "ip -4 addr flush dev eth1; ip addr add 10.77.1.33/24 dev eth1"});
    replace("node3 --rotate-key", "10.77.1.3");

    const std::string said = hactl(1, {"witness", "remove", "--apply"});
    witness.remove_from(said);
    node(1).power_off();
    cluster().wait_owner(3);
}

TEST_F(NodeChange, a_host_that_never_starts_is_given_up) {
    run_members(2);
    hactl(3, invite_node3());
    EXPECT_THAT(answer(), HasSubstr("was rolled back"));
    for (const unsigned n : {1U, 2U}) {
        wait_well(n);
        EXPECT_EQ(node(n).read_file(kChangedHaCf), cluster().config().ha_cf());
    }
    nothing_moved();
    service_was_left_alone();
    add_node3();
}

// The old record stands for a cut just before the new host could confirm the change.
TEST_F(NodeChange, a_new_host_that_missed_the_decision_stays) {
    run_members(2);
    hactl(3, invite_node3());
    ASSERT_EQ(phase_on(3), ChangePhase::kSwitched);
    const std::string record = said_by(3, kChangeFile);
    cluster().start(3);
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    for (const unsigned n : {1U, 2U, 3U})
        cluster().wait("the change has ended", [&] { return phase_on(n) == ChangePhase::kDone; });
    for (const unsigned n : {3U, 2U, 1U})
        node(n).power_off();
    node(3).boot();
    node(3).write_file(kChangeFile, record, 0600);
    cluster().boot(2);
    cluster().start(3);
    cluster().wait(
        "the two nodes serve", [&] { return node(2).holds(kVip) || node(3).holds(kVip); }, 40s);
    cluster().boot(1);
    wait_well(3);
}

TEST_F(NodeChange, a_setting_that_needs_a_restart_comes_into_effect) {
    run_members(2);
    edit(2, kChangedHaCf, "auto_failback on\n", "auto_failback on\nrtprio 5\nudpport 695\n");
    EXPECT_THAT(hactl(2, {"apply"}, 3), HasSubstr("hactl apply --restart"));
    EXPECT_THAT(hactl(2, {"apply", "--restart", "--dry-run"}),
                HasSubstr("would accept these files"));
    EXPECT_THAT(hactl(2, {"apply", "--restart", "--json"}), HasSubstr(R"("changed": true)"));
    wait_well(1);
    EXPECT_THAT(node(1).read_file(kChangedHaCf), HasSubstr("udpport 695"));
    EXPECT_THAT(hactl(1, {"apply", "--restart", "--json"}), HasSubstr(R"("changed": false)"));
    nothing_moved();
    service_was_left_alone();
}

TEST_F(NodeChange, a_port_that_a_firewall_blocks_is_taken_back) {
    run_members(2);
    node(2).block_heartbeats(Direction::kBoth, 695);
    edit(1, kChangedHaCf, "auto_failback on\n", "auto_failback on\nrtprio 5\nudpport 695\n");
    ask_in_background("apply --restart");
    cluster().wait("node2 runs with the new port", [&] {
        return said_by(2, kChangedHaCf).contains("695") && cluster().status(2).has_value();
    });
    // An edit in the middle stays a draft, also on the way back.
    edit(2, "/etc/ha.d/haresources", "counted\n", "counted\nnode2 10.77.0.101/24/eth0\n");
    const CommandResult reload = cluster().hactl(2, {"reload"});
    EXPECT_THAT(reload.out + reload.err, HasSubstr("reload when it has finished"));
    EXPECT_THAT(answer(), HasSubstr("was rolled back"));
    wait_well(2);
    EXPECT_FALSE(node(2).holds("10.77.0.101"));
    EXPECT_THAT(node(2).read_file("/etc/ha.d/haresources"), HasSubstr("10.77.0.101"));
    EXPECT_EQ(node(1).read_file(kChangedHaCf), cluster().config().ha_cf());
    EXPECT_THAT(node(1).read_file("/etc/ha.d/ha.cf.not-applied"), HasSubstr("udpport 695"));
    nothing_moved();
    service_was_left_alone();
}

TEST_F(NodeChange, a_disk_that_fills_during_a_change_lets_the_node_go_back) {
    run_members(2);
    const auto shell = [&](const char* line) { return node(2).run({"sh", "-ec", line}).exit_code; };
    EXPECT_EQ(cluster().stop(2), 0);
    ASSERT_EQ(shell("cp -a /var/lib/ha-suite /run/state; mount -t tmpfs -o size=2m tmpfs "
                    "/var/lib/ha-suite; cp -a /run/state/. /var/lib/ha-suite"),
              0);
    cluster().start(2);
    wait_well(2);
    node(2).block_heartbeats(Direction::kBoth, 695);
    edit(1, kChangedHaCf, "bcast", "udpport 695\nbcast");
    ask_in_background("apply --restart");
    cluster().wait("node2 runs with the new port", [&] {
        return said_by(2, kChangedHaCf).contains("695") && cluster().status(2).has_value();
    });
    // Like a busy neighbour, this takes any room that becomes free.
    node(2).spawn({"sh", "-c",
                   "until [ -e /run/enough ]; do cat /dev/zero >>/var/lib/ha-suite/junk 2>&-; "
                   "sleep 0.05; done; rm /var/lib/ha-suite/junk"},
                  "filler");
    EXPECT_THAT(answer(), Not(HasSubstr("exit 0")));
    cluster().wait(
        "node2 has gone back",
        [&] {
            return said_by(2, kChangedHaCf) == cluster().config().ha_cf() &&
                   cluster().status(2).has_value();
        },
        kChangeEnds);
    node(2).write_file("/run/enough", "");
    wait_well(2);
    service_was_left_alone();
}

TEST_F(NodeChange, a_named_group_changes_its_mask_and_its_address) {
    run_members(2);
    const std::string path = "/etc/ha.d/haresources";
    const auto addresses = [&] { return node(1).run({"ip", "-o", "address"}).out; };
    edit(2, path, "100/24/eth0", "100/25/eth0");
    hactl(2, {"apply"});
    wait_well(1);
    EXPECT_THAT(addresses(), HasSubstr("10.77.0.100/25"));
    EXPECT_THAT(addresses(), Not(HasSubstr("10.77.0.100/24")));
    edit(1, path, "10.77.0.100/25/eth0", "10.77.1.100/24/eth1");
    hactl(1, {"apply"});
    wait_well(2);
    EXPECT_THAT(addresses(), HasSubstr("10.77.1.100/24"));
    EXPECT_THAT(addresses(), Not(HasSubstr("10.77.0.100")));
    service_was_left_alone();
    hactl(1, {"move", "web", "node2"});
    cluster().wait_owner(2, "10.77.1.100");
}

TEST_F(NodeChange, a_node_that_is_restored_from_before_a_change_catches_up) {
    run_members(2);
    const std::string path = "/etc/ha.d/haresources";
    const auto on_node2 = [&](const std::string& command) {
        EXPECT_EQ(node(2).run({"sh", "-ec", command}).exit_code, 0) << command;
    };
    hactl(1, {"apply"});
    on_node2("cp -a /var/lib/ha-suite/files /etc/ha.d/haresources /run/");
    edit(1, path, "100/24", "100/25");
    on_node2("mount --bind /run/haresources " + path);
    EXPECT_THAT(hactl(1, {"apply"}, 6), HasSubstr(path));
    EXPECT_EQ(phase_on(1), ChangePhase::kUnknown);
    on_node2("umount " + path);
    hactl(1, {"apply"});
    wait_well(2);
    cluster().stop(2);
    on_node2(
        "cd /var/lib/ha-suite; rm change file-history; cp -a /run/files .; "
        "cp -a /run/haresources /etc/ha.d/");
    cluster().start(2);
    cluster().wait("node2 has the new file", [&] { return said_by(2, path).contains("100/25"); });
    wait_well(2);
    wait_well(1);
    service_was_left_alone();
}

TEST_F(NodeChange, a_wrong_new_address_is_refused) {
    run_members(2);
    node(2).network().ip("link add v0 up type veth peer name v1\n");
    for (const auto& [addresses, why] :
         {std::pair{"10.77.0.1/24/eth0", "is already in use on"},
          {"10.77.0.2/24/eth0", "node2's own address"},
          {"10.77.0.100/24/eth0 10.77.0.254/24", "is already in use on"},
          {"10.77.0.100/24/v0", "no interface v0"}}) {
        node(2).write_file("/etc/ha.d/haresources",
                           fmt::format("node1 web = {} counted\n", addresses));
        EXPECT_THAT(hactl(2, {"apply"}, 6), HasSubstr(why));
    }
    nothing_moved();
    service_was_left_alone();
}

TEST_F(NodeChange, a_new_group_cannot_take_the_address_of_a_host) {
    run_members(2);
    const std::string before = node(2).read_file("/etc/ha.d/haresources");
    for (const auto& [address, why] : {std::pair{"10.77.0.1/24", "is already in use on"},
                                       {"10.77.0.2/24", "node2's own address"},
                                       {"10.77.0.2/24/eth0", "node2's own address"},
                                       {"10.77.0.254/24/eth0", "is already in use on"},
                                       {"192.168.9.9", "is not in any network of node2"}}) {
        node(2).write_file("/etc/ha.d/haresources",
                           fmt::format("{}node1 other = {}\n", before, address));
        EXPECT_THAT(hactl(2, {"apply"}, 6), HasSubstr(why));
    }
    node(2).write_file("/etc/ha.d/haresources", before + "node1 other = 10.77.0.101/24/later0\n");
    hactl(2, {"apply", "--dry-run"});
    nothing_moved();
}

TEST_F(NodeChange, an_owner_that_cannot_add_the_new_address_stops_the_whole_group) {
    run_members(2);
    node(1).network().ip("link add v0 type veth peer name v1\n");
    node(2).network().ip("link add v0 up type veth peer name v1\nlink set v1 up\n");
    edit(2, "/etc/ha.d/haresources", "eth0", "v0");
    hactl(2, {"apply"});
    cluster().wait("node2 runs the service", [&] { return node(2).has_file("/run/counted"); });
    EXPECT_EQ(said_by(1, "/run/calls"), "start\nstop\n");
}

TEST_F(NodeChange, a_restart_takes_no_draft_along) {
    run_members(2);
    const std::string path = "/etc/ha.d/haresources";
    edit(1, kChangedHaCf, "auto_failback on\n", "auto_failback on\nrtprio 5\n");
    edit(2, path, "counted", "counted\nnod oops");
    hactl(1, {"apply", "--restart", "ha.cf"});
    EXPECT_THAT(node(2).read_file(kChangedHaCf), HasSubstr("rtprio 5"));
    ASSERT_THAT(node(2).read_file(path), HasSubstr("nod oops"));
    edit(2, path, "\nnod oops", "");
    wait_well(2);
    nothing_moved();
    service_was_left_alone();
}

TEST_F(NodeChange, a_join_keeps_a_pin_and_what_was_applied_meanwhile) {
    run_members(2);
    hactl(1, {"move", "web", "node2"});
    const Argv words = invite_node3();
    begin();
    edit(2, kChangedHaCf, "deadtime 1s", "deadtime 2s");
    hactl(2, {"apply"});
    hactl(3, words);
    cluster().start(3);
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    wait_well(3);
    EXPECT_THAT(node(2).read_file(kChangedHaCf), HasSubstr("deadtime 2s"));
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    nothing_moved();
}

TEST_F(NodeChange, a_host_that_joins_after_a_rotation_gets_the_new_key) {
    run_members(2);
    const Argv words = invite_node3();
    hactl(2, {"key", "rotate"});
    hactl(3, words);
    cluster().start(3);
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    wait_well(3);
}

// Without systemd, hb-master restarts by exec and keeps the children that it has adopted.
TEST_F(NodeChange, an_unfinished_call_of_the_same_process_does_not_block_the_start) {
    run_members(2);
    ASSERT_EQ(cluster().stop(2), 0);
    node(2).spawn({"sh", "-c", R"sh(
        setsid sleep 600 &
        until pgrep -g $!; do :; done
        echo "$! $(cut -d ' ' -f 22 /proc/$!/stat)" >/run/ha-suite/calls
        exec /media/libexec/hb-master --libexec-dir /media/libexec --log stderr)sh"},
                  "hb-master");
    cluster().wait_log(2, "killing a resource operation that is left over");
    wait_well(2);
}

TEST_F(NodeChange, a_damaged_record_is_named_and_prevents_a_start) {
    run_members(2);
    node(2).write_file(kChangeFile, "ha-suite change 1\nswitch");
    node(2).run({"touch", kChangedHaCf});  // otherwise the next look comes in minutes
    cluster().wait("node1 names the record",
                   [&] { return hactl(1, {"status", "--json"}).contains("change-unreadable"); });
    cluster().stop(2);
    cluster().start(2);
    says(2, "a cluster-wide configuration change may be unfinished");
    cluster().wait("node2 gives up", [&] { return cluster().master(2).exit_code() == 6; });
    node(2).remove_file(kChangeFile);
    cluster().start(2);
    wait_well(2);
    service_was_left_alone();
}

TEST_F(NodeChange, commands_for_scripts_print_json) {
    run_members(2);
    const auto json_of = [&](Argv words) {
        words.emplace_back("--json");
        return nlohmann::json::parse(cluster().hactl(1, words).out);
    };
    EXPECT_EQ(json_of({"check"}).at("ok"), true);
    EXPECT_EQ(json_of({"diff"}).at("same"), true);
    EXPECT_EQ(json_of({"health"}).at("nodes").size(), 2U);
    EXPECT_EQ(json_of({"health", "test"}).at("ok"), true);
    EXPECT_EQ(json_of({"net", "--seconds", "1"}).at("links").at(0).at("interface"), "eth1");
    EXPECT_EQ(json_of({"explain", "deadtime"}).at("directives").at(0).at("name"), "deadtime");
    EXPECT_EQ(json_of({"node", "remove", "node1"}).at("ok"), false);
    const auto files = [&] { return node(1).run({"grep", "-r", "", "/etc/ha.d"}).out; };
    const std::string before = files();
    EXPECT_EQ(json_of({"node", "add", "node3", "--dry-run"}).at("changed"), false);
    EXPECT_EQ(json_of({"loglevel", "1", "--dry-run"}).at("level"), 0);
    for (Argv words :
         {Argv{"key", "rotate"}, Argv{"keygen", "--output", "/etc/ha.d/new"},
          Argv{"witness", "add", "10.77.0.9"}, Argv{"apply", "--cancel"}, Argv{"init"}}) {
        words.emplace_back("--dry-run");
        hactl(1, words);
    }
    hactl(1, {"keygen", "--output", kChangedHaCf, "--dry-run"}, 3);
    hactl(1, {"apply", "/run/ha.cf"}, 2);
    EXPECT_EQ(files(), before);
    EXPECT_EQ(json_of({"loglevel", "1"}).at("level"), 1);
    EXPECT_EQ(json_of({"move", "web", "node2"}).at("changed"), true);
    EXPECT_EQ(json_of({"move", "web", "node2"}).at("changed"), false);
    node(1).write_file("/run/new", cluster().config().ha_cf() + "health mail tcp 127.0.0.1:25\n");
    EXPECT_EQ(json_of({"check", "--as", "ha.cf", "/run/new"}).at("ok"), false);
    EXPECT_EQ(json_of({"check", "--alone", "--as", "ha.cf", "/run/new"}).at("ok"), true);
    edit(1, kChangedHaCf, "deadtime", "deadtimer");
    EXPECT_EQ(json_of({"check"}).at("ok"), false);
    EXPECT_EQ(json_of({"diff"}).at("differences").at(0).at("file"), "ha.cf");
}

struct Casualty {
    unsigned node;
    ChangePhase after;
    bool returns_late;  // when the others have given up waiting for it
};

class NodeChangeDeath : public NodeChange, public testing::WithParamInterface<Casualty> {};

TEST_P(NodeChangeDeath, leaves_the_old_or_the_new_cluster) {
    const auto [victim, after, returns_late] = GetParam();
    run_members(2);
    const Argv words = invite_node3();
    node(3).spawn({"sh", "-c", "/media/bin/hactl " + join(words) + " && touch /run/joined"},
                  "hactl");
    bool has_started = false;
    const auto start_joiner = [&] {
        if (!has_started && node(3).has_file("/run/joined")) {
            cluster().start(3);
            has_started = true;
        }
    };
    // The phases follow each other within milliseconds, so this does not sleep.
    for (const LabTime until = LabClock::now() + kChangeEnds;
         phase_on(victim) < after && LabClock::now() < until;)
        start_joiner();
    node(victim).power_off();
    const unsigned survivor = victim == 1 ? 2 : 1;
    const LabTime given_up = LabClock::now() + config::change_patience(1s) * 2;
    cluster().wait(
        "the others go on",
        [&] {
            if (victim != 3) start_joiner();
            return !returns_late || LabClock::now() > given_up ||
                   (phase_on(survivor) >= ChangePhase::kDone && !is_open(phase_on(survivor)));
        },
        kChangeEnds);
    cluster().boot(victim);
    cluster().wait(
        "both nodes have ended the change alike",
        [&] {
            if (victim != 3) start_joiner();
            return !is_open(phase_on(1)) && !is_open(phase_on(2)) && nodes_known_to(1) > 0 &&
                   nodes_known_to(1) == nodes_known_to(2);
        },
        kChangeEnds);
    wait_well(1);
    wait_well(2);
    EXPECT_EQ(node(1).read_file(kChangedHaCf), node(2).read_file(kChangedHaCf));
    if (victim != 1) service_was_left_alone();
}

std::vector<Casualty> all_casualties() {
    using enum ChangePhase;
    std::vector<Casualty> all;
    for (const unsigned node : {1U, 2U, 3U})
        for (const ChangePhase after : {kPrepared, kSwitched, kArrived, kFinishing})
            for (const bool returns_late : {false, true})
                if (node != 3 || after != kPrepared) all.push_back({node, after, returns_late});
    return all;
}

INSTANTIATE_TEST_SUITE_P(Each, NodeChangeDeath, testing::ValuesIn(all_casualties()));

}  // namespace
}  // namespace hb::lab
