// A running hb-witness under forged, replayed and foreign frames. No deadtime passes: the vote goes
// to a node that waits while the other one runs nothing (Q9).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "daemons/guards/hb-witness/disk_share.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"
#include "tests/witness_client.hpp"

namespace hb::witness {
namespace {

constexpr Duration kAnswerPatience = 30s;
constexpr WitnessWord kRound{4};
constexpr WitnessFrame kTogether{.deadtime = 10min, .word = kRound};
constexpr WitnessFrame kWaits{.deadtime = 10min, .word = kRound, .alone = true, .waits = true};
constexpr WitnessFrame kIdle{.deadtime = 10min, .word = kRound, .alone = true, .is_idle = true};

// Its nodes ask at a second IPv4 address of the witness, and by IPv6.
struct NodePair {
    std::string key = wire::new_witness_key();
    WitnessClient a{key, 0, "127.0.0.2"};
    WitnessClient b{key, 1, "::1"};
};

struct OwnNetwork {
    OwnNetwork() { netns::new_network("ip link set lo up"); }
};

class RunningWitness : public testing::Test, OwnNetwork {
  protected:
    RunningWitness() {
        netns::must(command("add host ours " + ours_.key));
        netns::must(command("add host others " + others_.key));
        start();
        begin_round(ours_);
        begin_round(others_);
    }
    ~RunningWitness() override { kill(); }

    [[nodiscard]] std::string command(const std::string& words) const {
        return fmt::format("{} --state-dir {} --port {} {}", built_daemon("hb-witness"),
                           state_.path().string(), WitnessClient::kPort, words);
    }
    void start() {
        pid_ =
            netns::must("rm -f /run/witness.log; " + command(">/run/witness.log 2>&1 & echo $!"));
        netns::must("until grep -qs listening /run/witness.log; do kill -0 " + pid_ +
                    " || exit; sleep 0.01; done");
    }
    void kill() const {
        netns::must(fmt::format("kill -9 {0} && while kill -0 {0}; do sleep 0.01; done", pid_));
    }

    // The witness reads in order: what was sent before has been handled when this returns.
    void say(WitnessClient& node, const WitnessFrame& frame) {
        node.send(recording_.emplace_back(node.seal(frame)));
        while (!node.is_answered())
            ASSERT_TRUE(node.read(kAnswerPatience));
    }
    void begin_round(NodePair& pair) {
        for (int beat = 0; beat < 3; ++beat) {
            say(pair.a, kTogether);
            say(pair.b, kTogether);
        }
        EXPECT_EQ(pair.a.heard().word, kRound);
    }
    // What is on its disk.
    std::string ballot(const std::string& cluster) {
        say(others_.a, kTogether);
        return netns::must(command(fmt::format("list | sed -n 's/^{}-[^ ]* *//p'", cluster)));
    }
    void replay() {
        for (const std::string& datagram : recording_) {
            stranger_.send(datagram);
            stranger_.read(kAnswerPatience);
        }
    }

    const TestDirectory state_;
    NodePair ours_;
    NodePair others_;
    WitnessClient stranger_{wire::new_witness_key(), 1};
    std::vector<std::string> recording_;
    std::string pid_;
};

TEST_F(RunningWitness, AForgedFrameGetsNoAnswerAndNoVote) {
    say(ours_.a, kWaits);
    const std::string decisive = ours_.b.seal(kIdle);
    for (std::size_t at = 0; at < decisive.size(); ++at) {
        std::string changed = decisive;
        changed[at] ^= 1;
        stranger_.send(changed);
        stranger_.send(decisive.substr(0, at));
        say(ours_.a, kWaits);
    }
    EXPECT_EQ(ballot("ours"), "the witness votes for neither node");
    EXPECT_FALSE(stranger_.read());
    ours_.b.send(decisive);
    EXPECT_EQ(ballot("ours"), "the witness votes for node 1");
}

TEST_F(RunningWitness, TheKeyOfAnotherClusterGetsNoAnswerAndNoVote) {
    say(ours_.a, kWaits);
    const wire::KeyRing served = *wire::witness_ring(others_.key);
    stranger_.send(ours_.b.seal(kIdle, &served));
    stranger_.send(stranger_.seal(kIdle));
    say(others_.b, kIdle);
    EXPECT_EQ(ballot("ours"), "the witness votes for neither node");
    EXPECT_FALSE(stranger_.read());
    netns::must("grep 'request from an unknown cluster at 127.0.0.1' /run/witness.log");
    say(ours_.b, kIdle);
    EXPECT_EQ(ballot("ours"), "the witness votes for node 1");
    EXPECT_EQ(ballot("others"), "the witness votes for neither node");
}

TEST_F(RunningWitness, ARecordingGetsNoVoteBeforeOrAfterARestart) {
    say(ours_.b, kIdle);
    say(ours_.b, kTogether);
    say(ours_.a, kWaits);
    replay();
    EXPECT_EQ(ballot("ours"), "the witness votes for neither node");

    recording_.push_back(ours_.b.seal(kIdle));  // it would have decided, and was held back
    kill();
    start();
    replay();
    EXPECT_EQ(ballot("ours"), "the witness votes for neither node");
}

TEST_F(RunningWitness, ARecordingDoesNotDrawTheVoteToItsSender) {
    say(ours_.a, kWaits);
    replay();
    say(ours_.b, kIdle);
    while (!ours_.a.heard().vote)
        ASSERT_TRUE(ours_.a.read(kAnswerPatience));
    EXPECT_EQ(ours_.a.heard().vote, node_id(0));
    EXPECT_FALSE(stranger_.read());
}

TEST_F(RunningWitness, TellsItsNodesWhileItCannotWrite) {
    const auto wait_until_it_says = [&](bool cannot_write) {
        const MonoTime limit = runtime::now() + kAnswerPatience;
        while (ours_.a.heard().cannot_write != cannot_write && runtime::now() < limit) {
            netns::must("sleep 0.1");
            say(ours_.a, kTogether);
        }
        EXPECT_EQ(ours_.a.heard().cannot_write, cannot_write);
    };
    const std::string directory = state_.path().string();
    EXPECT_FALSE(ours_.a.heard().cannot_write);
    netns::must(fmt::format("mount --bind -o ro {0} {0}", directory));
    wait_until_it_says(true);
    netns::must("umount " + directory);
    wait_until_it_says(false);
}

TEST_F(RunningWitness, AClusterThatRunsWildDoesNotKeepTheDiskBusy) {
    const MonoTime begun = runtime::now();
    WitnessFrame wild = kTogether;
    unsigned written = 0;
    for (int round = 0; round < 200; ++round) {
        const WitnessWord before = others_.a.heard().word;
        wild.word = wild.word.next().next().next();
        say(others_.a, wild);
        say(others_.b, wild);
        if (others_.a.heard().word != before) ++written;
    }
    EXPECT_LE(written, DiskShare::kRoundsASecond * (2 + (runtime::now() - begun) / 1s));
    say(ours_.a, kWaits);
    say(ours_.b, kIdle);
    EXPECT_EQ(ballot("ours"), "the witness votes for node 1");
    while (others_.b.heard().word != wild.word) {  // it is only slowed down
        say(others_.a, wild);
        ASSERT_TRUE(others_.b.read(kAnswerPatience));
    }
}

}  // namespace
}  // namespace hb::witness
