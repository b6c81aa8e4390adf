// What a spare node finds when it tries what a start of a group will need, and how that compares
// with what the owner tells. No failover depends on it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {

// ---- ports

struct TcpListener {
    std::optional<IpAddress> address;  // none: all addresses
    std::uint32_t families = 0;        // of the clients that it accepts, by family_bit()
    std::uint32_t port = 0;
    std::uint64_t cgroup = 0;  // in which the socket was made; 0 before Linux 5.8
    bool has_queue = false;    // clients are waiting to be accepted
};

enum class PortHolder : std::uint8_t {
    kMovingService,
    kUnitOnAllHosts,
    kHelper,  // such as Docker's proxy; only a check or the engine names the port
};

// How a listener at all addresses, or any listener of a helper, travels in GroupReport::wide_ports.
[[nodiscard]] std::uint32_t wide_port(const TcpListener& listener,
                                      PortHolder holder = PortHolder::kMovingService);
// Whether the group's service could not bind its port beside this listener of another program.
[[nodiscard]] bool is_in_the_way(const TcpListener& other, const ServicePlan& service);
// If none of these listeners of a spare node's services would take a client of the group, returns
// those of their ports on which the owner listens at all addresses.
[[nodiscard]] Ports narrow_ports(const std::vector<TcpListener>& own, const ServicePlan& service);

// ---- containers

struct ServiceImage {
    std::string name;           // for people
    std::uint64_t content = 0;  // a fingerprint
    bool is_pulled = false;     // or loaded; it was not made on this host
    bool operator==(const ServiceImage&) const = default;
};

// ---- accounts

// A disk knows the owner of a file by number, and hosts number their accounts as they come.
struct HostAccount {
    std::uint32_t number = 0;
    bool is_of_service = false;  // a unit of the group runs with it on this node
    bool has_files = false;      // this node has seen that it owns files on a disk of the group
    bool operator==(const HostAccount&) const = default;
};

struct StartNeeds {
    // By a fingerprint of the resource, the service and the image's architecture. These are the
    // images that run here, or else those that a start would use.
    std::map<std::uint64_t, ServiceImage> images = {};
    std::string taken_port = {};    // for people
    std::string missing_path = {};  // for people
    std::string new_path = {};      // for people
    std::string unlike_files = {};  // a container that runs here, and that a start would replace
    std::map<std::string, HostAccount> accounts = {};  // by name; only if the group has a disk
    bool operator==(const StartNeeds&) const = default;
};

// How the images travel in GroupReport::images.
[[nodiscard]] std::vector<std::uint64_t> image_marks(const StartNeeds& needs);
// Returns the name of an image that differs from the owner's, or the empty text. Two images that
// were each made on their own host never match, so they do not count.
[[nodiscard]] std::string other_image(const StartNeeds& own,
                                      const std::vector<std::uint64_t>& owners);

// How the accounts of the services travel in GroupReport::accounts.
[[nodiscard]] std::vector<std::uint64_t> account_marks(const StartNeeds& needs);
// Says which account with files has another number than on the owner, or returns the empty text.
// After a move, the files have a stranger's number, so only the former owner knows of them.
[[nodiscard]] std::string other_account(const StartNeeds& own,
                                        const std::vector<std::uint64_t>& owners);

}  // namespace hb::resource
