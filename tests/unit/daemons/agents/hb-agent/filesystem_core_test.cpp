// What the Filesystem agent decides, by tables of mounts.
#include "daemons/agents/hb-agent/filesystem_core.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::agent::filesystem {
namespace {

using testing::HasSubstr;

constexpr std::uint64_t kRootDisk = 0x800;
constexpr std::uint64_t kDisk = 0x811;
constexpr std::uint64_t kOtherDisk = 0x821;

MountEntry mount(const std::string& target, const std::string& source, std::uint64_t device,
                 const std::string& fstype = "ext4", const std::string& super = "rw") {
    return {.device = device,
            .root = "/",
            .target = target,
            .fstype = fstype,
            .source = source,
            .mount_options = "rw",
            .super_options = super,
            .source_device = source.starts_with("/dev/") ? device : 0,
            .image = ""};
}

const MountEntry kRoot = mount("/", "/dev/sda", kRootDisk);
const Device kOurs{.kind = DeviceKind::kBlock,
                   .written = "/dev/sdb1",
                   .path = "/dev/sdb1",
                   .number = kDisk,
                   .root = ""};
const Device kGone{
    .kind = DeviceKind::kBlock, .written = "UUID=1", .path = "", .number = 0, .root = ""};

Request request(const std::string& options = "", const std::string& fstype = "ext4") {
    return {.device = "/dev/sdb1", .directory = "/srv", .fstype = fstype, .options = options};
}

Request called(config::Parameters parameters) {
    Call call;
    call.parameters = std::move(parameters);
    return request_of(call);
}

// With ids and parents, as if they were mounted one after the other.
MountTable numbered(MountTable table) {
    MountTable result;
    for (MountEntry& entry : table) {
        if (entry.id == 0) {
            const MountEntry* below = mount_of(result, entry.target);
            entry.id = 100 + static_cast<int>(result.size());
            entry.parent = below == nullptr ? 1 : below->id;
        }
        result.push_back(entry);
    }
    return result;
}

std::string start(const MountTable& mounts, const Device& device = kOurs,
                  const Request& asked = request()) {
    const auto answer = before_start(asked, device, numbered(mounts));
    if (!answer) return "mount";
    return std::to_string(static_cast<int>(answer->code)) + " " + answer->reason;
}

std::string watch(const MountTable& mounts, const Device& device = kOurs,
                  const Request& asked = request()) {
    const Answer answer = monitor(asked, device, numbered(mounts));
    return std::to_string(static_cast<int>(answer.code)) + " " + answer.reason;
}

// The order in which a stop unmounts.
std::string stop(const MountTable& mounts, const Device& device = kOurs,
                 const Request& asked = request()) {
    MountTable table = numbered(mounts);
    std::string order;
    while (const MountEntry* next = next_to_unmount(asked, device, table)) {
        order += next->target + " ";
        table.erase(table.begin() + (next - table.data()));
    }
    return order;
}

TEST(FilesystemRequest, ReadsWhatWasGiven) {
    const Request got = called({{"device", "-L data"},
                                {"directory", "//srv//data//"},
                                {"fstype", "none"},
                                {"run_fsck", "force"},
                                {"force_unmount", "safe"},
                                {"fast_stop", "YES"}});
    EXPECT_EQ(got.device, "LABEL=data");
    EXPECT_EQ(got.directory, "/srv/data");
    EXPECT_EQ(got.fstype, "");
    EXPECT_EQ(got.fsck, Fsck::kForce);
    EXPECT_EQ(got.force, ForceUnmount::kSafe);
    EXPECT_TRUE(got.fast_stop);
}

TEST(FilesystemRequest, TellsNetworkVirtualAndBoundOnes) {
    const auto kind = [](const std::string& device, const std::string& fstype,
                         const std::string& options = "") {
        const Request r = called(
            {{"device", device}, {"directory", "/srv"}, {"fstype", fstype}, {"options", options}});
        return is_bind(r) ? "bind" : is_network(r) ? "network" : is_virtual(r) ? "virtual" : "disk";
    };
    EXPECT_STREQ(kind("nas:/export", ""), "network");
    EXPECT_STREQ(kind("[2001:db8::1]:/export", "nfs4"), "network");
    EXPECT_STREQ(kind("//nas/share", "cifs"), "network");
    EXPECT_STREQ(kind("vol", "glusterfs"), "network");
    EXPECT_STREQ(kind("tmpfs", "tmpfs"), "virtual");
    EXPECT_STREQ(kind("pool/data", "zfs"), "virtual");
    EXPECT_STREQ(kind("/dev/sdb1", ""), "disk");
    EXPECT_STREQ(kind("UUID=12", ""), "disk");
    EXPECT_STREQ(kind("/data", "none", "rw,bind"), "bind");
    EXPECT_STREQ(kind("/data", "none", "rbind"), "bind");
    EXPECT_STREQ(kind("/dev/sdb1", "ext4", "nobind,binder"), "disk") << "whole words only";
}

TEST(FilesystemStart, MountsWhereNothingIsInTheWay) {
    EXPECT_EQ(start({kRoot}), "mount");
    EXPECT_EQ(start({kRoot, mount("/srv2", "/dev/sdc1", kOtherDisk)}), "mount") << "only a prefix";
    EXPECT_EQ(start({kRoot, mount("/srv", "systemd-1", 0x30, "autofs")}), "mount") << "a trap";
}

TEST(FilesystemStart, IsDoneWhenItIsThere) {
    EXPECT_EQ(start({kRoot, mount("/srv", "/dev/sdb1", kDisk)}), "0 ");
    EXPECT_EQ(start({kRoot, mount("/srv", "/dev/mapper/x", 0x2a, "btrfs")}, kGone), "0 ")
        << "not certainly another's";
}

TEST(FilesystemStart, RefusesAndSaysWhy) {
    EXPECT_EQ(start({kRoot, mount("/srv", "/dev/sdc1", kOtherDisk, "xfs")}),
              "1 cannot mount /dev/sdb1 at /srv, because /dev/sdc1 (xfs) is already mounted there");
    EXPECT_EQ(start({kRoot, mount("/srv/in", "tmpfs", 0x31, "tmpfs")}),
              "1 cannot mount /dev/sdb1 at /srv: the new mount would hide tmpfs (tmpfs), which is "
              "mounted at "
              "/srv/in");
    EXPECT_EQ(
        start({kRoot, mount("/mnt", "/dev/sdb1", kDisk)}),
        "1 cannot mount /dev/sdb1 at /srv: the device is already mounted at /mnt on this host");
    EXPECT_THAT(start({kRoot, mount("/srv", "/dev/sdb1", kDisk, "ext4", "ro")}),
                HasSubstr("Stop the resource before starting it again"));
    EXPECT_EQ(start({kRoot}, kGone), "5 the device /dev/sdb1 does not exist");
    Request clone = request();
    clone.is_clone = true;
    EXPECT_THAT(start({kRoot}, kOurs, clone),
                HasSubstr("6 /dev/sdb1 (ext4) can be mounted by only one"));
    clone.fstype = "gfs2";
    EXPECT_EQ(start({kRoot}, kOurs, clone), "mount");
}

TEST(FilesystemStart, SeveralMountsOfOneDiskWhereThatIsMeant) {
    const MountTable gfs = {kRoot, mount("/mnt", "/dev/sdb1", kDisk, "gfs2")};
    EXPECT_EQ(start(gfs, kOurs, request("", "gfs2")), "mount") << "made for several";
    const MountTable btrfs = {kRoot, mount("/mnt", "/dev/sdb1", kDisk, "btrfs")};
    EXPECT_EQ(start(btrfs, kOurs, request("subvol=b", "btrfs")), "mount") << "another part of it";
    EXPECT_THAT(start(btrfs, kOurs, request("", "btrfs")), HasSubstr("is already mounted at /mnt"));
}

TEST(FilesystemMonitor, RunsOnlyWhenItIsOursAndSound) {
    EXPECT_EQ(watch({kRoot, mount("/srv", "/dev/sdb1", kDisk)}), "0 ");
    EXPECT_EQ(watch({kRoot}), "7 ");
    EXPECT_EQ(watch({kRoot, mount("/srv", "/dev/sdc1", kOtherDisk)}), "7 ");
    EXPECT_EQ(watch({kRoot, mount("/srv", "tmpfs", 0x31, "tmpfs")}, kGone), "7 ");
    EXPECT_EQ(watch({kRoot}, kGone), "7 ");
    for (const char* broken : {"ro", "rw,emergency_ro", "rw,shutdown"})
        EXPECT_EQ(watch({kRoot, mount("/srv", "/dev/sdb1", kDisk, "ext4", broken)}),
                  "1 the kernel made /dev/sdb1 (ext4) at /srv read-only after an error")
            << broken;
    const MountTable read_only = {kRoot, mount("/srv", "/dev/sdb1", kDisk, "ext4", "ro")};
    EXPECT_EQ(watch(read_only, kOurs, request("noatime,ro")), "0 ") << "as asked for";
    const MountTable disc = {kRoot, mount("/srv", "/dev/sdb1", kDisk, "iso9660", "ro")};
    EXPECT_EQ(watch(disc, kOurs, request("", "iso9660")), "0 ") << "by its nature";
}

TEST(FilesystemMonitor, ADiskMountedElsewhereIsNotCalledStopped) {
    EXPECT_EQ(watch({kRoot, mount("/mnt", "/dev/sdb1", kDisk)}),
              "1 /dev/sdb1 is not mounted at /srv, but is still mounted at /mnt on this host. "
              "Unmount the device before another host mounts it");
}

TEST(FilesystemMonitor, KnowsImagesBoundAndNetworkOnes) {
    MountEntry loop = mount("/srv", "/dev/loop3", 0x703);
    loop.image = "/var/disk.img";
    const Device image{.kind = DeviceKind::kImage,
                       .written = "/var/disk.img",
                       .path = "/var/disk.img",
                       .number = 0,
                       .root = ""};
    EXPECT_EQ(watch({kRoot, loop}, image), "0 ");
    loop.image = "/var/another.img";
    EXPECT_EQ(watch({kRoot, loop}, image), "7 ");

    MountEntry bound = mount("/srv", "/dev/sda", kRootDisk);
    bound.root = "/data/part";
    const auto [device, root] = place_of(numbered({kRoot}), "/data/part");
    const Device bind{.kind = DeviceKind::kBind,
                      .written = "/data/part",
                      .path = "/data/part",
                      .number = device,
                      .root = root};
    EXPECT_EQ(watch({kRoot, bound}, bind, request("bind", "")), "0 ");
    bound.root = "/data/other";
    EXPECT_EQ(watch({kRoot, bound}, bind, request("bind", "")), "7 ");

    const Device nfs{.kind = DeviceKind::kNetwork,
                     .written = "nas:/export/",
                     .path = "",
                     .number = 0,
                     .root = ""};
    EXPECT_EQ(watch({kRoot, mount("/srv", "nas:/export", 0x40, "nfs4")}, nfs), "0 ");
    EXPECT_EQ(watch({kRoot, mount("/srv", "10.0.0.9:/export", 0x40, "nfs4")}, nfs), "0 ")
        << "a host has several names";
    EXPECT_EQ(watch({kRoot, mount("/srv", "nas:/else", 0x40, "nfs4")}, nfs), "7 ");
    EXPECT_EQ(watch({kRoot, mount("/mnt", "nas:/export", 0x40, "nfs4")}, nfs), "7 ")
        << "may be mounted as often as one likes";
}

TEST(FilesystemPlaces, FindsWhatAPathIsOn) {
    MountEntry sub = mount("/data", "/dev/sdb1", kDisk);
    sub.root = "/vol";
    const MountTable table = numbered({kRoot, sub, mount("/data/deep", "/dev/sdc1", kOtherDisk)});
    using Place = std::pair<std::uint64_t, std::string>;
    EXPECT_EQ(place_of(table, "/etc/x"), Place(kRootDisk, "/etc/x"));
    EXPECT_EQ(place_of(table, "/data/x"), Place(kDisk, "/vol/x"));
    EXPECT_EQ(place_of(table, "/data"), Place(kDisk, "/vol"));
    EXPECT_EQ(place_of(table, "/data/deep"), Place(kOtherDisk, "/"));
    EXPECT_EQ(place_of(table, "/database"), Place(kRootDisk, "/database"));
}

TEST(FilesystemStop, UnmountsInsideOutAndEverywhere) {
    EXPECT_EQ(stop({kRoot}), "");
    EXPECT_EQ(stop({kRoot, mount("/srv", "/dev/sdc1", kOtherDisk)}), "") << "another's";
    EXPECT_EQ(
        stop({kRoot, mount("/srv", "/dev/sdb1", kDisk), mount("/srv/a", "tmpfs", 0x31, "tmpfs"),
              mount("/srv/a/b", "tmpfs", 0x32, "tmpfs"), mount("/srv2", "x", 0x33, "tmpfs"),
              mount("/mnt", "/dev/sdb1", kDisk), mount("/mnt/a", "tmpfs", 0x34, "tmpfs")}),
        "/mnt/a /mnt /srv/a/b /srv/a /srv ");
    EXPECT_EQ(stop({kRoot, mount("/srv", "/dev/sdb1", kDisk), mount("/srv", "/dev/sdb1", kDisk)}),
              "/srv /srv ")
        << "one upon the other";
    EXPECT_EQ(stop({kRoot, mount("/mnt", "/dev/sdb1", kDisk), mount("/srv", "/dev/sdb1", kDisk)}),
              "/mnt /srv ")
        << "the directory last";
    EXPECT_EQ(stop({kRoot, mount("/srv", "/dev/sdb1", 0x2a, "btrfs")}, kGone), "/srv ")
        << "unplugged";
}

TEST(FilesystemStop, LeavesAloneWhatTheHostStandsOn) {
    Device root = kOurs;
    root.number = kRootDisk;
    EXPECT_EQ(
        stop({kRoot, mount("/proc", "proc", 0x5, "proc"), mount("/srv", "/dev/sda", kRootDisk)},
             root),
        "/srv ");
}

TEST(FilesystemStop, IsNotOverWhileTheDiskIsMountedSomewhere) {
    EXPECT_EQ(after_stop(request(), kOurs, {kRoot}).code, Code::kSuccess);
    EXPECT_THAT(
        after_stop(request(), kOurs, numbered({kRoot, mount("/mnt", "/dev/sdb1", kDisk)})).reason,
        HasSubstr("but is still mounted at /mnt on this host"));
}

TEST(FilesystemFsck, LooksAtTypesWithoutAJournal) {
    EXPECT_TRUE(wants_fsck(request(), kOurs, "ext2"));
    EXPECT_FALSE(wants_fsck(request(), kOurs, "ext4"));
    EXPECT_FALSE(wants_fsck(request(), kOurs, ""));
    Request asked = request();
    asked.fsck = Fsck::kForce;
    EXPECT_TRUE(wants_fsck(asked, kOurs, "ext4"));
    asked.fsck = Fsck::kNo;
    EXPECT_FALSE(wants_fsck(asked, kOurs, "ext2"));
    const Device nfs{
        .kind = DeviceKind::kNetwork, .written = "", .path = "", .number = 0, .root = ""};
    EXPECT_FALSE(wants_fsck(request(), nfs, "ext2"));
}

TEST(FilesystemDevices, SeveralOfOneFileSystemAreKnownByItsUuid) {
    Device second = kOurs;
    second.uuid = "u1";
    MountEntry shown = mount("/srv", "/dev/sdc1", 0x2a, "btrfs");
    shown.source_device = kOtherDisk;
    shown.uuid = "u1";
    EXPECT_EQ(watch({kRoot, shown}, second), "0 ") << "the kernel names one of them";
    EXPECT_EQ(start({kRoot, shown}, second), "0 ");
    EXPECT_EQ(stop({kRoot, shown}, second), "/srv ");
    MountEntry there = shown;
    there.target = "/mnt";
    EXPECT_THAT(watch({kRoot, there}, second),
                HasSubstr("but is still mounted at /mnt on this host"));
    EXPECT_THAT(start({kRoot, there}, second), HasSubstr("the device is already mounted at /mnt"));
    shown.uuid = "u2";
    EXPECT_EQ(watch({kRoot, shown}, second), "7 ") << "another btrfs";
    EXPECT_EQ(stop({kRoot, shown}, second), "");
    Device gone = kGone;
    gone.uuid = "u1";
    EXPECT_EQ(watch({kRoot, shown}, gone), "7 ") << "its UUID is known without the device";
}

TEST(FilesystemStop, ReachesADiskBelowAnotherMount) {
    const MountTable hidden = {kRoot, mount("/srv", "/dev/sdb1", kDisk),
                               mount("/srv", "tmpfs", 0x31, "tmpfs")};
    EXPECT_THAT(watch(hidden), HasSubstr("at /srv (hidden by another mount) on this host"));
    EXPECT_EQ(stop(hidden), "/srv /srv ");
    const MountTable out_of_reach = {kRoot, mount("/srv/in", "/dev/sdb1", kDisk),
                                     mount("/srv", "tmpfs", 0x31, "tmpfs")};
    Request inside = request();
    inside.directory = "/srv/in";
    EXPECT_EQ(stop(out_of_reach, kOurs, inside), "");
    EXPECT_THAT(watch(out_of_reach, kOurs, inside), HasSubstr("hidden by another mount"));
}

TEST(FilesystemStop, UnmountsAnOverlayWithALayerOnTheDisk) {
    const MountEntry merged = mount("/merged", "overlay", 0x41, "overlay",
                                    "rw,lowerdir=/usr/a:/srv/b,upperdir=/u,workdir=/w");
    const MountEntry other =
        mount("/other", "overlay", 0x42, "overlay", "rw,lowerdir=/srv2,upperdir=/u2,workdir=/w2");
    EXPECT_EQ(stop({kRoot, mount("/srv", "/dev/sdb1", kDisk), merged, other}), "/merged /srv ");
}

TEST(FilesystemStop, OfABoundDirectoryLeavesTheRestOfItsFileSystem) {
    MountEntry bound = mount("/srv", "/dev/sda", kRootDisk);
    bound.root = "/data";
    const Device data{.kind = DeviceKind::kBind,
                      .written = "/data",
                      .path = "/data",
                      .number = kRootDisk,
                      .root = "/data"};
    MountEntry again = bound;
    again.target = "/again";
    EXPECT_EQ(stop({kRoot, again, bound}, data, request("bind", "")), "/srv ");
}

TEST(MountTree, FollowsParentsAndNotTheOrderOfLines) {
    MountTable table = numbered({kRoot, mount("/a", "one", 1), mount("/a/b", "two", 2),
                                 mount("/a", "three", 3), mount("/c d", "four", 4)});
    EXPECT_EQ(mount_of(table, "/a/b/file")->source, "three") << "/a/b is hidden";
    EXPECT_EQ(find_mount(table, "/a/b"), nullptr);
    EXPECT_EQ(mount_of(table, "/ab")->source, "/dev/sda");
    EXPECT_EQ(mount_of(table, "/c d/x")->source, "four");
    std::swap(table[1], table[3]);
    EXPECT_EQ(find_mount(table, "/a")->source, "three");
    EXPECT_TRUE(is_upon(table[1], table[3], table));
    EXPECT_FALSE(is_upon(table[3], table[1], table));
}

// The shared root, /srv on it; the same in the namespace of a service, which is told of mounts; a
// container that is not told, and one that has the directory of the service as a volume.
TEST(MountTree, KnowsTheCopiesThatAreUnmountedTogether) {
    MountEntry root = kRoot;
    root.id = 20;
    root.parent = 1;
    root.peers = 1;
    MountEntry srv = mount("/srv", "/dev/sda", kRootDisk);
    srv.root = "/data";
    srv.id = 21;
    srv.parent = 20;
    const auto copied = [&](int id, int peers, int master) {
        MountTable table = {root, srv};
        table[0].id = id;
        table[0].peers = peers;
        table[0].master = master;
        table[1].id = id + 1;
        table[1].parent = id;
        return table;
    };
    MountTable volume = copied(60, 0, 1);
    volume[1].target = "/volume";
    const std::vector<MountTable> tables = {
        {root, srv}, copied(30, 5, 1), copied(40, 0, 5), copied(50, 0, 0), volume};
    EXPECT_THAT(unmounted_with(srv, tables), testing::ElementsAre(21, 31, 41));
    MountTable own = {root, srv};
    own[0].peers = 0;
    EXPECT_THAT(unmounted_with(srv, {own, copied(30, 5, 1)}), testing::ElementsAre(21));
}

TEST(MountTree, TellsInWhichOrderANamespaceLetsGoOfADisk) {
    const auto is_disk = [](const MountEntry& entry) { return entry.device == kDisk; };
    const auto order = [&](const MountTable& table) {
        std::string text;
        for (const MountEntry& entry : mounts_with(numbered(table), is_disk))
            text += entry.target + " ";
        return text;
    };
    EXPECT_EQ(
        order({kRoot, mount("/srv", "x", kDisk), mount("/srv/in", "y", 5), mount("/z", "z", 6)}),
        "/srv/in /srv ");
    EXPECT_EQ(order({mount("/", "x", kDisk), mount("/proc", "proc", 5)}), "/ ") << "a container's";
}

}  // namespace
}  // namespace hb::agent::filesystem
