#include "daemons/lib/shared/pulled_mounts.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

#include "common/config/host/mount_units.hpp"
#include "common/config/parser.hpp"
#include "tests/test_directory.hpp"

namespace hb {
namespace {

class PulledMounts : public ::testing::Test {
  protected:
    PulledMounts() {
        add("data.mount", "", "[Mount]\nWhat=/dev/sdx\nWhere=/data\n");
        add("shop.service", "Requires=data.mount sysinit.target");
        add("worker.service", "Requires=data.mount");
    }
    void add(const std::string& unit, const std::string& properties, const std::string& file = "") {
        dir_.write("units/" + unit, file + "\n", 0644);
        shown_[unit] = properties;
    }
    [[nodiscard]] config::Settings settings(const std::string& resources,
                                            const std::string& ha_cf = "") const {
        config::Parsed parsed = config::parse_ha_cf("node a b\nbcast eth0\n" + ha_cf);
        config::parse_haresources("a 10.0.0.5 " + resources, parsed.settings, parsed.diagnostics);
        config::read_mount_units(parsed.settings, directories_);
        return parsed.settings;
    }
    [[nodiscard]] std::vector<PulledMount> find(const config::Settings& of) {
        const auto show = [this](const config::UnitNames& units) {
            std::string answer;
            for (const std::string& unit : units)
                answer +=
                    fmt::format("Id={0}\nNames={0}\nFragmentPath={0}\n{1}\n\n", unit, shown_[unit]);
            return answer;
        };
        return find_pulled_mounts(of, directories_, show).value();
    }
    // A plus sign marks a unit outside the group, and a minus sign a mount that is not listed.
    [[nodiscard]] std::string found(const std::string& resources, const std::string& ha_cf = "") {
        std::string text;
        for (const PulledMount& one : find(settings(resources, ha_cf)))
            text += (one.is_listed ? "+" : "-") + one.unit;
        return text;
    }

    const TestDirectory dir_;
    const config::AgentDirectories directories_{.resource_d = dir_ / "none",
                                                .init_d = dir_ / "none",
                                                .ocf_root = dir_ / "none",
                                                .units = {dir_ / "units"},
                                                .systemd_runs = dir_ / "units"};
    std::map<std::string, std::string> shown_;
};

TEST_F(PulledMounts, TheFirstUnitThatNeedsAnUnlistedDiskIsNamed) {
    EXPECT_EQ(found("shop.service worker.service"), "-shop.service");
    add("front.service", "Wants=worker.service");
    EXPECT_EQ(found("front.service"), "-front.service");
    EXPECT_EQ(found("data.mount shop.service worker.service front.service"), "");
    EXPECT_EQ(found("Filesystem::/dev/sdx::/data::ext4 shop.service"), "");
    EXPECT_EQ(found("shop.service", "local_data /data\n"), "");
}

TEST_F(PulledMounts, WhatABootMountsAndWhatIsNoDiskNeedNotBeListed) {
    add("worker.service", "Requires=data.mount\nWantedBy=multi-user.target");
    add("front.service", "Wants=worker.service");
    EXPECT_EQ(found("front.service"), "");
    EXPECT_EQ(found("worker.service"), "-worker.service");
    shown_["data.mount"] = "RequiredBy=local-fs.target";
    EXPECT_EQ(found("shop.service"), "");
    add("data.mount", "", "[Mount]\nWhat=nas:/a\nWhere=/data\n");
    EXPECT_EQ(found("shop.service"), "");
}

TEST_F(PulledMounts, AUnitOutsideTheGroupThatNeedsItsMountIsNamed) {
    EXPECT_EQ(found("data.mount shop.service"), "+worker.service");
    EXPECT_EQ(found("data.mount shop.service", "local_data /data\n"), "");
    add("shop.service", "Requires=worker.service");
    add("worker.service", "Requires=data.mount\nRequiredBy=shop.service");
    EXPECT_EQ(found("data.mount shop.service"), "");
    shown_["worker.service"] += "\nTriggeredBy=worker.timer";
    EXPECT_EQ(found("data.mount shop.service"), "+worker.service");
}

TEST_F(PulledMounts, SilenceOfSystemdIsNoAnswer) {
    EXPECT_FALSE(find_pulled_mounts(settings("shop.service"), directories_,
                                    [](const config::UnitNames&) { return std::string(); }));
}

TEST_F(PulledMounts, AStopReleasesTheDiskUntilTheSettingsCoverIt) {
    const config::Settings both = settings("shop.service worker.service");
    const std::string text = unlisted_mounts_text(find(both));
    EXPECT_EQ(mounts_to_release(text, "shop.service", both),
              std::vector<std::string>{"data.mount"});
    EXPECT_TRUE(mounts_to_release(text, "worker.service", both).empty());
    for (const config::Settings& newer :
         {settings("data.mount shop.service"), settings("shop.service", "local_data /data\n")})
        EXPECT_TRUE(mounts_to_release(text, "shop.service", newer).empty());
}

}  // namespace
}  // namespace hb
