// `hactl init`, `join`, `import` and `witness add` write files that are no more readable than those
// that they come from, and strangers at the port of `init` keep nobody out. `init` and `join`
// check what they are given before they write anything.
#include <sstream>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class SetUpFiles : public ClusterTest {
  protected:
    void SetUp() override { prepare_cluster(); }

    std::string shell(unsigned n, const std::string& command) {
        const CommandResult result = node(n).run({"bash", "-ec", "cd /etc/ha.d; " + command});
        EXPECT_EQ(result.exit_code, 0) << command << ": " << result.out << result.err;
        return result.out;
    }
    // Of files in /etc/ha.d: "600 root, 644 root, ".
    std::string modes(unsigned n, const std::string& names) {
        return shell(n, "stat --dereference --printf '%a %G, ' " + names);
    }
    // Starts `hactl init` on node1, and returns the words for the other host.
    Argv invite(const std::string& wanted = {}) {
        shell(1,
              "/media/bin/hactl init --no-start " + wanted + " </dev/null >/run/init.out 2>&1 &");
        return invitation_after({});
    }
    Argv invitation_after(const Argv& used) {
        Argv words = {"", "", "", "--no-start"};
        cluster().wait("init prints a new line", [&] {
            if (!node(1).has_file("/run/init.out")) return false;
            const std::string said = node(1).read_file("/run/init.out");
            if (!said.contains("  hactl join ")) return false;
            std::istringstream line(said.substr(said.rfind("  hactl join ")));
            std::string program;
            line >> program >> words[0] >> words[1] >> words[2];
            return words != used;
        });
        return words;
    }
};

TEST_F(SetUpFiles, a_closed_file_stays_closed_on_the_host_that_joins) {
    shell(1, "chgrp haclient ha.cf; chmod 640 ha.cf; chmod 644 haresources");
    shell(2, "echo '# older' >>ha.cf; chmod 644 ha.cf; rm haresources");
    hactl(2, invite());
    EXPECT_EQ(modes(2, "ha.cf ha.cf.before-join haresources authkeys"),
              "600 root, 600 root, 644 root, 600 root, ");
    EXPECT_EQ(modes(1, "ha.cf"), "640 haclient, ");
}

TEST_F(SetUpFiles, join_lists_and_keeps_the_files_that_only_its_host_has) {
    shell(1,
          "echo 'node1 web = 10.77.0.100/24/eth0' >haresources; echo 'files web /etc/web' >>ha.cf");
    shell(1, "mkdir /etc/web; cd /etc/web; echo 0 >same; echo 1 | tee both site");
    shell(2, "mkdir -p /etc/web/mail; cd /etc/web; echo 0 >same; echo 2 | tee both mail/key");
    const std::string said = hactl(2, invite());
    EXPECT_THAT(said, HasSubstr("/etc/web/both"));
    EXPECT_THAT(said, HasSubstr("/etc/web/mail/key"));
    EXPECT_THAT(said, Not(HasSubstr("/etc/web/same")));
    start_cluster();
    cluster().wait("node1 has compared the files", [&] {
        return cluster().hactl(1, {"status"}).out.contains("/etc/web/both") &&
               node(2).has_file("/etc/web/site");
    });
    EXPECT_EQ(shell(2, "cd /etc/web; cat site both mail/key"), "1\n2\n2\n");
    hactl(1, {"apply", "--files", "web", "--resolve"});
    EXPECT_EQ(shell(2, "cd /etc/web; cat site both mail/key"), "1\n1\n2\n");
}

TEST_F(SetUpFiles, init_with_a_peer_only_writes_files) {
    shell(1, "rm ha.cf haresources authkeys");
    const Argv init = {"init", "--peer", "node2", "--address", "10.77.0.100/24"};
    hactl(1, init);
    EXPECT_FALSE(cluster().has_processes(1));
    const std::string written = shell(1, "cat ha.cf haresources authkeys");
    hactl(1, init);
    EXPECT_EQ(shell(1, "cat ha.cf haresources authkeys"), written);
    for (const std::string name : {"ha.cf", "haresources", "authkeys"})
        node(2).write_file("/etc/ha.d/" + name, node(1).read_file("/etc/ha.d/" + name), 0600);
    start_cluster();
}

