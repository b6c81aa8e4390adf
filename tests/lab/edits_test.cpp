// Edits of the configuration: every command judges them alike, any valid one takes one apply, and
// one that was never applied is shown and can be repaired.
#include "tests/lab/node_change.hpp"

namespace hb::lab {
namespace {

class Edits : public NodeChange {
  protected:
    // Runs hactl on a terminal of node1, at which someone types `answer`.
    CommandResult on_terminal(const std::string& words, const std::string& answer) {
        return node(1).run(
            {"sh", "-c",
             fmt::format(
                 "echo {} | VISUAL=/run/editor script -fqec '/media/bin/hactl {}' /run/screen",
                 answer, words)},
            kChangeEnds);
    }
    void editor_does(const std::string& commands) {
        node(1).write_file("/run/editor", "#!/bin/sh\n" + commands + "\n", 0755);
    }
    void wait_unapplied(unsigned n, bool is_shown) {
        cluster().wait("the peer tells whether there is an edit", [&] {
            const auto status = cluster().status(3 - n);
            return status && status->at("nodes").at(n - 1).at("unapplied_edit") == is_shown;
        });
    }
};

TEST_F(Edits, every_command_refuses_the_same_bad_files) {
    run_members(2);
    struct Bad {
        const char* path;
        const char* from;
        const char* to;
        const char* named;
    };
    for (const Bad& bad :
         {Bad{kChangedGroups, "counted", "counted\nnode2 10.77.0.1/24/eth0", "10.77.0.1"},
          {kChangedGroups, "counted", "counted 10.77.0.255", "10.77.0.255"},
          {kChangedGroups, "counted", "counted uncounted", "uncounted"},
          {kChangedGroups, "100/24/eth0", "100/24/eth7", "eth7"},
          {kChangedGroups, "node1", "nodd1", "nodd1"},
          {kChangedHaCf, "bcast eth1", "bcast eth8", "ha.cf:6:"},
          {kChangedHaCf, "deadtime", "deadtimer", "deadtimer"}}) {
        SCOPED_TRACE(bad.to);
        const std::string good = said_by(1, bad.path);
        edit(1, bad.path, bad.from, bad.to);
        for (const Argv& command : {Argv{"check"},
                                    {"reload"},
                                    {"apply"},
                                    {"apply", "--force", "--restart"},
                                    {"init", "--no-start"},
                                    {"node", "add", "node3", "--dry-run"}}) {
            const CommandResult result = cluster().hactl(1, command);
            EXPECT_NE(result.exit_code, 0) << join(command);
            EXPECT_THAT(result.out + result.err, HasSubstr(bad.named)) << join(command);
        }
        cluster().wait("the peer names the files", [&] {
            return has_problem(2, "files-broken") || has_problem(2, "files-refused");
        });
        node(1).write_file(bad.path, good);
        wait_well(2);
    }
    nothing_moved();
    service_was_left_alone();
}

TEST_F(Edits, check_warns_of_an_address_that_only_a_forced_apply_takes) {
    run_members(2);
    append(1, kChangedGroups, "node2 192.168.9.9\n");
    EXPECT_THAT(hactl(1, {"check"}), HasSubstr("192.168.9.9"));
    EXPECT_THAT(hactl(1, {"apply"}, 6), HasSubstr("192.168.9.9"));
    hactl(1, {"apply", "--force", "--dry-run"});
}

TEST_F(Edits, a_reload_gives_a_running_group_no_address_of_another_host) {
    run_members(2);
    edit(1, kChangedGroups, "counted", "counted 10.77.0.254/24/eth0");
    EXPECT_THAT(hactl(1, {"reload", "--dry-run"}, 6), HasSubstr("10.77.0.254"));
    EXPECT_THAT(hactl(1, {"reload"}, 6), HasSubstr("10.77.0.254"));
    EXPECT_FALSE(node(1).holds("10.77.0.254"));
}

TEST_F(Edits, a_service_that_is_added_starts_at_boot_on_no_node) {
    run_members(2);
    const std::string link = "/etc/systemd/system/multi-user.target.wants/added.service";
    const auto enable = [&](unsigned n) {
        node(n).run({"sh", "-ec",
                     "mkdir -p /run/systemd/system /etc/init.d ${0%/*}; "
                     "echo [Unit] >/etc/systemd/system/added.service; ln -s ../added.service $0; "
                     "sed s/counted/added/g /etc/ha.d/resource.d/counted >/etc/init.d/added; "
                     "chmod +x /etc/init.d/added",
                     link});
        EXPECT_TRUE(node(n).has_file(link));
    };
    enable(1);
    enable(2);
    edit(1, kChangedGroups, "counted", "counted added");
    hactl(1, {"apply", "--dry-run"});
    EXPECT_TRUE(node(1).has_file(link) && node(2).has_file(link));
    hactl(1, {"apply"});
    EXPECT_FALSE(node(1).has_file(link) || node(2).has_file(link));
    enable(2);
    restart(2);
    cluster().wait("a start disables it too", [&] { return !node(2).has_file(link); });
}

TEST_F(Edits, a_start_leaves_the_address_of_the_host_alone) {
    run_members(2);
    node(2).network().ip("address add 192.168.9.2/24 dev eth0\n");
    append(2, kChangedGroups, "node1 10.77.0.2/24/eth0\n");
    for (const bool boots : {false, false, true}) {
        if (boots) node(2).power_off();
        boots ? cluster().boot(2) : restart(2);
        wait_problem(2, "files-refused");
        EXPECT_TRUE(node(2).holds("10.77.0.2"));
    }
    node(1).power_off();
    cluster().wait_owner(2);
}

TEST_F(Edits, one_that_is_not_applied_is_shown) {
    run_members(2);
    edit(2, kChangedGroups, "0.100", "0.101");
    wait_unapplied(2, true);
    hactl(1, {"status", "--check"});
    edit(2, kChangedGroups, "0.101", "0.100");
    wait_unapplied(2, false);
    append(2, kChangedHaCf, "warntime 700ms\n");
    wait_unapplied(2, true);
    hactl(2, {"apply"});
    wait_unapplied(2, false);
}

TEST_F(Edits, a_forced_apply_repairs_a_node_that_serves_another_address) {
    run_members(2);
    edit(2, kChangedGroups, "0.100", "0.101");
    restart(2);
    node(1).power_off();
    cluster().wait_owner(2, "10.77.0.101");
    cluster().boot(1);
    wait_problem(1, "files-differ");
    EXPECT_THAT(hactl(1, {"apply"}, 6), HasSubstr("--force"));
    EXPECT_TRUE(node(2).holds("10.77.0.101"));
    hactl(1, {"apply", "--force"});
    cluster().wait_owner(1);
    wait_well(2);
    EXPECT_FALSE(node(2).holds("10.77.0.101"));
    EXPECT_FALSE(node(2).has_file("/run/counted"));
}

TEST_F(Edits, an_apply_spreads_what_one_node_has_started_with) {
    run_members(2);
    edit(2, kChangedGroups, "0.100", "0.101");
    restart(2);
    wait_problem(2, "files-differ");
    hactl(2, {"apply"});
    cluster().wait_owner(1, "10.77.0.101");
    wait_well(1);
    EXPECT_FALSE(node(1).holds(kVip));
}

TEST_F(Edits, no_node_restarts_for_a_repair_that_leaves_the_difference) {
    run_members(2);
    append(2, kChangedHaCf, "rtprio 5\n");
    append(2, kChangedGroups, "node2 10.77.0.101/24/eth0\n");
    restart(2);
    wait_problem(2, "files-differ");
    cluster().wait("node2 is a member", [&] {
        return cluster().status(2).value().at("view").at("members").size() == 2;
    });
    EXPECT_NE(cluster().hactl(2, {"apply", "ha.cf", "--restart"}).exit_code, 0);
    service_was_left_alone();
    hactl(2, {"apply"});
    cluster().wait_owner(2, "10.77.0.101");
    wait_well(1);
    EXPECT_THAT(said_by(1, kChangedHaCf), HasSubstr("rtprio 5"));
}

TEST_F(Edits, a_resource_stops_before_it_starts_in_another_group) {
    run_members(2);
    edit(1, kChangedGroups, "counted", "10.77.0.101/24/eth0 counted");
    hactl(1, {"apply"});
    cluster().wait_owner(1, "10.77.0.101");
    wait_well(1);
    edit(2, kChangedGroups, " 10.77.0.101", "\nnode2 other = 10.77.0.102/24/eth0 10.77.0.101");
    hactl(2, {"apply"});
    cluster().wait_owner(2, "10.77.0.101");
    wait_well(1);
    EXPECT_TRUE(lab().addresses().overlaps("10.77.0.101").empty());
    EXPECT_EQ(said_by(1, "/run/calls"), "start\nstop\n");

    append(1, kChangedHaCf, "rtprio 5\n");
    node(1).write_file(kChangedGroups, "node1 web = 10.77.0.100/24/eth0\n");
    hactl(1, {"apply", "--restart"});
    wait_well(2);
    EXPECT_FALSE(node(2).holds("10.77.0.102"));
    EXPECT_EQ(said_by(2, "/run/calls"), "start\nstop\n");
    nothing_moved();
}

TEST_F(Edits, a_new_file_system_is_not_mounted_under_a_running_service) {
    run_members(2);
    cluster().write_script("/etc/ha.d/resource.d/counted", R"sh(#!/bin/sh
case $1 in
  start|stop) [ "$1" = "$([ -e /run/counted ] && echo stop || echo start)" ] || exit 0
              echo $1 $(grep -o '/run/disk.' /proc/mounts) >>/run/calls
              if [ $1 = start ]; then touch /run/counted; else rm /run/counted; fi ;;
  status) [ -e /run/counted ] && echo running || echo stopped ;;
esac
)sh");
    const auto change = [&](const std::string& from, const std::string& to,
                            const std::string& calls) {
        node(1).write_file("/run/calls", "");
        edit(1, kChangedGroups, from, to);
        hactl(1, {"apply"});
        cluster().wait(calls, [&] { return said_by(1, "/run/calls") == calls; });
        wait_well(1);
        EXPECT_EQ(said_by(1, "/run/calls"), calls);
    };
    const std::string disk = "Filesystem::tmpfs::/run/disk1::tmpfs ";
    change("counted", disk + "counted", "stop\nstart /run/disk1\n");
    change(disk, "", "stop /run/disk1\nstart\n");
    change("= ", "= " + disk, "stop\nstart /run/disk1\n");
    EXPECT_EQ(said_by(2, "/run/calls"), "");
    nothing_moved();
}

