#include "tools/ha-lab/chaos/database.hpp"

#include <fmt/format.h>

#include <bit>
#include <cstring>
#include <fstream>

namespace hb::chaos {
namespace {

using Servers = lab::ReplicatedPostgresql;

// A row is this plus the number of its commit, which fits into the lowest bytes.
constexpr long kMark = 0x5ec7'a9d3'b600'0000;
constexpr std::size_t kNumberBytes = 3;
static_assert(std::endian::native == std::endian::little);

// Many histories share a machine, and a few commits a second show every loss.
constexpr lab::CommitWriters::Pace kGentlePace{.between_commits = 300ms, .before_retry = 500ms};

void search_file(const Disks::Path& file, Numbers& found) {
    std::error_code gone;
    const std::uintmax_t size = std::filesystem::file_size(file, gone);
    if (gone) return;
    std::string bytes(size, '\0');
    std::ifstream(file, std::ios::binary).read(bytes.data(), static_cast<std::streamsize>(size));
    const auto row = std::bit_cast<std::array<char, sizeof kMark>>(kMark);
    const std::string_view mark(row.begin() + kNumberBytes, row.end());
    for (std::size_t at = kNumberBytes; (at = bytes.find(mark, at)) != std::string::npos; ++at) {
        long number = 0;
        std::memcpy(&number, &bytes[at - kNumberBytes], kNumberBytes);
        found.insert(number);
    }
}

void search_below(const Disks::Path& directory, Numbers& found) {
    std::error_code gone;
    for (std::filesystem::recursive_directory_iterator entry(directory, gone), end;
         !gone && entry != end; entry.increment(gone))
        search_file(entry->path(), found);
}

}  // namespace

Database::Database(lab::Cluster& cluster, const Disks& disks, const Clock& clock,
                   const std::string& address)
    : disks_(disks), clock_(clock), servers_(cluster, lab::Arbiter::kNone) {
    for (unsigned node = 1; node <= cluster.lab().size(); ++node) {
        boot(node, true);
        servers_.shell(node, fmt::format("chown postgres {}", Servers::kDisk));
        cluster.node(node).write_file(
            "/etc/fetch-backup",
            fmt::format("#!/bin/sh\nexec cp -a {}/. .\n",
                        disks.shelf_in_node(node, kData, std::string(kLatestBackup)).string()),
            0755);
    }
    servers_.make_database(1);
    writers_.emplace(cluster.lab(), address, kGentlePace, kMark);
}

void Database::boot(unsigned node, bool has_volume) {
    servers_.power_on(node);
    if (has_volume) disks_.mount(servers_.cluster().node(node), kVolume, Servers::kDisk);
}

// The table is not that of the heartbeats' firewall, so that each is opened by itself.
void Database::block_replication(unsigned node, bool blocked) {
    servers_.cluster().node(node).network().run(
        {"nft", "-f", "-"},
        blocked ? "add table inet sql\n"
                  "add chain inet sql sent { type filter hook output priority 0; }\n"
                  "add rule inet sql sent oifname != lo tcp dport 5432 drop\n"
                : "add table inet sql\ndelete table inet sql\n");
}

std::vector<Commit> Database::commits() const {
    std::vector<Commit> all;
    for (const lab::AcknowledgedCommit& one : writers_->acknowledged())
        all.push_back({one.number - kMark,
                       one.node,
                       one.promotion,
                       {clock_.of(one.begun), clock_.of(one.acknowledged)}});
    return all;
}

bool Database::has_written_lately() const {
    return writers_->begun_after(lab::LabClock::now() - kDeadtime, true).has_value();
}

Disks::Path Database::driver_files(unsigned node) const {
    return disks_.place(node, kVolume) / Disks::Path(Servers::kDriverFiles).filename();
}

Numbers Database::in_copy(unsigned node) const {
    Numbers found;
    if (std::filesystem::exists(driver_files(node) / "rejoining")) return found;
    // A row leaves the WAL only when it is in the table. The database postgres has the number 5.
    for (const char* directory : {"pg_wal", "base/5"})
        search_below(disks_.place(node, kData) / directory, found);
    return found;
}

Numbers Database::on_volume(unsigned node) const {
    Numbers found;
    search_below(disks_.place(node, kVolume), found);
    return found;
}

std::optional<Audit> Database::audit(const Look& look) {
    Audit audit{.at = look.span.from};
    try {
        for (const std::string& row : servers_.sql(look.data->primary, "SELECT n FROM commits"))
            audit.served.insert(std::stol(row) - kMark);
    } catch (const lab::LabError&) {
        return std::nullopt;
    }
    for (const unsigned node : look.data->in_sync)
        audit.in_sync[node] = in_copy(node);
    for (unsigned node = 1; node <= servers_.cluster().lab().size(); ++node) {
        std::error_code none;
        for (const auto& entry : std::filesystem::directory_iterator(driver_files(node), none))
            if (entry.path().filename().string().starts_with("rewound-"))
                search_below(entry.path(), audit.rewound);
            else if (entry.path().filename().string().starts_with("kept-newer-"))
                search_below(entry.path(), audit.kept);
        if (std::filesystem::exists(disks_.path(node, Servers::kData) / "PG_VERSION"))
            audit.filled_mount_points.insert(node);
    }
    return audit;
}

}  // namespace hb::chaos
