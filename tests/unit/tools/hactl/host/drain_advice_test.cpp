#include "tools/hactl/host/drain_advice.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::hactl {
namespace {

config::Settings first_drain(const std::vector<std::string>& units,
                             DrainWords known = DrainWords::kAll) {
    return config::parse_ha_cf(drain_lines(units, known)).settings;
}

TEST(DrainAdvice, OnlyWebServersAreDrainedAndOnlyTwoAreReloaded) {
    EXPECT_EQ(first_drain({"mosquitto.service"}).drain, 0s);
    for (const char* unit : {"apache2.service", "caddy.service"}) {
        EXPECT_EQ(first_drain({unit}).drain, 30s);
        EXPECT_FALSE(first_drain({unit}).drain_reload);
    }
    for (const char* unit : {"nginx.service", "haproxy.service"}) {
        EXPECT_TRUE(first_drain({"app.service", unit}).drain_reload);
        EXPECT_EQ(first_drain({unit}).drain_move, 10min);
    }
}

TEST(DrainAdvice, AnOlderHostGetsNoWordThatItWouldRefuse) {
    const config::Settings made = first_drain({"nginx.service"}, DrainWords::kDrain);
    EXPECT_THAT(made.raw, testing::ElementsAre(testing::Key("drain")));
    EXPECT_TRUE(first_drain({"nginx.service"}, DrainWords::kNone).raw.empty());
}

TEST(DrainAdvice, CheckSuggestsTheReloadAndWarnsOfIdleLines) {
    const auto advice = [](const std::string& unit, const std::string& lines) {
        config::Parsed parsed =
            config::parse_ha_cf("node a b\nhealth web service " + unit + "\n" + lines);
        config::parse_haresources("a web = 10.0.0.5/24\n", parsed.settings, parsed.diagnostics);
        config::Diagnostics found;
        advise_on_draining(parsed.settings, parsed.places, found);
        std::vector<Severity> all;
        for (const config::Diagnostic& one : found.sorted())
            all.push_back(one.severity);
        return all;
    };
    using testing::ElementsAre;
    const std::string on = "drain 30s\ndrain_reload on\n";
    EXPECT_THAT(advice("nginx.service", "drain 30s\n"), ElementsAre(Severity::kNote));
    EXPECT_THAT(advice("nginx.service", "drain 30s\ndrain_reload off\n"), ElementsAre());
    EXPECT_THAT(advice("apache2.service", "drain 30s\n"), ElementsAre());
    EXPECT_THAT(advice("nginx.service", on + "files web /etc/nginx test=true\n"), ElementsAre());
    for (const char* unit : {"nginx.service", "apache2.service"})
        EXPECT_THAT(advice(unit, on), ElementsAre(Severity::kWarning));
    EXPECT_THAT(advice("nginx.service", "drain_move 10min\n"), ElementsAre(Severity::kWarning));
}

TEST(DrainAdvice, StopTimeoutsAreReadInTheUnitsOfTheirServer) {
    using config::stop_timeout_in;
    const auto of_nginx = [](const std::string& time) {
        return stop_timeout_in(
            "pid x;\tworker_shutdown_timeout " + time + "; # worker_shutdown_timeout 1;",
            config::kNginxReload);
    };
    EXPECT_EQ(of_nginx("20"), 20s);
    EXPECT_EQ(of_nginx(" \"1m 30s\""), 90s);
    EXPECT_EQ(of_nginx("0"), Duration::max());
    EXPECT_EQ(of_nginx("4000000000d"), Duration::max());
    EXPECT_EQ(stop_timeout_in("global\n  hard-stop-after 20\n", config::kHaproxyReload), 20ms);
    EXPECT_EQ(stop_timeout_in("hard-stop-after \"$TIME\"\n", config::kHaproxyReload), 0s);
    EXPECT_EQ(stop_timeout_in("#hard-stop-after 1s\n", config::kHaproxyReload), Duration::max());
}

}  // namespace
}  // namespace hb::hactl
