#include "common/config/services.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

using testing::ElementsAre;

Settings with_services(const std::string& ha_cf, const std::string& haresources) {
    Parsed parsed = parse_ha_cf("node a b\nbcast eth0\nauto_failback off\n" + ha_cf);
    parse_haresources(haresources, parsed.settings, parsed.diagnostics);
    EXPECT_TRUE(parsed.ok());
    return parsed.settings;
}

std::vector<std::string> listed_services(const Settings& settings, std::size_t group) {
    std::vector<std::string> lines;
    for (const Service& service : services_of(settings, settings.groups.at(group))) {
        lines.push_back(service.name + (service.moves() ? " moves" : " stays"));
        for (const std::uint16_t port : service.ports)
            lines.back() += " " + std::to_string(port);
    }
    return lines;
}

TEST(GroupServices, ComeFromBothFiles) {
    const Settings settings = with_services(
        "health web service nginx.service 127.0.0.1:80\n"
        "health web service nginx.service [::1]:443\n"
        "health web on=owner service app.service 127.0.0.1:8000\n"
        "health all service dnsmasq.service\n"
        "health all unit bird.service\n",
        "a web = 10.0.0.5/24 Filesystem::/dev/sdb::/srv::ext4 app ocf::heartbeat:apache Delay::1\n"
        "b dns = 10.0.0.6/24\n");
    EXPECT_THAT(listed_services(settings, 0),
                ElementsAre("app moves 8000", "apache moves", "nginx.service stays 80 443",
                            "dnsmasq.service stays"));
    EXPECT_THAT(listed_services(settings, 1), ElementsAre("dnsmasq.service stays"));
    EXPECT_THAT(units_on_all_hosts(settings), ElementsAre("nginx.service", "dnsmasq.service"));
    EXPECT_EQ(moving_services(settings).at(0).resource, 2U);
}

TEST(GroupServices, AUnitRunsOnAllHostsOnlyOnceNoGroupStartsIt) {
    const std::string check = "health all service nginx.service\n";
    const Settings after = with_services(check, "a 10.0.0.5/24\nb 10.0.0.6/24\n");
    for (const std::string word : {"nginx", "nginx.service"}) {
        const Settings before = with_services(check, "a 10.0.0.5/24 " + word + "\nb 10.0.0.6/24\n");
        EXPECT_THAT(listed_services(before, 0), ElementsAre(word + " moves"));
        EXPECT_THAT(listed_services(before, 1), ElementsAre());
        const Resource& resource = before.groups.at(0).resources.at(1);
        EXPECT_FALSE(belongs_on_all_nodes(resource, before));
        EXPECT_TRUE(belongs_on_all_nodes(resource, after));
        EXPECT_TRUE(belongs_on_all_nodes(resource, with_services(check, "")));
    }
}

}  // namespace
}  // namespace hb::config
