// Which of a peer's files a node takes, when they are judged one by one: S3.
#include "daemons/hb-master/group_files/tree_merge.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

#include "common/base/fingerprint.hpp"
#include "daemons/hb-master/group_files/tree_history.hpp"
#include "tests/unit/daemons/hb-master/group_files/tree_values.hpp"

namespace hb::master {
namespace {

struct MergingNode {
    std::map<std::string, TreeEntry> files;
    TreeRecord record;

    void put(const TreeEntry& entry) {
        for (std::string above = parent_of(entry.path); above != "/"; above = parent_of(above))
            files.emplace(above, tree_values::directory(above));
        files[entry.path] = entry;
    }
    void write(const std::string& path, const std::string& text) {
        put(tree_values::file(path, text));
    }
    void renew(int number, const std::string& text) {
        for (const char* role : {"cert", "privkey"}) {
            write(fmt::format("/w/archive/{}{}.pem", role, number), text);
            put(tree_values::link_to(fmt::format("/w/live/{}.pem", role),
                                     fmt::format("../archive/{}{}.pem", role, number)));
        }
    }
    [[nodiscard]] std::string read(const std::string& path) const {
        const auto found = files.find(path);
        if (found == files.end()) return "-";
        const TreeEntry& entry = found->second;
        return entry.content ? *entry.content : read("/w" + entry.mark.substr(2));
    }
    [[nodiscard]] std::string certificate() const {
        return read("/w/live/cert.pem") + read("/w/live/privkey.pem");
    }
    [[nodiscard]] Tree listed() const {
        Tree all;
        for (const auto& [path, entry] : files)
            all.entries.push_back(entry);
        return all;
    }
    [[nodiscard]] TwoTrees beside(const MergingNode& peer) const {
        return {listed(),
                record,
                peer.listed(),
                {.digest = tree_digest(peer.listed()), .record = peer.record, .is_by_file = true}};
    }
    void commit(std::uint64_t serial) {
        record = with_states(with_version(record, {serial, tree_digest(listed())}, {}, serial),
                             states_of(listed()));
    }
};

class TreeMerge : public testing::Test {
  protected:
    TreeMerge() {
        for (const char* path : {"/w/a", "/w/b", "/w/d/a", "/w/site.crt", "/w/site.key"})
            owner_.write(path, "0");
        owner_.renew(1, "1");
        owner_.commit(++serial_);
        standby_ = owner_;
    }
    bool send(MergingNode& from, MergingNode& to, Urge urge = Urge::kAsked) {
        const auto change =
            merge_trees(to.beside(from), {urge, {++serial_, tree_digest(from.listed())}, true},
                        {{.group = "web", .paths = {"/w"}, .is_automatic = is_automatic_}}, 1);
        if (!change) return false;
        for (const TreeStep& step : change->steps) {
            to.files.erase(step.path());
            if (step.after) to.files[step.path()] = *step.after;
        }
        to.record = change->record;
        from.commit(serial_);
        return true;
    }
    // Both nodes must come to the same verdict.
    TreeResult compare() {
        TreeResult here = summary_of(compare_trees(owner_.beside(standby_)));
        const TreeResult there = summary_of(compare_trees(standby_.beside(owner_)));
        EXPECT_EQ(here.conflicts, there.conflicts);
        EXPECT_EQ(here.own_changes + there.own_changes + here.conflicts, here.count);
        owner_.record = here.record;
        standby_.record = there.record;
        return here;
    }

