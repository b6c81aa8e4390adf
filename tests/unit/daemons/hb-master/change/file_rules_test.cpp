#include "daemons/hb-master/change/file_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>

#include "common/config/parser.hpp"
#include "common/wire/sealed_text.hpp"

namespace hb::master {
namespace {

using config::FileSet;
using testing::HasSubstr;

constexpr const char* kOneKey = "auth 1\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n";
constexpr const char* kTwoKeys =
    "auth 1\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n2 blake2b "
    "the-second-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n";
constexpr const char* kSecondSigns =
    "auth 2\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n2 blake2b "
    "the-second-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n";

class FileRules : public testing::Test {
  protected:
    // The file of this node has had these texts, and has the last one now.
    void here(std::initializer_list<const char*> texts, std::int64_t edited_ms = 0) {
        for (const char* text : texts) {
            on_disk_.put({.name = name_, .text = text, .edited_ms = edited_ms});
            history_.note(*on_disk_.find(name_));
        }
    }
    // Another node's file has had these texts, and an apply carries `text`.
    [[nodiscard]] FileSet offer(const char* text, std::initializer_list<const char*> texts) const {
        FileHistory theirs;
        for (const char* earlier : texts)
            theirs.note({.name = name_, .text = earlier});
        FileSet set{.in_force = {5, node_id(1)}};
        set.put({.name = name_, .count = 5, .text = text, .edited_ms = 1000});
        return with_history(set, theirs);
    }
    // "written", "kept" or the refusal.
    [[nodiscard]] std::string fate(const FileSet& offered, bool is_trial = true) const {
        const auto plan =
            plan_files(offered, {on_disk_, stored_, history_, keys_, accepts_}, is_trial);
        if (!plan) return plan.error().text;
        return plan->to_store.find(name_)->is_pending ? "written" : "kept";
    }

