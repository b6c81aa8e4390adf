// The files of a group: compared, tested and copied by the real programs.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class FilesOfGroup : public ClusterTest {
  protected:
    static constexpr const char* kSite = "/etc/web/site";

    // The service notes in /run/loaded what it has read. The word "broken" fails the test
    // everywhere, and so does the name of a node on that node.
    void prepare_web(const std::string& options = "", ClusterConfig config = {},
                     const char* auto_failback = "off") {
        config.auto_failback = auto_failback;
        config.groups = {{.resources = "web = 10.77.0.100/24/eth0 web"}};
        config.more.push_back(
            "files web /etc/web /etc/certs except=local test='! grep -x -e broken -e $(uname -n) "
            "/etc/web/site' reload='test ! -e /run/no-reload && cp /etc/web/site /run/loaded' " +
            options);
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/web", R"(#!/bin/sh
case $1 in
start) cp /etc/web/site /run/loaded ;;
stop) rm -f /run/loaded ;;
status) test -e /run/loaded && echo running || echo stopped ;;
esac
)");
        for (unsigned n = 1; n <= config.nodes; ++n)
            sh(n, fmt::format("mkdir /etc/web; cd /etc/web; echo one >site; echo {} >local", n));
    }
    void run_web(const std::string& options = "", ClusterConfig config = {},
                 const char* auto_failback = "off") {
        prepare_web(options, std::move(config), auto_failback);
        start_cluster();
        wait_agreed();
    }
    std::string sh(unsigned n, const std::string& commands) {
        const CommandResult result = node(n).run({"sh", "-ec", commands});
        EXPECT_EQ(result.exit_code, 0) << commands << ": " << result.out << result.err;
        return result.out;
    }
    void wait_agreed() {
        for (unsigned n = 1; n <= lab().size(); ++n)
            cluster().wait("the node has a record", [&] {
                return node(n)
                           .run({"sh", "-c", "ls /var/lib/ha-suite/group-files/*/record"})
                           .exit_code == 0;
            });
        wait_well();
    }
    void wait_well() {
        cluster().wait("all is well",
                       [&] { return cluster().hactl(1, {"status"}).out.starts_with("All well"); });
    }
    void wait_file(unsigned n, const std::string& path, const std::string& text) {
        cluster().wait(path + " is " + text,
                       [&] { return node(n).has_file(path) && node(n).read_file(path) == text; });
    }
    std::string listing(unsigned n) {
        return sh(n,
                  "find /etc/web /etc/certs ! -name local -printf '%p %y %m %u:%g %l\\n' | sort; "
                  "cat /etc/certs/live/*");
    }
};

TEST_F(FilesOfGroup, a_certificate_reaches_the_standby_with_its_links_modes_and_owners) {
    run_web();
    sh(1, R"(echo two >/etc/web/site; mkdir -p /etc/certs/live /etc/certs/archive; cd /etc/certs
        echo secret-1 >archive/key1; chgrp daemon archive/key1; chmod 640 archive/key1
        chmod 700 archive; ln -s ../archive/key1 live/key)");
    cluster().wait("the status names a file", [&] {
        return cluster().hactl(2, {"status"}).out.contains("/etc/certs/archive/key1");
    });
    hactl(1, {"apply", "--dry-run"});
    wait_file(2, kSite, "one\n");
    EXPECT_EQ(node(1).read_file("/run/loaded"), "one\n");
    hactl(1, {"apply"});
    EXPECT_EQ(listing(2), listing(1));
    EXPECT_EQ(node(1).read_file("/run/loaded"), "two\n");
    EXPECT_EQ(sh(2, "cat /etc/web/local /var/lib/ha-suite/replaced-files/*/etc/web/site"),
              "2\none\n");
    hactl(1, {"diff"});

    sh(1, "echo three >/etc/web/site; echo secret-2 >/etc/certs/archive/key1");
    cluster().wait("hactl diff sees it",
                   [&] { return cluster().hactl(2, {"diff"}).exit_code == 7; });
    const std::string shown = hactl(2, {"diff"}, 7);
    EXPECT_THAT(shown, HasSubstr("+three"));
    EXPECT_THAT(shown, HasSubstr("/etc/certs/archive/key1"));
    EXPECT_THAT(shown, Not(HasSubstr("secret-")));
    EXPECT_NE(node(1)
                  .run({"setpriv", "--reuid=hacluster", "--regid=haclient", "--clear-groups",
                        "/media/bin/hactl", "apply", "--files", "web"})
                  .exit_code,
              0);
    hactl(1, {"apply", "--files", "web"});
    nothing_moved();
    node(1).power_off();
    wait_file(2, "/run/loaded", "three\n");
    EXPECT_EQ(node(2).read_file("/etc/certs/live/key"), "secret-2\n");
}

