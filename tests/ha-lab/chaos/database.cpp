#include "tests/ha-lab/chaos/database.hpp"

#include <fmt/format.h>

#include <bit>
#include <cstring>
#include <fstream>

#include "tests/ha-lab/chaos/slow_files.hpp"
#include "tests/ha-lab/chaos/slow_work.hpp"
#include "tests/ha-lab/lab/sql_session.hpp"

namespace hb::chaos {
namespace {

using Servers = lab::ReplicatedPostgresql;

// A row is this plus the number of its commit, which fits into the lowest bytes.
constexpr long kMark = 0x5ec7'a9d3'b600'0000;
constexpr std::size_t kNumberBytes = 3;
static_assert(std::endian::native == std::endian::little);

// Many histories share a machine, and a few commits a second show every loss.
constexpr lab::CommitWriters::Pace kGentlePace{.between_commits = 300ms, .before_retry = 500ms};

constexpr long kPagesOfLoad = (kStrainTime + 5s).count() / kMillisecondsOfPage;
// All pages of the load stay in memory until a checkpoint writes them.
constexpr const char* kRoomForLoad = "shared_buffers = 8MB\n";

std::string adding_pages(long pages) {
    return fmt::format("INSERT INTO large SELECT repeat('x', 980) FROM generate_series(1, 8 * {})",
                       pages);
}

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
    : disks_(disks),
      clock_(clock),
      lab_(cluster.lab()),
      address_(address),
      servers_(cluster, lab::Arbiter::kNone) {
    for (unsigned node = 1; node <= cluster.lab().size(); ++node) {
        cluster.node(node).write_file(kWorkDiary, "", 0666);
        // The driver gives the server no environment of ours.
        cluster.node(node).write_file("/etc/ld.so.preload",
                                      "/media/build/tests/ha-lab/chaos/libslow_shim.so\n");
        boot(node, true);
        servers_.shell(node, fmt::format("chown postgres {}", Servers::kDisk));
        cluster.node(node).write_file(
            "/etc/fetch-backup",
            fmt::format("#!/bin/sh\nexec cp -a {}/. .\n",
                        disks.shelf_in_node(node, kData, std::string(kLatestBackup)).string()),
            0755);
    }
    servers_.make_database(1, lab::CommitWriters::kTable, kRoomForLoad);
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

bool Database::write(const std::string& sql) {
    bool is_done = false;
    lab_.client().inside([&] {
        const lab::SqlSession::GivesUp is_late = lab::SqlSession::after(2 * kDeadtime);
        is_done = lab::SqlSession(address_, is_late).ask(sql, is_late).error.empty();
    });
    return is_done;
}

bool Database::load() {
    return write("DROP TABLE IF EXISTS large; CREATE TABLE large (x text)") &&
           write("CHECKPOINT") && write(adding_pages(kPagesOfLoad));
}

bool Database::begin_wal_file() {
    return write("SET synchronous_commit = remote_apply; SELECT pg_switch_wal(); " +
                 adding_pages(1));
}

bool Database::grow_table() {
    return write("SET synchronous_commit = local; " + adding_pages(20));
}

// That is more than the server keeps in files for reuse.
bool Database::write_much_wal() {
    return write(
        "SET synchronous_commit = local; SELECT count(pg_logical_emit_message(true, 'chaos', "
        "repeat('x', 1000000))) FROM generate_series(1, 20)");
}

void Database::drop_table() {
    dropper_ = {};
    drops_.push_back({clock_.now(), kNever});
    dropper_ = std::jthread([this](const std::stop_token& stop) {
        // The message makes a later try wait for the replica too, if the table is gone by then.
        constexpr const char* kDrop =
            "SET client_min_messages = warning; DROP TABLE IF EXISTS large; "
            "SELECT pg_logical_emit_message(true, 'chaos', '')";
        constexpr const char* kLeavesDeadHost =
            "tcp_user_timeout=1000 keepalives_idle=1 keepalives_interval=1";
        const lab::SqlSession::GivesUp is_stopped = [&] { return stop.stop_requested(); };
        lab_.client().inside([&] {
            for (; !is_stopped(); std::this_thread::sleep_for(kGentlePace.before_retry)) {
                const lab::SqlAnswer answer =
                    lab::SqlSession(address_, is_stopped, kLeavesDeadHost).ask(kDrop, is_stopped);
                if (!answer.error.empty() || !answer.warning.empty()) continue;
                const std::lock_guard lock(mutex_);
                drops_.back().until = clock_.now();
                return;
            }
        });
    });
}

std::vector<Span> Database::drops() const {
    const std::lock_guard lock(mutex_);
    return drops_;
}

std::vector<Work> Database::works() const {
    std::vector<Work> all;
    for (unsigned node = 1; node <= lab_.size(); ++node)
        for (const Work& work : read_work_diary(lab_.node(node).read_file(kWorkDiary), node,
                                                clock_.uptime_at_beginning()))
            all.push_back(work);
    return all;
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
