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

// A letter for each finding: a Comment, Noauto, the Admin's work, or Optional.
std::string cures_of(const std::string& fstab,
                     const std::string& resource = "Filesystem::/dev/sdx1::/srv::ext4") {
    std::string letters;
    for (const BootMount& mount : boot_mounts(settings_that_mount(resource), fstab))
        letters += std::string_view("CNAO").at(static_cast<std::size_t>(mount.cure));
    return letters;
}

TEST(Fstab, TheLineOfAFilesystemBecomesACommentWhateverItsOptions) {
    for (const std::string options : {"nofail 0 2", "noauto", "noauto,x-systemd.automount",
                                      "x-systemd.wanted-by=multi-user.target", ""})
        EXPECT_EQ(cures_of("/dev/sda1 / ext4 defaults\n/dev/sdx1 /srv/ ext4 " + options), "C");
    EXPECT_EQ(cures_of("UUID=\"12\" /srv ext4 rw\n", "Filesystem::-U12::/srv::ext4"), "C");
    EXPECT_EQ(cures_of("/dev/sdx1 /a btrfs subvol=a\n/dev/sdx1 /b btrfs subvol=b\n",
                       "Filesystem::/dev/sdx1::/a::btrfs Filesystem::/dev/sdx1::/b::btrfs"),
              "CC");
    EXPECT_EQ(cures_of(" #/dev/sdx1 /srv ext4 rw\n"), "");
}

TEST(Fstab, ALineWithOnlyTheDiskOrOnlyTheMountPointIsLeftToTheAdmin) {
    for (const char* line : {"/dev/sdx1 /backups ext4 rw", "/dev/sdx1 /mnt ext4 noauto",
                             "UUID=12 /srv ext4 rw", "UUID=12 /srv ext4 noauto"})
        EXPECT_EQ(cures_of(line), "A") << line;
}

TEST(Fstab, SeveralHostsMayMountANetworkOrClusterFileSystem) {
    EXPECT_EQ(cures_of("nas:/a /srv nfs rw\n", "Filesystem::nas:/a::/srv::nfs"), "O");
    EXPECT_EQ(cures_of("nas:/a /srv nfs noauto\n", "Filesystem::nas:/a::/srv::nfs"), "");
    EXPECT_EQ(cures_of("/dev/sdx1 /srv gfs2 rw\n", "Filesystem::/dev/sdx1::/srv::gfs2"), "O");
}

TEST(Fstab, AMountUnitKeepsItsLine) {
    EXPECT_EQ(cures_of("LABEL=data /srv ext4 noauto,auto\n", "srv.mount"), "N");
    EXPECT_EQ(cures_of("LABEL=data /srv ext4 noauto\n", "srv.mount"), "");
    EXPECT_EQ(cures_of("LABEL=data /srv ext4 noauto,x-systemd.automount\n", "srv.mount"), "A");
}

TEST(Fstab, ABootCannotMountWhatLiesOnTheDisk) {
    EXPECT_EQ(cures_of("/srv/www /var/www none bind\n"), "A");
    EXPECT_EQ(cures_of("tmpfs /srv/tmp tmpfs rw\n"), "A");
    EXPECT_EQ(cures_of("/srv/www /var/www none bind,noauto\n/srv2 /var/a none bind\n"), "");
}

TEST(Fstab, TheCommentKeepsEverythingElse) {
    const std::string line = "/dev/sdx1\t/srv  ext4 rw\t0 2 # disk\r\nproc /proc proc\n";
    const std::string text =
        with_cure("# first\n" + line, {.cure = BootMount::Cure::kComment, .line = 2});
    EXPECT_EQ(text, "# first\n# ha-suite mounts this disk: " + line);
    EXPECT_TRUE(has_line_for(line, "/srv"));
    EXPECT_FALSE(has_line_for(text, "/srv"));
    EXPECT_EQ(with_cure(line, {.cure = BootMount::Cure::kByAdmin, .line = 1}), line);
}

TEST(Fstab, NoautoKeepsEverythingElse) {
    for (const auto& [line, edited] :
         {std::pair("/dev/sdx1\t/srv  ext4 rw\t0 2 # disk\r\n",
                    "/dev/sdx1\t/srv  ext4 rw,noauto\t0 2 # disk\r\n"),
          {"/dev/sdx1 /srv ext4", "/dev/sdx1 /srv ext4 noauto"},
          {"/dev/sdx1 /srv\nproc /proc proc\n", "/dev/sdx1 /srv auto noauto\nproc /proc proc\n"}}) {
        const std::string text = with_cure(std::string("# first\n") + line,
                                           {.cure = BootMount::Cure::kNoauto, .line = 2});
        EXPECT_TRUE(text.starts_with("# first\n# ha-suite has added noauto")) << text;
        EXPECT_TRUE(text.ends_with(std::string("\n") + edited)) << text;
        EXPECT_EQ(cures_of(text, "srv.mount"), "");
    }
}

}  // namespace
}  // namespace hb::config
