#include "tools/hactl/frame/usage.hpp"

#include <gtest/gtest.h>

#include <CLI/CLI.hpp>

namespace hb::hactl {
namespace {

// What is said of a command line with a word that has no place there.
std::string said_of(const std::string& line) {
    CLI::App app("", "tool");
    app.fallthrough();
    app.require_subcommand(1);
    app.add_option("--dir");
    CLI::App* const go = app.add_subcommand("go");
    go->add_option("--timeout");
    go->add_flag("--wait,!--no-wait");
    go->add_option("-n");
    go->add_option("--whither")->required();
    app.add_subcommand("stay");
    CLI::App* const more = app.add_subcommand("more");
    more->require_subcommand(1);
    more->add_subcommand("on")->add_flag("--json");
    try {
        app.parse(line);
    } catch (const CLI::ParseError&) {
        return unexpected_word(app);
    }
    return {};
}

TEST(Usage, an_option_in_front_of_its_command) {
    for (
        const auto& [line, said] : std::map<std::string, std::string>{
            {"--timeout 1 go",
             "'--timeout' must come after the command that it belongs to, as in: tool go "
             "--timeout"},
            {"--timeout=1 go",
             "'--timeout' must come after the command that it belongs to, as in: tool go "
             "--timeout"},
            {"--no-wait go",
             "'--no-wait' must come after the command that it belongs to, as in: tool go "
             "--no-wait"},
            {"-n 5 go", "'-n' must come after the command that it belongs to, as in: tool go -n"},
            {"--dir / --whither x go",
             "'--whither' must come after the command that it belongs to, as in: tool go "
             "--whither"},
            {"--timeout 1",
             "'--timeout' must come after the command that it belongs to, as in: tool go "
             "--timeout"},
            {"--json more on",
             "'--json' must come after the command that it belongs to, as in: tool more on --json"},
            {"more --json on",
             "'--json' must come after the command that it belongs to, as in: tool more on --json"},
        })
        EXPECT_EQ(said_of(line), "tool: the option " + said) << line;
}

TEST(Usage, a_word_without_a_place) {
    EXPECT_EQ(said_of("--timeout 1 stay"), "tool stay: '--timeout' is not expected here");
    EXPECT_EQ(said_of("go --whither x --timeuot 1"),
              "tool go: '--timeuot' is not expected here; did you mean '--timeout'?");
    EXPECT_EQ(said_of("sty"), "tool: there is no command 'sty'; did you mean 'stay'?");
    EXPECT_EQ(said_of("list"), "tool: there is no command 'list'; did you mean 'tool status'?");
    EXPECT_TRUE(said_of("more list").ends_with("'tool status'?"));
    EXPECT_TRUE(said_of("version").ends_with("'tool --version'?"));
}

}  // namespace
}  // namespace hb::hactl
