#include "daemons/reporters/hb-web/http_reply.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::web {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

Answer echo(const std::string& path) {
    return {.text = path};
}

TEST(HttpReply, HasTheDecodedPathWithoutTheQuestion) {
    const std::string got =
        reply("GET /healthz/10.0.0.5%2F24?from=proxy HTTP/1.1\r\nHost: a\r\n\r\n", echo);
    EXPECT_THAT(got, StartsWith("HTTP/1.1 200 OK\r\n"));
    EXPECT_THAT(got, EndsWith("\r\n\r\n/healthz/10.0.0.5/24"));
}

TEST(HttpReply, LeavesWhatIsNoEscapeAsItIs) {
    for (const char* path : {"/%", "/%2", "/%zz", "/100%-sure"})
        EXPECT_THAT(reply("GET " + std::string(path) + " HTTP/1.1\r\n\r\n", echo), EndsWith(path));
    EXPECT_THAT(reply("GET /a%2f HTTP/1.1\r\n\r\n", echo), EndsWith("/a/"));
}

TEST(HttpReply, OfHeadHasNoBody) {
    EXPECT_THAT(reply("HEAD / HTTP/1.0\r\n\r\n", echo), EndsWith("\r\n\r\n"));
}

TEST(HttpReply, RefusesWhatItDoesNotKnow) {
    EXPECT_THAT(reply("POST / HTTP/1.1\r\n\r\n", echo), StartsWith("HTTP/1.1 405 "));
    for (const char* request : {"\r\n\r\n", "GET\r\n\r\n", "GET /\r\n\r\n", "GET / SMTP\r\n\r\n"})
        EXPECT_THAT(reply(request, echo), StartsWith("HTTP/1.1 400 ")) << request;
}

TEST(HttpReply, NamesTheMethodsThatItAllows) {
    EXPECT_THAT(reply("PUT / HTTP/1.1\r\n\r\n", echo),
                HasSubstr("\r\nAllow: GET, HEAD, OPTIONS\r\n"));
}

TEST(HttpReply, TakesAWholeUrl) {
    EXPECT_THAT(reply("GET http://a:9694/healthz?b HTTP/1.1\r\n\r\n", echo),
                EndsWith("\n/healthz"));
    EXPECT_THAT(reply("GET HTTP://[::1]?b=/c HTTP/1.1\r\n\r\n", echo), EndsWith("\n/"));
}

TEST(HttpReply, AnswersAHeadThatIsTooLong) {
    std::string head = "GET / HTTP/1.1\r\nCookie: ";
    head.resize(kMostHeadBytes - 4, 'c');
    EXPECT_FALSE(can_reply(head));
    EXPECT_THAT(reply(head + "\r\n\r\nmore", echo), StartsWith("HTTP/1.1 200 "));
    for (const char* end : {"c\r\n\r\n", "cccc"}) {
        EXPECT_TRUE(can_reply(head + end));
        EXPECT_THAT(reply(head + end, echo), StartsWith("HTTP/1.1 431 "));
    }
}

TEST(HttpReply, LetsABrowserRunOnlyThePagesOwnScript) {
    const std::string got = reply("GET / HTTP/1.1\r\n\r\n", echo);
    for (const char* part : {"\r\nContent-Security-Policy: default-src 'none'; script-src 'sha256-",
                             "frame-ancestors 'none'", "\r\nX-Content-Type-Options: nosniff\r\n"})
        EXPECT_THAT(got, HasSubstr(part));
    EXPECT_THAT(got, Not(HasSubstr("unsafe")));
}

TEST(HttpReply, AnswersTheDefaultCheckOfHaproxy) {
    EXPECT_THAT(reply("OPTIONS /healthz/web HTTP/1.0\r\n\r\n", echo), EndsWith("\n/healthz/web"));
    EXPECT_THAT(reply("OPTIONS * HTTP/1.1\r\n\r\n", echo), EndsWith("\n/"));
    const auto no = [](const std::string&) { return Answer{.code = 503}; };
    EXPECT_THAT(reply("OPTIONS /healthz HTTP/1.0\r\n\r\n", no), StartsWith("HTTP/1.1 503 "));
}

}  // namespace
}  // namespace hb::web
