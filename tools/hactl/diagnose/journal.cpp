#include "tools/hactl/diagnose/journal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <grp.h>
#include <pwd.h>
#include <systemd/sd-journal.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/text.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "tools/hactl/diagnose/journal_entry.hpp"

namespace hb::hactl {

namespace {

struct Close {
    void operator()(sd_journal* journal) const { ::sd_journal_close(journal); }
};
using Journal = std::unique_ptr<sd_journal, Close>;

Error trouble(const char* what, int error) {
    return {fmt::format("the systemd journal {}: {}", what, std::strerror(-error))};
}

std::optional<DaemonUser> daemon_user() {
    const passwd* const user = ::getpwnam(skeleton::kSuiteUser);
    const group* const primary = ::getgrnam(skeleton::kSuiteGroup);
    if (user == nullptr || primary == nullptr) return std::nullopt;
    return DaemonUser{user->pw_uid, primary->gr_gid};
}

std::int64_t wall_ms_of(sd_journal* journal) {
    std::uint64_t us = 0;
    return ::sd_journal_get_realtime_usec(journal, &us) < 0 ? 0
                                                            : static_cast<std::int64_t>(us / 1000);
}

std::int64_t uptime_ms_of(sd_journal* journal, sd_id128_t& boot) {
    std::uint64_t us = 0;
    return ::sd_journal_get_monotonic_usec(journal, &us, &boot) < 0
               ? 0
               : static_cast<std::int64_t>(us / 1000);
}

JournalFields fields_of_entry(sd_journal* journal) {
    JournalFields fields;
    const void* data = nullptr;
    std::size_t size = 0;
    while (::sd_journal_enumerate_available_data(journal, &data, &size) > 0) {
        std::string_view field(static_cast<const char*>(data), size);
        const std::string_view name = take_until(field, '=');
        fields.emplace(name, field);
    }
    return fields;
}

// The time of the oldest entry of any program; none: there is no entry. A host without a battery
// sets its clock only after that entry, so its time is also counted back from the end of its boot.
std::optional<std::int64_t> oldest_ms(sd_journal* journal) {
    if (::sd_journal_seek_head(journal) < 0 || ::sd_journal_next(journal) <= 0) return std::nullopt;
    sd_id128_t boot{};
    const std::int64_t wall_ms = wall_ms_of(journal);
    const std::int64_t uptime_ms = uptime_ms_of(journal, boot);
    const std::string match = fmt::format("_BOOT_ID={:02x}", fmt::join(boot.bytes, ""));
    std::int64_t counted_ms = wall_ms;
    if (::sd_journal_add_match(journal, match.data(), match.size()) >= 0 &&
        ::sd_journal_seek_tail(journal) >= 0 && ::sd_journal_previous(journal) > 0)
        counted_ms = wall_ms_of(journal) - (uptime_ms_of(journal, boot) - uptime_ms);
    ::sd_journal_flush_matches(journal);
    return std::max(wall_ms, counted_ms);
}

}  // namespace

Result<JournalPart> read_journal(std::int64_t since_ms, std::size_t most) {
    sd_journal* opened = nullptr;
    if (const int rc = ::sd_journal_open(&opened, SD_JOURNAL_LOCAL_ONLY | SD_JOURNAL_SYSTEM);
        rc < 0)
        return std::unexpected(trouble("cannot be opened", rc));
    const Journal journal(opened);
    const std::optional<std::int64_t> oldest = oldest_ms(opened);
    if (!oldest)
        return failure(::geteuid() == 0
                           ? "the journal has no entries. Check that systemd-journald is running"
                           : "you are not allowed to read the journal. Run this command as root, "
                             "or add your user to the group systemd-journal");
    for (const JournalWriter& writer : kJournalWriters) {
        const std::string match = fmt::format("SYSLOG_IDENTIFIER={}", writer.identifier);
        if (const int rc = ::sd_journal_add_match(opened, match.data(), match.size()); rc < 0)
            return std::unexpected(trouble("cannot be searched", rc));
    }
    if (const int rc = ::sd_journal_seek_tail(opened); rc < 0)
        return std::unexpected(trouble("cannot be read", rc));
    JournalPart part;
    if (*oldest > since_ms) part.begins_ms = oldest;
    const std::optional<DaemonUser> user = daemon_user();
    // Entries are in the order of their writing, whatever the clock said: an old time is no end.
    while (::sd_journal_previous(opened) > 0) {
        const std::int64_t at_ms = wall_ms_of(opened);
        if (at_ms < since_ms) continue;
        auto incident = incident_of(fields_of_entry(opened), at_ms, user);
        if (!incident || !is_told(incident->event)) continue;
        if (part.incidents.size() == most) {
            part.begins_ms = at_ms;
            break;
        }
        part.incidents.push_back(std::move(*incident));
    }
    std::ranges::reverse(part.incidents);
    return part;
}

}  // namespace hb::hactl
