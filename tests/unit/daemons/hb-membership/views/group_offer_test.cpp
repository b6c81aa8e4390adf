// FilesAgreement with the files of a group. group_files_sim_test.cpp plays whole histories.
#include <gtest/gtest.h>

#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::membership {
namespace {

// This is node a, and it hears b.
class GroupOffers : public testing::Test {
  protected:
    GroupOffers() {
        settings.node_names = {"a", "b"};
        peers[1].node = node_id(1);
        peers[1].hearing = ipc::Hearing::kHeard;
        peers[1].head.complete = peers[1].head.hears_us = true;
        peers[1].published.view = Versioned<ViewTopic>{};
        peers[1].published.files = Versioned<FilesTopic>{};
        peers[1].published.files->value.reader = "key of b";
        peers[1].published.checks = Versioned<ChecksTopic>{};
        start(0);
    }
    void start(std::uint64_t wishes) {
        agreement = std::make_unique<FilesAgreement>(settings, peers);
        report(wishes);
    }
    void report(std::uint64_t wishes) {
        agreement->group_files_are({.reader = "key", .groups = {{"web"}}, .wishes = wishes});
        step();
    }
    void step() { agreement->step(true, true, now, out); }
    template <typename T>
    std::vector<T> all() {
        std::vector<T> found;
        for (const FilesAction& action : out)
            if (const T* one = std::get_if<T>(&action)) found.push_back(*one);
        return found;
    }
    void master_answers(bool ok) {
        const ipc::FilesOrder order = all<ipc::FilesOrder>().back();
        ipc::FilesDone done;
        done.task = order.task;
        done.number = order.number;
        done.sealed = "offer";
        done.outcome.ok = ok;
        done.group = "web";
        done.version = {2, 20};
        agreement->done(done, now, out);
        step();
    }
    void offer() {
        agreement->ask({.kind = FilesRequest::Kind::kApply, .id = 1, .names = {}, .who = "root"},
                       out);
        step();
        master_answers(true);
    }
    FilesTopic& peer_topic() { return peers[1].published.files->value; }

    MembershipSettings settings;
    Peers peers = Peers(2);
    std::unique_ptr<FilesAgreement> agreement;
    std::vector<FilesAction> out;
    MonoTime now{1h};
};

TEST_F(GroupOffers, AnApplyEndsWhenThePeerReportsTheVersion) {
    offer();
    EXPECT_TRUE(all<ipc::PeersFiles>().back().is_applying);
    now += 2 * FilesAgreement::kAnswerWithin;  // the peer fetches and tests
    step();
    peer_topic().judged = agreement->topic().number;
    step();
    ASSERT_EQ(all<ipc::FilesOrder>().back().task, ipc::FilesTask::kTake);
    master_answers(true);
    EXPECT_TRUE(all<FilesAnswer>().empty());
    peers[1].published.checks->value.record.group_files.groups = {{"web", 20, {2, 20}}};
    step();
    EXPECT_TRUE(all<FilesAnswer>().at(0).outcome.ok);
    EXPECT_FALSE(all<ipc::PeersFiles>().back().is_applying);
    EXPECT_FALSE(agreement->in_force());
}

TEST_F(GroupOffers, ARefusalReachesTheAdminAtFullLength) {
    offer();
    peer_topic().judged = agreement->topic().number;
    peer_topic().problems = {"short"};
    peer_topic().group_problem = "long";
    step();
    EXPECT_FALSE(all<FilesAnswer>().at(0).outcome.ok);
    EXPECT_EQ(all<FilesAnswer>().at(0).outcome.findings.at(0).text, "long");
    EXPECT_EQ(all<ipc::FilesOrder>().size(), 1U);
}

TEST_F(GroupOffers, AWishIsFollowedOnceAndItsFailureIsLogged) {
    report(1);
    ASSERT_TRUE(all<ipc::FilesOrder>().at(0).is_wished);
    master_answers(false);
    report(1);
    EXPECT_EQ(all<ipc::FilesOrder>().size(), 1U);
    EXPECT_TRUE(all<FilesAnswer>().empty());
    EXPECT_EQ(std::string(all<Event>().at(0).id), "group-files-not-sent");
}

TEST_F(GroupOffers, ALoadWaitsForAnOpenOfferAndIsNotRefused) {
    offer();
    agreement->ask({.kind = FilesRequest::Kind::kLoad, .id = 2, .names = {}, .who = "root"}, out);
    step();
    EXPECT_EQ(all<ipc::FilesOrder>().size(), 1U);
    now += FilesAgreement::kGroupAnswerWithin;
    step();
    ASSERT_EQ(all<ipc::FilesOrder>().back().task, ipc::FilesTask::kLoad);
    master_answers(true);
    EXPECT_EQ(all<FilesAnswer>().at(1).id, 2U);
    EXPECT_TRUE(all<FilesAnswer>().at(1).outcome.ok);
}

TEST_F(GroupOffers, ALoadNeedsNeitherAPeersAnswerNorACompleteStart) {
    peer_topic().reader.clear();
    agreement->ask({.kind = FilesRequest::Kind::kLoad, .id = 1, .names = {}, .who = "root"}, out);
    agreement->step(false, false, now, out);
    EXPECT_EQ(all<ipc::FilesOrder>().at(0).task, ipc::FilesTask::kLoad);
}

TEST_F(GroupOffers, AWishDoesNotWaitForANodeThatKeepsItsFiles) {
    peers[1].published.checks->value.record.group_files.groups = {
        {.group = "web", .not_copied = "why"}};
    report(1);
    master_answers(true);
    peer_topic().judged = agreement->topic().number;
    step();
    master_answers(true);
    EXPECT_FALSE(all<ipc::PeersFiles>().back().is_applying);
}

TEST_F(GroupOffers, ANewProcessDoesNotFollowOldWishes) {
    start(3);
    EXPECT_TRUE(all<ipc::FilesOrder>().empty());
    report(4);
    EXPECT_EQ(all<ipc::FilesOrder>().size(), 1U);
}

}  // namespace
}  // namespace hb::membership
