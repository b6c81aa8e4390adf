#include "tools/hactl/host/service_remarks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "common/config/address_spec.hpp"
#include "common/config/web_servers.hpp"
#include "tools/hactl/host/fitting_checks.hpp"
#include "tools/hactl/host/unit_sockets.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wrapper_units.hpp"

namespace hb::hactl {
namespace {

// Many groups may have the same unit, and systemd is asked only once.
class SocketsOfUnits {
  public:
    const UnitSockets& of(const std::string& unit) {
        const auto known = all_.find(unit);
        return (known != all_.end() ? known : all_.emplace(unit, sockets_of(unit)).first)->second;
    }

  private:
    std::map<std::string, UnitSockets> all_;
};

std::vector<FirstCheck> checks_possible_in(const config::Group& group, const std::string& unit,
                                           const UnitSockets& sockets) {
    std::vector<IpAddress> floating;
    for (const config::Resource& resource : group.resources)
        if (const auto spec = config::address_of(resource)) floating.push_back(spec->address);
    return possible_checks(unit, sockets, floating);
}

// Returns the empty text if the group has such a line already.
std::string request_for(const config::Settings& settings, const config::Group& group,
                        const config::Service& service, const UnitSockets& sockets) {
    std::vector<config::CheckedServer> servers;
    for (const config::HealthCheck& check : settings.health) {
        if (!config::is_check_of(check, group)) continue;
        if (check.asks_http()) return {};
        if (const auto server = config::server_of(check);
            server && !service.unit.empty() && config::checked_unit(check) == service.unit)
            servers.push_back(*server);
    }
    for (const FirstCheck& check : checks_possible_in(group, service.unit, sockets))
        if (const auto server = config::parse_server(check.at)) servers.push_back(*server);
    return line_against_errors(group.shown(), service, std::move(servers));
}

// Returns the empty text unless the unit has a port or socket at which a hang would show.
std::string line_for_running_unit(const config::Group& group, const config::Service& service,
                                  const UnitSockets& sockets) {
    const std::vector<FirstCheck> checks = checks_possible_in(group, service.unit, sockets);
    if (checks.empty() || checks.front().probe == config::PortProbe::kListen) return {};
    return health_line(group.shown(), service.unit, checks.front(), service.moves());
}

ServiceRemark remark_on(const config::Settings& settings, const config::Group& group,
                        const config::Service& service, const std::string& config_dir,
                        UnitPorts ports, SocketsOfUnits& sockets) {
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
        config::web_server_named(unit) == nullptr && !sockets.of(unit).udp_ports.empty()) {
        remark.coverage.blind_spots.insert(remark.coverage.blind_spots.begin(),
                                           config::BlindSpot::kHang);
        remark.coverage.text +=
            " It also has a UDP port, and a hang will go unnoticed while clients use only that.";
    }
    if (remark.coverage.misses(config::BlindSpot::kBackends))
        remark.request =
            request_for(settings, group, service, unit.empty() ? UnitSockets{} : sockets.of(unit));
    if (!remark.coverage.misses(config::BlindSpot::kHang)) return remark;
    if (has_only_status && !unit.empty() && unit == service.unit) {
        if (unit_runs(unit) && ports == UnitPorts::kSuggested)
            remark.line = line_for_running_unit(group, service, sockets.of(unit));
        else if (!unit_runs(unit))
            remark.coverage.text += " Where it runs, 'hactl check' looks for a port to check.";
    }
    // A request notices a hang too.
    if (remark.line.empty() && remark.request.empty())
        remark.line = line_against_hang(group.shown(), service);
    return remark;
}

}  // namespace

std::string ServiceRemark::text() const {
    std::vector<std::string> advice;
    if (!line.empty())
        advice.push_back(
            fmt::format("To notice a hang, add a line like this one to ha.cf:\n  {}\n", line));
    if (!request.empty())
        advice.push_back(fmt::format(
            "To notice errors, add this line to ha.cf, with your site's name for {}:\n  {}\n",
            kExampleSite, request));
    return fmt::format("{}{}{}", coverage.text, advice.empty() ? "\n" : " ", fmt::join(advice, ""));
}

std::vector<ServiceRemark> service_remarks(const config::Settings& settings,
                                           const std::string& config_dir, UnitPorts ports) {
    std::vector<ServiceRemark> remarks;
    SocketsOfUnits sockets;
    for (const config::Group& group : settings.groups)
        for (const config::Service& service : config::services_of(settings, group))
            remarks.push_back(remark_on(settings, group, service, config_dir, ports, sockets));
    return remarks;
}

}  // namespace hb::hactl