    std::string name_ = "haresources";
    FileSet on_disk_;
    FileSet stored_;
    FileHistory history_;
    config::AuthKeys keys_ = config::parse_authkeys(kOneKey).keys;
    bool accepts_ = true;
};

TEST_F(FileRules, ANewerTextReplacesAnOlderOne) {
    here({"a"});
    EXPECT_EQ(fate(offer("c", {"a", "b", "c"})), "written");
    EXPECT_EQ(fate(offer("a", {"a"})), "kept");
}

TEST_F(FileRules, TheSameTextIsWrittenAgainIfItsOriginalWasClosed) {
    here({"a"});
    FileSet offered = offer("a", {"a"});
    offered.files.front().is_closed = true;
    EXPECT_EQ(fate(offered), "written");
    accepts_ = false;
    EXPECT_EQ(fate(offered), "kept");
}

TEST_F(FileRules, AChangeCanBeTakenBack) {
    here({"a", "b"});
    EXPECT_EQ(fate(offer("a", {"a", "b", "a"})), "written");
}

TEST_F(FileRules, ABackupThatCameBackWithItsOldTimeReplacesNothingUnlessForced) {
    here({"a", "b"}, 2000);
    FileSet offered = offer("a", {"a", "b", "a"});
    EXPECT_THAT(fate(offered), HasSubstr("has a local edit that would be lost"));
    offered.is_forced = true;
    EXPECT_EQ(fate(offered), "written");
}

TEST_F(FileRules, AConflictInAFileThatWasNotNamedHoldsNothingUp) {
    here({"a", "b"});
    FileSet offered = offer("c", {"a", "c"});
    offered.files.front().count = 2;
    EXPECT_EQ(fate(offered), "kept");
}

TEST_F(FileRules, ANodeThatIsAwayNeedsItsMedia) {
    name_ = "ha.cf";
    const auto before = config::parse_ha_cf("bcast eth1\n").settings.media;
    EXPECT_FALSE(removes_a_medium(offer("bcast eth0 eth1\n", {}), before));
    EXPECT_TRUE(removes_a_medium(offer("bcast eth0\n", {}), before));
}

TEST_F(FileRules, ALowerNumberIsRefusedWhateverItSays) {
    here({"a"});
    FileSet offered = offer("b", {"a", "b"});
    offered.is_forced = true;
    for (const FilesNumber in_force : {FilesNumber{5, node_id(1)}, FilesNumber{6, node_id(0)}}) {
        stored_.in_force = in_force;
        EXPECT_THAT(fate(offered, false), HasSubstr("older than the files already in use"));
    }
}

// hb-membership chooses the numbers, and can keep an offer for later.
TEST_F(FileRules, AnOlderTextUnderAHigherNumberReplacesNothing) {
    here({"a", "b"});
    EXPECT_THAT(fate(offer("a", {"a"})), HasSubstr("has a local edit that would be lost"));
    EXPECT_EQ(fate(offer("a", {"a"}), false), "kept");
}

TEST_F(FileRules, ANewInstallationKeepsWhatTheOthersHaveEditedSinceTheLastApply) {
    here({"b"});
    EXPECT_EQ(fate(offer("a", {"a", "b"}), false), "kept");
}

TEST_F(FileRules, TextsThatHaveDivergedAreAConflictUnlessRootForcesThem) {
    here({"a", "b"});
    FileSet offered = offer("c", {"a", "c"});
    EXPECT_THAT(fate(offered), HasSubstr("hactl apply --force haresources"));
    EXPECT_THAT(fate(offered, false), HasSubstr("hactl apply --force haresources"));
    offered.is_forced = true;
    EXPECT_EQ(fate(offered), "written");
}

TEST_F(FileRules, WithoutACommonPastTheClocksDecide) {
    here({"x"}, 999);
    EXPECT_EQ(fate(offer("a", {"a"})), "written");
    here({"x"}, 1001);
    EXPECT_THAT(fate(offer("a", {"a"})), HasSubstr("has a local edit that would be lost"));
}

TEST_F(FileRules, AFileOfAnEarlierApplyIsNotPutIntoEffectAgain) {
    here({"a", "b"});
    FileSet offered = offer("a", {"a"});
    offered.files.front().count = 2;
    stored_ = offered;
    stored_.in_force.count = 2;
    const auto plan = plan_files(offered, {on_disk_, stored_, history_, keys_}, true);
    ASSERT_TRUE(plan);
    EXPECT_TRUE(plan->to_run.files.empty());
}

TEST_F(FileRules, ANodeThatAcceptsNoFilesWritesNone) {
    accepts_ = false;
    here({"a"});
    FileSet offered = offer("b", {"a", "b"});
    offered.is_forced = true;
    EXPECT_THAT(fate(offered), HasSubstr("accept_files off"));
    EXPECT_EQ(fate(offer("a", {"a"})), "kept");
}

TEST_F(FileRules, NoNodeIsMadeToSignWithAKeyThatAnotherDoesNotKnow) {
    name_ = config::kAuthkeysFile;
    here({kOneKey});
    EXPECT_THAT(fate(offer(kSecondSigns, {kOneKey, kSecondSigns})),
                HasSubstr("is not installed on every node yet"));
    EXPECT_EQ(fate(offer(kTwoKeys, {kOneKey, kTwoKeys})), "written");
    EXPECT_FALSE(shuts_out_others(offer(kTwoKeys, {}), keys_));
    EXPECT_TRUE(shuts_out_others(offer(kSecondSigns, {}), keys_));
    EXPECT_TRUE(shuts_out_others(offer(kOneKey, {}), config::parse_authkeys(kTwoKeys).keys));
}

TEST_F(FileRules, APublicKeyIsNotTakenEither) {
    name_ = config::kAuthkeysFile;
    here({kOneKey});
    const char* const with_crc =
        "auth 1\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n2 crc\n";
    EXPECT_THAT(fate(offer(with_crc, {kOneKey, with_crc})), HasSubstr("uses the crc method"));
}

TEST_F(FileRules, NothingIsSealedForAReaderWithoutAKey) {
    const wire::SealReader node;
    EXPECT_TRUE(seal_files(offer("a", {}), keys_, {node.public_key()}));
    EXPECT_FALSE(seal_files(offer("a", {}), keys_, {node.public_key(), ""}));
}

TEST_F(FileRules, SetsAndHistoriesAreReadAsTheyWereWritten) {
    here({"a", "b"});
    EXPECT_EQ(FileHistory::parse(history_.text()).value(), history_);
    FileSet set = offer("two\nlines", {"a", "two\nlines"});
    set.is_forced = true;
    set.put({.name = "ha.cf", .count = 2, .text = "", .is_closed = true, .group = "adm"});
    set.files.back().is_pending = true;
    EXPECT_EQ(config::parse_file_set(to_text(set)).value(), set);
}

TEST_F(FileRules, TheHistoryIsBoundedAndAForgottenTextCountsAsTheOldest) {
    for (int edit = 0; edit < 100; ++edit)
        history_.note({.name = name_, .text = std::to_string(edit)});
    const FileSet sent = with_history(offer("0", {}), history_);
    EXPECT_EQ(sent.files.front().history.size(), config::kMostEarlierTexts);
    history_ = {};
    here({"99"});
    EXPECT_EQ(fate(sent, false), "kept");
}

}  // namespace
}  // namespace hb::master
