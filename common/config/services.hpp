// The services of a group, from both files. One that moves with the group is a resource of
// haresources. One that runs on all hosts is named by a `service` check without `on=owner`: systemd
// starts it, and the suite only watches it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::config {

struct Service {
    std::string name;       // for people: "nginx.service", "apache", "Compose"
    std::string unit = {};  // as unit_of() has it; empty: it is surely no unit
    // Its place among the resources of its group. None: it runs on all hosts.
    std::optional<std::size_t> resource = {};
    std::set<std::uint16_t> ports = {};  // that its `service` checks connect to
    Position position = {};              // of the resource, or else of the first such check

    [[nodiscard]] bool moves() const { return resource.has_value(); }
    [[nodiscard]] bool runs_on_all_hosts() const { return !moves(); }
};

// Those that move come first, in the order of their start. A database counts as a service. A unit
// that any group starts never counts as running on all hosts, whatever its check says.
[[nodiscard]] std::vector<Service> services_of(const Settings& settings, const Group& group);

// Of the whole cluster.
[[nodiscard]] std::vector<Service> moving_services(const Settings& settings);
[[nodiscard]] std::vector<Service> services_on_all_hosts(const Settings& settings);
[[nodiscard]] std::vector<std::string> units_on_all_hosts(const Settings& settings);

// The suite does not stop such a resource when it is taken out of its group.
[[nodiscard]] bool belongs_on_all_nodes(const Resource& resource, const Settings& settings);

}  // namespace hb::config
