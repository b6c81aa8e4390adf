#include "tools/hactl/setup/join_talk.hpp"

#include <gmock/gmock.h>

namespace hb::hactl {
namespace {

TEST(JoinTalk, CarriesWhichFilesAreOpenAndNeverOpensKeys) {
    const Files files{{"ha.cf", {"a", false}}, {"haresources", {"b", true}}};
    EXPECT_EQ(parse_files(files_message(files).value()), files);
    const auto keys = parse_files(R"({"files":{"authkeys":"k"},"open":["authkeys"]})");
    EXPECT_EQ(keys, (Files{{"authkeys", {"k", false}}}));
}

TEST(JoinTalk, TakesNoOtherFileAndNoNameThatAddsALine) {
    EXPECT_FALSE(parse_files(R"({"files":{"../passwd":""}})"));
    EXPECT_FALSE(parse_joiner(joiner_message({"b\nrespawn", {}})));
    EXPECT_FALSE(parse_joiner(joiner_message({"b", {{.name = "eth0 eth1"}}})));
}

TEST(JoinTalk, RefusesMessagesOfAnotherForm) {
    for (const char* wrong : {"", "[]", "{}", R"({"refused":1,"problems":[1],"start":false})"}) {
        EXPECT_FALSE(parse_joiner(wrong)) << wrong;
        EXPECT_FALSE(parse_files(wrong)) << wrong;
        EXPECT_FALSE(parse_problems(wrong)) << wrong;
        EXPECT_FALSE(parse_start(wrong)) << wrong;
    }
    EXPECT_EQ(parse_files(refusal_message("no\x1b[2J")).error().text, "no [2J");
}

TEST(JoinTalk, NamesAFileThatIsNotInUtf8) {
    EXPECT_THAT(files_message({{"ha.cf", {"# M\xfcller\n"}}}).error().text,
                testing::StartsWith("ha.cf must be in UTF-8"));
}

TEST(JoinTalk, RefusesAHostThatIsTooOld) {
    EXPECT_FALSE(parse_joiner(R"({"name":"b","interfaces":[],"knows_web_pairs":true})"));
    EXPECT_TRUE(parse_joiner(R"({"name":"b","interfaces":[],"knows_probes":true})"));
    EXPECT_EQ(parse_trial(R"({"trial":"word"})").word, "");
}

TEST(JoinTalk, CarriesTheTrialOfTheLinks) {
    EXPECT_EQ(parse_trial(files_message({}, {"word"}).value()).word, "word");
    EXPECT_EQ(parse_heard(heard_message({true, false})), (std::vector{true, false}));
    EXPECT_FALSE(parse_heard(R"({"heard":["yes"]})"));
}

}  // namespace
}  // namespace hb::hactl
