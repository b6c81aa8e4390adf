// A compose stack as the service, with a script in the place of the engine.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"
#include "tests/lab/engine_stand_in.hpp"

namespace hb::lab {
namespace {

class ComposeStack : public ClusterTest {
  protected:
    void SetUp() override {
        ClusterConfig config{.auto_failback = "off", .more = {"monitor 500ms"}};
        config.groups = {{.resources = "app = 10.77.0.100/24/eth0 Compose::/etc/app"}};
        prepare_cluster(config);
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/app/compose.yaml", "");
            ASSERT_EQ(node(n).run({"mount", "-t", "tmpfs", "tmpfs", "/usr/local/bin"}).exit_code,
                      0);
            put(n, "docker", kEngineStandIn);
        }
        start_cluster();
        hactl(1, {"status", "--check", "--wait", "--timeout", "25"});
    }
    void put(unsigned n, const std::string& name, const std::string& text) {
        node(n).run(
            {"sh", "-c", R"(cd /usr/local/bin; printf %s "$1" >$0; chmod +x $0)", name, text});
    }
    void wait_state(unsigned n, const std::string& state) {
        cluster().wait(fmt::format("the container on node{} is {}", n, state), [&] {
            return node(n).run({"cat", "/usr/local/bin/state"}).out.starts_with(state);
        });
    }
};

TEST_F(ComposeStack, is_restarted_when_it_dies_and_stopped_on_the_standby) {
    put(1, "state", "exited");
    wait_state(1, "running");
    put(2, "state", "running");
    wait_state(2, "exited");
    nothing_moved();
}

TEST_F(ComposeStack, a_failing_listener_for_events_is_a_problem_only_where_it_runs) {
    put(1, "no-events", "");
    ASSERT_EQ(node(1).run({"sh", "-c", "kill $(cat /usr/local/bin/listener)"}).exit_code, 0);
    wait_problem(2, "program-fails");
    nothing_moved();
    hactl(1, {"move", "app", "node2"});
    cluster().wait("the problem is gone", [&] { return lacks_problem(2, "program-fails"); });
}

// Docker's shutdown waits for a listener that stays.
TEST_F(ComposeStack, the_listener_is_replaced_after_an_event) {
    const auto holds = [&](const char* script) {
        return node(1).run({"env", "-C", "/usr/local/bin", "sh", "-c", script}).exit_code == 0;
    };
    ASSERT_TRUE(holds("pid=$(cat listener); rm listener; touch event; kill $pid"));
    cluster().wait("another one listens", [&] {
        return holds("test -s told && ! kill -0 $(cat told) && kill -0 $(cat listener)");
    });
    nothing_moved();
}

TEST_F(ComposeStack, does_not_move_to_a_node_without_its_image) {
    put(2, "no-image", "");
    wait_problem(1, "unit-missing");
    EXPECT_NE(cluster().hactl(1, {"move", "app", "node2"}).exit_code, 0);
    nothing_moved();
    node(2).run({"rm", "/usr/local/bin/no-image"});
    cluster().wait("the problem is gone", [&] { return lacks_problem(1, "unit-missing"); });
    hactl(1, {"move", "app", "node2"});
    wait_state(2, "running");
    wait_state(1, "exited");
}

TEST_F(ComposeStack, fails_over_to_a_node_that_lacks_what_it_refers_to) {
    const auto is_problem_until = [&](const char* id, const std::vector<std::string>& remedy) {
        wait_problem(1, id);
        node(2).run(remedy);
        cluster().wait("the problem is gone", [&] { return lacks_problem(1, id); });
    };
    put(2, "config", R"({"name": "app", "networks": {"default": {"external": true}},
                         "services": {"app": {"image": "web", "volumes": ["./site:/www:ro"]}}})");
    is_problem_until("unit-missing", {"mkdir", "/etc/app/site"});
    put(2, "no-network", "");
    is_problem_until("unit-missing", {"rm", "/usr/local/bin/no-network"});
    nothing_moved();
    put(2, "no-image", "");
    wait_problem(1, "unit-missing");
    EXPECT_EQ(cluster().stop(1), 0);
    wait_state(2, "running");
    cluster().wait("the problem is gone", [&] { return lacks_problem(2, "unit-missing"); });
}

TEST_F(ComposeStack, says_that_the_standby_has_another_image) {
    const auto pull = [&](unsigned n, const char* layer) {
        put(n, "image",
            fmt::format(R"([{{"RepoDigests": ["web@1"], "RootFS": {{"Layers": ["{}"]}}}}])",
                        layer));
    };
    const auto is_well = [&] { return cluster().hactl(1, {"status", "--check"}).exit_code == 0; };
    pull(1, "new");
    pull(2, "old");
    cluster().wait("the status names the difference", [&] {
        return cluster().hactl(1, {"status", "--json"}).out.contains("image web");
    });
    pull(2, "new");
    cluster().wait("the difference is gone", [&] {
        return is_well() && !cluster().hactl(1, {"status", "--json"}).out.contains("image web");
    });
    nothing_moved();
}

