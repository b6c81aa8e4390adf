#include "daemons/agents/hb-drbd/orders.hpp"

#include <fmt/format.h>

#include <sstream>

namespace hb::drbd {
namespace {

// Turns "address ipv4 10.0.1.2:7788;" into "ipv4:10.0.1.2:7788".
std::string address_in(const std::string& shown, std::string_view section) {
    std::istringstream text(shown);
    std::string word;
    for (const std::string_view wanted : {section, std::string_view("address")})
        while (word != wanted)
            if (!(text >> word)) return {};
    std::string family;
    text >> family >> word;
    return fmt::format("{}:{}", family, word.substr(0, word.find(';')));
}

// The arguments by which drbdsetup knows each object that the verb applies to.
std::vector<Words> objects_of(const std::string& verb, const KernelResource& resource) {
    const State& state = resource.state;
    const bool is_about_link = verb == "connect" || verb == "disconnect";
    if (verb == "down" || (resource.is_drbd_9 && (verb == "primary" || verb == "secondary")))
        return {{resource.name}};
    std::vector<Words> objects;
    if (resource.is_drbd_9 && is_about_link) {
        for (const Peer& peer : state.peers)
            if (peer.stands_alone == (verb == "connect"))
                objects.push_back({resource.name, std::to_string(peer.id)});
    } else if (is_about_link) {
        // DRBD 8.4 forgets the addresses and options of a connection that has ended.
        const Words ends = {address_in(resource.shown, "_this_host"),
                            address_in(resource.shown, "_remote_host")};
        if (verb == "disconnect" && !ends[0].empty() && !ends[1].empty()) objects.push_back(ends);
    } else if (resource.is_drbd_9 && verb == "get-gi") {
        for (const Peer& peer : state.peers)
            for (const Device& device : state.devices)
                objects.push_back(
                    {resource.name, std::to_string(peer.id), std::to_string(device.volume)});
    } else {
        for (const Device& device : state.devices)
            objects.push_back({std::to_string(device.minor)});
    }
    return objects;
}

}  // namespace

std::vector<Words> kernel_commands(const Words& order, const KernelResource& resource) {
    std::vector<Words> commands = objects_of(order.front(), resource);
    for (Words& command : commands) {
        command.insert(command.begin(), {"drbdsetup", order.front()});
        command.insert(command.end(), order.begin() + 1, order.end());
    }
    return commands;
}

}  // namespace hb::drbd
