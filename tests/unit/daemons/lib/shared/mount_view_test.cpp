// Which file of the host a process means, by the tables that the kernel shows for both.
#include "daemons/lib/shared/mount_view.hpp"

#include <gtest/gtest.h>

#include <map>

namespace hb {
namespace {

MountEntry mounted(std::uint64_t device, const char* root, const char* target,
                   const char* options = "rw") {
    return {.device = device, .root = root, .target = target, .mount_options = options};
}

std::map<std::string, std::string> given_by(const MountView& view) {
    std::map<std::string, std::string> all;
    for (const auto& [path, volume] : view.given_mounts())
        all[path] = volume;
    return all;
}

class MountViews : public ::testing::Test {
  protected:
    const MountTable host_ = {mounted(1, "/", "/"), mounted(2, "/", "/srv/disk"),
                              mounted(1, "/srv/rows", "/var/lib/docker/volumes/rows/_data")};
};

TEST_F(MountViews, AContainersPathLeadsToTheSourceOfItsMount) {
    const MountView view(
        host_,
        {mounted(9, "/", "/"), mounted(2, "/db", "/var/lib/db"), mounted(8, "/", "/scratch")}, "/");
    EXPECT_TRUE(view.is_container());
    EXPECT_EQ(view.on_host("/var/lib/db/table"), "/srv/disk/db/table");
    EXPECT_EQ(view.on_host("/var/lib/db2/table"), std::nullopt) << "it is in the image";
    EXPECT_EQ(view.on_host("/scratch/sort"), std::nullopt) << "only the container has that tmpfs";
}

TEST_F(MountViews, AContainerIsGivenItsWritableVolumesAndBindMounts) {
    const std::string unnamed = "/var/lib/docker/volumes/" + std::string(64, 'f') + "/_data";
    const MountView view(
        host_,
        {mounted(1, "/var/lib/docker/vfs/dir/1", "/"), mounted(1, "/srv/app/html", "/html"),
         mounted(1, "/srv/app/key", "/key", "ro,relatime"), mounted(1, "/srv/rows", "/rows"),
         mounted(1, "/var/lib/containers/storage/volumes/uploads/_data", "/uploads"),
         mounted(1, unnamed.c_str(), "/data"),
         mounted(1, "/var/lib/docker/containers/1/hosts", "/etc/hosts")},
        "/");
    EXPECT_EQ(given_by(view), (std::map<std::string, std::string>{
                                  {"/srv/app/html", ""},
                                  {"/srv/rows", "rows"},
                                  {"/var/lib/containers/storage/volumes/uploads/_data", "uploads"},
                                  {unnamed, "/data"}}));
}

TEST_F(MountViews, ASandboxIsGivenOnlyWhatItsUnitAdds) {
    const MountView view(host_,
                         {mounted(1, "/", "/", "ro"), mounted(2, "/", "/srv/disk"),
                          mounted(1, "/var/lib/redis", "/var/lib/redis"),
                          mounted(1, "/tmp/systemd-private-1/tmp", "/tmp")},
                         "/");
    EXPECT_FALSE(view.is_container());
    EXPECT_EQ(view.on_host("/srv/rows/1"), "/srv/rows/1");
    EXPECT_EQ(given_by(view), (std::map<std::string, std::string>{
                                  {"/var/lib/redis", ""}, {"/tmp/systemd-private-1/tmp", ""}}));
}

TEST_F(MountViews, TheMountsOfAChrootAreRelativeToIt) {
    const MountView view(host_, {mounted(2, "/zones", "/zones")}, "/var/named");
    EXPECT_EQ(view.on_host("/var/named/zones/lan"), "/srv/disk/zones/lan");
    EXPECT_EQ(view.on_host("/var/named/lan"), "/var/named/lan");
    EXPECT_EQ(view.on_host("/zones/lan"), "/zones/lan");
}

}  // namespace
}  // namespace hb
