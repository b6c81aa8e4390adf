#include "daemons/helpers/hb-connections/connections_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace hb::connections {
namespace {

// What comes within this time is told, or asked for, together.
constexpr Duration kGathering = 1s;
constexpr Duration kMostBetweenLooks = 10s;
constexpr Duration kAfterLoss = 800ms;

}  // namespace

void ConnectionsCore::configure(const ipc::ConnectionsSetup& setup, MonoTime now, Out& out) {
    self_ = setup.self;
    failures_.try_now(now);  // the admin should know before the first failover
    addresses_.clear();
    std::set<IpAddress> all;
    for (const ipc::AddressesOfGroup& group : setup.groups) {
        addresses_[group.group] = group.addresses;
        all.insert(group.addresses.begin(), group.addresses.end());
    }
    follow_holders(now, out);
    std::erase_if(orphans_, [&](const auto& each) { return !all.contains(each.first); });
    std::erase_if(last_held_here_, [&](const IpAddress& one) { return !all.contains(one); });
}

void ConnectionsCore::holders_are(const ipc::GroupHolders& holders, MonoTime now, Out& out) {
    told_ = holders;
    follow_holders(now, out);
}

bool ConnectionsCore::holds(NodeId node, const IpAddress& address) const {
    const auto holder = holders_.find(address);
    return holder != holders_.end() && holder->second == node;
}

bool ConnectionsCore::is_drained(const TcpConnection& connection) const {
    return draining_.contains(connection.address) && !host_addresses_.contains(connection.client);
}

void ConnectionsCore::follow_holders(MonoTime now, Out& out) {
    std::map<IpAddress, NodeId> holders;
    std::set<IpAddress> own;
    draining_.clear();
    is_unsure_ = false;
    for (const auto& [group, node, is_draining, is_unsure] : told_.holders) {
        is_unsure_ = is_unsure_ || is_unsure;
        const auto addresses = addresses_.find(group);
        if (addresses == addresses_.end()) continue;
        for (const IpAddress& address : addresses->second) {
            holders[address] = node;
            if (node == self_) own.insert(address);
            if (is_draining) draining_.insert(address);
            // This node has dropped whatever the holder said before now.
            if (node != self_ && !holds(node, address))
                ask_at_ = std::min(ask_at_, now + kGathering);
        }
    }
    collect_orphans(holders);
    holders_ = std::move(holders);
    if (!std::ranges::includes(own, own_addresses_)) {
        wakes_.remove_if([&](const TcpConnection& c) { return !own.contains(c.address); });
        // K2: the peers must learn of the loss before a page takes the connections from them.
        look_at_ = now + kAfterLoss;
    } else if (own_addresses_.empty() && !own.empty()) {
        look_at_ = std::min(look_at_, now);
    }
    own_addresses_ = std::move(own);
    place_orphans(now);
    look_at_what_is_left(out);
    on_deadline(now, out);
}

// K2: some clients could not be reset, and have come too late for the list.
void ConnectionsCore::look_at_what_is_left(Out& out) {
    last_held_here_.insert(own_addresses_.begin(), own_addresses_.end());
    LastLook look;
    std::erase_if(told_of_drain_,
                  [this](const IpAddress& one) { return !draining_.contains(one); });
    for (const auto& [address, node] : holders_) {
        if (node == self_ || !last_held_here_.contains(address)) continue;
        // This host may fail during a drain, so it tells at the beginning too.
        if (draining_.contains(address) ? told_of_drain_.insert(address).second
                                        : last_held_here_.erase(address) > 0)
            look.addresses.insert(address);
    }
    if (!look.addresses.empty()) out.emplace_back(std::move(look));
}

void ConnectionsCore::hand_over(const std::vector<TcpConnection>& left, MonoTime now, Out& out) {
    for (const TcpConnection& connection : left)
        if (to_hand_back_.size() < limits::kConnections) to_hand_back_.push_back(connection);
    send_pages(now, out);
}

void ConnectionsCore::collect_orphans(const std::map<IpAddress, NodeId>& holders) {
    std::map<NodeId, std::set<IpAddress>> lost;
    for (const auto& [address, node] : holders_)
        if (const auto next = holders.find(address); next == holders.end() || next->second != node)
            lost[node].insert(address);
    for (const auto& of_node : lost)
        peers_[of_node.first].remove_if([&](const TcpConnection& connection) {
            if (!of_node.second.contains(connection.address)) return false;
            Orphans& orphans = orphans_[connection.address];
            orphans.of = of_node.first;
            orphans.clients.push_back(connection);
            return true;
        });
}

// A third node has the same orphans as this one. Their former holder may have been rebooted.
void ConnectionsCore::place_orphans(MonoTime now) {
    std::vector<TcpConnection> ours;
    for (auto& [address, orphans] : orphans_)
        if (draining_.contains(address) && holds(self_, address))
            std::erase_if(orphans.clients, [&](const TcpConnection& connection) {
                if (is_drained(connection)) return false;
                ours.push_back(connection);
                return true;
            });
    std::erase_if(orphans_, [&](const auto& each) {
        const auto& [address, orphans] = each;
        if (draining_.contains(address)) return false;
        const auto add_to = [&](std::vector<TcpConnection>& to) {
            to.append_range(each.second.clients);
        };
        if (holds(self_, address)) add_to(ours);
        if (holds(orphans.of, address) && to_hand_back_.size() < limits::kConnections)
            add_to(to_hand_back_);
        return holders_.contains(address);
    });
    wake(std::move(ours), now);
}

