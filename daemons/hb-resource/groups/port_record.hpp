// PortRecord: turns single looks at the ports of one run of a group into findings (H7). Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "common/base/tcp_connection.hpp"
#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {

// Ports that something is wrong with. That counts only if it lasts, because certbot, for example,
// borrows a port for some seconds.
class LastingPorts {
  public:
    void see(const Ports& ports) {
        std::erase_if(looks_, [&](const auto& one) { return !ports.contains(one.first); });
        for (const std::uint32_t port : ports)
            ++looks_[port];
    }
    [[nodiscard]] Ports ports() const {
        Ports ports;
        for (const auto& [port, looks] : looks_)
            if (looks >= kLooks) ports.insert(port);
        return ports;
    }

  private:
    static constexpr unsigned kLooks = 3;
    std::map<std::uint32_t, unsigned> looks_;  // in a row
};

class PortRecord {
  public:
    static constexpr std::uint32_t kFirstRandomPort = 32768;

    // ---- on the owner

    // A group that has opened no port by now is looked at only seldom.
    [[nodiscard]] bool is_worth_a_look(const ServicePlan& plan) {
        ++looks_;
        return looks_ <= kStartLooks || !plan.ports.empty() || !candidates_.empty() ||
               looks_ % kStartLooks == 0;
    }

    // `own`: the group's processes listen on them. `open`: any process does.
    void see(const ServicePlan& plan, Ports own, const Ports& open) {
        bool is_complete = true;
        for (const std::uint32_t port : plan.ports) {
            is_complete = is_complete && open.contains(port);
            if (open.contains(port))
                works(port);
            else if (++misses_[port] >= (good_.contains(port) ? kMisses : kStartLooks))
                bad_.insert(port);
        }
        // The kernel hands out the high ports at random. A port that has replaced another one may
        // be a mistake, which must leave no alarm behind when it is undone.
        own.erase(is_complete ? own.lower_bound(kFirstRandomPort) : own.begin(), own.end());
        for (const std::uint32_t port : std::exchange(candidates_, own))
            if (own.contains(port)) good_.insert(port);
    }

    // Takes the connections from other hosts, as often as see(), and when a peer begins to miss a
    // port. Only those count that come after that, because a firewall may let the old ones live.
    void see_visits(const ServicePlan& plan, const std::vector<TcpConnection>& connections) {
        std::erase_if(visits_, [&](const auto& one) { return !plan.missed.contains(one.first); });
        for (const std::uint32_t port : plan.missed) {
            Clients clients;
            for (const TcpConnection& one : connections)
                if (one.port == port && std::ranges::contains(plan.addresses, one.address))
                    clients.emplace(one.client, one.client_port);
            visits_[port].see(std::move(clients));
        }
    }
    [[nodiscard]] Ports visited() const {
        Ports ports;
        for (const auto& [port, visits] : visits_)
            if (visits.quiet_looks < visits.patience) ports.insert(port);
        return ports;
    }

    // ---- on the other nodes

    // Returns the ports to try now. Each counts as missed unless works() follows.
    [[nodiscard]] Ports next_tries(const ServicePlan& plan) {
        Ports due;
        const bool is_round = ++looks_ % kLooksPerRound == 0;
        for (const std::uint32_t port : plan.ports) {
            unsigned& misses = misses_[port];
            missed_.erase(port);
            // The owner has the first word, in case the service itself is down.
            if (misses > (good_.contains(port) ? kMisses : kStartLooks)) bad_.insert(port);
            if (bad_.contains(port) ? !plan.reached.contains(port)
                                    : good_.contains(port) && misses == 0 && !is_round)
                continue;
            if (misses++ > 0) missed_.insert(port);
            due.insert(port);
        }
        return due;
    }

    void works(std::uint32_t port) {
        good_.insert(port);
        bad_.erase(port);
        misses_.erase(port);
        missed_.erase(port);
    }

    [[nodiscard]] const Ports& good() const { return good_; }
    [[nodiscard]] const Ports& bad() const { return bad_; }
    [[nodiscard]] const Ports& missed() const { return missed_; }

  private:
    static constexpr unsigned kMisses = 2;
    static constexpr unsigned kStartLooks = 5;  // a service may open its port late
    static constexpr unsigned kLooksPerRound = 3;
    static constexpr unsigned kQuietLooks = 10;

    using Clients = std::set<std::pair<IpAddress, std::uint16_t>>;
    struct Visits {
        std::optional<Clients> before;
        unsigned quiet_looks = 0;
        unsigned patience = 0;  // it grows with the pauses, so that a quiet site does not flap

        void see(Clients now) {
            ++quiet_looks;
            if (before && !std::ranges::includes(*before, now))
                patience = std::max({patience, kQuietLooks, 2 * std::exchange(quiet_looks, 0)});
            before = std::move(now);
        }
    };

    unsigned looks_ = 0;
    Ports candidates_;
    Ports good_;
    Ports bad_;
    Ports missed_;
    std::map<std::uint32_t, Visits> visits_;
    std::map<std::uint32_t, unsigned> misses_;  // in a row
};

}  // namespace hb::resource
