#include "tools/hactl/host/drain_advice.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::hactl {
namespace {

config::Settings first_drain(const std::vector<std::string>& units) {
    return config::parse_ha_cf(drain_lines(units)).settings;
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

TEST(DrainRule, AServiceThatIsNoWebServerSpeaksAgainstItUnlessTheLineNamesItsGroup) {
    const auto against = [](const std::string& line) {
        config::Parsed parsed = config::parse_ha_cf(
            "node a b\nbcast eth0\nhealth all service nginx.service\n"
            "health mq service mosquitto.service\n" +
            line);
        config::parse_haresources("a web = 10.0.0.5\na mq = 10.0.0.6\n", parsed.settings,
                                  parsed.diagnostics);
        EXPECT_EQ(parsed.settings.drain, 30s) << line;
        std::string units;
        for (const config::Group& group : parsed.settings.groups)
            for (const auto& service : config::services_against_drain(parsed.settings, group))
                units += service.unit;
        return units;
    };
    for (const char* line : {"drain 30s", "drain 30 s", "drain 30s web"})
        EXPECT_EQ(against(line), "mosquitto.service") << line;
    for (const char* line : {"drain 30s mq", "drain 30 s web mq", "drain 30 10.0.0.6"})
        EXPECT_EQ(against(line), "") << line;
}

TEST(HaproxyReload, NeedsFilesAndServersThatLoseNothing) {
    EXPECT_EQ(config::word_against_reload("server a :80 check # shutdown-sessions\n"), "");
    for (const char* text : {"default-server\ton-marked-down shutdown-sessions\r\n",
                             "server a :80 on-marked-up shutdown-backup-sessions",
                             "global\n server-state-file /run/state"})
        EXPECT_NE(config::word_against_reload(text), "") << text;
    const auto loses = [](int admin, int weight, int check) {
        return !config::state_against_reload(
                    fmt::format("1\n# be_id be_name\n3 app 1 a 10.0.0.1 2 {} {} 1 9 6 3 4 {} 0\n\n",
                                admin, weight, check))
                    .empty();
    };
    EXPECT_FALSE(loses(0, 1, 6));
    EXPECT_FALSE(loses(5, 1, 14)) << "disabled in the file";
    EXPECT_TRUE(loses(1, 1, 14)) << "disabled by hand";
    EXPECT_TRUE(loses(4, 1, 6)) << "enabled by hand";
    EXPECT_TRUE(loses(8, 1, 6)) << "drained";
    EXPECT_TRUE(loses(0, 7, 6)) << "another weight";
    EXPECT_TRUE(loses(0, 1, 2)) << "its check is off";
    for (const char* answer : {"", "Permission denied\n", "1\n3 app 1 a\n"})
        EXPECT_NE(config::state_against_reload(answer), "") << answer;
}

}  // namespace
}  // namespace hb::hactl