TEST_F(SetUpFiles, a_new_cluster_labels_no_address_unasked) {
    shell(1, "rm ha.cf haresources authkeys");
    hactl(1, {"init", "--peer", "node2", "--address", "10.77.0.100/24"});
    for (const std::string name : {"ha.cf", "haresources", "authkeys"})
        node(2).write_file("/etc/ha.d/" + name, node(1).read_file("/etc/ha.d/" + name), 0600);
    for (const unsigned n : {1U, 2U})
        shell(n, "ip link add wan up type veth peer name far; ip link set far up");
    start_cluster();
    hactl(1, {"status", "--check", "--wait", "--timeout", "60"});
    shell(1, "echo node1 10.99.0.5/24/wan 10.77.0.101/24/eth0:web >>haresources");
    hactl(1, {"apply"});
    cluster().wait("the new group runs", [&] { return node(1).holds("10.77.0.101"); });
    EXPECT_EQ(shell(1, "ip -o -4 address show label '*:*' | grep -o 'eth0:[a-z0-9]*\\|wan:'"),
              "eth0:web\n");
    // Without a label, the only address of an interface must not pass for the host's own.
    EXPECT_THAT(hactl(1, {"check"}), testing::Not(HasSubstr("10.99.0.5")));
}

TEST_F(SetUpFiles, a_join_does_not_open_the_file_that_it_replaces) {
    shell(1, "chmod 644 ha.cf");
    shell(2, "echo '# older' >>ha.cf; chgrp haclient ha.cf; chmod 640 ha.cf");
    shell(2, "mv ha.cf real.cf; ln -s real.cf ha.cf");
    hactl(2, invite());
    EXPECT_EQ(modes(2, "ha.cf ha.cf.before-join"), "640 haclient, 640 haclient, ");
    EXPECT_EQ(node(2).read_file("/etc/ha.d/real.cf"), node(1).read_file("/etc/ha.d/ha.cf"));
}

TEST_F(SetUpFiles, silent_and_slow_connections_do_not_block_a_join) {
    Argv words = invite();
    // They stay for as long as the node does, and every second one has begun to send a key.
    shell(2, "for i in {1..200}; do exec {c}<>/dev/tcp/" + words[1] +
                 "/694; ((i % 2)) || echo slow >&$c; done; sleep infinity >/dev/null 2>&1 &");
    EXPECT_THAT(hactl(2, {"join", words[1], std::string(32, '0')}, 3),
                HasSubstr("not using the same secret"));
    hactl(2, words);
}

TEST_F(SetUpFiles, what_is_imported_from_a_closed_file_is_closed) {
    node(1).write_file("/run/keepalived.conf", "include /run/instance.conf\n");
    node(1).write_file(
        "/run/instance.conf",
        "vrrp_instance V {\ninterface eth0\nvirtual_ipaddress {\n10.77.0.100/24\n}\n}\n");
    for (const std::string mode : {"644", "600"}) {
        shell(1, "rm ha.cf haresources authkeys; chmod " + mode + " /run/instance.conf");
        hactl(1, {"import", "/run/keepalived.conf", "--peer", "node2"});
        EXPECT_EQ(modes(1, "ha.cf"), mode + " root, ");
        EXPECT_EQ(modes(1, "haresources"), mode + " root, ");
    }
}

TEST_F(SetUpFiles, witness_add_leaves_ha_cf_to_those_who_read_it) {
    shell(1, "chgrp haclient ha.cf; chmod 640 ha.cf");
    hactl(1, {"witness", "add", "10.77.0.9"});
    EXPECT_EQ(modes(1, "ha.cf witness.key"), "640 haclient, 600 root, ");
}

class FreshHosts : public SetUpFiles {
  protected:
    void SetUp() override {
        SetUpFiles::SetUp();
        for (const unsigned n : {1U, 2U})
            shell(n, "rm ha.cf haresources authkeys");
    }
    void nothing_was_written() {
        for (const unsigned n : {1U, 2U})
            EXPECT_FALSE(node(n).has_file("/etc/ha.d/ha.cf")) << "node" << n;
    }
};

TEST_F(FreshHosts, init_names_all_that_is_wrong_in_one_run) {
    const std::string said =
        hactl(1,
              {"init", "--address", "10.77.0.1/24", "10.77.0.2/24", "IPv6addr::fd77::2/64",
               "10.99.0.5/24", "nothing.service", "--heartbeat", "eht0"},
              6);
    for (const char* problem :
         {"10.77.0.1 is node1's own address", "10.77.0.2 is already in use",
          "fd77::2 is already in use", "10.99.0.5 is not in any network of node1",
          "nothing.service", "cannot use eht0 for heartbeats"})
        EXPECT_THAT(said, HasSubstr(problem));
    EXPECT_THAT(hactl(1, {"init", "--address", "nginx"}, 6),
                HasSubstr("'nginx' is not an IP address"));
    nothing_was_written();
}

TEST_F(FreshHosts, the_address_has_to_fit_the_second_host_too) {
    const Argv words = invite("--address 10.77.0.100/24");
    shell(2, "ip addr add 10.77.0.100/24 dev eth0");
    EXPECT_THAT(hactl(2, words, 3), HasSubstr("10.77.0.100 is node2's own address"));
    nothing_was_written();
}

