#include "daemons/reporters/hb-role/role_scripts.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::role {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr MonoTime kBegin{1000s};

std::string role(const std::string& group, const std::string& word) {
    return fmt::format(R"({{"version":1,"host":"node1","event":"group-role","group":"{}",)"
                       R"("label":"web","role":"{}"}})",
                       group, word);
}
RoleScripts scripts(const std::vector<std::string>& words) {
    Result<RoleScripts> read = RoleScripts::read(words);
    EXPECT_TRUE(read) << read.error().text;
    return std::move(*read);
}
const std::vector<std::string> kWords = {"@web:MASTER", "/n.sh",  "master",  "@web:any",
                                         "/any.sh",     "web",    "STATE",   "100",
                                         "@db:MASTER",  "/db.sh", "@g:STOP", "/end.sh"};

TEST(RoleScripts, AreCalledOneAfterTheOther) {
    RoleScripts all = scripts(kWords);
    EXPECT_TRUE(all.is_idle());
    all.take(role("g", "owner"));
    EXPECT_LE(all.next_deadline(), kBegin);
    EXPECT_THAT(all.due(kBegin), ElementsAre(Call{1, {"/n.sh", "master"}}));
    EXPECT_THAT(all.due(kBegin), IsEmpty()) << "the first one runs";
    all.ended(1);
    EXPECT_THAT(all.due(kBegin), ElementsAre(Call{2, {"/any.sh", "web", "MASTER", "100"}}));
    EXPECT_EQ(all.next_deadline(), kForever);
    EXPECT_FALSE(all.is_idle());
    all.ended(2);
    EXPECT_TRUE(all.is_idle());
}

TEST(RoleScripts, TheSameRoleCallsNothing) {
    RoleScripts all = scripts(kWords);
    all.take(role("g", "standby"));
    EXPECT_THAT(all.due(kBegin), ElementsAre(Call{1, {"/any.sh", "web", "BACKUP", "100"}}));
    all.ended(1);
    all.take(role("g", "standby"));
    EXPECT_TRUE(all.is_idle());
    all.take(role("g", "unfit"));
    EXPECT_THAT(all.due(kBegin), ElementsAre(Call{2, {"/any.sh", "web", "FAULT", "100"}}));
}

TEST(RoleScripts, OneThatDoesNotEndHoldsUpTheNextForAWhile) {
    RoleScripts all =
        scripts({"@g:any", "/any.sh", "web", "STATE", "100", "@other:STOP", "/end.sh"});
    all.take(role("g", "standby"));
    all.take(role("g", "stopped"));
    all.take(role("other", "stopped"));
    EXPECT_EQ(all.due(kBegin).size(), 2U) << "groups do not wait for each other";
    EXPECT_EQ(all.next_deadline(), kBegin + RoleScripts::kPatience);
    EXPECT_THAT(all.due(kBegin + RoleScripts::kPatience),
                ElementsAre(Call{3, {"/any.sh", "web", "STOP", "100"}}));
    all.ended(1);
    EXPECT_THAT(all.due(kBegin + RoleScripts::kPatience), IsEmpty()) << "that was the old one";
}

TEST(RoleScripts, MayBeOfOneNode) {
    RoleScripts all = scripts({"@web:STOP@node2", "/a", "@web:STOP@node1", "/b", "STATE"});
    all.take(role("10.0.0.1::x", "stopped"));
    EXPECT_THAT(all.due(kBegin), ElementsAre(Call{1, {"/b", "STATE"}}));
}

TEST(RoleScripts, OtherLinesArePassedOver) {
    RoleScripts all = scripts(kWords);
    for (const char* line : {"", "[1]", "7", "{", R"({"event":"group-role"})",
                             R"({"event":"group-role","group":7,"role":["owner"]})",
                             R"({"event":"group","group":"g","role":"owner"})"})
        all.take(line);
    EXPECT_TRUE(all.is_idle());
}

TEST(RoleScripts, SayWhatIsWrong) {
    const auto why = [](const std::vector<std::string>& words) {
        const auto read = RoleScripts::read(words);
        return read ? "" : read.error().text;
    };
    EXPECT_THAT(why({}), HasSubstr("does not specify a program"));
    EXPECT_THAT(why({"/n.sh"}), HasSubstr("'/n.sh' must have the form"));
    EXPECT_THAT(why({"@web:master", "/n.sh"}), HasSubstr("STATE is MASTER"));
    EXPECT_THAT(why({"@web:MASTER", "@web:STOP", "/n.sh"}),
                HasSubstr("@web:MASTER must be followed"));
    EXPECT_THAT(why({"@web:MASTER", "n.sh"}), HasSubstr("the absolute path"));
}

TEST(RoleScripts, ASuccessorTellsOnlyThoseThatDoNotKnow) {
    RoleScripts first = scripts({"@web:any", "/any.sh", "STATE"});
    first.take(role("g", "owner"));
    ASSERT_EQ(first.due(kBegin).size(), 1U);
    const KnownStates cut_off = first.known_states();
    first.ended(1);
    const auto calls_after = [](const KnownStates& known, const std::string& word) {
        RoleScripts next = scripts({"@web:any", "/any.sh", "STATE", "@web:MASTER", "/new.sh"});
        next.recall(known);
        next.take(role("g", word));
        return next.due(kBegin);
    };
    EXPECT_THAT(calls_after(first.known_states(), "owner"), ElementsAre(Call{1, {"/new.sh"}}));
    EXPECT_THAT(calls_after(first.known_states(), "standby"),
                ElementsAre(Call{1, {"/any.sh", "BACKUP"}}));
    EXPECT_THAT(calls_after(cut_off, "owner"), ElementsAre(Call{1, {"/any.sh", "MASTER"}}));
}

}  // namespace
}  // namespace hb::role
