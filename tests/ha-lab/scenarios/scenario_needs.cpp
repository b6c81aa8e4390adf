#include "tests/ha-lab/scenarios/scenario_needs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <functional>
#include <optional>
#include <sstream>

#include "common/config/address_spec.hpp"
#include "common/config/parser.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"

namespace hb::lab {
namespace {

using config::Position;

// A scenario waits Cluster::kGenerous for what has to come of a step, and that may take three of
// these.
constexpr Duration kLongestDeadtime = Cluster::kGenerous / 3;

bool is_below(const std::string& network, const IpAddress& address) {
    const auto of = IpAddress::parse(network);
    const std::ptrdiff_t length = address.is_v4() ? 3 : 8;  // bytes: /24, /64
    return of && of->family == address.family &&
           std::equal(of->bytes.begin(), of->bytes.begin() + length, address.bytes.begin());
}

bool is_on_service_network(const IpAddress& address) {
    return is_below("10.77.0.0", address) || is_below("fd77::", address);
}

bool is_on_heartbeat_network(const IpAddress& address) {
    return is_below("10.77.1.0", address) || is_below("fd77:0:0:1::", address);
}

class Examiner {
  public:
    Examiner(const config::Parsed& parsed, std::string haresources, config::Diagnostics& faults)
        : settings_(parsed.settings),
          places_(parsed.places),
          haresources_(std::move(haresources)),
          faults_(faults) {}

    void check_hosts();
    void check_addresses();
    void check(Need need);

  private:
    void check_failback();
    void check_takeover();
    void check_ipfail();
    void check_time(const char* directive, Duration time, Duration most);
    void expect(bool holds, const char* directive, const std::string& text) {
        if (!holds) faults_.error(place(directive), text);
    }
    // Of the directive; the file as a whole where it is not given.
    [[nodiscard]] Position place(const std::string& directive) const {
        const auto given = places_.directives.find(directive);
        return given == places_.directives.end() ? Position{places_.file, 0, 0} : given->second;
    }
    [[nodiscard]] bool has_link(const std::function<bool(const config::Medium&)>& such) const {
        return std::ranges::any_of(settings_.media, such);
    }

