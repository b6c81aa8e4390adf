// The disk that the suite keeps its generations on: hangs, or is full. Neither delays a heartbeat,
// starves the watchdog or moves anything; what cannot be kept is said.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kStateDir = "/var/lib/ha-suite";
constexpr std::uint64_t kDiskSize = 16 << 20;

class StateDisk : public ClusterTest {
  protected:
    void prepare(ClusterConfig config = {}) {
        config.more.push_back(std::string("watchdog ") + WatchdogStandIn::kPath);
        prepare_cluster(std::move(config));
        give_watchdogs(2s);
    }
    void must(unsigned n, const Argv& argv) {
        const CommandResult result = node(n).run(argv);
        ASSERT_EQ(result.exit_code, 0) << argv[0] << ": " << result.err;
    }
    // Node2 comes back with a new generation, which node1 is to keep.
    void node2_returns() {
        EXPECT_EQ(cluster().stop(2), 0);
        cluster().start(2);
        cluster().wait_all_active();
    }
    [[nodiscard]] std::string kept(unsigned n) {
        return node(n).run({"cat", std::string(kStateDir) + "/generations"}).out;
    }
    void TearDown() override {
        if (frozen_) node(1).run({"fsfreeze", "-u", kStateDir});
        ClusterTest::TearDown();
    }
    void freeze_disk() {
        must(1, {"fsfreeze", "-f", kStateDir});
        frozen_ = true;
    }
    void thaw_disk() {
        must(1, {"fsfreeze", "-u", kStateDir});
        frozen_ = false;
    }

  private:
    bool frozen_ = false;
};

TEST_F(StateDisk, that_hangs_holds_nothing_up) {
    prepare();
    const SharedDisk& disk = lab().add_shared_disk("state", kDiskSize);
    must(1, {"mkdir", "-p", kStateDir});
    must(1, {"mount", "-t", "ext4", disk.device(), kStateDir});
    start_cluster();
    freeze_disk();
    const std::string before = node(2).read_file(std::string(kStateDir) + "/generations");
    const std::size_t mark = lab().log().mark();
    node2_returns();
    cluster().wait_log(1, "a small write to /var/lib/ha-suite/generations takes longer than 5 s",
                       mark);
    // hb-master does all that it has to.
    for (const char* daemon : {"hb-comm", "hb-membership", "hb-resource"}) {
        const std::size_t killed = lab().log().mark();
        ASSERT_EQ(node(1).kill(daemon), 1U);
        cluster().wait_log(1, std::string("started ") + daemon, killed);
        cluster().wait_settled();
    }
    EXPECT_FALSE(dog(1).expired());
    EXPECT_EQ(lab().log().find("node1", "has stopped sending keepalives to the watchdog", mark),
              std::nullopt);
    EXPECT_EQ(lab().log().find("node2", "node node1: is dead", mark), std::nullopt);

    thaw_disk();
    const std::string own = node(2).read_file(std::string(kStateDir) + "/generations");
    ASSERT_NE(own, before);
    const std::string generation = own.substr(own.find("own ") + 4, 10);
    cluster().wait("the generation of node2 is kept",
                   [&] { return kept(1).find("node2 " + generation) != std::string::npos; });
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_FALSE(dog(1).armed());
    must(1, {"umount", kStateDir});
}

TEST_F(StateDisk, that_is_full_without_a_reserve_is_said_and_refuses_a_start) {
    prepare();
    must(1, {"mkdir", "-p", kStateDir});
    must(1, {"mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", kStateDir});
    must(1, {"touch", std::string(kStateDir) + "/reserve"});  // in the way of the directory
    start_cluster();
    const auto fill = [&] {
        node(1).run({"dd", "if=/dev/zero", std::string("of=") + kStateDir + "/junk", "bs=4k"});
    };
    fill();
    const std::string before = kept(1);
    const std::size_t mark = lab().log().mark();
    node2_returns();
    cluster().wait_log(1, "cannot save /var/lib/ha-suite/generations", mark);
    EXPECT_EQ(kept(1), before);
    wait_problem(2, "state-not-saved");
    cluster().wait_settled();
    EXPECT_FALSE(dog(1).expired());

    // A generation that is not on disk could be used twice.
    EXPECT_EQ(cluster().stop(1), 0);
    cluster().wait_owner(2);
    const std::size_t stopped = lab().log().mark();
    cluster().start(1);
    cluster().wait_log(
        1, "ha-suite will not start, because it cannot save this node's generation number to disk",
        stopped);
    cluster().wait("node1 does not start", [&] { return !cluster().is_running(1); });
    must(1, {"rm", std::string(kStateDir) + "/junk"});
    cluster().start(1);
    cluster().wait_settled();
}

TEST_F(StateDisk, that_is_full_keeps_new_files_from_all_nodes) {
    constexpr const char* kHaresources = "/etc/ha.d/haresources";
    prepare();
    must(1, {"mkdir", "-p", kStateDir});
    must(1, {"mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", kStateDir});
    start_cluster();
    node(1).run({"dd", "if=/dev/zero", std::string("of=") + kStateDir + "/junk", "bs=4k"});
    const std::string before = node(1).read_file(kHaresources);
    node(2).write_file(kHaresources, before + "node2 10.77.0.51/24\n");
    const std::string said = hactl(2, {"apply"}, 6);
    EXPECT_THAT(said, HasSubstr("node1: the files cannot be saved to disk"));
    EXPECT_THAT(said, HasSubstr("No space left on device"));
    EXPECT_EQ(node(1).read_file(kHaresources), before);
    must(1, {"rm", std::string(kStateDir) + "/junk"});
    EXPECT_THAT(hactl(2, {"apply"}), HasSubstr("in effect on node1, node2"));
    EXPECT_EQ(node(1).read_file(kHaresources), node(2).read_file(kHaresources));
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