TEST_F(ComposeStack, an_image_in_the_store_of_containerd_differs_only_if_it_was_pulled) {
    const auto store = [&](unsigned n, const char* layer, const char* identity) {
        put(n, "image",
            fmt::format(R"([{{"Id": "sha256:1", "RepoDigests": ["web@sha256:1"],
                                          "Identity": {}, "RootFS": {{"Layers": ["{}"]}}}}])",
                        identity, layer));
    };
    const auto differs = [&] {
        return cluster().hactl(1, {"status", "--json"}).out.contains("image web");
    };
    store(1, "one", "{}");
    store(2, "two", R"({"Pull": [{"Repository": "web"}]})");
    cluster().wait("the status names the difference", differs);
    store(2, "two", "{}");
    cluster().wait("the difference is gone", [&] { return !differs(); });
}

TEST_F(ComposeStack, needs_the_image_of_a_hook_but_none_for_a_provider) {
    put(2, "no-migration", "");
    put(2, "no-app-cloud", "");
    put(2, "no-app_cloud", "");
    put(2, "config", R"({"name": "app", "services": {"cloud": {"provider": {"type": "some"}},
                         "web": {"image": "web", "pre_start": [{"image": "migration"}]}}})");
    wait_problem(1, "unit-missing");
    node(2).run({"rm", "/usr/local/bin/no-migration"});
    cluster().wait("the problem is gone", [&] { return lacks_problem(1, "unit-missing"); });
}

TEST_F(ComposeStack, pulls_only_what_is_missing_and_may_be_pulled) {
    const auto started = [&](unsigned n) { return node(n).read_file("/usr/local/bin/started"); };
    EXPECT_FALSE(started(1).contains("--pull"));
    for (const unsigned n : {1U, 2U})
        put(n, "config", R"({"name": "app", "services": {
                               "app": {"image": "web", "pull_policy": "always"},
                               "own": {"image": "own", "pull_policy": "never"}}})");
    EXPECT_TRUE(hactl(1, {"check", "--json"}).contains("pull_policy"));
    hactl(1, {"move", "app", "node2"});
    EXPECT_TRUE(started(2).contains("--pull=missing"));
    put(1, "no-own", "");
    EXPECT_EQ(cluster().stop(2), 0);
    cluster().wait("node1 starts the stack", [&] { return started(1).contains("--pull=never"); });
}

TEST_F(ComposeStack, says_that_a_start_would_replace_a_container_unless_a_file_has_changed) {
    const auto edit = [&] { node(1).write_file("/etc/app/compose.yaml", "env_file: app.env"); };
    const auto check = [&] { return cluster().hactl(1, {"check", "--json"}).out; };
    put(1, "made", "2000-01-01T00:00:00Z");
    put(1, "hashes", "app second\n");
    put(1, "plan", " Container app Recreate\n");
    edit();
    EXPECT_FALSE(check().contains("/etc/app/.env"));
    node(1).run({"sh", "-c", "sleep 0.1; date -u +%FT%T.%NZ >/usr/local/bin/made; sleep 0.1"});
    EXPECT_TRUE(check().contains("/etc/app/.env"));
    node(1).write_file("/etc/app/app.env", "");
    EXPECT_FALSE(check().contains("/etc/app/.env"));

    put(1, "made", "2999-01-01T00:00:00Z");
    // The stand-in's new container has the old id, so a comparison that has begun with the old
    // one would stand for both. An edit makes the agent compare again.
    cluster().wait("the status names stack-differs", [&] {
        edit();
        return has_problem(2, "stack-differs");
    });
    put(1, "plan", " Container app Running\n");  // the hash alone proves nothing
    edit();
    cluster().wait("the problem is gone", [&] { return lacks_problem(2, "stack-differs"); });
    nothing_moved();
}

// Docker keeps its files in an unusual place, and has a new container that still has its policy.
class DockerGuard : public ComposeStack {
  protected:
    static constexpr const char* kStored = "/usr/local/bin/data/containers/new/hostconfig.json";
    static constexpr const char* kWithoutStack = "node1 app = 10.77.0.100/24/eth0\n";

