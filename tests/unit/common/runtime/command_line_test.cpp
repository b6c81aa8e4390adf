#include "common/runtime/command_line.hpp"

#include <gtest/gtest.h>

#include <initializer_list>

namespace hb::runtime {
namespace {

using testing::internal::CaptureStderr;
using testing::internal::CaptureStdout;
using testing::internal::GetCapturedStderr;
using testing::internal::GetCapturedStdout;

struct Values {
    std::string log = "stderr";
    std::string host;
    unsigned uid = 7;
    bool debug = false;
    std::vector<std::string> rest;
};

class DaemonCommandLine : public testing::Test {
  protected:
    std::optional<int> parse(std::initializer_list<std::string> words, bool takes_words = false) {
        std::vector<std::string> all = {"/usr/lib/ha-suite/hb-thing"};
        all.insert(all.end(), words);
        std::vector<char*> argv;
        for (std::string& word : all)
            argv.push_back(word.data());
        argv.push_back(nullptr);
        const CommandLine line = {.program = "hb-thing",
                                  .about = "A thing.",
                                  .options =
                                      {
                                          {"log", "where to", &got.log, false, {"stderr", "file"}},
                                          {"host", "its name", &got.host, true},
                                          {"uid", "a number", &got.uid},
                                          {"debug", "more", &got.debug},
                                          {"hidden", "", &got.debug},
                                      },
                                  .rest = takes_words ? &got.rest : nullptr};
        return parse_command_line(static_cast<int>(all.size()), argv.data(), line);
    }

    Values got;
};

TEST_F(DaemonCommandLine, TakesValuesBehindABlankAndBehindAnEqualsSign) {
    EXPECT_EQ(parse({"--host", "node1", "--uid=12", "--debug"}), std::nullopt);
    EXPECT_EQ(got.host, "node1");
    EXPECT_EQ(got.uid, 12U);
    EXPECT_TRUE(got.debug);
    EXPECT_EQ(got.log, "stderr");
}

TEST_F(DaemonCommandLine, NamesEverythingThatIsWrongAtOnce) {
    CaptureStderr();
    EXPECT_EQ(parse({"--log", "paper", "--uid", "x1", "--speed", "-q", "word"}), kWrongUsage);
    EXPECT_EQ(GetCapturedStderr(),
              "hb-thing: --log must be one of stderr, file, not 'paper' (see --help)\n"
              "hb-thing: --uid must be a whole number, not 'x1' (see --help)\n"
              "hb-thing: unknown option '--speed' (see --help)\n"
              "hb-thing: unknown option '-q' (see --help)\n"
              "hb-thing: 'word' is not a valid option (see --help)\n"
              "hb-thing: --host is missing (see --help)\n");
}

TEST_F(DaemonCommandLine, NamesAnOptionWithoutItsValue) {
    CaptureStderr();
    EXPECT_EQ(parse({"--host"}), kWrongUsage);
    EXPECT_NE(GetCapturedStderr().find("no value after '--host'"), std::string::npos);
}

TEST_F(DaemonCommandLine, LeavesAProgramItsOwnOptions) {
    EXPECT_EQ(parse({"--host", "node1", "/bin/tell", "--log", "loud"}, true), std::nullopt);
    EXPECT_EQ(got.rest, (std::vector<std::string>{"/bin/tell", "--log", "loud"}));
    EXPECT_EQ(got.log, "stderr");
}

TEST_F(DaemonCommandLine, HelpShowsWhatIsForPeople) {
    CaptureStdout();
    EXPECT_EQ(parse({"--help"}), 0);
    const std::string help = GetCapturedStdout();
    EXPECT_NE(help.find("--host X"), std::string::npos);
    EXPECT_EQ(help.find("hidden"), std::string::npos);
}

}  // namespace
}  // namespace hb::runtime
