#include "tools/hactl/change/on_both_edits.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/services.hpp"

namespace hb::hactl {
namespace {

using testing::ElementsAre;

class OnBothEdits : public testing::Test {
  protected:
    static config::Settings settings_in(const CompletedFiles& files) {
        config::Parsed parsed = config::parse_ha_cf(files.ha_cf);
        config::parse_haresources(files.haresources, parsed.settings, parsed.diagnostics);
        EXPECT_TRUE(parsed.ok()) << files.ha_cf << files.haresources;
        return parsed.settings;
    }
    void given(const std::string& lines, const std::string& haresources) {
        files_ = {"node one two\nbcast eth0\n" + lines, haresources};
    }
    [[nodiscard]] bool is_refused() const {
        return !groups_to_complete(wanted_, settings_in(files_));
    }
    config::Settings complete() {
        const config::Settings before = settings_in(files_);
        files_.said.clear();
        files_ = completed(files_, before, groups_to_complete(wanted_, before).value(), wanted_);
        return settings_in(files_);
    }

    Wanted wanted_{.on_both = {"haproxy.service"},
                   .ports = {{"haproxy.service", {"127.0.0.1:80"}}}};
    CompletedFiles files_;
};

TEST_F(OnBothEdits, ImportedGroupsGetTheCheckAndTheDrainOnlyOnce) {
    given("health a,b process haproxy", "one a = 10.0.0.5/24\ntwo b = 10.0.0.6/24\n");
    EXPECT_THAT(web_servers_in_checks(settings_in(files_)), ElementsAre("haproxy.service"));
    const config::Settings after = complete();
    ASSERT_EQ(after.health.size(), 2U);
    EXPECT_EQ(after.health[1].target, "haproxy.service 127.0.0.1:80");
    EXPECT_THAT(after.health[1].groups, ElementsAre("a", "b"));
    EXPECT_EQ(after.drain, 30s);
    EXPECT_TRUE(after.drain_reload);
    const CompletedFiles once = files_;
    complete();
    EXPECT_EQ(files_, once);
}

TEST_F(OnBothEdits, AServerThatMovesLeavesItsGroup) {
    for (const char* line :
         {"one web = haproxy.service 10.0.0.5/24  # haproxy.service\n",
          "one haproxy.service \\\r\n\t10.0.0.5/24\r\n", "one web = 10.0.0.5/24 haproxy"}) {
        const std::string group = std::string_view(line).contains('=') ? "web" : "haproxy.service";
        given(fmt::format("health {0} on=owner service haproxy.service 127.0.0.1:80\n"
                          "files {0} /etc/haproxy reload=haproxy.service\n",
                          group),
              line);
        const config::Settings after = complete();
        ASSERT_EQ(after.groups.at(0).resources.size(), 1U) << line;
        EXPECT_EQ(config::units_on_all_hosts(after), wanted_.on_both);
        EXPECT_EQ(after.health.size(), 1U);
        EXPECT_EQ(after.files.at(0).group, after.groups[0].shown());
        EXPECT_TRUE(after.files[0].reloads_everywhere);
    }
}

TEST_F(OnBothEdits, TheAdminsOwnValuesStay) {
    given("health web fall=9 service haproxy.service 127.0.0.1:81\ndrain 5s\ndrain_reload off\n",
          "one web = 10.0.0.5/24\n");
    const config::Settings after = complete();
    ASSERT_EQ(after.health.size(), 1U);
    EXPECT_EQ(after.health[0].fall, 9U);
    EXPECT_EQ(after.drain, 5s);
    EXPECT_FALSE(after.drain_reload);
    EXPECT_EQ(after.drain_move, Duration{});
}

TEST_F(OnBothEdits, ACheckWithoutAPortIsReplaced) {
    given("health web service haproxy.service\n", "one web = 10.0.0.5/24\n");
    const config::Settings after = complete();
    ASSERT_EQ(after.health.size(), 1U);
    EXPECT_EQ(after.health[0].target, "haproxy.service 127.0.0.1:80");
}

TEST_F(OnBothEdits, AnotherGroupOfAddressesGetsNoDrain) {
    given("", "one web = 10.0.0.5/24\none broker = 10.0.0.6/24\n");
    EXPECT_TRUE(is_refused());
    wanted_.label = "web";
    EXPECT_EQ(complete().drain, Duration{});
    EXPECT_FALSE(files_.said.empty());
}

TEST_F(OnBothEdits, AServerIsNotTakenAwayFromItsDisk) {
    given("", "one web = Filesystem::/dev/sdb::/srv::ext4 haproxy.service 10.0.0.5/24\n");
    EXPECT_TRUE(is_refused());
}

}  // namespace
}  // namespace hb::hactl
