// Other users of a node learn no password of a resource, and cannot lead root astray
// (docs/reference/security.md).
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class OtherUsers : public ClusterTest {
  protected:
    std::string shell(const std::string& command) {
        const CommandResult result = node(1).run({"sh", "-ec", command});
        EXPECT_EQ(result.exit_code, 0) << command << ": " << result.out << result.err;
        return result.out + result.err;
    }
};

TEST_F(OtherUsers, see_no_password_of_a_resource_and_its_group_can_still_be_moved) {
    ClusterConfig config;
    config.more = {"status_page 127.0.0.1:9694", "debug 1", "env DB_PASSWORD=Marker0"};
    config.haresources_text =
        "node1 10.77.0.100/24/eth0\nnode1 share::user=web,password=Marker1\n"
        "node1 second = share::user=web,password=Marker2\n";
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/share", R"(#!/bin/sh
password=${1##*=}
case $2 in
  start) echo "logging in with $password"; [ ! -e /run/fails ] && touch /run/$password ;;
  stop) rm -f /run/$password ;;
  status) [ -e /run/$password ] && echo running || echo stopped ;;
esac
)");
    EXPECT_THAT(hactl(1, {"check"}), HasSubstr("chmod 600 /etc/ha.d/haresources"));
    start_cluster();
    hactl(1, {"move", "second", "node2"});
    EXPECT_TRUE(node(2).has_file("/run/Marker2"));
    EXPECT_FALSE(node(2).has_file("/run/Marker1"));
    const std::string first = "share::user=web,password=...::1";
    node(2).write_file("/run/fails", "");
    const CommandResult failed = cluster().hactl(1, {"move", first, "node2"});
    EXPECT_NE(failed.exit_code, 0);
    for (const std::string& output :
         {failed.out + failed.err, hactl(1, {"status", "--json"}), hactl(1, {"why", first}),
          shell("curl -s http://127.0.0.1:9694/"), shell("curl -s http://127.0.0.1:9694/metrics"),
          shell("cl_status hbparameter -p env"), lab().log().text()}) {
        EXPECT_THAT(output, HasSubstr("=..."));
        EXPECT_THAT(output, Not(HasSubstr("Marker")));
    }
    EXPECT_EQ(shell("grep -rl Marker /run/ha-suite | xargs stat -c %a | sort -u"), "600\n");
}

TEST_F(OtherUsers, cannot_lead_root_to_another_file) {
    ClusterConfig config;
    config.more = {"logfile /run/theirs/logs/file"};
    config.haresources_text = "node1 10.77.0.100/24/eth0 noting\n";
    prepare_cluster(config);
    shell(
        "install -d -o hacluster /run/theirs /run/theirs/logs; mkdir /run/roots; "
        "echo private >/run/roots/file");
    cluster().write_script("/etc/ha.d/resource.d/noting",
                           "#!/bin/sh\necho $HA_LOGFILE >>/run/told; echo stopped # status\n");
    start_cluster();
    EXPECT_EQ(shell("sort -u /run/told"), "/dev/null\n");
    for (const std::string link :
         {"ln -sf /run/roots/file logs/file; chown -h hacluster logs/file",
          "ln -sf /run/roots/file logs/file", "ln -f /run/roots/file logs/file",
          "rm -r logs; ln -s /run/roots logs; chown -h hacluster logs"}) {
        shell("cd /run/theirs; " + link);
        hactl(1, {"reload"});
        EXPECT_EQ(shell("stat -c %G /run/roots/file; cat /run/roots/file"), "root\nprivate\n")
            << link;
    }
    EXPECT_THAT(
        shell("! OCF_RESKEY_device=tmpfs OCF_RESKEY_fstype=tmpfs "
              "OCF_RESKEY_directory=/run/theirs/logs /media/libexec/hb-agent Filesystem start"),
        HasSubstr("/run/theirs/logs"));
    shell("echo 'notify /bin/cat ${file:/run/theirs/logs/file}' >>/etc/ha.d/ha.cf");
    hactl(1, {"check"}, 6);
    shell("chown -h root /run/theirs/logs");
    hactl(1, {"reload"});
    EXPECT_EQ(shell("stat -c %G /run/roots/file"), "haclient\n");
}

TEST_F(OtherUsers, are_named_by_check_if_they_can_change_what_root_runs) {
    ClusterConfig config;
    config.more = {"health all user=root script /bin/sh /run/checks/one"};
    config.haresources_text = "node1 10.77.0.100/24/eth0 share\n";
    prepare_cluster(config);
    shell(
        "mkdir /run/checks; cp /bin/true /run/checks/one; cp /bin/true /run/share; "
        "ln -s /run/share /etc/ha.d/resource.d/share");
    EXPECT_THAT(hactl(1, {"check"}), Not(HasSubstr("Run: ch")));
    for (const auto& [fault, remedy] :
         {std::pair{"chown daemon /run/checks", "chown root /run/checks"},
          {"chgrp daemon /run/share; chmod g+w /run/share", "chmod g-w /run/share"},
          {"chmod o+w /etc/ha.d", "chmod o-w /etc/ha.d"}}) {
        shell(fault);
        EXPECT_THAT(hactl(1, {"check"}), HasSubstr(remedy));
        shell(remedy);
        EXPECT_THAT(hactl(1, {"check"}), Not(HasSubstr(remedy)));
    }
}

TEST_F(OtherUsers, find_hb_bgp_without_root_while_the_routing_daemon_is_down) {
    ClusterConfig config;
    config.haresources_text = "node1 RoutedAddress::192.0.2.10\n";
    prepare_cluster(config);
    cluster().start(1);
    cluster().wait("hb-bgp waits as hareader", [&] {
        return node(1).run({"pgrep", "-x", "-u", "hareader", "hb-bgp"}).exit_code == 0;
    });
}

}  // namespace
}  // namespace hb::lab
