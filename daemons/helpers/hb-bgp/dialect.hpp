// How hb-bgp talks to each routing daemon. Pure: the answers come from a function. Neighbours have
// a say in them, so anything that is not understood counts as a session that is down.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/model/routing.hpp"

namespace hb::bgp {

// Sends a command, and returns its whole answer. That is empty if the daemon has failed.
using Ask = std::function<std::string(const std::string& command)>;

struct Session {
    std::string name;  // as commands and answers have it
    BgpSession shown;
    bool operator==(const Session&) const = default;
};
using Sessions = std::vector<Session>;

struct Dialect {
    const char* daemon;
    const char* socket;
    // The socket, beside that one, of another process without which no route is exported.
    const char* companion;
    bool greets;                // the daemon speaks first
    const char* first_command;  // it makes the connection read-only; may be null
    char end_of_command;
    bool (*is_whole)(std::string_view answer);
    Sessions (*sessions)(const Ask& ask);
    // Returns the MED if the address is announced in one of the sessions.
    std::optional<std::uint32_t> (*announced)(const Ask& ask, const Sessions& sessions,
                                              const IpAddress& address);
    // Returns why the daemon is certain not to export the suite's routes of this family, or the
    // empty text. May be null.
    std::string (*export_mistake)(const Ask& ask, bool is_v4);
};

extern const Dialect kBird;
extern const Dialect kFrr;

// Returns the sessions, without the families of `addresses` that the daemon would not export. A
// standby with such a mistake would otherwise look fit until it has the group.
[[nodiscard]] BgpState state_of_sessions(const Dialect& dialect, const Ask& ask,
                                         const Sessions& sessions,
                                         const std::vector<IpAddress>& addresses);

// Keeps the sessions with these neighbours, or all if none is named. If they are too many for a
// report, the established ones stay.
[[nodiscard]] Sessions sessions_that_count(Sessions all,
                                           const std::vector<std::string_view>& neighbors);

}  // namespace hb::bgp
