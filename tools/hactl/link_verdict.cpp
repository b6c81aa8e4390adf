#include "tools/hactl/link_verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace hb::hactl {

namespace {

std::string port_of_link(const config::Medium& medium) {
    return fmt::format("udp/{} on {}", medium.port, medium.interface);
}

}  // namespace

LinkVerdict judge_links(const config::Settings& settings, const HeardLinks& heard,
                        const std::string& here, const std::string& there) {
    LinkVerdict verdict;
    std::size_t tried = 0;
    for (const config::Medium& medium : settings.media) {
        if (medium.kind != config::MediumKind::kBcast) continue;
        const bool comes = heard.here.at(tried);
        const bool goes = heard.there.at(tried++);
        if (comes && goes) {
            verdict.working.push_back(port_of_link(medium));
            continue;
        }
        verdict.faults.push_back(
            comes || goes ? fmt::format("{0} receives no packets from {1} on udp/{2} (interface "
                                        "{3} of {4}). Open this port in the firewall of {0}",
                                        comes ? there : here, comes ? here : there, medium.port,
                                        medium.interface, here)
                          : fmt::format("{0} and {1} receive no packets from each other on udp/{2} "
                                        "(interface {3} of {0}). Open this port in both firewalls, "
                                        "and check that the network carries broadcasts",
                                        here, there, medium.port, medium.interface));
    }
    verdict.is_hopeless = tried > 0 && tried == settings.media.size() && verdict.working.empty();
    return verdict;
}

std::string heartbeat_ports(const config::Settings& settings) {
    std::vector<std::string> all;
    for (const config::Medium& medium : settings.media)
        if (medium.kind != config::MediumKind::kSerial &&
            std::ranges::count(all, port_of_link(medium)) == 0)
            all.push_back(port_of_link(medium));
    return fmt::format("{}", fmt::join(all, ", "));
}

}  // namespace hb::hactl