    void start_dockerd(unsigned n, bool after_guard = true) {
        put(n, "dockerd", "#!/bin/sh\nsleep infinity\n");
        if (after_guard) run_guard(n, "--before-docker");
        node(n).spawn({"/usr/local/bin/dockerd"}, "dockerd");
        cluster().wait("the agent has asked for Docker's directory",
                       [&] { return node(n).has_file("/var/lib/ha-suite/restart-policies/root"); });
        node(n).run({"mkdir", "-p", "/usr/local/bin/data/containers/new"});
        put(n, "data/containers/new/config.v2.json",
            R"({"Name": "/app", "Config": {"Labels": {"com.docker.compose.project": "app",
                                                      "com.docker.compose.config-hash": "1"}}})");
    }
    void run_guard(unsigned n, const char* option) {
        node(n).run({"env", "PATH=/usr/local/bin:/usr/bin", "/media/libexec/hb-agent", option});
    }
    bool guard_takes_policy(unsigned n, const char* option = "--before-docker") {
        put(n, kStored, R"({"RestartPolicy": {"Name": "always", "MaximumRetryCount": 0}})");
        run_guard(n, option);
        return !node(n).read_file(kStored).contains("always");
    }
    bool takes_it_with(unsigned n, const std::string& haresources) {
        const std::string lines = node(n).read_file("/etc/ha.d/haresources");
        node(n).write_file("/etc/ha.d/haresources", haresources);
        const bool is_taken = guard_takes_policy(n, "--at-boot");
        node(n).write_file("/etc/ha.d/haresources", lines);
        return is_taken;
    }
};

TEST_F(DockerGuard, is_a_problem_from_its_failure_until_it_has_passed) {
    start_dockerd(2);
    // The file cannot be replaced now, but it can still be overwritten.
    node(2).run({"mkdir", std::string(kStored) + ".new"});
    EXPECT_TRUE(guard_takes_policy(2));
    put(2, kStored, R"({"RestartPolicy": {"Name": "always"}})");
    ASSERT_EQ(node(2).run({"mount", "--bind", "-oro", kStored, kStored}).exit_code, 0);
    run_guard(2, "--before-docker");
    wait_problem(1, "program-fails");
    node(2).run({"umount", kStored});
    EXPECT_TRUE(guard_takes_policy(2));
    cluster().wait("the problem is gone", [&] { return lacks_problem(1, "program-fails"); });
    nothing_moved();
}

TEST_F(DockerGuard, goes_by_the_configuration_that_the_suite_runs_with) {
    start_dockerd(2);
    EXPECT_TRUE(takes_it_with(2, "no-such-node\n"));
    EXPECT_TRUE(takes_it_with(2, kWithoutStack));

    // The stack has left the cluster, and a later mistake does not bring it back.
    node(1).write_file("/etc/ha.d/haresources", kWithoutStack);
    hactl(1, {"apply", "--yes"});
    cluster().wait("node2 has adopted that",
                   [&] { return node(2).read_file("/var/lib/ha-suite/containers").empty(); });
    EXPECT_FALSE(takes_it_with(2, "no-such-node Compose::/etc/app\n"));
}

TEST_F(DockerGuard, lets_go_of_a_stack_that_is_taken_out_while_the_suite_is_stopped) {
    start_dockerd(2);
    EXPECT_EQ(cluster().stop(2), 0);
    EXPECT_TRUE(takes_it_with(2, "no-such-node\n"));
    EXPECT_TRUE(takes_it_with(2, "node1 app = 10.77.0.100/24/eth0 Compse::/etc/app\n"));
    EXPECT_FALSE(takes_it_with(2, kWithoutStack));
}

TEST_F(DockerGuard, leaves_a_container_alone_that_has_only_the_labels_of_its_image) {
    start_dockerd(2);
    put(2, "data/containers/new/config.v2.json",
        R"({"Name": "/other", "Config": {"Labels": {"com.docker.compose.project": "app"}}})");
    EXPECT_FALSE(guard_takes_policy(2));
}

TEST_F(DockerGuard, the_standby_gives_the_policy_back_as_soon_as_docker_takes_it) {
    start_dockerd(2);
    ASSERT_TRUE(guard_takes_policy(2));
    put(2, "no-update", "");
    node(1).write_file("/etc/ha.d/haresources", kWithoutStack);
    hactl(1, {"apply", "--yes"});
    cluster().wait("the status names the failure", [&] {
        return cluster().hactl(1, {"status", "--json"}).out.contains("--give-back");
    });
    node(2).run({"rm", "/usr/local/bin/no-update"});
    cluster().wait("the problem is gone", [&] { return lacks_problem(1, "program-fails"); });
    EXPECT_EQ(node(2).read_file("/usr/local/bin/updates"), "update --restart=unless-stopped new\n");
}

TEST_F(DockerGuard, gives_the_policy_back_if_the_stack_has_left_while_the_suite_was_stopped) {
    start_dockerd(2);
    ASSERT_TRUE(guard_takes_policy(2));
    EXPECT_EQ(cluster().stop(2), 0);
    node(2).write_file("/etc/ha.d/haresources", kWithoutStack);
    run_guard(2, "--at-boot");
    EXPECT_TRUE(node(2).read_file(kStored).contains("unless-stopped"));
}

TEST_F(DockerGuard, is_missed_and_a_new_container_then_loses_its_policy_before_its_start) {
    start_dockerd(2, false);
    wait_problem(1, "program-fails");
    hactl(1, {"move", "app", "node2"});
    wait_state(2, "running");
    EXPECT_EQ(node(2).read_file("/usr/local/bin/created"), "created\n");
}

}  // namespace
}  // namespace hb::lab
