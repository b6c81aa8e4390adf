// Whether an entry of the journal is one of the suite, and what it tells. Every user can write to
// the journal under any name; only the fields that begin with '_' are journald's own. Pure.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/status/incident.hpp"

namespace hb::hactl {

struct JournalWriter {
    std::string_view identifier;
    bool is_root;
};
inline constexpr std::array<JournalWriter, 6> kJournalWriters{{{"hb-master", true},
                                                               {"hb-resource", true},
                                                               {"hb-membership", false},
                                                               {"hb-comm", false},
                                                               {"hb-fence", false},
                                                               {"hb-health", false}}};

// Of the daemons that are not root.
struct DaemonUser {
    uid_t uid = 0;
    gid_t gid = 0;
};

using JournalFields = std::map<std::string, std::string, std::less<>>;

// None: it is no event, or not of the suite. Without `user`, only root is believed.
[[nodiscard]] std::optional<Incident> incident_of(const JournalFields& fields, std::int64_t at_ms,
                                                  const std::optional<DaemonUser>& user);

}  // namespace hb::hactl
