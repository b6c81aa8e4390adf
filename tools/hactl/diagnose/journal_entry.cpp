#include "tools/hactl/diagnose/journal_entry.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::hactl {

namespace {

std::string_view value_in(const JournalFields& fields, std::string_view name) {
    const auto found = fields.find(name);
    return found == fields.end() ? std::string_view() : std::string_view(found->second);
}

Level level_of(std::string_view priority) {
    const char digit = priority.empty() ? '6' : priority.front();
    if (digit <= '2') return Level::kCrit;
    if (digit == '3') return Level::kError;
    if (digit == '4') return Level::kWarn;
    if (digit == '5') return Level::kNotice;
    return digit == '6' ? Level::kInfo : Level::kDebug;
}

// User and group come from the kernel, with the message. The unit and the program are of no use
// here: journald looks them up later, so they are missing where a daemon has just died, and the
// suite also runs outside its unit.
bool is_of_the_suite(const JournalFields& fields, const std::optional<DaemonUser>& user) {
    const auto writer = std::ranges::find(kJournalWriters, value_in(fields, "SYSLOG_IDENTIFIER"),
                                          &JournalWriter::identifier);
    if (writer == kJournalWriters.end()) return false;
    // journald names the transport of all that it receives: root has imported this entry.
    if (!fields.contains("_TRANSPORT") && !fields.contains("_UID")) return true;
    if (value_in(fields, "_TRANSPORT") != "journal") return false;
    const auto uid = whole_number<uid_t>(value_in(fields, "_UID"));
    if (uid == uid_t{0}) return true;
    // The scripts of health checks have the same user, in another group.
    return !writer->is_root && user && uid == user->uid &&
           whole_number<gid_t>(value_in(fields, "_GID")) == user->gid;
}

}  // namespace

std::optional<Incident> incident_of(const JournalFields& fields, std::int64_t at_ms,
                                    const std::optional<DaemonUser>& user) {
    if (value_in(fields, "HB_EVENT").empty() || !is_of_the_suite(fields, user)) return std::nullopt;
    Incident incident{.at_ms = at_ms, .seen_by = std::string(value_in(fields, "_HOSTNAME"))};
    incident.event.id = value_in(fields, "HB_EVENT");
    incident.event.text = value_in(fields, "MESSAGE");
    incident.event.level = level_of(value_in(fields, "PRIORITY"));
    for (const auto& [name, value] : fields)
        if (name.starts_with("HB_") && name != "HB_EVENT")
            incident.event.fields.emplace_back(name, value);
    return incident;
}

}  // namespace hb::hactl