TEST_F(FreshHosts, a_closed_port_is_found_before_anything_is_written) {
    Argv words = invite("--address 10.77.0.100/24");
    for (const unsigned n : {1U, 2U}) {
        node(n).block_heartbeats(Direction::kIn);
        EXPECT_THAT(hactl(2, words, 3), HasSubstr("in the firewall of " + node(n).name()));
        nothing_was_written();
        node(n).open_firewall();
        words = invitation_after(words);
    }
    EXPECT_THAT(node(1).read_file("/run/init.out"), HasSubstr("has to allow incoming tcp/694"));
    EXPECT_THAT(hactl(2, words),
                HasSubstr("in both directions on these links: udp/694 on eth0, udp/694 on eth1"));
}

TEST_F(FreshHosts, a_secret_serves_one_attempt_and_can_come_on_standard_input) {
    const std::string script = "/etc/ha.d/resource.d/share",
                      text = "#!/bin/sh\necho stopped # status\n";
    node(1).write_file(script, text, 0755);
    const Argv first = invite("--address 10.77.0.100/24 share::password=Marker");
    hactl(2, first, 6);
    const Argv second = invitation_after(first);
    node(2).write_file(script, text, 0755);
    hactl(2, first, 3);
    nothing_was_written();
    shell(2, "echo " + second[2] + " | /media/bin/hactl join --no-start " + second[1]);
    EXPECT_EQ(modes(2, "haresources"), "600 root, ");
}

TEST_F(FreshHosts, dry_runs_write_nothing) {
    node(1).write_file(
        "/run/keepalived.conf",
        "vrrp_instance V {\ninterface eth0\nvirtual_ipaddress {\n10.77.0.100/24\n}\n}\n");
    hactl(1, {"import", "/run/keepalived.conf", "--peer", "node2", "--dry-run"});
    hactl(1, {"init", "--address", "10.77.0.100/24", "--peer", "node2", "--dry-run"});
    const Argv words = invite("--address 10.77.0.100/24");
    hactl(2, {"join", words[1], words[2], "--dry-run"});
    const Argv next = invitation_after(words);
    nothing_was_written();
    hactl(2, next);
}

TEST_F(FreshHosts, one_silent_link_of_two_is_left_out) {
    node(2).pull(Cable::kHeartbeat, Carrier::kKept);
    EXPECT_THAT(hactl(2, invite("--address 10.77.0.100/24")),
                HasSubstr("warning: node2 and the first host receive no packets from each other on "
                          "udp/694 (interface eth1 of node2)"));
    for (const unsigned n : {1U, 2U})
        EXPECT_EQ(shell(n, "grep '^.cast' ha.cf"),
                  "ucast eth0 10.77.0.1  # node1\nucast eth0 10.77.0.2  # node2\n");
}

TEST_F(FreshHosts, a_host_is_replaced_by_one_with_another_address) {
    hactl(2, invite("--address 10.77.0.100/24 --heartbeat eth1"));
    for (const unsigned n : {1U, 2U})
        shell(n,
              "sed -i 's/^deadtime.*/deadtime 2s/; s/^warntime.*/warntime 1s/; "
              "s/^keepalive.*/keepalive 200ms/' ha.cf");
    start_cluster();
    cluster().stop(2);
    cluster().wait("node2 is dead", [&] { return cluster().node_status(1, 2) == "dead"; });
    shell(2, "rm ha.cf; ip -4 addr flush dev eth1; ip addr add 10.77.1.22/24 dev eth1");
    shell(1, "rm /run/init.out");
    hactl(2, invite());
    cluster().start(2);
    cluster().wait_all_active();
    nothing_moved();
}

TEST_F(FreshHosts, the_files_suit_three_nodes_and_a_second_init_ignores_nothing) {
    hactl(2, invite("--address 10.77.0.100/24"));
    shell(1, "sed -i 's/^node .*/& node3/' ha.cf");
    hactl(1, {"check"});
    EXPECT_THAT(hactl(1, {"init", "--address", "10.77.0.101/24"}, 6),
                HasSubstr("does not match your arguments (--address 10.77.0.101/24"));
}

TEST_F(SetUpFiles, a_host_joins_one_whose_suite_runs_but_not_under_its_own) {
    start_cluster();
    shell(2, "echo '# other' >>ha.cf");
    const Argv words = invite();
    EXPECT_THAT(hactl(2, words, 6),
                HasSubstr("is already running on this host with a different configuration"));
    cluster().stop(2);
    EXPECT_THAT(hactl(2, invitation_after(words)),
                HasSubstr("in both directions on these links: udp/694 on eth1"));
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
