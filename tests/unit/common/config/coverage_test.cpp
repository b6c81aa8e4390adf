#include "common/config/coverage.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

// The keywords of the group's last service: how it is checked, and then its blind spots.
std::string covered(const std::string& health, const std::string& resources = "") {
    Parsed parsed = parse_ha_cf("node a b\nbcast eth0\nauto_failback off\n" + health);
    parse_haresources("a g = 10.0.0.5/24 " + resources, parsed.settings, parsed.diagnostics);
    EXPECT_TRUE(parsed.ok());
    const Group& group = parsed.settings.groups.at(0);
    const Coverage found =
        coverage_of(parsed.settings, group, services_of(parsed.settings, group).back());
    std::string words = keyword_of(found.how);
    for (const BlindSpot spot : found.blind_spots)
        words += std::string(" ") + keyword_of(spot);
    return words;
}

TEST(Coverage, AServiceWithoutAPortHidesItsHangInBothForms) {
    EXPECT_EQ(covered("health g service app"), "status hang refusal");
    EXPECT_EQ(covered("", "app.service"), "status hang refusal");
    EXPECT_EQ(covered("", "Compose::/srv/app"), "status hang refusal");
    EXPECT_EQ(covered("health g on=owner tcp 127.0.0.1:81", "app.service"), "status hang refusal");
}

TEST(Coverage, EachProbeHasItsOwnBlindSpots) {
    EXPECT_EQ(covered("health g service nginx 127.0.0.1:80"), "connection refusal backends");
    EXPECT_EQ(covered("health g probe=queue service haproxy 10.0.0.5:6443"),
              "queue idle-hang refusal backends");
    EXPECT_EQ(covered("health g probe=listen service app 127.0.0.1:80"),
              "listener hang refusal backends");
    EXPECT_EQ(covered("health g probe=dns service dnsmasq 127.0.0.1:53"), "dns refusal");
    EXPECT_EQ(covered("health g service php-fpm /run/php.sock"), "queue idle-hang refusal");
}

TEST(Coverage, TheStrongestCheckOfTheServiceCounts) {
    EXPECT_EQ(covered("health g service app 127.0.0.1:81\nhealth g service app"),
              "connection refusal");
    EXPECT_EQ(covered("health g service a 127.0.0.1:81\nhealth g service b"),
              "status hang refusal");
}

TEST(Coverage, ARequestCoversOnlyTheSoleServiceOfItsGroup) {
    const std::string request = "health g on=owner http http://127.0.0.1/";
    EXPECT_EQ(covered(request, "app.service"), "request");
    EXPECT_EQ(covered(request, "nginx.service app.service"), "status hang refusal");
}

}  // namespace
}  // namespace hb::config
