// HostTests: carries a TestPlan out on a real host, and tells each finding when it changes. Nothing
// is told inside plan().
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "daemons/hb-resource/groups/findings.hpp"
#include "daemons/hb-resource/groups/port_record.hpp"
#include "daemons/hb-resource/observers/disk_trial.hpp"
#include "daemons/hb-resource/observers/neighbour_watch.hpp"
#include "daemons/hb-resource/observers/tcp_ports.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

// Where the processes of a group are.
struct GroupCgroups {
    std::set<std::string> of_services;  // a database is judged by its commits instead
    std::set<std::uint64_t> of_sockets;
    std::set<unsigned> published_ports = {};  // their sockets belong to the engine
};

// Names a service that speaks against the drain, and accepts connections at one of its addresses.
// The text follows the name of the host, and is empty if there is no such service.
[[nodiscard]] std::string why_clients_would_suffer(const StartDrain& drain);

class HostTests {
  public:
    using CgroupsOf = std::function<GroupCgroups(const GroupName&)>;
    using IsOwn = std::function<bool(const IpAddress&)>;  // this host has that address
    HostTests(runtime::EventLoop& loop, const std::string& state_dir, Sink sink,
              CgroupsOf cgroups_of, IsOwn is_own);

    void plan(const TestPlan& plan);
    void was_reloaded(const GroupName& group);
    // Whether another program listens on a port that the group has had on this host.
    [[nodiscard]] bool has_lent_port(const GroupName& group) const;

  private:
    struct Service {
        PortsSeen told;
        PortRecord record = {};
        std::list<Knock> knocks = {};
        std::set<std::string> waiting = {};  // its threads, at the last look
        bool listens = false;
        Ports wide_ports = {};
        LastingPorts taken = {};
        LastingPorts narrow = {};
    };

    void tell() noexcept;
    void look_at_suspects() noexcept;
    void look_at_ports() noexcept;
    void look_at_visits() noexcept;
    void look_at_taken_ports() noexcept;
    void look_at_listeners(const ServicePlan& plan, const std::vector<TcpListener>& listeners,
                           Service& service);
    [[nodiscard]] Ports ports_in_the_way(const GroupName& group, const ServicePlan& plan,
                                         std::vector<TcpListener> listeners) const;
    [[nodiscard]] Ports ports_of_others(const GroupName& group,
                                        const std::vector<IpAddress>& addresses,
                                        const std::vector<TcpListener>& listeners) const;

    runtime::EventLoop& loop_;
    Sink sink_;
    CgroupsOf cgroups_of_;
    IsOwn is_own_;
    TestPlan plan_;
    runtime::Defer tell_;
    DiskTrial state_;
    std::map<std::string, DiskTrial> volumes_;
    std::map<std::string, DiskTrial> devices_;
    std::map<GroupName, Service> services_;
    std::map<GroupName, ServicePlan> last_served_;  // also while a service is down
    std::map<GroupName, MonoTime> reloaded_at_;
    HostTested told_;
    std::set<GroupName> stuck_;
    runtime::Timer suspects_timer_;
    runtime::Timer ports_timer_;
    runtime::Timer visits_timer_;
    std::map<GroupName, Ports> taken_;  // as told
    runtime::Timer taken_timer_;
    NeighbourWatch neighbours_{loop_, sink_};
};

}  // namespace hb::resource
