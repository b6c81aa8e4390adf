#include "tools/hactl/change/first_checks.hpp"

#include <gmock/gmock.h>

#include "common/config/check_target.hpp"
#include "common/config/parser.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {
namespace {

using config::PortProbe;

UnitSockets listening_on(const std::vector<std::string>& endpoints) {
    UnitSockets sockets;
    for (const std::string& endpoint : endpoints) {
        const config::CheckedServer server = config::parse_server(endpoint).value();
        sockets.listeners.push_back({server.address, server.port});
    }
    return sockets;
}

FirstCheck best_check(const std::string& unit, const UnitSockets& sockets) {
    const auto checks = possible_checks(unit, sockets, {IpAddress::parse("10.0.0.5").value()});
    return checks.empty() ? FirstCheck{} : checks.front();
}

std::vector<config::HealthCheck> checks_in(const std::string& lines) {
    const config::Parsed parsed = config::parse_ha_cf("node a b\nbcast eth0\n" + lines);
    EXPECT_TRUE(parsed.ok()) << lines;
    return parsed.settings.health;
}

TEST(FirstChecks, ThePortOfTheClientsComesBeforeOneForStatistics) {
    EXPECT_EQ(best_check("haproxy.service", listening_on({"127.0.0.1:80", "10.0.0.5:6443"})),
              (FirstCheck{"10.0.0.5:6443", PortProbe::kQueue}));
    EXPECT_EQ(best_check("haproxy.service", listening_on({"0.0.0.0:25", "[::]:443"})).at,
              "127.0.0.1:443");
    EXPECT_EQ(best_check("named.service", listening_on({"10.0.0.5:53", "127.0.0.1:53"})),
              (FirstCheck{"127.0.0.1:53", PortProbe::kDns}));
}

TEST(FirstChecks, NothingIsCheckedThatDiffersOnTheOtherHost) {
    UnitSockets sockets = listening_on({"10.0.0.1:80", "0.0.0.0:41234"});
    sockets.paths = {"/run/control.sock"};
    EXPECT_EQ(best_check("app.service", sockets).at, "");
    EXPECT_EQ(best_check("app.service", {.paths = {"/run/admin.sock.92.tmp", "@a.sock"}}).at, "");
    EXPECT_EQ(best_check("php8.2-fpm.service", {.paths = {"/run/php/php8.2-fpm.sock"}}).at,
              "/run/php/php8.2-fpm.sock");
}

TEST(FirstChecks, NeitherMariaDbNorAContainerEverGetsAConnection) {
    UnitSockets sockets = listening_on({"0.0.0.0:3307"});
    EXPECT_EQ(best_check("mariadb.service", sockets).probe, PortProbe::kListen);
    EXPECT_EQ(best_check("db.service", listening_on({"0.0.0.0:3306"})).probe, PortProbe::kListen);
    sockets.is_container = true;
    EXPECT_EQ(best_check("app.service", sockets).probe, PortProbe::kListen);
}

TEST(FirstChecks, OnlyAWebServerMayGetEmptyConnections) {
    const FirstCheck web{"127.0.0.1:80", PortProbe::kQueue};
    EXPECT_TRUE(may_take_empty_connections("caddy.service", web));
    EXPECT_FALSE(may_take_empty_connections("haproxy.service", web));
    EXPECT_FALSE(may_take_empty_connections("nginx.service", {"10.0.0.5:80", PortProbe::kQueue}));
    EXPECT_FALSE(may_take_empty_connections("mosquitto.service", {"127.0.0.1:1883", web.probe}));
}

TEST(FirstChecks, AnUnknownProgramGetsTimeToStartAndToWork) {
    const FirstCheck found{"127.0.0.1:8080", PortProbe::kQueue};
    const config::HealthCheck unknown =
        checks_in(health_line("g", "tomcat10.service", found, /*on_owner=*/true)).at(0);
    EXPECT_GT(unknown.timeout * unknown.fall, 30s);
    EXPECT_GE(unknown.delay, 5min);
    const config::HealthCheck known =
        checks_in(health_line("g", "haproxy.service", found, /*on_owner=*/true)).at(0);
    EXPECT_EQ(known.timeout * known.fall, 10s);
    EXPECT_EQ(known.delay, 0s);
    EXPECT_EQ(checks_in("health " + config::line_of(known)).at(0).probe, PortProbe::kQueue);
}

TEST(FirstChecks, TheLineAgainstAHangSuitsTheFormOfTheService) {
    config::Service service{.name = "mariadb.service", .unit = "mariadb.service"};
    EXPECT_FALSE(checks_in(line_against_hang("g", service)).at(0).on_owner);
    service.resource = 1;
    EXPECT_TRUE(checks_in(line_against_hang("g", service)).at(0).on_owner);
}

std::vector<config::HealthCheck> request_to(const config::Service& service,
                                            const std::vector<std::string>& endpoints) {
    std::vector<config::CheckedServer> servers;
    servers.reserve(endpoints.size());
    for (const std::string& endpoint : endpoints)
        servers.push_back(config::parse_server(endpoint).value());
    return checks_in(line_against_errors("g", service, servers));
}

TEST(FirstChecks, TheLineAgainstErrorsNamesASiteAndAsksWhereTheApplicationAnswers) {
    const config::Service nginx{.name = "nginx.service", .unit = "nginx.service"};
    const config::HealthCheck plain = request_to(nginx, {"127.0.0.1:81", "127.0.0.1:80"}).at(0);
    EXPECT_EQ(plain.target, "http://127.0.0.1/");
    EXPECT_EQ(plain.host, kExampleSite);
    EXPECT_FALSE(plain.on_owner);
    EXPECT_EQ(request_to(nginx, {"127.0.0.1:80", "[::1]:443"}).at(0).target, "https://[::1]/");
    EXPECT_EQ(request_to(nginx, {"127.0.0.1:81"}).at(0).target, "http://127.0.0.1:81/");
    EXPECT_EQ(request_to(nginx, {}).at(0).target, plain.target);
}

TEST(FirstChecks, OnlyTheOwnerAsksAMovingServerOrAFloatingAddress) {
    config::Service proxy{.name = "haproxy.service", .unit = "haproxy.service"};
    EXPECT_TRUE(request_to(proxy, {"10.0.0.5:80"}).at(0).on_owner);
    proxy.resource = 1;
    EXPECT_TRUE(request_to(proxy, {"127.0.0.1:80"}).at(0).on_owner);
}

TEST(FirstChecks, AProxyOfAnotherProtocolGetsNoRequest) {
    const config::Service proxy{.name = "haproxy.service", .unit = "haproxy.service"};
    EXPECT_THAT(request_to(proxy, {"127.0.0.1:3306"}), testing::IsEmpty());
    EXPECT_THAT(request_to(proxy, {}), testing::IsEmpty());
}

}  // namespace
}  // namespace hb::hactl