TEST_F(Edits, a_node_that_starts_with_a_moved_resource_does_not_run_it_twice) {
    run_members(2);
    edit(1, kChangedGroups, " counted", "\nnode2 10.77.0.101/24/eth0 counted");
    hactl(1, {"apply"});
    wait_well(1);
    node(1).remove_file("/run/calls");
    edit(1, kChangedGroups, " counted", "");
    edit(1, kChangedGroups, "eth0", "eth0 counted");
    restart(1);
    wait_problem(1, "files-differ");
    EXPECT_TRUE(stays([&] { return !node(1).has_file("/run/calls"); }));
    cluster().wait_owner(2);
    hactl(2, {"apply", "--force"});
    cluster().wait_owner(1);
    wait_well(1);
    EXPECT_EQ(said_by(1, "/run/calls") + said_by(2, "/run/calls"), "start\n");
}

TEST_F(Edits, a_rollback_starts_again_what_the_change_has_stopped) {
    run_members(2);
    node(2).block_heartbeats(Direction::kBoth, 695);
    edit(1, kChangedHaCf, "bcast", "udpport 695\nbcast");
    node(1).write_file(kChangedGroups, "node1 10.77.0.101/24/eth0\n");
    ask_in_background("apply --restart");
    EXPECT_THAT(answer(), Not(HasSubstr("exit 0")));
    cluster().wait_owner(1);
    wait_well(1);
    EXPECT_EQ(said_by(1, "/run/calls"), "start\nstop\nstart\n");
}

