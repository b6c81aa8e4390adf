// What a node accepts of the files that a peer sends: S2, S3 and S6.
#include "daemons/hb-master/group_files/tree_rules.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-master/group_files/tree_values.hpp"

namespace hb::master {
namespace {

using tree_values::directory;
using tree_values::file;
using tree_values::link_to;
using tree_values::tree;

config::FilesLine web_line() {
    return {.group = "web", .paths = {"/etc/web", "/etc/web.conf"}, .exceptions = {"*.bak"}};
}

// The digest of the answer is right, so only the rules can object.
bool is_taken(std::vector<TreeEntry> entries, const config::FilesLine& line = web_line()) {
    entries.push_back(directory("/etc/web"));
    return tree_of_peer(answer_to({}, tree(std::move(entries))), {}, {line}).has_value();
}

TreeEntry with_mode(TreeEntry entry, std::uint32_t mode, const char* owner = "root",
                    const char* group = "root") {
    entry.mode = mode;
    entry.owner = owner;
    entry.group = group;
    return entry;
}

TEST(TreeRules, OnlyWhatDiffersTravels) {
    const Tree own = tree({directory("/etc/web"), file("/etc/web/same"), file("/etc/web/gone")});
    const Tree theirs = tree({directory("/etc/web"), file("/etc/web/same"), file("/etc/web/new")});
    const TreeLetter answer = answer_to(tree_values::question_of(own), theirs);
    EXPECT_EQ(answer.entries, std::vector{file("/etc/web/new")});
    EXPECT_EQ(tree_of_peer(answer, own, {web_line()}).value(), theirs);
    EXPECT_FALSE(tree_of_peer(answer, tree({directory("/etc/web")}), {web_line()}))
        << "this node has lost a file since its question";
}

TEST(TreeRules, APathMustBeNormalAndWithinTheLines) {
    EXPECT_TRUE(is_taken({file("/etc/web.conf"), file("/etc/web/..a")}));
    for (const char* path : {"/etc/passwd", "/etc", "/", "", "etc/web/a", "/etc/website",
                             "/etc/web/", "/etc/web/.", "/etc/web/..", "/etc/web//a",
                             "/etc/web/../passwd", "/etc/web/a.bak", "/etc/web/.ha-suite-1"}) {
        EXPECT_FALSE(place_of(path, {web_line()})) << path;
        EXPECT_FALSE(is_taken({file(path)})) << path;
    }
    EXPECT_FALSE(is_taken({directory("/etc/web/.."), file("/etc/web/../passwd")}));
    EXPECT_FALSE(is_taken({file(std::string("/etc/web/a\0b", 12))}));
    EXPECT_FALSE(place_of("/etc/web/old.bak/a", {web_line()}));
}

TEST(TreeRules, NothingIsWrittenThroughALink) {
    EXPECT_TRUE(is_taken({link_to("/etc/web/out", "/etc")}));
    EXPECT_FALSE(is_taken({link_to("/etc/web/out", "/etc"), file("/etc/web/out/passwd")}));
    EXPECT_FALSE(is_taken({file("/etc/web/unlisted/a")}));
    EXPECT_FALSE(is_taken({link_to("/etc/web.conf", "/etc/passwd")}));
}

TEST(TreeRules, SetuidAndDamagedFilesAreRefused) {
    EXPECT_FALSE(is_taken({with_mode(file("/etc/web/a"), 04755)}));
    EXPECT_FALSE(is_taken({with_mode(file("/etc/web/a"), 02755)}));
    EXPECT_TRUE(is_taken({with_mode(directory("/etc/web/d"), 02755)}));
    TreeEntry damaged = file("/etc/web/a", "text");
    damaged.content = "next";
    EXPECT_FALSE(is_taken({damaged}));
    EXPECT_FALSE(is_taken({link_to("/etc/web/a", "")}));
}

TEST(TreeRules, RootUsesNothingThatAnotherUserCanWrite) {
    config::FilesLine tested = web_line();
    tested.test = "web -t";
    config::FilesLine of_user = tested;
    of_user.user = "www";
    const TreeEntry inner = directory("/etc/web/d");
    for (const TreeEntry& foreign : {with_mode(inner, 0755, "www"), with_mode(inner, 0757),
                                     with_mode(inner, 0775, "root", "www")}) {
        EXPECT_FALSE(is_taken({foreign}));
        EXPECT_TRUE(is_taken({foreign}, of_user));
    }
    const TreeEntry foreign_file = with_mode(file("/etc/web/a"), 0644, "www");
    EXPECT_TRUE(is_taken({foreign_file}));
    EXPECT_FALSE(is_taken({foreign_file}, tested));
    EXPECT_TRUE(is_taken({with_mode(file("/etc/web/.htpasswd"), 0640, "www")}, tested));
}

TEST(TreeRules, TheLimitsHoldForTheWholeTree) {
    EXPECT_EQ(why_too_large(limits::kTreeFiles, limits::kTreeEntries, limits::kTreeBytes), "");
    EXPECT_NE(why_too_large(0, limits::kTreeEntries + 1, 0), "");
    std::vector<TreeEntry> many;
    for (std::size_t i = 0; i <= limits::kTreeFiles; ++i)
        many.push_back(link_to(fmt::format("/etc/web/{:04}", i), "a"));
    EXPECT_FALSE(is_taken(many));
    TreeEntry large = file("/etc/web/large");
    large.content.reset();
    large.size = limits::kTreeBytes;
    EXPECT_TRUE(is_taken({large}));
    EXPECT_FALSE(is_taken({large, file("/etc/web/small")}));
}

TEST(TreeRules, ADirectoryIsEmptiedAndRemovedBeforeALinkTakesItsPlace) {
    const auto order = [](const Tree& before, const Tree& after) {
        std::string text;
        for (const TreeStep& step : steps_between(before, after))
            text += (!step.after ? " -" : step.before ? " ~" : " +") + step.path();
        return text;
    };
    // "/d.x" sorts between "/d" and its entries.
    const Tree one = tree({directory("/d"), file("/d.x"), file("/d/a"), file("/same")});
    const Tree two = tree({link_to("/d", "/etc"), link_to("/d.x", "d"), file("/same")});
    EXPECT_EQ(order(one, two), " -/d/a -/d +/d ~/d.x");
    EXPECT_EQ(order(two, one), " -/d +/d ~/d.x +/d/a");
    EXPECT_EQ(order(one, one), "");
}

TEST(TreeRules, ANewHostReplacesOnlyFilesThatItHasHad) {
    const TreeLetter answer{.digest = 20,
                            .record = {.versions = {{1, 10}, {2, 20}}, .is_new = true}};
    const auto may = [&](const TreeRecord& own, std::uint64_t digest, Urge urge = Urge::kAsked) {
        return why_not_replaced(own, digest, answer, {urge, {2, 20}, true}).empty();
    };
    EXPECT_TRUE(may({{{1, 10}}}, 10));
    EXPECT_FALSE(may({{{1, 10}}}, 11)) << "an edit";
    EXPECT_FALSE(may({{{1, 10}, {2, 12}}}, 12)) << "an apply that the sender has missed";
    EXPECT_TRUE(may({{{1, 10}}}, 11, Urge::kForced));
    EXPECT_TRUE(may({}, 10)) << "a lost record";
    EXPECT_FALSE(may({}, 11));
    EXPECT_NE(why_not_replaced({}, 10, answer, {Urge::kForced, {2, 21}, true}), "");
}

TEST(TreeRules, TheLargerALossTheMoreMustBeAskedFor) {
    const auto may = [](std::uint32_t left, Urge urge) {
        return why_emptied({{"/a", 10}, {"/b", 0}}, {{"/a", left}, {"/b", 0}}, urge).empty();
    };
    EXPECT_TRUE(may(5, Urge::kUnasked));
    EXPECT_FALSE(may(4, Urge::kUnasked));
    EXPECT_TRUE(may(1, Urge::kAmongAll));
    EXPECT_FALSE(may(0, Urge::kAsked));
    EXPECT_TRUE(may(0, Urge::kForced));
    EXPECT_EQ(roots_of(tree({file("/etc/web.conf", "")}), {web_line()}).at(1).files, 0U);
}

TEST(TreeRules, TheRecordForgetsItsOldestVersion) {
    TreeRecord record;
    for (std::uint64_t serial = 0; serial <= TreeRecord::kMostVersions + 1; ++serial)
        record = with_version(std::move(record), {serial, 7}, {}, 1);
    EXPECT_EQ(record.versions.size(), TreeRecord::kMostVersions);
    EXPECT_EQ(record.versions.front().serial, 2U);
}

TEST(GroupOfferText, IsReadAsItWasWritten) {
    config::FileSet set;
    set.in_force = {3, node_id(1)};
    set.group = {~std::uint64_t{0}, Urge::kForced, true, {4, ~std::uint64_t{1}}, 5};
    const std::string text = to_text(set);
    EXPECT_EQ(config::parse_file_set(text).value(), set);
    const std::string head = text.substr(0, text.find("group "));
    EXPECT_TRUE(config::parse_file_set(head + "group 1 3 0 1 1 1\n"));
    EXPECT_FALSE(config::parse_file_set(head + "group 1 5 0 1 1 1\n"));
    EXPECT_FALSE(config::parse_file_set(head + "group 1 3 0 1 1\n"));
}

}  // namespace
}  // namespace hb::master