TEST_F(FilesOfGroup, a_failing_test_or_reload_gives_the_receivers_their_old_files_back) {
    run_web("", {.nodes = 3, .keepalive = "200ms"});
    for (const char* text : {"broken", "node3"}) {
        sh(1, fmt::format("echo {} >/etc/web/site; touch /etc/web/new", text));
        EXPECT_NE(cluster().hactl(1, {"apply"}).exit_code, 0);
        for (const unsigned n : {2U, 3U}) {
            wait_file(n, kSite, "one\n");
            cluster().wait("the new file is gone",
                           [&] { return !node(n).has_file("/etc/web/new"); });
        }
        EXPECT_EQ(node(1).read_file("/run/loaded"), "one\n");
    }
    // A renewed certificate does not wait for a standby.
    const Argv apply{"apply", "--files", "web", "--json"};
    EXPECT_EQ(nlohmann::json::parse(cluster().hactl(1, apply).out).at("changed"), true);
    EXPECT_EQ(node(1).read_file("/run/loaded"), "node3\n");
    EXPECT_THAT(hactl(1, {"apply", "--files", "web"}, 6), HasSubstr("half done"));
    sh(1, "echo broken >/etc/web/site");
    EXPECT_THAT(hactl(1, {"apply", "--files", "web"}, 3), Not(HasSubstr("half done")));

    sh(1, "echo two >/etc/web/site; touch /run/no-reload");
    EXPECT_NE(cluster().hactl(1, {"apply"}).exit_code, 0);
    wait_file(2, kSite, "one\n");
    sh(1, "rm /run/no-reload");
    hactl(1, {"apply"});
    // An edit on a standby reaches the owner, which reloads.
    sh(3, "echo three >/etc/web/site");
    hactl(3, {"apply"});
    EXPECT_EQ(node(1).read_file("/run/loaded"), "three\n");
    wait_well();
    nothing_moved();
}

TEST_F(FilesOfGroup, a_failing_test_refuses_a_planned_move_but_stops_nothing) {
    run_web();
    for (const unsigned n : {2U, 1U}) {
        sh(n, "echo broken >/etc/web/site");
        says(n, "fail their test");
        wait_problem(1, "group-files-test-fails");
        hactl(1, {"move", "web", "node2"}, 3);
        hactl(1, {"standby"}, 3);
    }
    nothing_moved();
    sh(2, "echo one >/etc/web/site");
    cluster().wait("the move is accepted",
                   [&] { return cluster().hactl(1, {"move", "web", "node2"}).exit_code == 0; });
}

TEST_F(FilesOfGroup, no_group_fails_back_to_a_node_before_its_test_has_passed) {
    ClusterConfig config;
    config.more = {"files web /etc/slow test='while [ -e /etc/wait ]; do sleep 0.1; done'"};
    run_web("", config, "on");
    sh(1, "touch /etc/wait; echo broken >/etc/web/site");
    node(1).power_off();
    cluster().wait_owner(2);
    begin();
    cluster().boot(1);
    cluster().wait_all_active();
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }, 1s));
    sh(1, "rm /etc/wait");
    wait_problem(2, "group-files-test-fails");
    nothing_moved();
    sh(1, "echo one >/etc/web/site");
    cluster().wait_owner(1);
}

