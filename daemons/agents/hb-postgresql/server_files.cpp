#include "daemons/agents/hb-postgresql/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstring>

#include "common/base/text.hpp"

namespace hb::postgresql {
namespace {

// PostgreSQL 15 and 16 share the first.
constexpr std::array kControlFormats = {1300U, 1700U, 1800U};

// The beginning of ControlFileData in PostgreSQL 15 to 18. The file is in the host's byte order and
// alignment, so the compiler finds the same offsets as PostgreSQL's did.
struct RawControl {
    std::uint64_t system_identifier;
    std::uint32_t control_version;
    std::uint32_t catalog_version;
    std::uint32_t state;
    std::int64_t time;
    Lsn checkpoint;
    struct {
        Lsn redo;
        std::array<std::uint32_t, 2> timelines;
        std::uint8_t full_page_writes;
        std::uint64_t next_xid;
        std::uint32_t next_oid;
        std::array<std::uint32_t, 6> counters;
        std::int64_t time;
        std::array<std::uint32_t, 3> xids;
    } checkpoint_copy;
    Lsn unlogged;
    Lsn min_recovery_point;
    std::uint32_t min_recovery_timeline;
    std::array<Lsn, 2> backup;
    std::uint8_t backup_end_required;
    int wal_level;
    std::uint8_t wal_log_hints;
    std::array<int, kSharedLimits.size()> limits;
};

// XLogLongPageHeaderData. An ordinary page has only the part before `lineage`.
struct RawWalPage {
    std::uint16_t magic;
    std::uint16_t flags;
    std::uint32_t timeline;
    Lsn address;
    std::uint32_t rest_of_record;
    std::uint64_t lineage;
    std::uint32_t segment_bytes;
    std::uint32_t page_bytes;
};
constexpr unsigned kLongHeaderFlag = 2;

struct RawWalRecord {  // XLogRecord
    std::uint32_t length;
    std::uint32_t transaction;
    Lsn previous;
    std::uint32_t kind;
    std::uint32_t checksum;
};

// Bytes that are missing read as zeros.
template <typename Raw>
Raw raw_at(std::string_view bytes, std::size_t at = 0) {
    Raw raw{};
    if (at < bytes.size())
        std::memcpy(&raw, bytes.data() + at, std::min(sizeof raw, bytes.size() - at));
    return raw;
}

std::uint32_t crc_after(std::uint32_t crc, std::string_view bytes) {
    for (const char byte : bytes) {
        crc ^= static_cast<unsigned char>(byte);
        for (int bit = 0; bit < 8; ++bit)
            crc = (crc >> 1U) ^ ((crc & 1U) != 0 ? 0x82f63b78U : 0U);
    }
    return crc;
}

bool is_whole_record(std::string_view rest_of_page) {
    const auto record = raw_at<RawWalRecord>(rest_of_page);
    if (record.length < sizeof record || record.length > rest_of_page.size()) return false;
    const auto of_body =
        crc_after(~0U, rest_of_page.substr(0, record.length).substr(sizeof record));
    return record.checksum ==
           ~crc_after(of_body, rest_of_page.substr(0, offsetof(RawWalRecord, checksum)));
}

std::size_t aligned(std::size_t bytes) {
    return (bytes + alignof(RawWalRecord) - 1) / alignof(RawWalRecord) * alignof(RawWalRecord);
}

// The CRC-32C follows the last field, whose place depends on the version.
bool has_control_checksum(std::string_view bytes) {
    std::uint32_t crc = ~0U;
    for (std::size_t at = 0; at + 4 <= bytes.size() && at < 512; ++at) {
        std::uint32_t stored = 0;
        std::memcpy(&stored, bytes.data() + at, 4);
        if (at >= sizeof(RawControl) && at % 4 == 0 && stored == ~crc) return true;
        crc = crc_after(crc, bytes.substr(at, 1));
    }
    return false;
}

}  // namespace

std::optional<std::uint32_t> unknown_control_format(std::string_view bytes) {
    const std::uint32_t format = raw_at<RawControl>(bytes).control_version;
    if (std::ranges::contains(kControlFormats, format) || !has_control_checksum(bytes))
        return std::nullopt;
    return format;
}

std::optional<ControlData> parse_control_data(std::string_view bytes) {
    if (!has_control_checksum(bytes) || unknown_control_format(bytes)) return std::nullopt;
    RawControl raw{};
    std::memcpy(&raw, bytes.data(), sizeof raw);
    if (raw.state > std::to_underlying(ClusterState::kInProduction)) return std::nullopt;
    return ControlData{.lineage = raw.system_identifier,
                       .state = static_cast<ClusterState>(raw.state),
                       .checkpoint = raw.checkpoint,
                       .redo = raw.checkpoint_copy.redo,
                       .recovered_to = raw.min_recovery_point,
                       .next_oid = raw.checkpoint_copy.next_oid,
                       .minimal_wal = raw.wal_level == 0,
                       .limits = raw.limits};
}

bool never_made_objects(const ControlData& control) {
    constexpr Lsn kCheckpointRecord = 160;  // with the header of a page that it may cross
    if (control.next_oid > kFirstUserOid) return false;
    return control.state == ClusterState::kShutDown ||
           (control.state == ClusterState::kShutDownInRecovery &&
            control.recovered_to <= control.checkpoint + kCheckpointRecord);
}

std::optional<PidFile> parse_pid_file(std::string_view text) {
    auto lines = split(text, '\n');
    if (lines.size() < 4) return std::nullopt;
    lines.resize(8);
    const auto pid = whole_number<int>(lines[0]);
    if (!pid || *pid <= 0) return std::nullopt;  // a negative one is of single-user mode
    PidFile file{*pid, std::string(lines[1]), std::string(lines[2]), std::string(lines[3]),
                 std::string(lines[4])};
    if (lines[7].starts_with("starting") || lines[7].starts_with("standby"))
        file.phase = Phase::kStarting;
    if (lines[7].starts_with("ready")) file.phase = Phase::kOpen;
    if (lines[7].starts_with("stopping")) file.phase = Phase::kStopping;
    return file;
}

std::optional<WalSizes> parse_wal_sizes(std::string_view first_page) {
    const auto raw = raw_at<RawWalPage>(first_page);
    const bool is_sound = (raw.flags & kLongHeaderFlag) != 0 &&
                          std::has_single_bit(raw.page_bytes) &&
                          std::has_single_bit(raw.segment_bytes) && raw.page_bytes >= 1024 &&
                          raw.page_bytes < raw.segment_bytes;
    return is_sound ? std::optional(WalSizes{raw.segment_bytes, raw.page_bytes}) : std::nullopt;
}

bool is_wal_page(std::string_view page, Lsn address) {
    return raw_at<RawWalPage>(page).address == address;
}

Lsn end_in_wal_page(std::string_view page, Lsn address) {
    const auto header = raw_at<RawWalPage>(page);
    const std::size_t first =
        (header.flags & kLongHeaderFlag) != 0 ? sizeof header : offsetof(RawWalPage, lineage);
    std::size_t at = first + aligned(header.rest_of_record);
    if (at > page.size()) return address;
    // A standby writes into recycled pages, so a sound record of an earlier use may follow.
    for (Lsn previous = 0; at < page.size() && is_whole_record(page.substr(at));) {
        const auto record = raw_at<RawWalRecord>(page, at);
        if (previous != 0 && record.previous != previous) break;
        previous = address + at;
        at += aligned(record.length);
    }
    return at == first ? address : address + at;
}

std::string wal_file_name(std::uint32_t timeline, Lsn position, Lsn segment_bytes) {
    return fmt::format("{:08X}{:08X}{:08X}", timeline, position >> 32U,
                       (position & 0xffffffffU) / segment_bytes);
}

bool leaves_segment(std::string_view last_page, Lsn end, Lsn segment_bytes) {
    constexpr std::size_t kPageHeaderBytes = 24;
    if (last_page.size() != kWalPageBytes) return false;
    const Lsn page = end - (end % segment_bytes) + segment_bytes - kWalPageBytes;
    if (!is_wal_page(last_page, page)) return false;
    if (end < page) return true;
    const auto at = std::max(static_cast<std::size_t>(end - page), kPageHeaderBytes);
    std::uint32_t length = 0;
    if (at + sizeof length <= last_page.size())
        std::memcpy(&length, last_page.data() + at, sizeof length);
    return at + length > kWalPageBytes;
}

}  // namespace hb::postgresql
