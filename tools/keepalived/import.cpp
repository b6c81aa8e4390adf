#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "common/config/parser.hpp"
#include "tools/hactl/change/first_files.hpp"
#include "tools/keepalived/balancer.hpp"
#include "tools/keepalived/ha_cf_lines.hpp"
#include "tools/keepalived/keywords.hpp"

namespace hb::keepalived {

namespace {

// A line for one host is carried over if the file of any node has it in effect.
void report_host_lines(const Site& site, Remarks& remarks) {
    std::set<std::string_view> in_effect;
    std::vector<std::string> instances;
    for (const Node& node : site.nodes) {
        if (node.conf == nullptr) continue;
        instances.push_back(node.conf->instance);
        for (const HostLine& line : node.conf->host_lines)
            if (line.applies) in_effect.insert(line.text);
    }
    for (const Node& node : site.nodes) {
        if (node.conf == nullptr) continue;
        for (const HostLine& line : node.conf->host_lines)
            if (!in_effect.contains(line.text))
                remarks.warning(
                    line.at,
                    fmt::format("'{}' is left out, because it is meant for a host other than the "
                                "imported ones ({}). Specify each peer with --peer. If you start "
                                "keepalived with '-i ID', run the import with '--instance ID'",
                                line.text.contains("auth_pass") ? "@" + line.host : line.text,
                                fmt::join(instances, ", ")));
    }
}

// The copy of a peer's file may include a path that has other contents on the peer.
void report_shared_includes(const Site& site, Remarks& remarks) {
    const ConfTree& own = *site.nodes.front().conf;
    for (const Node& node : site.nodes) {
        if (node.conf == nullptr || node.conf->path == own.path) continue;
        for (const auto& [path, at] : node.conf->included)
            if (own.included.contains(path))
                remarks.warning(
                    at,
                    fmt::format("the import assumes that the included file {0} has the same "
                                "contents on {1} as on this host. If it differs, copy the file "
                                "from {1} to this host, and change this line to include the copy",
                                path, node.name));
    }
}

std::string ha_cf_of(const Groups& groups, const Routers& routers, const Site& site,
                     Remarks& remarks) {
    std::string text = fmt::format(hactl::kHeadOfHaCf, "import") + "node";
    for (const Node& node : site.nodes)
        text += " " + node.name;
    for (const std::string& part :
         {media_lines(groups, site, remarks), timing_lines(groups, remarks),
          std::string(hactl::kNoLabelLines), health_lines(groups), role_lines(groups, site),
          mail_lines(routers, site, remarks)})
        if (!part.empty()) text += "\n" + part;
    if (site.nodes.size() > 2)
        remarks.note(
            groups.front().first->at,
            "with three or more nodes, groups run only while a majority of the nodes can reach "
            "each other. To let a single surviving node run the groups, as keepalived does, set "
            "'quorum off'. The keepalived priorities are used only to choose the preferred node");
    return text;
}

std::string haresources_of(const Groups& groups, const Site& site, Remarks& remarks) {
    std::string text = hactl::kHeadOfHaresources;
    unsigned without_address = 0;
    for (const Group& group : groups) {
        std::string resources;
        if (std::ranges::none_of(group.resources, &Resource::is_address)) {
            // The first word is the group's name, so each stops a microsecond later than the last.
            resources = without_address == 0 ? " Delay::0::0"
                                             : fmt::format(" Delay::0::0.{:06}", without_address);
            ++without_address;
            text +=
                "# This Delay is only a placeholder: every group needs at least one resource.\n";
            remarks.note(
                group.first->at,
                fmt::format(
                    "the group {} has no floating address, so a node cannot probe the network to "
                    "see whether a peer is running this group. If two nodes lose contact, both may "
                    "run the group, as with keepalived. To prevent that, run 'hactl witness add'",
                    group.label));
        }
        for (const Resource& resource : group.resources)
            resources += " " + resource.word;
        text +=
            fmt::format("{} {} ={}\n", site.nodes[group.preferred].name, group.label, resources);
    }
    return text;
}

void add_balancers(const Routers& routers, const Site& site, Imported& done) {
    std::string ours;
    for (std::size_t node = 0; node < routers.size(); ++node) {
        const std::optional<Router>& router = routers[node];
        if (!router || router->balancer.empty() || router->balancer == ours) continue;
        if (node == 0) ours = router->balancer;
        done.balancers[kBalancerFile + (node == 0 ? "" : "." + site.nodes[node].name)] =
            router->balancer;
    }
}

// The suite has limits that keepalived has not, such as on the number of checks.
void refuse_what_the_suite_would(const Imported& done, const Site& site, Remarks& remarks) {
    config::Parsed parsed = config::parse_ha_cf(done.ha_cf);
    config::validate(parsed.settings, parsed.places, site.nodes.front().name, parsed.diagnostics);
    config::parse_haresources(done.haresources, parsed.settings, parsed.diagnostics);
    for (const config::Diagnostic& d : parsed.diagnostics.sorted())
        if (d.severity == Severity::kError)
            remarks.error(
                {.file = site.nodes.front().conf->path},
                fmt::format("ha-suite would reject the converted {}: {}", d.at.file, d.text));
}

}  // namespace

Imported import(const Site& site) {
    Imported done;
    for (const Node& node : site.nodes)
        if (node.conf != nullptr) done.remarks.append(node.conf->diagnostics);
    if (done.remarks.has_errors()) return done;

    Remarks remarks;
    Routers routers;
    for (const Node& node : site.nodes) {
        routers.emplace_back();
        if (node.conf == nullptr) continue;
        Ledger ledger(remarks);
        routers.back() = read_router(*node.conf, site, ledger);
        if (!remarks.has_errors()) report_rest(*node.conf, ledger);
    }
    report_host_lines(site, remarks);
    report_shared_includes(site, remarks);
    const Groups groups = groups_of(routers, site, remarks);
    if (groups.empty() && !remarks.has_errors())
        remarks.error({.file = site.nodes.front().conf->path},
                      "there is nothing to import, because the file contains no vrrp_instance");
    if (!remarks.has_errors()) {
        done.ha_cf = ha_cf_of(groups, routers, site, remarks);
        done.haresources = haresources_of(groups, site, remarks);
        add_balancers(routers, site, done);
        refuse_what_the_suite_would(done, site, remarks);
    }
    done.remarks.append(remarks.all());
    return done;
}

}  // namespace hb::keepalived
