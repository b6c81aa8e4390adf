#include "common/config/command_words.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/redaction.hpp"

namespace hb::config {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::vector<std::string> words_without_shell(std::string_view line,
                                             const SecretTexts& secrets = {}) {
    const CommandWords split = split_command(line, secrets);
    EXPECT_EQ(split.shell_sign, "") << line;
    return split.words;
}

TEST(CommandWords, QuotesKeepWordsTogether) {
    EXPECT_THAT(words_without_shell(R"(/bin/x "two words" 'a "b"' c\ d e"f g"h "" "\"\$")"),
                ElementsAre("/bin/x", "two words", "a \"b\"", "c d", "ef gh", "", "\"$"));
    EXPECT_THAT(words_without_shell("/bin/x 'a && $(b)' \\| \"a | b\""),
                ElementsAre("/bin/x", "a && $(b)", "|", "a | b"));
}

TEST(CommandWords, UrlsPatternsAndPasswordsArriveWhole) {
    for (const std::string word :
         {"https://h/hook?key=1&token=2", "http://[::1]:80/a[1]?x=*&&y;z", "https://h/a?b=1&",
          "/a?b=1&c=2", "nginx|haproxy", "^OK$", "pa$word", "a\\.b", "(a|b)", "</html>", ">5",
          "@10:20", "10%", "$1$abc"})
        EXPECT_THAT(words_without_shell("/bin/x " + word), ElementsAre("/bin/x", word));
}

// The last one is what `hactl import` of 0.1.0 wrote for a track_file.
TEST(CommandWords, JsonAndAwkOfEarlierHealthLinesKeepTheirQuotes) {
    for (const std::string word : {R"("status":"ok")", R"({"a":"b","c":["d"]})",
                                   R"(BEGIN{getline<"/etc/a";if($1+0<0){print;exit(1)}})"})
        EXPECT_THAT(words_without_shell("/bin/x " + word + R"( ann:"p&w")"),
                    ElementsAre("/bin/x", word, "ann:p&w"));
}

TEST(CommandWords, OperatorsAndExpansionsAskForAShell) {
    for (const auto& [line, sign] :
         std::initializer_list<std::pair<const char*, const char*>>{{"/bin/a && /bin/b", "&&"},
                                                                    {"/bin/a x||/bin/b", "||"},
                                                                    {"/bin/a | grep x", "|"},
                                                                    {"/bin/a x|/bin/b", "|"},
                                                                    {"/bin/a; /bin/b", ";"},
                                                                    {"/bin/a >/dev/null", ">"},
                                                                    {"/bin/a >> log", ">>"},
                                                                    {"/bin/a 2>&1", ">&"},
                                                                    {"/bin/a $(hostname)", "$"},
                                                                    {"/bin/a `hostname`", "`"},
                                                                    {"/bin/a $HA_CURHOST", "$"},
                                                                    {"/bin/a \"${X}\"", "$"},
                                                                    {"/bin/a /etc/*.conf", "*"},
                                                                    {"/bin/a ~/x", "~"}})
        EXPECT_EQ(split_command(line).shell_sign, sign) << line;
}

TEST(CommandWords, AShellGetsUrlsAndSecretsAsLetters) {
    EXPECT_EQ(split_command("/bin/a http://h/?a=1&b=2 $HA_CURHOST").script,
              "exec /bin/a http://h/?a=1\\&b=2 $HA_CURHOST");
    EXPECT_EQ(split_command("/bin/a \"x${file:/s}\" && b ${file:/s}", {{"/s", "$(a) b"}}).script,
              "/bin/a \"x\"'$(a) b'\"\" && b '$(a) b'");
}

TEST(CommandWords, ASecretFromAFileIsOneWordWhateverItHas) {
    const SecretTexts secrets = {{"/s", "a b' && $(c)"}};
    EXPECT_THAT(words_without_shell("/bin/x -p${file:/s} '${file:/s}'", secrets),
                ElementsAre("/bin/x", "-pa b' && $(c)", "${file:/s}"));
    EXPECT_THAT(split_command("/bin/x ${file:/s} \"${file:/t}\"").files, ElementsAre("/s", "/t"));
}

std::string diagnostics_of(const std::string& line) {
    std::string text;
    for (const Diagnostic& d : parse_ha_cf(line).diagnostics.sorted())
        text += to_string(d) + "\n";
    return text;
}

TEST(CommandWords, WhatMaySurpriseIsSaidAndIsNoError) {
    EXPECT_THAT(diagnostics_of("health all script /bin/x it's"),
                HasSubstr("warning: health: a quotation mark is never closed"));
    EXPECT_THAT(diagnostics_of("notify /bin/x \"a#b\""), HasSubstr("'#' starts a comment"));
    EXPECT_THAT(diagnostics_of("health all script /bin/ps aux|grep x"), HasSubstr("inside a word"));
    EXPECT_THAT(diagnostics_of("notify /bin/a && /bin/b"),
                HasSubstr("note: notify: this command is run by /bin/sh"));
    EXPECT_EQ(diagnostics_of("auto_failback on\nnotify /bin/x https://h/?a=1&b=2 'a|b'"), "");
}

TEST(CommandWords, OptionsOfACheckFollowTheSameRule) {
    const Parsed parsed = parse_ha_cf(
        "health all word=\"is ready\" name='my check' http \"http://127.0.0.1/?a=1&b=2\"\n");
    ASSERT_TRUE(parsed.ok());
    const HealthCheck& check = parsed.settings.health.at(0);
    EXPECT_EQ(unquoted(check.word), "is ready");
    EXPECT_EQ(to_string(check), "my check");
    EXPECT_TRUE(same_meaning(parse_ha_cf("health " + line_of(check)).settings, parsed.settings));
    EXPECT_THAT(diagnostics_of("health all name=a file /a\nhealth all name=a file /b"),
                HasSubstr("already has the name 'a'"));
    EXPECT_THAT(diagnostics_of("health all env=A=b tcp 127.0.0.1:1"),
                HasSubstr("do not accept the option 'env'"));
}

TEST(Redaction, OfAUrlOnlyTheHostAndAUsualPathAreShown) {
    EXPECT_EQ(shown_url("http://127.0.0.1:80/healthz"), "http://127.0.0.1:80/healthz");
    EXPECT_EQ(shown_url("http://[::1]/api/v1/status?token=x"), "http://[::1]/api/v1/status?...");
    EXPECT_EQ(shown_url("https://ntfy.sh/topic"), "https://ntfy.sh/...");
    EXPECT_EQ(shown_url("https://ann:pass/word@host/"), "https://host/");
    EXPECT_EQ(shown_url("https://host/a@token"), "https://host/...");
}

TEST(Redaction, WrongLinesAreNotQuotedWithTheirSecrets) {
    for (const char* line :
         {"notify https://h/MARKER", "notify ann https://h/MARKER", "https://h/MARKER",
          "notify /bin/ -p MARKER", "health all https://127.0.0.1/?t=MARKER",
          "health all http http://ann:MARKER@127.0.0.1/", "health all env=MARKER script /bin/x",
          "health all scrip /bin/x -p MARKER", "health all script x -p MARKER"}) {
        EXPECT_FALSE(parse_ha_cf(line).ok()) << line;
        EXPECT_THAT(diagnostics_of(line), testing::Not(HasSubstr("MARKER")));
    }
}

TEST(Redaction, TakesArgumentsOutOfWhatAProgramPrints) {
    const Redaction redacted({"-w", "15", "-phunter2", "--auth=ann:t0ps3cret", "/var/lib/db",
                              "load", "https://example.org/hooks/T0K3N?sig=abcdef"},
                             {{"/s", "x1"}});
    EXPECT_EQ(redacted("bad password 'hunter2' of ann:t0ps3cret, or t0ps3cret, or x1"),
              "bad password '...' of ..., or ..., or ...");
    EXPECT_EQ(redacted("example.org: no T0K3N (sig=abcdef)"), "example.org: no ... (sig=...)");
    EXPECT_EQ(redacted("upload to /var/lib/db takes 15 s"), "upload to /var/lib/db takes 15 s");
}

TEST(Redaction, LooksIntoACommandInQuotes) {
    const Redaction redacted({"-c", "/etc/ha.d/login -u app -p hunter2 -kt0ps3cret"}, {});
    EXPECT_EQ(redacted("failed: hunter2, t0ps3cret"), "failed: ..., ...");
    EXPECT_EQ(shown_command("\"/bin/login -p hunter2\""), "/bin/login ...");
}

TEST(Redaction, HidesAnArgumentThatWasCutOff) {
    EXPECT_EQ(Redaction({"0123456789abcdef"}, {})("bad token 0123456789ab"), "bad token ...");
}

}  // namespace
}  // namespace hb::config
