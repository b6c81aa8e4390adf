// ResourceKind: everything that differs between the kinds of resources: how a resource runs, which
// evidence of another owner the gate can get, and whether this node is fit for it. Each resource of
// haresources has one object. HostAgents knows resources only through this interface.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"
#include "daemons/hb-resource/kinds/host_services.hpp"

namespace hb::resource {

class ResourceKind {
  public:
    // The address for which the gate asks the network before a start (G8).
    struct Evidence {
        PlacedAddress place;
        std::optional<MacAddress> mac;  // the interface's, if the kernel knows the interface
        bool has_neighbours = true;     // false on lo, a dummy or a tunnel: no host can be asked
    };
    enum class Concern : std::uint8_t {
        kNone,
        kMayBeGone,      // its status is asked at once if its group runs here
        kMayHaveChanged  // likewise, and it may have been started while its group is stopped
    };

    ResourceKind(HostServices& host, config::Resource written)
        : host_(host), written_(std::move(written)) {}
    virtual ~ResourceKind() = default;
    ResourceKind(const ResourceKind&) = delete;
    ResourceKind& operator=(const ResourceKind&) = delete;

    [[nodiscard]] const config::Resource& written() const { return written_; }

    // Tells the runner of `group` how to call and monitor the resource.
    [[nodiscard]] virtual RunnerResource describe(const config::Settings& settings,
                                                  const GroupName& group) const = 0;
    // HostServices::answer follows once, with this id. `line` is the group in whose line the
    // resource was written; it differs from the operation's after a reload has removed the
    // resource.
    virtual void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) = 0;
    // Returns nothing if the network cannot tell that another host has the resource.
    [[nodiscard]] virtual std::optional<Evidence> evidence() const = 0;
    // The error says why the resource cannot start on this node.
    [[nodiscard]] virtual Result<void> fitness() const = 0;
    // Returns what is wrong with the unit or script that would start it, or the empty text.
    [[nodiscard]] virtual std::string agent_fault() const { return {}; }
    // Adds what its probes have found out about the needs of a start.
    virtual void add_needs(StartNeeds& /*needs*/) const {}
    // The control group of its processes; empty if it has none. Resources that scripts or drivers
    // start share that of their group.
    [[nodiscard]] virtual std::string cgroup(const GroupName& /*group*/) const { return {}; }
    // The TCP ports on which another program listens for it, as Docker does.
    [[nodiscard]] virtual std::set<unsigned> published_ports() const { return {}; }

    // The rest is for kinds that learn of a failure sooner than their monitor does.
    [[nodiscard]] virtual std::optional<HostTrouble> trouble() const { return std::nullopt; }
    virtual void add_watches(HostWatches& /*wanted*/) const {}
    [[nodiscard]] virtual Concern notice(const HostChange& /*change*/) { return Concern::kNone; }
    // The group has been started or found running.
    [[nodiscard]] virtual Concern keep_running() { return Concern::kNone; }
    // The group is in maintenance, so a resource that another program removes is not put back.
    virtual void leave_alone() {}
    virtual void announce() {}

  protected:
    HostServices& host_;
    config::Resource written_;
};

// Each of these returns null for a resource of another kind.
std::shared_ptr<ResourceKind> make_address(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_container(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_file_system(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_replicated(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_route(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_routed(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_send_arp(HostServices& host, const config::Resource& written);
std::shared_ptr<ResourceKind> make_source(HostServices& host, const config::Resource& written);

// Never returns null: a resource of no other kind is a Service.
std::shared_ptr<ResourceKind> make_resource(HostServices& host, const config::Resource& written);

}  // namespace hb::resource
