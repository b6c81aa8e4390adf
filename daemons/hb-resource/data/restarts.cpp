#include "daemons/hb-resource/data/restarts.hpp"

#include <algorithm>

namespace hb::resource {
namespace {

// A replica may come back only after a repair, when no admin expects an interruption any more.
constexpr Duration kRestartWishLasts = 5min;

std::vector<std::uint64_t> running_servers(const DataFacts& facts, const DataServer& own) {
    std::vector<std::uint64_t> ids{own.id};
    for (const DataPeer& peer : facts.peers)
        if (peer.report != nullptr) ids.push_back(peer.report->server.id);
    std::erase(ids, 0);
    return ids;
}

}  // namespace

void Restarts::ask(const DataFacts& facts, const DataServer& own) {
    asked_ = running_servers(facts, own);
    asked_until_ = facts.now + kRestartWishLasts;
}

void Restarts::judge(const DataFacts& facts, const DataServer& own) {
    if (asked_.empty()) return;
    const std::vector<std::uint64_t> running = running_servers(facts, own);
    const auto refuses = [](const DataPeer& peer) {
        return peer.report != nullptr && !peer.report->server.no_restart.empty();
    };
    const bool is_over = facts.now >= asked_until_ || facts.in_maintenance ||
                         !own.no_restart.empty() || std::ranges::any_of(facts.peers, refuses);
    std::erase_if(asked_, [&](auto id) { return is_over || !std::ranges::contains(running, id); });
}

bool Restarts::is_asked(const DataFacts& facts, const DataServer& server) const {
    return std::ranges::contains(asked_, server.id) ||
           std::ranges::any_of(facts.peers, [&](const DataPeer& peer) {
               return peer.report != nullptr &&
                      std::ranges::contains(peer.report->restarts, server.id);
           });
}

bool Restarts::is_wanted(const DataFacts& facts, const DataServer& own) const {
    return own.id != 0 && own.no_restart.empty() && !facts.in_maintenance && !facts.is_leaving &&
           !facts.is_stopping && (own.restarts_unasked || is_asked(facts, own));
}

// Without a primary, this replica may be about to take over. One that has lost its records cannot
// be dropped, so writes would wait for it.
bool Restarts::is_turn_of_replica(const DataFacts& facts, const DriverStatus& own) const {
    return own.role == DataRole::kReplica && is_wanted(facts, own.server) &&
           facts.primary() != nullptr && !(facts.entry.is_relearned && facts.is_member());
}

// The replica goes first, because that shows that a server starts with the new programs and
// settings. With its old programs replaced, it might also be unable to connect again.
bool Restarts::is_turn_of_primary(const DataFacts& facts, const DriverStatus& own) const {
    if (!is_wanted(facts, own.server)) return false;
    if (facts.dropped.d26_order) return true;
    bool expects_replica = false;
    for (const DataPeer& peer : facts.peers) {
        const DataReport* const said = peer.report;
        if (said == nullptr) continue;
        if (said->server.has_old_programs || is_asked(facts, said->server)) return false;
        expects_replica = expects_replica || (said->state == CopyState::kGood && !said->is_leaving);
    }
    const DataPeer* const other = facts.partner();
    const DataReport* const said = other == nullptr ? nullptr : facts.agreeing(*other);
    const bool is_followed = said != nullptr && !said->is_down &&
                             said->role == DataRole::kReplica && said->token == own.token;
    return is_followed || (!expects_replica && is_asked(facts, own.server));
}

}  // namespace hb::resource