    const config::Settings& settings_;
    const config::Places& places_;
    const std::string haresources_;
    config::Diagnostics& faults_;
};

// As many as there are lines for: the lab calls its hosts node1, node2, ...
void Examiner::check_hosts() {
    bool are_the_labs = settings_.nodes.size() >= 2;
    for (std::size_t n = 1; n <= settings_.nodes.size(); ++n)
        are_the_labs = are_the_labs && settings_.find_node(fmt::format("node{}", n));
    expect(are_the_labs, "node",
           fmt::format("the nodes are [{}]: the lab's hosts are node1 and node2, and a scenario "
                       "needs both, 'node node1 node2'",
                       fmt::join(settings_.nodes, " ")));
}

// One on node1 that the client can ask for, and none that a host has no interface for.
void Examiner::check_addresses() {
    constexpr const char* kRight = "'node1 10.77.0.100/24/eth0' is one";
    std::optional<config::AddressSpec> asked;
    for (const config::Group& group : settings_.groups)
        for (const config::Resource& resource : group.resources) {
            const auto spec = config::address_of(resource);
            if (!spec) continue;
            const bool on_service = is_on_service_network(spec->address);
            if (spec->interface.empty() && !on_service && !is_on_heartbeat_network(spec->address))
                faults_.error(resource.position,
                              fmt::format("{}: the lab's hosts have 10.77.0.0/24 on eth0 and "
                                          "10.77.1.0/24 on eth1, and no way to this address",
                                          resource.word));
            if (asked || settings_.node_name(group.preferred) != "node1") continue;
            asked = spec;
            if (!on_service || (!spec->interface.empty() && spec->interface != "eth0"))
                faults_.error(resource.position,
                              fmt::format("{}: the lab's client reaches addresses of 10.77.0.0/24 "
                                          "on eth0; {}",
                                          resource.word, kRight));
        }
    if (!asked)
        faults_.error({haresources_, 0, 0},
                      fmt::format("no group of node1 has an address: a scenario shows what becomes "
                                  "of one; {}",
                                  kRight));
}

void Examiner::check(Need need) {
    switch (need) {
        case Need::kFailback:
            return check_failback();
        case Need::kShortDeadtime:
            return check_time("deadtime", settings_.deadtime + settings_.handover,
                              kLongestDeadtime);
        case Need::kTakeover:
            return check_takeover();
        case Need::kHeartbeatLink:
            return expect(has_link([](const auto& m) { return m.interface == "eth1"; }), "bcast",
                          "no heartbeats go over eth1, the cable of this scenario: 'bcast eth1'");
        case Need::kIpfail:
            return check_ipfail();
        case Need::kWatchdog:
            return expect(
                settings_.watchdog == WatchdogStandIn::kPath, "watchdog",
                fmt::format("{}: the lab's hosts have theirs at 'watchdog {}'",
                            settings_.watchdog.empty() ? "there is no watchdog"
                                                       : "the watchdog is " + settings_.watchdog,
                            WatchdogStandIn::kPath));
    }
}

void Examiner::check_failback() {
    expect(settings_.auto_failback != config::AutoFailback::kOff, "auto_failback",
           "auto_failback is off: in this scenario the address goes home by itself, "
           "'auto_failback on'");
    expect(settings_.failback_windows.empty(), "failback_window",
           "groups go home at some hours only: this scenario wants no failback_window");
}

void Examiner::check_takeover() {
    expect(settings_.nodes.size() > 2 || !settings_.has_quorum(), "quorum",
           "one of two nodes is no majority and takes nothing over: 'quorum off'");
    if (!settings_.fencing.devices.empty())
        faults_.error(settings_.fencing.devices.front().position,
                      "the lab has no such device, and without its answer nothing is taken over: "
                      "this scenario wants no fencing");
    expect(!places_.fence_file, "stonith",
           "the lab has no such device, and without its answer nothing is taken over: this "
           "scenario wants no fencing");
}

void Examiner::check_ipfail() {
    const std::set<std::string> answer = {Lab::kRouterAddress, Lab::kClientAddress,
                                          Lab::kFarAddress};
    const bool is_answered = std::ranges::any_of(settings_.pings, [&](const config::PingNode& p) {
        return std::ranges::any_of(p.members,
                                   [&](const std::string& m) { return answer.contains(m); });
    });
    expect(is_answered, "ping",
           fmt::format("{}: this scenario needs one that answers in the lab, 'ping {}'",
                       settings_.pings.empty() ? "there is no ping node"
                                               : "no ping node of these is in the lab",
                       Lab::kRouterAddress));
    expect(std::ranges::any_of(settings_.respawn, &config::RespawnLine::is_ipfail), "respawn",
           "ipfail, which compares what the nodes reach, is not started: 'respawn "
           "hacluster /usr/lib/heartbeat/ipfail'");
    check_time("deadping", settings_.deadping, kLongestDeadtime);
}

void Examiner::check_time(const char* directive, Duration time, Duration most) {
    expect(time <= most, directive,
           fmt::format("{} is {}: a scenario does not wait that long, '{} 1s' is good, {} the "
                       "most",
                       directive, hb::to_string(time), directive, hb::to_string(most)));
}

std::string read_file(const std::string& path, config::Diagnostics& faults) {
    std::ifstream in(path);
    std::ostringstream text;
    if (in.peek() != std::ifstream::traits_type::eof()) text << in.rdbuf();
    if (!in || in.bad())
        faults.error({path, 0, 0},
                     fmt::format("cannot be read or is empty{}: a --config-dir has ha.cf and "
                                 "haresources, as config/ of the sources",
                                 errno == 0 ? "" : fmt::format(" ({})", std::strerror(errno))));
    return std::move(text).str();
}

config::Diagnostics errors_of(const config::Diagnostics& all) {
    config::Diagnostics errors;
    for (const config::Diagnostic& each : all.sorted())
        if (each.severity == config::Severity::kError) errors.error(each.at, each.text);
    return errors;
}

}  // namespace

config::Diagnostics find_faults(const std::string& directory, const Needs& needs) {
    const std::string ha_cf = directory + "/ha.cf", haresources = directory + "/haresources";
    const std::string authkeys = directory + "/authkeys";
    config::Diagnostics faults;
    const std::string first = read_file(ha_cf, faults), second = read_file(haresources, faults);
    if (faults.has_errors()) return faults;
    config::Parsed parsed = config::parse_ha_cf(first, ha_cf);
    config::validate(parsed.settings, parsed.places,
                     parsed.settings.nodes.empty() ? "node1" : parsed.settings.nodes.front(),
                     parsed.diagnostics);
    config::parse_haresources(second, parsed.settings, parsed.diagnostics, haresources);
    if (::access(authkeys.c_str(), F_OK) == 0)  // else the lab has one
        parsed.diagnostics.append(
            config::parse_authkeys(read_file(authkeys, faults), authkeys).diagnostics);
    faults.append(errors_of(parsed.diagnostics));
    if (faults.has_errors()) return faults;

    Examiner examiner(parsed, haresources, faults);
    examiner.check_hosts();
    if (faults.has_errors()) return faults;
    examiner.check_addresses();
    for (const Need need : needs)
        examiner.check(need);
    if (!needs.contains(Need::kWatchdog) && !parsed.settings.watchdog.empty())
        faults.error(parsed.places.directives.at("watchdog"),
                     fmt::format("watchdog {}: only the scenario kill-watchdog has one; leave the "
                                 "line out",
                                 parsed.settings.watchdog));
    return faults;
}

std::vector<std::string> find_missing(const std::string& programs) {
    std::vector<std::string> missing;
    std::istringstream in(programs);
    for (std::string path; std::getline(in, path, ':');)
        if (::access(path.c_str(), R_OK) != 0) missing.push_back(path);
    return missing;
}

}  // namespace hb::lab
