#include "common/config/check_health.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

// All that is said of one line, beside a group with a service and one without.
std::string said_of_health(const std::string& line) {
    Parsed parsed = parse_ha_cf("node a b\nbcast eth0\nauto_failback off\nhealth " + line + "\n");
    parse_haresources(
        "a web = 10.0.0.5/24 Filesystem::/dev/sdb::/srv::ext4 nginx\n"
        "b proxy = 10.0.0.6/24 IPv6addr::fd00::6/64\n",
        parsed.settings, parsed.diagnostics);
    std::string text;
    for (const Diagnostic& d : parsed.diagnostics.sorted())
        if (d.severity == Severity::kError || d.text.starts_with("health")) text += to_string(d);
    return text;
}

TEST(HealthLines, OneThatAsksAServiceOnAllHostsIsNotToldToRunOnTheOwner) {
    EXPECT_EQ(said_of_health("web http http://127.0.0.1/\n"
                             "health web service haproxy.service 127.0.0.1:80"),
              "");
}

TEST(HealthLines, AProbeNeedsAServiceWithAPort) {
    for (const char* good : {"proxy probe=queue service haproxy 10.0.0.6:6443",
                             "proxy probe=dns service unbound [fd00::6]:53",
                             "proxy probe=connect service php-fpm /run/php/php8.2-fpm.sock"})
        EXPECT_EQ(said_of_health(good), "") << good;
    for (const char* bad :
         {"proxy probe=queue tcp 127.0.0.1:80", "proxy probe=queue service haproxy",
          "proxy probe=dns service unbound /run/a.sock", "proxy probe=ping service a 127.0.0.1:1",
          "proxy service php-fpm run/a.sock", "proxy service php-fpm /run/a.sock more"})
        EXPECT_THAT(said_of_health(bad), testing::HasSubstr(": error: ")) << bad;
}

TEST(HealthLines, OneThatCannotDoItsJobGetsABetterLine) {
    for (const auto& [line, better] : std::vector<std::pair<std::string, std::string>>{
             {"proxy fall=2 http http://10.0.0.6:8080/",
              "proxy fall=2 http http://127.0.0.1:8080/"},
             {"proxy service haproxy 10.0.0.6:6443",
              "proxy probe=queue service haproxy.service 10.0.0.6:6443"},
             {"proxy tcp [fd00::6]:80", "proxy tcp [::1]:80"},
             {"proxy dns 10.0.0.6 example.org.", "proxy dns 127.0.0.1 example.org."},
             {"web tcp 10.0.0.5:80", "web on=owner tcp 10.0.0.5:80"},
             {"web http http://127.0.0.1/", "web on=owner http http://127.0.0.1/"},
             {"all unit nginx", "web on=owner unit nginx.service"},
             {"web process nginx", "web on=owner process nginx"},
             {"web file /run/nginx.pid", "web on=owner file /run/nginx.pid"},
             {"web file /srv/ready", "web on=owner file /srv/ready"},
             {"web script /bin/systemctl is-active nginx",
              "web on=owner script /bin/systemctl ..."},
             {"proxy word=up tcp 127.0.0.1:81", "proxy word=up http http://127.0.0.1:81/"}})
        EXPECT_THAT(said_of_health(line),
                    testing::AllOf(testing::HasSubstr(": warning: "),
                                   testing::EndsWith("Use this line instead: health " + better)));
    EXPECT_THAT(said_of_health("proxy script /bin/ask || true"), testing::HasSubstr("never fail"));
    EXPECT_THAT(said_of_health("proxy script /bin/false"), testing::HasSubstr("never pass"));
    EXPECT_THAT(said_of_health("web tcp 127.0.0.1:8000"), testing::HasSubstr(": note: "));
}

TEST(HealthLines, ProgramsThatCannotDoTheirJobAreNamed) {
    for (const auto& [line, said] : std::vector<std::pair<std::string, std::string>>{
             {"script /bin/ps aux | grep squid", "grep finds its own command line"},
             {"script /bin/pgrep squid | wc -l", "never fail"},
             {"script /bin/sh -c 'pgrep squid || true'", "never fail"},
             {"nagios /bin/pgrep squid", "never fail"},
             {"script /bin/ping -c1 10.0.0.1", "needs extra privileges"},
             {"script /bin/killall -0 squid", "this check does not run as root"},
             {"script /bin/curl http://10.0.0.6/", "is a floating address"},
             {"nagios /lib/check_tcp -H 10.0.0.6", "is a floating address"},
             {"script /bin/ask fall=10", "'fall=' is passed to the program"}})
        EXPECT_THAT(said_of_health("proxy " + line), testing::HasSubstr(said));
    for (const char* line :
         {"script /bin/sh -c 'ps aux | grep [s]quid'",
          "script /bin/sh -c '[ -f /down ] && exit 1 || exit 0'",
          "user=root script /bin/ping -c1 10.0.0.1", "script /bin/curl http://10.0.0.60/"})
        EXPECT_EQ(said_of_health(std::string("proxy ") + line), "");
}

TEST(HealthLines, GoodOnesGetNoWord) {
    for (const char* line :
         {"web on=owner http http://10.0.0.5/", "web on=owner unit nginx", "web file /srv2/ready",
          "proxy tcp 127.0.0.1:8000", "web tcp 10.0.0.1:22", "web process haproxy",
          "proxy status=200,300-399 proxy=socks5://[::1]:1080 https https://10.0.0.9/"})
        EXPECT_EQ(said_of_health(line), "") << line;
}

TEST(HealthLines, WrongOptionsAreErrors) {
    for (const char* line :
         {"all on=owner tcp 127.0.0.1:1", "web on=here tcp 127.0.0.1:1",
          "web status=200 tcp 127.0.0.1:1", "web status=399-300 http http://[::1]/",
          "web status=200, http http://[::1]/", "web status=99 http http://[::1]/",
          "web proxy=http://cache:3128 http http://[::1]/", "web dns 127.0.0.1 a..",
          "web proxy=http://me:secret@10.0.0.1:3128 http http://[::1]/"})
        EXPECT_THAT(said_of_health(line),
                    testing::AllOf(testing::HasSubstr(": error: "),
                                   testing::Not(testing::HasSubstr("secret"))))
            << line;
}

// A checker is given its lines as text.
TEST(HealthLines, NewOptionsSurviveTheCanonicalForm) {
    const std::string line =
        "web on=owner interval=1s timeout=1s fall=3 rise=2 status=200,300-399 "
        "proxy=http://10.0.0.1:3128 http http://127.0.0.1/";
    EXPECT_EQ(line_of(parse_ha_cf("health " + line).settings.health.at(0)), line);
}

}  // namespace
}  // namespace hb::config
