// The answers are recorded from a node with two sessions that are up and one that is down.
#include "daemons/helpers/hb-bgp/dialect.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "tests/ha-lab/lab/paths.hpp"

namespace hb::bgp {
namespace {

Ask answers_with(const std::string& name) {
    std::ostringstream text;
    text << std::ifstream(source_path("tests/golden/bgp/" + name)).rdbuf();
    return [answer = text.str()](const std::string&) { return answer; };
}

void expect_recorded_node(const Dialect& dialect, const Ask& summary, const Ask& route,
                          const char* down) {
    const Sessions sessions = dialect.sessions(summary);
    std::vector<BgpSession> shown;
    for (const Session& session : sessions)
        shown.push_back(session.shown);
    EXPECT_THAT(shown,
                testing::UnorderedElementsAre(BgpSession{"10.77.0.254", kEstablished, true, false},
                                              BgpSession{"10.77.0.253", down, false, false},
                                              BgpSession{"fd77::fe", kEstablished, false, true}));
    const IpAddress address = IpAddress::v4(0xc000020a);
    EXPECT_EQ(dialect.announced(route, sessions, address), 16'000'000U);
    EXPECT_FALSE(dialect.announced(route, sessions_that_count(sessions, {"10.77.0.253"}), address));
    EXPECT_FALSE(dialect.announced(summary, sessions, address));
}

TEST(BgpDialect, reads_bird) {
    expect_recorded_node(kBird, answers_with("bird-2.0-protocols"), answers_with("bird-2.0-route"),
                         "Connect");
    const std::string answer = answers_with("bird-2.0-protocols")("");
    for (std::size_t size = 0; size <= answer.size(); ++size)
        ASSERT_EQ(kBird.is_whole(answer.substr(0, size)), size == answer.size()) << size;
}

TEST(BgpDialect, reads_frr) {
    expect_recorded_node(kFrr, answers_with("frr-8.4-summary"), answers_with("frr-8.4-route"),
                         "Active");
    const Ask odd_name = [](const std::string&) {
        return R"({"ipv4Unicast": {"peers": {"eth0": {"state": "Established", "hostname": ")"
               "\xff\"}}}}";
    };
    EXPECT_TRUE(kFrr.sessions(odd_name).at(0).shown.ipv4);
}

TEST(BgpDialect, frr_10_cannot_announce_with_the_lines_for_frr_8) {
    const IpAddress v4 = IpAddress::v4(0xc000020a);
    const IpAddress v6{.family = IpAddress::Family::kV6};
    const auto state_of = [](const std::string& version, const std::vector<IpAddress>& addresses) {
        const Ask ask = [&](const std::string&) {
            return "frr version " + version +
                   "\n address-family ipv4 unicast\n  redistribute kernel\n"
                   "  redistribute table-direct 94 route-map ha-suite4\n exit-address-family\n"
                   " address-family ipv6 unicast\n  redistribute kernel route-map ha-suite6\n"
                   "  redistribute table-direct 940\n exit-address-family\n";
        };
        return state_of_sessions(kFrr, ask, {{"eth0", {"eth0", kEstablished, true, true}}},
                                 addresses);
    };
    const BgpState upgraded = state_of("10.3", {v4, v6});
    EXPECT_TRUE(upgraded.can_announce(v4));
    EXPECT_FALSE(upgraded.can_announce(v6));
    EXPECT_THAT(upgraded.trouble, testing::HasSubstr("table-direct 94"));
    EXPECT_EQ(state_of("10.3", {v4}).trouble, "");
    EXPECT_TRUE(state_of("8.4.4", {v4, v6}).can_announce(v6));
}

TEST(BgpDialect, many_sessions_hide_no_family) {
    Sessions all(100, {"v4", {"10.0.0.1", kEstablished, true, false}});
    all.push_back({"v6", {"fe80::1%eth0", kEstablished, false, true}});
    EXPECT_THAT(sessions_that_count(all, {}), testing::AllOf(testing::SizeIs(limits::kBgpSessions),
                                                             testing::Contains(all.back())));
    EXPECT_EQ(sessions_that_count(all, {"eth0"}), Sessions{all.back()});
}

}  // namespace
}  // namespace hb::bgp
