// Parsers for the files in which a server describes itself: global/pg_control, postmaster.pid
// and the headers in the WAL. They are pure, and return nothing for a file that is torn or
// incomplete.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemons/agents/hb-postgresql/history.hpp"

namespace hb::postgresql {

// Objects with lower numbers come from initdb.
inline constexpr std::uint32_t kFirstUserOid = 16384;

// A hot standby refuses to run with less of these than its primary had.
struct SharedLimit {
    std::string_view name;
    int by_default;
};
inline constexpr std::array<SharedLimit, 5> kSharedLimits{{{"max_connections", 100},
                                                           {"max_worker_processes", 8},
                                                           {"max_wal_senders", 10},
                                                           {"max_prepared_transactions", 0},
                                                           {"max_locks_per_transaction", 64}}};

enum class ClusterState : std::uint32_t {  // PostgreSQL's DBState
    kStartingUp,
    kShutDown,
    kShutDownInRecovery,
    kShuttingDown,
    kInCrashRecovery,
    kInArchiveRecovery,
    kInProduction,
};

struct ControlData {
    std::uint64_t lineage = 0;  // the system identifier
    ClusterState state = ClusterState::kStartingUp;
    Lsn checkpoint = 0;
    Lsn redo = 0;  // where the replay of that checkpoint begins
    Lsn recovered_to = 0;
    std::uint32_t next_oid = 0;
    bool minimal_wal = false;
    std::array<int, kSharedLimits.size()> limits{};
};

// The status needs this every second, which is too often to run pg_controldata.
[[nodiscard]] std::optional<ControlData> parse_control_data(std::string_view bytes);
// Returns PG_CONTROL_VERSION if the file is intact, but has a layout that is not known here.
[[nodiscard]] std::optional<std::uint32_t> unknown_control_format(std::string_view bytes);

// The database has never made an object, and has no WAL that could say otherwise.
[[nodiscard]] bool never_made_objects(const ControlData& control);

enum class Phase {
    kLaunching,  // the server has no signal handlers yet
    kStarting,
    kOpen,  // the server takes connections
    kStopping,
};

struct PidFile {
    int pid = 0;
    std::string data_directory;
    std::string started;
    std::string port;
    std::string socket_directory;
    Phase phase = Phase::kLaunching;
};

// The lock file of a socket begins in the same way.
[[nodiscard]] std::optional<PidFile> parse_pid_file(std::string_view text);

inline constexpr Lsn kWalPageBytes = 8192;
inline constexpr std::size_t kLongWalHeaderBytes = 40;  // of the first page of a segment

struct WalSizes {
    Lsn segment = Lsn{16} << 20U;
    Lsn page = kWalPageBytes;
};
[[nodiscard]] std::optional<WalSizes> parse_wal_sizes(std::string_view first_page);
// A recycled segment has pages with the addresses of its earlier use.
[[nodiscard]] bool is_wal_page(std::string_view page, Lsn address);
// Returns the end of the last record that ends in this page, or `address` if none does.
[[nodiscard]] Lsn end_in_wal_page(std::string_view page, Lsn address);

// The file of the WAL segment that holds the position.
[[nodiscard]] std::string wal_file_name(std::uint32_t timeline, Lsn position, Lsn segment_bytes);
// Does an incomplete record begin at `end`, and reach into the next segment? `last_page` is that of
// the segment which holds `end`.
[[nodiscard]] bool leaves_segment(std::string_view last_page, Lsn end, Lsn segment_bytes);

}  // namespace hb::postgresql