TEST_F(Edits, on_a_terminal_apply_asks_before_it_stops_a_group) {
    run_members(2);
    edit(1, kChangedGroups, " counted", "");
    EXPECT_EQ(on_terminal("apply", "no").exit_code, 3);
    node(1).write_file(kChangedGroups, "node1 10.77.0.101/24/eth0\n");
    EXPECT_EQ(on_terminal("apply", "no").exit_code, 3);
    const std::string after_another_edit =
        "$(until grep -qs yes /run/screen; do sleep 0.1; done; echo >>/etc/ha.d/ha.cf; echo yes)";
    node(1).remove_file("/run/screen");
    EXPECT_EQ(on_terminal("apply", after_another_edit).exit_code, 3);
    service_was_left_alone();
    EXPECT_EQ(on_terminal("apply", "y").exit_code, 0);
    cluster().wait_owner(1, "10.77.0.101");
    append(1, kChangedHaCf, "warntime 700ms\n");
    EXPECT_EQ(on_terminal("apply", "no").exit_code, 0);
}

TEST_F(Edits, hactl_edit_writes_no_live_file_until_all_nodes_accept) {
    run_members(2);
    const std::string before = said_by(1, kChangedGroups);
    for (const auto& [commands, code] : {std::pair{"true", 0},
                                         {"echo node1 unknown >>$1", 6},
                                         {"echo node1 10.77.0.2/24 >>$1", 6},
                                         {": >$1; false", 3},
                                         {"echo node2 10.77.0.101/24 >>$1", 3}}) {
        editor_does(commands);
        const CommandResult result = on_terminal("edit", "no");
        EXPECT_EQ(result.exit_code, code) << commands << ": " << result.out;
        EXPECT_EQ(said_by(1, kChangedGroups) + said_by(2, kChangedGroups), before + before);
    }
    EXPECT_THAT(node(1).run({"sh", "-c", "cat /etc/ha.d/*.draft-*"}).out,
                testing::AllOf(HasSubstr("unknown"), HasSubstr("10.77.0.101")));
    EXPECT_THAT(on_terminal("edit", "yes").out, HasSubstr("10.77.0.101"));
    cluster().wait_owner(2, "10.77.0.101");
    editor_does("kill -INT $PPID; echo rtprio 5 >>$1");
    EXPECT_EQ(on_terminal("edit ha.cf", "yes").exit_code, 0);
    for (const unsigned n : {1U, 2U})
        EXPECT_THAT(said_by(n, kChangedHaCf), HasSubstr("rtprio 5"));
    wait_well(1);
    service_was_left_alone();
}

TEST_F(Edits, a_check_restarts_nothing_until_it_has_passed_on_some_node) {
    run_members(2);
    append(1, kChangedHaCf, "health web on=owner interval=200ms fall=1 file /run/answers\n");
    hactl(1, {"apply"});
    wait_problem(2, "health-never-passed");
    append(1, kChangedHaCf, "rtprio 5\n");
    hactl(1, {"apply", "--restart"});
    wait_problem(1, "health-never-passed");
    EXPECT_TRUE(stays([&] { return said_by(1, "/run/calls") == "start\n"; }));
    node(1).write_file("/run/answers", "");
    wait_well(2);
    restart(2);
    node(1).power_off();
    cluster().wait("node2 restarts the service",
                   [&] { return said_by(2, "/run/calls").contains("stop\nstart"); });
}

}  // namespace
}  // namespace hb::lab
