#include "tools/hactl/setup/link_verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace hb::hactl {

namespace {

std::string port_of_link(const config::Medium& medium) {
    return fmt::format("udp/{} on {}", medium.port, medium.interface);
}

}  // namespace

std::vector<TriedLink> tried_links(const config::Settings& settings) {
    std::vector<TriedLink> links;
    for (const config::Medium& medium : settings.media) {
        if (medium.kind == config::MediumKind::kBcast) links.push_back({medium, {}});
        if (medium.kind != config::MediumKind::kUcast) continue;
        const auto is_same_link = [&](const config::Medium& other) {
            return other.kind == medium.kind && other.interface == medium.interface &&
                   other.port == medium.port;
        };
        if (std::ranges::any_of(links, is_same_link, &TriedLink::medium)) continue;
        TriedLink link{medium, {}};
        for (const config::Medium& line : settings.media)
            if (const auto peer = IpAddress::parse(line.peer); peer && is_same_link(line))
                link.peers.push_back(*peer);
        if (std::ssize(link.peers) == std::ranges::count_if(settings.media, is_same_link))
            links.push_back(std::move(link));
    }
    return links;
}

LinkVerdict judge_links(const config::Settings& settings, const HeardLinks& heard,
                        const std::string& here, const std::string& there) {
    LinkVerdict verdict;
    std::size_t tried = 0;
    std::size_t lines = 0;
    for (const auto& [medium, peers] : tried_links(settings)) {
        lines += std::max<std::size_t>(peers.size(), 1);
        const bool comes = heard.here.at(tried);
        const bool goes = heard.there.at(tried++);
        if (comes && goes) {
            verdict.working.push_back(port_of_link(medium));
            continue;
        }
        verdict.silent.push_back(medium.interface);
        verdict.faults.push_back(
            comes || goes
                ? fmt::format("{0} receives no packets from {1} on udp/{2} (interface "
                              "{3} of {4}). Open this port in the firewall of {0}",
                              comes ? there : here, comes ? here : there, medium.port,
                              medium.interface, here)
                : fmt::format("{0} and {1} receive no packets from each other on udp/{2} "
                              "(interface {3} of {0}). Open this port in both firewalls, "
                              "and check that the network {4}",
                              here, there, medium.port, medium.interface,
                              peers.empty() ? "carries broadcasts" : "connects the two hosts"));
    }
    verdict.all_work = lines == settings.media.size() && verdict.faults.empty();
    verdict.is_hopeless = tried > 0 && lines == settings.media.size() && verdict.working.empty();
    return verdict;
}

std::string heartbeat_ports(const config::Settings& settings) {
    std::vector<std::string> all;
    for (const config::Medium& medium : settings.media)
        if (medium.kind != config::MediumKind::kSerial &&
            !std::ranges::contains(all, port_of_link(medium)))
            all.push_back(port_of_link(medium));
    return fmt::format("{}", fmt::join(all, ", "));
}

}  // namespace hb::hactl
