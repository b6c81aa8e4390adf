#include "daemons/guards/hb-health/client_progress.hpp"

namespace hb::health {
namespace {

// An application that works on its first answer may leave the end of the request unread, as
// php-fpm does.
bool is_neglected(const ClientSocket& socket) {
    const bool is_worked_on = socket.read > 0 && socket.written == 0;
    return socket.has_left || (socket.has_unread && !is_worked_on);
}

}  // namespace

// A socket that has vanished is no progress, because a client's reset removes it too.
Stall stall_between(const ClientSockets& before, const ClientSockets& after) {
    bool hangs = after.by_inode.empty();
    for (const auto& [inode, now] : after.by_inode) {
        const auto found = before.by_inode.find(inode);
        if (found == before.by_inode.end()) {
            if (before.is_whole) return Stall::kServes;
            continue;
        }
        const ClientSocket& then = found->second;
        if (now.read > then.read || now.written > then.written) return Stall::kServes;
        hangs = hangs || (is_neglected(then) && is_neglected(now));
    }
    return hangs ? Stall::kHangs : Stall::kQuiet;
}

}  // namespace hb::health
