#include "common/config/host/fstab.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

Settings settings_that_mount(const std::string& resource) {
    Parsed parsed = parse_ha_cf("node a b\nbcast eth0\n");
    parse_haresources("a 10.0.0.5 " + resource, parsed.settings, parsed.diagnostics);
    return parsed.settings;
}

// A letter for each finding: the suite's Edit, the Admin's work, or Optional.
std::string cures_of(const char* fstab,
                     const std::string& resource = "Filesystem::/dev/sdx1::/srv::ext4") {
    std::string letters;
    for (const BootMount& mount : boot_mounts(settings_that_mount(resource), fstab))
        letters += std::string_view("EAO").at(static_cast<std::size_t>(mount.cure));
    return letters;
}

TEST(Fstab, OnlyALineThatSurelyNamesTheDiskIsEdited) {
    EXPECT_EQ(cures_of("/dev/sda1 / ext4 defaults\n/dev/sdx1 /srv/ ext4 nofail 0 2\n"), "E");
    EXPECT_EQ(cures_of("/dev/sdx1 /mnt/old ext4 noauto,auto\n"), "E");
    EXPECT_EQ(cures_of("UUID=\"12\" /srv ext4 rw\n", "Filesystem::-U12::/srv::ext4"), "E");
    EXPECT_EQ(cures_of("LABEL=data /srv ext4 rw\n", "srv.mount"), "E");
    EXPECT_EQ(cures_of("UUID=12 /srv ext4 rw\n"), "A");
    EXPECT_EQ(cures_of("/dev/sdx1 /var ext4 rw\n"), "A");
    EXPECT_EQ(cures_of("nas:/a /srv nfs rw\n", "Filesystem::nas:/a::/srv::nfs"), "O");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 ro,noauto\n #/dev/sdx1 /srv ext4 rw\n"), "");
}

TEST(Fstab, NoautoIsNotEnoughIfSystemdMountsTheDiskAnyway) {
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 noauto,x-systemd.automount\n"), "A");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 x-systemd.wanted-by=multi-user.target\n"), "A");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 noauto\n/srv/www /var/www none bind\n"), "A");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 noauto\ntmpfs /srv/tmp tmpfs rw\n"), "A");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv ext4 noauto\n/srv2/www /var/www none bind\n"), "");
}

TEST(Fstab, TheEditKeepsEverythingElse) {
    for (const auto& [line, edited] :
         {std::pair("/dev/sdx1\t/srv  ext4 rw\t0 2 # disk\r\n",
                    "/dev/sdx1\t/srv  ext4 rw,noauto\t0 2 # disk\r\n"),
          {"/dev/sdx1 /srv ext4", "/dev/sdx1 /srv ext4 noauto"},
          {"/dev/sdx1 /srv\nproc /proc proc\n", "/dev/sdx1 /srv auto noauto\nproc /proc proc\n"}}) {
        const std::string text = with_noauto(std::string("# first\n") + line, 2);
        EXPECT_TRUE(text.starts_with("# first\n# ha-suite has added noauto")) << text;
        EXPECT_TRUE(text.ends_with(std::string("\n") + edited)) << text;
        EXPECT_EQ(cures_of(text.c_str()), "");
    }
}

}  // namespace
}  // namespace hb::config