TEST_F(FilesOfGroup, backups_stay_on_their_host_and_a_path_that_no_node_has_is_named) {
    run_web();
    sh(2, "cd /etc/web; mkdir .git; touch .git/index site~ 0001_key-certbot.pem");
    sh(1, "cd /etc/web; echo two >site; touch site.81.2027-01-01@10:00:00~");
    EXPECT_THAT(hactl(1, {"apply", "--files", "web", "--json"}), HasSubstr(R"("changed": true)"));
    EXPECT_THAT(hactl(1, {"apply", "--files", "web", "--json"}), HasSubstr(R"("changed": false)"));
    EXPECT_EQ(sh(2, "cd /etc/web; cat site; echo .git/* 0* *~"),
              "two\n.git/index 0001_key-certbot.pem site~\n");
    wait_well();
    for (const char* command : {"status", "diff", "apply"})
        EXPECT_THAT(hactl(1, {command}), HasSubstr("/etc/certs")) << command;
}

TEST_F(FilesOfGroup, a_conflict_holds_up_no_other_file_and_an_emptied_tree_needs_force) {
    run_web();
    sh(1, "echo of-1 >/etc/web/site; echo renewed >/etc/web/cert.pem");
    sh(2, R"(printf '\033[2J\n' >/etc/web/site; echo of-2 >/etc/web/other)");
    EXPECT_THAT(hactl(1, {"apply", "--force"}, 6), HasSubstr(kSite));
    EXPECT_EQ(sh(2, "cd /etc/web; cat cert.pem site other"), "renewed\n\033[2J\nof-2\n");
    EXPECT_THAT(hactl(1, {"diff"}, 7), HasSubstr("+\\u001b[2J"));
    hactl(1, {"apply", "--files", "web", "--resolve"});
    EXPECT_EQ(sh(2, "cat /etc/web/site /etc/web/other"), "of-1\nof-2\n");
    EXPECT_FALSE(node(1).has_file("/etc/web/other"));
    hactl(1, {"apply", "--files", "web", "--force"});
    EXPECT_EQ(sh(2, "cat /etc/web/site /var/lib/ha-suite/replaced-files/*/etc/web/other"),
              "of-1\nof-2\n");

    sh(2, "rm /etc/web/site /etc/web/cert.pem");
    EXPECT_NE(cluster().hactl(2, {"apply", "--files", "web"}).exit_code, 0);
    EXPECT_EQ(node(1).read_file(kSite), "of-1\n");
}

TEST_F(FilesOfGroup, an_edit_that_two_of_three_nodes_share_is_no_conflict_when_it_goes_on) {
    run_web("", {.nodes = 3, .keepalive = "200ms"});
    const auto record = [&] { return sh(1, "cksum /var/lib/ha-suite/group-files/*/record"); };
    const std::string before = record();
    for (const unsigned n : {1U, 3U})
        node(n).write_file(kSite, "two\n");
    cluster().wait("node1 has noted the edit", [&] { return record() != before; });
    node(1).write_file(kSite, "three\n");
    hactl(1, {"apply", "--files", "web"});
    for (const unsigned n : {2U, 3U})
        wait_file(n, kSite, "three\n");
    wait_well();
}

TEST_F(FilesOfGroup, the_owner_sends_by_itself_and_a_node_that_was_away_catches_up) {
    run_web("auto=on");
    sh(1, "echo two >/etc/web/site");
    wait_file(2, kSite, "two\n");
    EXPECT_EQ(node(1).read_file("/run/loaded"), "two\n");
    wait_well();
    node(2).power_off();
    cluster().wait("node2 is dead", [&] { return cluster().node_status(1, 2) == "dead"; });
    for (const char* text : {"three", "four"}) {
        sh(1, fmt::format("echo {} >/etc/web/site", text));
        hactl(1, {"apply", "--files", "web"});
    }
    cluster().boot(2);
    wait_file(2, kSite, "four\n");
    wait_well();
    sh(2, "echo five >/etc/web/site");
    hactl(2, {"apply"});
    sh(1, "rm /etc/web/site");
    wait_problem(2, "group-files-differ");
    EXPECT_EQ(node(2).read_file(kSite), "five\n");
    nothing_moved();
}