// The address may have moved on, and a client may have connected again from the same port.
void ConnectionsCore::keep_waiting(std::vector<TcpConnection>& clients) const {
    std::erase_if(clients, [&](const TcpConnection& connection) {
        return !holds(self_, connection.address) || own_.contains(connection);
    });
}

void ConnectionsCore::wake(std::vector<TcpConnection> clients, MonoTime now) {
    keep_waiting(clients);
    untold_wakes_ += wakes_.add(std::move(clients), now);
    if (untold_wakes_ > 0) tell_at_ = std::min(tell_at_, now + kGathering);
}

void ConnectionsCore::heard(NodeId peer, Page page, MonoTime now, Out& out) {
    switch (page.kind) {
        case Page::Kind::kList:
            std::erase_if(page.entries, [&](const Listed& entry) {
                return !holds(peer, entry.connection.address);
            });
            if (peer != self_) peers_[peer].take(page);
            break;
        case Page::Kind::kHandBack: {
            std::vector<TcpConnection> clients;
            clients.reserve(page.entries.size());
            for (const Listed& entry : page.entries) {
                if (!is_drained(entry.connection)) {
                    clients.push_back(entry.connection);
                    continue;
                }
                Orphans& orphans = orphans_[entry.connection.address];
                orphans.of = peer;
                if (orphans.clients.size() < 2 * limits::kConnections)
                    orphans.clients.push_back(entry.connection);
            }
            wake(std::move(clients), now);
            break;
        }
        case Page::Kind::kAsk:
            own_.repeat();
            break;
    }
    on_deadline(now, out);
}

void ConnectionsCore::looked(const std::optional<std::vector<TcpConnection>>& seen, Duration cost,
                             MonoTime now, Out& out) {
    if (seen) {
        const std::size_t unlisted = own_.replace(*seen);
        if (!std::exchange(is_over_limit_, unlisted > 0) && unlisted > 0)
            out.emplace_back(Event{
                "connections-unlisted",
                Level::kWarn,
                fmt::format("{} of the {} connections to this node's groups do not fit into the "
                            "list for its peers. If this node fails, those clients are not told",
                            unlisted, seen->size()),
                {}});
    }
    own_.repeat_if_due(now);
    if (!own_addresses_.empty())
        look_at_ = now + std::clamp(cost * kPausePerCost, kBetweenLooks, kMostBetweenLooks);
    send_pages(now, out);
}

bool ConnectionsCore::has_pages(MonoTime now) const {
    return now >= ask_at_ || !to_hand_back_.empty() || own_.has_news();
}

Page ConnectionsCore::next_hand_back() {
    Page page{.kind = Page::Kind::kHandBack};
    for (std::size_t size = 0; !to_hand_back_.empty(); to_hand_back_.pop_back()) {
        const Listed entry{0, to_hand_back_.back()};
        size += bytes_of_entry(entry, page.entries.empty() ? nullptr : &page.entries.back());
        if (size > kUsualPageBytes) break;
        page.entries.push_back(entry);
    }
    return page;
}

void ConnectionsCore::send_pages(MonoTime now, Out& out) {
    if (now < pages_not_before_ || !has_pages(now)) return;
    pages_not_before_ = now + kBetweenPages;
    SendPages batch;
    if (now >= ask_at_) {
        ask_at_ = kForever;
        batch.pages.push_back({.kind = Page::Kind::kAsk});
    }
    while (batch.pages.size() < limits::kPagesAtOnce && has_pages(now))
        batch.pages.push_back(to_hand_back_.empty() ? own_.next_page() : next_hand_back());
    out.emplace_back(std::move(batch));
}

void ConnectionsCore::on_deadline(MonoTime now, Out& out) {
    std::vector<TcpConnection> due = wakes_.take_due(now);
    const bool tries_again = due.empty() && now >= failures_.next_try();
    if (tries_again) due = failures_.take_clients();
    keep_waiting(due);
    if (!due.empty() || tries_again) out.emplace_back(Wake{std::move(due), is_unsure_});
    if (now >= tell_at_) {
        tell_at_ = kForever;
        out.emplace_back(
            Event{"clients-woken",
                  Level::kInfo,
                  fmt::format("Told the clients of {} that the group's former owner is gone",
                              counted(std::exchange(untold_wakes_, 0), "open connection")),
                  {}});
    }
    send_pages(now, out);
    if (now < look_at_) return;
    look_at_ = kForever;
    out.emplace_back(Look{own_addresses_});
}

MonoTime ConnectionsCore::next_deadline() const {
    const MonoTime pages = has_pages(kNever) ? kNever : ask_at_;
    return std::min({look_at_, tell_at_, wakes_.next_deadline(), failures_.next_try(),
                     std::max(pages, pages_not_before_)});
}

}  // namespace hb::connections
