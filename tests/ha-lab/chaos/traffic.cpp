#include "tests/ha-lab/chaos/traffic.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

#include "tests/ha-lab/lab/naming_server.hpp"

namespace hb::chaos {
namespace {

constexpr Time kBetweenArpRequests = 50ms;

}  // namespace

Traffic::Traffic(lab::Lab& lab, const Clock& clock, std::string address)
    : lab_(lab),
      clock_(clock),
      address_(std::move(address)),
      arp_(lab.client(), {address_}, kBetweenArpRequests) {}

void Traffic::keep_server(unsigned node) {
    Server& server = servers_[node];
    if ((!server.process || server.process->has_ended()) && server.due <= clock_.now())
        server.process = lab::start_naming_server(lab_.node(node));
}

bool Traffic::kill_server(unsigned node) {
    Server& server = servers_[node];
    if (!server.process || server.process->has_ended()) return false;
    lab_.node(node).signal(*server.process, SIGKILL);
    server.due = clock_.now() + kDeadtime;  // the health check has time to notice
    return true;
}

void Traffic::bring_clients() {
    clients_.emplace(lab_.client(), clock_, IpAddress::parse(address_).value_or(IpAddress()));
}

std::vector<Breakage> Traffic::breakages() const {
    return clients_ ? clients_->breakages() : std::vector<Breakage>();
}

std::set<std::string> Traffic::clients_of(unsigned node) const {
    constexpr std::string_view kHealthCheck =
        "FFFF00000100007F:";  // 127.0.0.1 on the server's socket
    const std::string port = fmt::format(":{:04X}", lab::kNamingPort);
    std::set<std::string> found;
    std::ifstream table(fmt::format("/proc/{}/net/tcp6", lab_.node(node).init_pid()));
    for (std::string line; std::getline(table, line);) {
        std::string number;
        std::string local;
        std::string remote;
        std::istringstream(line) >> number >> local >> remote;
        if (local.ends_with(port) && !remote.ends_with(":0000") && !remote.contains(kHealthCheck))
            found.insert(remote);
    }
    return found;
}

bool Traffic::has_traces_of_drain(unsigned node) const {
    return lab_.node(node).holds(lab::AddressWatch::drained(address_)) ||
           lab_.node(node).network().run({"nft", "list", "tables"}).out.contains(" ha_suite");
}

std::vector<Drain> Traffic::drains() const {
    std::vector<Drain> all;
    for (const lab::Holding& held : lab_.addresses().holdings(lab::AddressWatch::drained(address_)))
        all.push_back({held.node, {clock_.of(held.from), clock_.of(held.until)}});
    return all;
}

std::vector<Chorus> Traffic::choruses() const {
    std::vector<Chorus> all;
    for (const lab::DoubleOwner& answers : arp_.double_owners()) {
        all.push_back({clock_.of(answers.at), {}});
        for (unsigned node = 1; node <= lab_.size(); ++node)
            if (std::ranges::count(answers.macs, lab_.node(node).mac(lab::Cable::kService)) > 0)
                all.back().nodes.insert(node);
    }
    return all;
}

}  // namespace hb::chaos