// The test of the new files waits, so the fault strikes in the middle of the transaction.
TEST_F(FilesOfGroup, a_fault_during_an_apply_leaves_a_whole_set_and_delays_no_failover) {
    ClusterConfig config;
    config.more = {
        "files web /etc/slow test='test ! -e /run/slow -o ! -e /etc/slow || { touch "
        "/run/waits; while [ -e /run/slow ]; do sleep 0.1; done; }'"};
    run_web("", config);
    sh(1, "echo two >/etc/web/site; echo x >/etc/slow");
    const auto begin_apply = [this] {
        sh(2, "rm -f /run/waits; touch /run/slow");
        const auto apply = node(1).spawn({"/media/bin/hactl", "apply", "--files", "web"}, "hactl");
        cluster().wait("node2 tests", [&] { return node(2).has_file("/run/waits"); });
        return apply;
    };
    const auto apply = begin_apply();
    node(2).power_off();
    ASSERT_TRUE(node(1).wait_exit(*apply, Cluster::kGenerous));
    cluster().boot(2);
    says(2, "has its earlier files of web again");
    wait_file(2, kSite, "two\n");
    wait_well();

    sh(1, "echo three >/etc/web/site");
    begin_apply();
    node(1).power_off();
    wait_file(2, "/run/loaded", "three\n");
    sh(2, "rm /run/slow");
    wait_file(2, kSite, "two\n");
    wait_file(2, "/run/loaded", "two\n");
}

TEST_F(FilesOfGroup, the_largest_tree_travels_and_no_heartbeat_is_missed) {
    run_web();
    sh(1, "mkdir /etc/certs; cd /etc/certs; head -c 98996700 /dev/urandom | split -a 4 -b 3300");
    node(2).lose_packets(Cable::kHeartbeat, 1);
    // On a busy machine, so many files need more than the usual time limit of a command.
    const CommandResult applied = node(1).run({"/media/bin/hactl", "apply"}, 180s);
    ASSERT_EQ(applied.exit_code, 0) << applied.out << applied.err;
    EXPECT_EQ(sh(2, "cat /etc/certs/* | cksum"), sh(1, "cat /etc/certs/* | cksum"));
    unsaid({"is dead"});
    sh(1, "touch /etc/web/one-too-many");
    EXPECT_THAT(hactl(1, {"apply"}, 3), HasSubstr("30000"));
    wait_problem(2, "group-files-unusable");
    nothing_moved();
}

TEST_F(FilesOfGroup, a_node_with_accept_files_off_is_compared_but_not_written) {
    prepare_web();
    sh(2, "echo 'accept_files off' >>/etc/ha.d/ha.cf");
    start_cluster();
    wait_agreed();
    sh(1, "echo two >/etc/web/site");
    EXPECT_NE(cluster().hactl(1, {"apply", "--files", "web", "--force"}).exit_code, 0);
    EXPECT_EQ(node(2).read_file(kSite), "one\n");
    sh(2, "echo two >/etc/web/site");
    hactl(1, {"apply", "--files", "web"});
    wait_well();
}

TEST_F(FilesOfGroup, under_an_insecure_key_the_owner_reloads_and_nothing_travels) {
    run_web("auto=on", {.authkeys = "auth 1\n1 crc\n"});
    sh(1, "echo two >/etc/web/site");
    EXPECT_THAT(hactl(1, {"apply", "--files", "web", "--force"}, 4), HasSubstr("half done"));
    EXPECT_EQ(node(1).read_file("/run/loaded"), "two\n");
    sh(1, "echo broken >/etc/web/site");
    hactl(1, {"apply", "--files", "web"}, 3);
    sh(1, "echo three >/etc/web/site");
    hactl(1, {"apply", "--files", "web", "--dry-run"}, 3);
    wait_file(1, "/run/loaded", "three\n");
    cluster().wait("the status sees the difference",
                   [&] { return !cluster().hactl(2, {"status"}).out.starts_with("All well"); });
    EXPECT_EQ(node(2).read_file(kSite), "one\n");
}

TEST_F(FilesOfGroup, the_owner_reloads_whatever_keeps_its_files_from_travelling) {
    run_web();
    const auto is_loaded = [this](const std::string& text, int exit_code) {
        node(1).write_file(kSite, text);
        hactl(1, {"apply", "--files", "web"}, exit_code);
        return node(1).read_file("/run/loaded") == text;
    };
    sh(1, "mkfifo /etc/web/pipe");
    EXPECT_TRUE(is_loaded("beside a pipe\n", 4));
    EXPECT_FALSE(is_loaded("broken\n", 3));
    sh(1, "install -o daemon /dev/null /etc/web/foreign");
    EXPECT_FALSE(is_loaded("beside a file of another user\n", 3));
    sh(1, "rm /etc/web/pipe /etc/web/foreign");

    sh(2, "sed -i '/^files/d' /etc/ha.d/ha.cf");
    hactl(2, {"reload"});
    cluster().wait("node1 has heard of it", [&] {
        return cluster()
            .hactl(1, {"apply", "--files", "web", "--dry-run"})
            .err.contains("no files line");
    });
    EXPECT_TRUE(is_loaded("beside a node without the line\n", 4));
    EXPECT_EQ(node(2).read_file(kSite), "one\n");
    node(2).power_off();
    cluster().wait("node2 is dead", [&] { return cluster().node_status(1, 2) == "dead"; });
    EXPECT_TRUE(is_loaded("alone\n", 0));
}

