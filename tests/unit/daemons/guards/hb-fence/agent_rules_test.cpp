// The contract of fence agents.
#include "daemons/guards/hb-fence/agent_rules.hpp"

#include <gtest/gtest.h>

namespace hb::fence {
namespace {

config::FenceDevice ipmi() {
    config::FenceDevice d;
    d.type = d.agent = "fence_ipmilan";
    d.targets = {{node_id(1), {}}, {node_id(2), "7"}};
    d.parameters = {{"ip", "10.0.0.2"}, {"username", "admin"}, {"password", "s3cret"}};
    return d;
}

TEST(AgentRules, parameters_come_as_lines) {
    const config::FenceDevice d = ipmi();
    EXPECT_EQ(agent_input(d, AgentAction::kOff, &d.targets[0], "node2"),
              "ip=10.0.0.2\nusername=admin\npassword=s3cret\naction=off\nnodename=node2\n");
    EXPECT_EQ(agent_input(d, AgentAction::kStatus, &d.targets[1], "node3"),
              "ip=10.0.0.2\nusername=admin\npassword=s3cret\naction=status\nnodename=node3\n"
              "plug=7\n");
    EXPECT_EQ(agent_input(d, AgentAction::kMonitor, nullptr, ""),
              "ip=10.0.0.2\nusername=admin\npassword=s3cret\naction=monitor\n");
}

TEST(AgentRules, off_is_what_the_status_says_by_its_code) {
    EXPECT_EQ(judge(AgentAction::kStatus, {.code = 2}), Outcome::kOff);
    EXPECT_EQ(judge(AgentAction::kStatus, {.code = 0}), Outcome::kDone);
    EXPECT_EQ(judge(AgentAction::kStatus, {.code = 1}), Outcome::kFailed);
    EXPECT_EQ(judge(AgentAction::kStatus, {.code = 2, .timed_out = true}), Outcome::kFailed);
    EXPECT_EQ(judge(AgentAction::kStatus, {.signalled = true, .code = 2}), Outcome::kFailed);
    EXPECT_EQ(judge(AgentAction::kOff, {.code = 2}), Outcome::kFailed);
    EXPECT_EQ(judge(AgentAction::kOff, {.code = 0}), Outcome::kDone);
}

// What is kept if each of these lines comes after a thousand others.
std::vector<std::string> kept_of_verbose(const std::vector<std::string>& lines) {
    std::vector<std::string> kept;
    for (const std::string& line : lines) {
        for (int n = 0; n < 1000; n++)
            keep_line(kept, "2026-11-27 06:40:56,992 DEBUG: chatter", "node2");
        keep_line(kept, line, "node2");
        keep_line(kept, "", "node2");
    }
    return kept;
}

TEST(AgentRules, a_long_output_loses_nothing_that_is_looked_for) {
    EXPECT_TRUE(spells_out_off(kept_of_verbose({"Status: OFF", "logged out"})));
    EXPECT_FALSE(spells_out_off(kept_of_verbose({"python3: can't open file"})));
    EXPECT_EQ(outlet_of("node2", kept_of_verbose({"7,node2", "8,node3"})), "7");
    EXPECT_FALSE(outlet_of("node2", kept_of_verbose({"7,node2", "8,node2", "9,node3"})));
    EXPECT_EQ(complaint({.code = 1}, kept_of_verbose({"1 ERROR: first", "2 ERROR: second"})),
              "first");
    EXPECT_EQ(complaint({.code = 1}, kept_of_verbose({"earlier", "last"})), "last");
    EXPECT_LE(kept_of_verbose(std::vector<std::string>(120, "Status: OFF")).size(), 100U);
}

TEST(AgentRules, the_complaint_is_the_first_error) {
    EXPECT_EQ(complaint({.code = 1}, {"2026-11-27 06:40:56,992 ERROR: Failed: no such plug", "",
                                      "2026-11-27 06:40:56,993 ERROR: Please use '-h' for usage"}),
              "Failed: no such plug");
    EXPECT_EQ(
        complaint({.code = 1}, {"  from pipes import quote",
                                "2026-11-27 06:40:56,992 ERROR: Connection timed out", "", ""}),
        "Connection timed out");
    EXPECT_EQ(complaint({.code = 1}, {}), "exited with return code 1");
    EXPECT_EQ(complaint({.code = 127}, {"cannot execute fence_x: No such file or directory"}),
              "cannot execute fence_x: No such file or directory");
    EXPECT_EQ(complaint({.signalled = true, .code = 15, .timed_out = true}, {"x"}),
              "no answer within fence_timeout");
}

// As fence_apc and fence_wti print them.
TEST(AgentRules, an_outlet_is_found_by_its_name_whatever_the_case) {
    const std::vector<std::string> lines = {"1,Router", "2,node1,ON", "3,Node2,OFF", "",
                                            "4,",       "oops",       "5,node3",     "6,node3"};
    EXPECT_EQ(outlet_of("node1", lines), "2");
    EXPECT_EQ(outlet_of("node2", lines), "3");
    EXPECT_EQ(outlet_of("node4", lines).error().text, "the device has no outlet named node4");
    EXPECT_EQ(outlet_of("node3", lines).error().text,
              "the device has 2 outlets named node3. If only one of them were switched off, the "
              "node might still have power");
}

TEST(AgentRules, no_password_is_ever_shown) {
    EXPECT_EQ(without_secrets("ipmitool -U admin -P s3cret -H 10.0.0.2 (s3cret)", ipmi()),
              "ipmitool -U admin -P *** -H 10.0.0.2 (***)");
    config::FenceDevice star = ipmi();
    star.parameters = {{"password", "*"}};
    EXPECT_EQ(without_secrets("a * b", star), "a *** b");
}

}  // namespace
}  // namespace hb::fence
