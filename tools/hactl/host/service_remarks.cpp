#include "tools/hactl/host/service_remarks.hpp"

#include <fmt/format.h>

#include "common/config/address_spec.hpp"
#include "common/config/web_servers.hpp"
#include "tools/hactl/host/fitting_checks.hpp"
#include "tools/hactl/host/unit_sockets.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wrapper_units.hpp"

namespace hb::hactl {
namespace {

// Returns the empty text unless the unit has a port or socket at which a hang would show.
std::string line_for_running_unit(const config::Group& group, const config::Service& service) {
    std::vector<IpAddress> floating;
    for (const config::Resource& resource : group.resources)
        if (const auto spec = config::address_of(resource)) floating.push_back(spec->address);
    const std::vector<FirstCheck> checks =
        possible_checks(service.unit, sockets_of(service.unit), floating);
    if (checks.empty() || checks.front().probe == config::PortProbe::kListen) return {};
    return health_line(group.shown(), service.unit, checks.front(), service.moves());
}

ServiceRemark remark_on(const config::Settings& settings, const config::Group& group,
                        const config::Service& service, const std::string& config_dir,
                        UnitPorts ports) {
    const std::string unit = ports == UnitPorts::kUnknown ? ""
                             : service.resource
                                 ? unit_run_for(group.resources.at(*service.resource), config_dir)
                                 : service.unit;
    ServiceRemark remark{group.shown(), service, config::coverage_of(settings, group, service)};
    const bool has_only_status = remark.coverage.how == config::CheckedBy::kStatus;
    if (has_only_status && is_wrapper(unit)) {
        remark.coverage = config::coverage_of_wrapper(service);
        return remark;
    }
    // The queue of a TCP port says nothing about clients that use UDP.
    if (remark.coverage.how == config::CheckedBy::kQueue && !unit.empty() &&
        config::web_server_named(unit) == nullptr && !sockets_of(unit).udp_ports.empty()) {
        remark.coverage.blind_spots.insert(remark.coverage.blind_spots.begin(),
                                           config::BlindSpot::kHang);
        remark.coverage.text +=
            " It also has a UDP port, and a hang will go unnoticed while clients use only that.";
    }
    if (!remark.coverage.misses(config::BlindSpot::kHang)) return remark;
    if (has_only_status && !unit.empty() && unit == service.unit) {
        if (unit_runs(unit) && ports == UnitPorts::kSuggested)
            remark.line = line_for_running_unit(group, service);
        else if (!unit_runs(unit))
            remark.coverage.text += " Where it runs, 'hactl check' looks for a port to check.";
    }
    if (remark.line.empty()) remark.line = line_against_hang(group.shown(), service);
    return remark;
}

}  // namespace

std::string ServiceRemark::text() const {
    if (line.empty()) return coverage.text + "\n";
    return fmt::format("{} To notice a hang, add a line like this one to ha.cf:\n  {}\n",
                       coverage.text, line);
}

std::vector<ServiceRemark> service_remarks(const config::Settings& settings,
                                           const std::string& config_dir, UnitPorts ports) {
    std::vector<ServiceRemark> remarks;
    for (const config::Group& group : settings.groups)
        for (const config::Service& service : config::services_of(settings, group))
            remarks.push_back(remark_on(settings, group, service, config_dir, ports));
    return remarks;
}

}  // namespace hb::hactl