TEST_F(FilesOfGroup, a_former_owner_with_unsent_changes_takes_nothing_until_an_admin_decides) {
    run_web("auto=on", {.nodes = 3, .keepalive = "200ms"});
    sh(3, "echo of-a-standby >/etc/web/note");
    node(1).power_off();
    cluster().wait_owner(2);
    sh(2, "echo two >/etc/web/site");
    wait_file(3, kSite, "two\n");
    cluster().boot(1);
    wait_file(1, kSite, "two\n");

    // The test fails, so these changes stay unsent.
    sh(2, "echo unsent >/etc/web/log; echo node2 >/etc/web/site");
    node(2).power_off();
    cluster().wait_owner(1);
    sh(1, "echo first >/etc/web/data");
    wait_file(3, "/etc/web/data", "first\n");
    cluster().boot(2);
    says(2, "keeps its files");
    sh(1, "echo second >/etc/web/data");
    wait_file(3, "/etc/web/data", "second\n");
    EXPECT_EQ(sh(2, "ls /etc/web"), "local\nlog\nsite\n");
    cluster().wait("the admin's choice is accepted", [&] {
        return cluster().hactl(1, {"apply", "--files", "web", "--force"}).exit_code == 0;
    });
    EXPECT_EQ(sh(2, "ls /etc/web"), "data\nlocal\nsite\n");
    wait_well();
}

// Only the first write to a page of a mapping changes the file's time.
TEST_F(FilesOfGroup, a_file_that_is_written_through_a_mapping_travels) {
    run_web();
    node(1).spawn({"python3", "-c", R"(
import mmap, os, time
with open('/etc/web/index', 'w+b') as file:
    file.truncate(1)
    index = mmap.mmap(file.fileno(), 1)
    for text in 'abc':
        index[0] = ord(text)
        open('/run/wrote-' + text, 'w').close()
        while not os.path.exists('/run/after-' + text):
            time.sleep(0.05)
)"},
                  "writer");
    const auto apply = [this](const std::string& text) {
        cluster().wait("it has written", [&] { return node(1).has_file("/run/wrote-" + text); });
        hactl(1, {"apply", "--files", "web"});
    };
    apply("a");
    sh(1, "touch /run/after-a");
    apply("b");
    EXPECT_EQ(node(2).read_file("/etc/web/index"), "b");

    // A comparison meets the wrong hash too.
    sh(1, "touch /run/after-b");
    wait_file(1, "/etc/web/index", "c");
    sh(2, "rm /etc/web/index");
    cluster().wait("hactl diff sees the write",
                   [&] { return cluster().hactl(2, {"diff"}).out.contains("is in conflict"); });
}

TEST_F(FilesOfGroup, the_files_of_another_user_are_written_and_tested_as_that_user) {
    ClusterConfig config;
    config.more = {"files web /etc/theirs user=daemon test='test $(id -un) = daemon'"};
    prepare_web("", config);
    for (const unsigned n : {1U, 2U})
        sh(n, "install -d -o daemon /etc/theirs");
    start_cluster();
    wait_agreed();
    sh(1, "echo x >/etc/theirs/of-root; ln -s /etc/ha.d/authkeys /etc/theirs/link");
    hactl(1, {"apply"});
    EXPECT_EQ(sh(2, "stat -c '%U %F' /etc/theirs/*"),
              "daemon symbolic link\ndaemon regular file\n");
    sh(2, "chown daemon /etc/web");
    wait_problem(1, "group-files-unusable");
}

}  // namespace
}  // namespace hb::lab