    MergingNode owner_, standby_;
    std::uint64_t serial_ = 0;
    bool is_automatic_ = false;
};

TEST_F(TreeMerge, ACertificateTravelsBesideOtherChangesAndConflicts) {
    standby_.files.erase("/w/a");
    standby_.write("/w/b", "s");
    owner_.write("/w/b", "o");
    for (const int number : {2, 3}) {
        owner_.renew(number, std::to_string(number));
        EXPECT_EQ(compare().path, "/w/b");
        ASSERT_TRUE(send(owner_, standby_));
        EXPECT_EQ(standby_.certificate(), owner_.certificate());
        EXPECT_EQ(standby_.read("/w/a") + standby_.read("/w/b"), "-s");
    }
    ASSERT_TRUE(send(standby_, owner_));
    EXPECT_EQ(owner_.read("/w/a") + owner_.read("/w/b"), "-o");
    EXPECT_EQ(compare().conflicts, 1U);
}

TEST_F(TreeMerge, FilesThatAreStillAsTheirPackageWroteThemAreNoConflict) {
    owner_ = standby_ = {};
    for (const char* path : {"/w/main.conf", "/w/edited.conf", "/w/site.conf"})
        owner_.write(path, "o");
    for (const char* path : {"/w/main.conf", "/w/edited.conf", "/w/default.conf", "/w/own.conf"})
        standby_.write(path, "s");
    for (const char* path : {"/w/main.conf", "/w/default.conf"})
        standby_.files[path].is_of_package = true;
    EXPECT_EQ(compare().conflicts, 1U);
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(standby_.read("/w/main.conf") + standby_.read("/w/site.conf"), "oo");
    EXPECT_EQ(standby_.read("/w/default.conf"), "-");
    EXPECT_EQ(standby_.read("/w/edited.conf") + standby_.read("/w/own.conf"), "ss");
}

TEST_F(TreeMerge, TheOnlyFileOfAGroupStaysAConflict) {
    owner_ = standby_ = {};
    owner_.write("/w", "o");
    standby_.write("/w", "s");
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(compare().conflicts, 1U);
    ASSERT_TRUE(send(standby_, owner_));
    EXPECT_EQ(owner_.read("/w"), "o");
    ASSERT_TRUE(send(owner_, standby_, Urge::kResolving));
    EXPECT_EQ(standby_.read("/w"), "o");
}

TEST_F(TreeMerge, APackagesFileNeverReplacesAnEditedOne) {
    owner_ = standby_ = {};
    owner_.write("/w/main.conf", "o");
    standby_.write("/w/main.conf", "s");
    standby_.files["/w/main.conf"].is_of_package = true;
    ASSERT_TRUE(send(standby_, owner_));
    EXPECT_EQ(owner_.read("/w/main.conf"), "o");
}

TEST_F(TreeMerge, NoOptionBringsAnOldCertificateBack) {
    standby_.write("/w/b", "s");
    owner_.write("/w/b", "o");
    owner_.renew(2, "2");
    standby_.write("/w/site.crt", "old");
    owner_.write("/w/site.crt", "new");
    owner_.files["/w/site.crt"].modified = 1;
    ASSERT_TRUE(send(standby_, owner_, Urge::kResolving));
    EXPECT_EQ(owner_.read("/w/b") + owner_.certificate() + owner_.read("/w/site.crt"), "s22new");
    ASSERT_TRUE(send(standby_, owner_, Urge::kForced));
    EXPECT_EQ(owner_.certificate(), "22");
}

TEST_F(TreeMerge, ACertificateIsNeverPartedFromItsKey) {
    standby_.write("/w/archive/privkey2.pem", "s");
    standby_.files["/w/site.key"].mode = 0600;
    owner_.renew(2, "2");
    for (const char* path : {"/w/a", "/w/site.crt", "/w/site.key"})
        owner_.write(path, "2");
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(standby_.certificate() + standby_.read("/w/site.crt") + standby_.read("/w/a"),
              "1102");
    ASSERT_TRUE(send(owner_, standby_, Urge::kResolving));
    EXPECT_EQ(compare().count, 0U);
}

TEST_F(TreeMerge, TheSameEditOnBothIsNoConflictLater) {
    standby_.write("/w/own", "s");
    standby_.write("/w/a", "1");
    owner_.write("/w/a", "1");
    EXPECT_EQ(compare().count, 1U);
    for (const char* text : {"0", "2", "1"}) {
        owner_.write("/w/a", text);
        ASSERT_TRUE(send(owner_, standby_));
        EXPECT_EQ(standby_.read("/w/a"), text);
    }
}

TEST_F(TreeMerge, ANodeThatWasAwayTakesWhatItHasMissedAndSendsNothingOld) {
    for (const char* text : {"1", "2"}) {
        owner_.write("/w/a", text);
        owner_.commit(++serial_);
    }
    EXPECT_FALSE(send(standby_, owner_));
    standby_.write("/w/b", "s");
    ASSERT_TRUE(send(standby_, owner_) && send(owner_, standby_));
    EXPECT_EQ(standby_.read("/w/a") + owner_.read("/w/b"), "2s");
}

TEST_F(TreeMerge, ADirectoryStaysForWhatTheOtherNodeHasPutThere) {
    std::erase_if(owner_.files, [](const auto& one) { return one.first.starts_with("/w/d"); });
    standby_.write("/w/d/new", "s");
    ASSERT_TRUE(send(owner_, standby_) && send(standby_, owner_));
    EXPECT_EQ(compare().conflicts, 3U);
    ASSERT_TRUE(send(standby_, owner_, Urge::kResolving));
    EXPECT_EQ(owner_.read("/w/d/a") + owner_.read("/w/d/new"), "0s");

    std::erase_if(owner_.files, [](const auto& one) { return one.first.starts_with("/w/d"); });
    standby_.files["/w/d"].hides_others = true;
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(compare().path, "/w/d");
}

TEST_F(TreeMerge, RecordsWithoutAHistoryStillLetChangesTravel) {
    owner_.record = standby_.record = {.versions = owner_.record.versions};
    owner_.write("/w/a", "o");
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(standby_.read("/w/a"), "o");

    owner_.record = standby_.record = {.versions = owner_.record.versions};
    standby_.write("/w/b", "s");
    owner_.renew(2, "2");
    ASSERT_TRUE(send(owner_, standby_));
    EXPECT_EQ(standby_.certificate() + standby_.read("/w/b"), "22s");
}

TEST_F(TreeMerge, ANewHostKeepsOnlyWhatJoinHasPromised) {
    owner_.record = {};
    standby_ = {.files = {},
                .record = {.versions = {},
                           .is_new = true,
                           .own_paths = {fingerprint64("/w/a"), fingerprint64("/w/mail/key")}}};
    for (const char* path : {"/w/a", "/w/b", "/w/default", "/w/mail/key"})
        standby_.write(path, "s");
    for (const char* text : {"1", "2"}) {
        owner_.write("/w/b", text);
        ASSERT_TRUE(send(owner_, standby_));
        EXPECT_EQ(standby_.read("/w/b"), text);
        EXPECT_EQ(
            standby_.read("/w/a") + standby_.read("/w/default") + standby_.read("/w/mail/key"),
            "s-s");
    }
}

TEST_F(TreeMerge, AFormerOwnerWithUnsentChangesTakesAllOrNone) {
    is_automatic_ = true;
    standby_.write("/w/log", "s");
    EXPECT_TRUE(send(owner_, standby_)) << "the sender has nothing new";
    owner_.write("/w/a", "o");
    for (const Urge urge : {Urge::kUnasked, Urge::kAmongAll, Urge::kAsked, Urge::kResolving}) {
        EXPECT_FALSE(send(owner_, standby_, urge));
        EXPECT_FALSE(send(standby_, owner_, urge));
    }
    ASSERT_TRUE(send(owner_, standby_, Urge::kForced));
    EXPECT_EQ(compare().count, 0U);

    standby_.write("/w/a", "s");
    owner_.write("/w/a", "o2");
    EXPECT_FALSE(send(owner_, standby_)) << "it would no longer count as outdated";
    ASSERT_TRUE(send(owner_, standby_, Urge::kResolving));
    owner_.write("/w/b", "o");
    ASSERT_TRUE(send(owner_, standby_, Urge::kUnasked));
    EXPECT_EQ(compare().count, 0U);
}

TEST_F(TreeMerge, WithAutoOnAnEditOnAStandbyHoldsUpNoOtherFile) {
    is_automatic_ = standby_.record.has_stood_by = true;
    standby_.write("/w/b", "s");
    for (const char* text : {"1", "2"}) {
        owner_.write("/w/a", text);
        ASSERT_TRUE(send(owner_, standby_, Urge::kUnasked));
        EXPECT_EQ(standby_.read("/w/a") + standby_.read("/w/b"), std::string(text) + "s");
    }
    ASSERT_TRUE(send(standby_, owner_));
    EXPECT_FALSE(owner_.record.has_stood_by);
}

// The standby has got them from a third node while the present owner was away.
TEST_F(TreeMerge, AppliedChangesThatTheSenderLacksCountAsUnsent) {
    is_automatic_ = standby_.record.has_stood_by = true;
    standby_.write("/w/log", "s");
    standby_.commit(++serial_);
    owner_.write("/w/a", "o");
    EXPECT_FALSE(send(owner_, standby_, Urge::kUnasked));
}

TEST_F(TreeMerge, TheHistoryForgetsOnlyEarlierStates) {
    std::vector<PathState> states = {{1, 1, 1}};
    for (std::uint64_t serial = 1; serial < 2 * TreeRecord::kMostEarlierStates; ++serial)
        states.push_back({2, serial, serial});
    const std::vector<PathState> kept = TreeHistory(states).states();
    EXPECT_EQ(kept.size(), TreeRecord::kMostEarlierStates + 2);
    EXPECT_EQ(TreeHistory(kept).last(1), states.front());
    EXPECT_EQ(TreeHistory(kept).last(2), states.back());
}

}  // namespace
}  // namespace hb::master
