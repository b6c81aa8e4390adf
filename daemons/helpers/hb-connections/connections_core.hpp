// ConnectionsCore: shares this node's connections, keeps those of its peers, and says which clients
// to wake (K1 to K3 of docs/internals/protocol.md). Pure. Everything here is a hint: no other part
// waits for it, and whatever is lost or wrong costs at most a client's wait or a harmless packet.
//
// The connections of a node that no longer holds their address are *orphans*. They are kept until
// some node runs the group again, however long that takes.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/ipc/connections.hpp"
#include "daemons/helpers/hb-connections/own_list.hpp"
#include "daemons/helpers/hb-connections/peer_list.hpp"
#include "daemons/helpers/hb-connections/wake_failures.hpp"
#include "daemons/helpers/hb-connections/wake_schedule.hpp"

namespace hb::connections {

struct Look {  // answered by ConnectionsCore::looked()
    std::set<IpAddress> addresses;
};
struct LastLook {  // at addresses that have moved away; answered by ConnectionsCore::hand_over()
    std::set<IpAddress> addresses;
};
struct SendPages {
    std::vector<Page> pages;
};
struct Wake {  // answered by ConnectionsCore::woke(); without clients, it only tries the socket
    std::vector<TcpConnection> clients;
    bool is_quiet = false;  // L13: the packets must not make the kernel announce their address
};
using ConnectionsAction = std::variant<Look, LastLook, SendPages, Wake, Event>;

class ConnectionsCore {
  public:
    using Out = std::vector<ConnectionsAction>;

    static constexpr Duration kBetweenLooks = 400ms;
    // On a host with very many connections the looks become rarer, so that they take at most this
    // part of one processor's time.
    static constexpr int kPausePerCost = 60;
    static constexpr Duration kBetweenPages = 50ms;

    void configure(const ipc::ConnectionsSetup& setup, MonoTime now, Out& out);
    void holders_are(const ipc::GroupHolders& holders, MonoTime now, Out& out);
    // The clients with these addresses are on this host, where no drain can keep them (K5).
    void set_host_addresses(std::set<IpAddress> all) { host_addresses_ = std::move(all); }
    void heard(NodeId peer, Page page, MonoTime now, Out& out);
    // `seen` is none if nothing has changed. `cost` is the processor time that the look took.
    void looked(const std::optional<std::vector<TcpConnection>>& seen, Duration cost, MonoTime now,
                Out& out);
    void hand_over(const std::vector<TcpConnection>& left, MonoTime now, Out& out);
    void woke(std::vector<TcpConnection> clients, const Result<void>& sent, MonoTime now) {
        failures_.note(std::move(clients), sent, now);
    }
    [[nodiscard]] const std::string& wake_trouble() const { return failures_.trouble(); }
    void on_deadline(MonoTime now, Out& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

  private:
    struct Orphans {
        NodeId of{};
        std::vector<TcpConnection> clients;
    };

    void follow_holders(MonoTime now, Out& out);
    void collect_orphans(const std::map<IpAddress, NodeId>& holders);
    void look_at_what_is_left(Out& out);
    void place_orphans(MonoTime now);
    void wake(std::vector<TcpConnection> clients, MonoTime now);
    void keep_waiting(std::vector<TcpConnection>& clients) const;
    void send_pages(MonoTime now, Out& out);
    [[nodiscard]] Page next_hand_back();
    [[nodiscard]] bool holds(NodeId node, const IpAddress& address) const;
    [[nodiscard]] bool is_drained(const TcpConnection& connection) const;
    [[nodiscard]] bool has_pages(MonoTime now) const;

    NodeId self_{};
    std::map<GroupName, std::vector<IpAddress>> addresses_;
    ipc::GroupHolders told_;
    std::map<IpAddress, NodeId> holders_;
    std::set<IpAddress> own_addresses_;
    std::set<IpAddress> last_held_here_;
    std::set<IpAddress> draining_;  // their orphans wait until that is over
    std::set<IpAddress> told_of_drain_;
    std::set<IpAddress> host_addresses_;
    bool is_unsure_ = false;  // of any group
    OwnList own_;
    std::map<NodeId, PeerList> peers_;
    std::map<IpAddress, Orphans> orphans_;
    std::vector<TcpConnection> to_hand_back_;
    WakeSchedule wakes_;
    WakeFailures failures_;
    std::size_t untold_wakes_ = 0;
    MonoTime tell_at_ = kForever;
    bool is_over_limit_ = false;
    MonoTime look_at_ = kForever;
    MonoTime ask_at_ = kForever;
    MonoTime pages_not_before_ = kNever;
};

}  // namespace hb::connections
