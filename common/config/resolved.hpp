// What a resource of haresources is, in whichever spelling it was written. Other code asks these
// functions, and uses the words only for messages and for what the nodes compare. Pure.
//
// Only the host knows whether a plain name is a script or a unit, and whether a script takes the
// place of a newer built-in agent. host/find_agent.hpp adds that knowledge.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/config/built_in.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

enum class ResourceRole : std::uint8_t {
    kAddress = 1,      // on an interface; address_of() has it
    kRoutedAddress,    // likewise, but BGP announces it
    kReplicated,       // a driver runs it; parse_data_spec() has it
    kDrbdScript,       // drbddisk or datadisk, where the built-in driver cannot run it
    kFileSystem,       // mount_of() has it
    kVolumes,          // assembles block devices, as LVM does
    kStack,            // of compose
    kContainer,        // a single one
    kRoute,            // VirtualRoute
    kRule,             // VirtualRule
    kSendArp,          // SendArp
    kSourceAddress,    // IPsrcaddr
    kProviderAddress,  // ProviderAddress
    kHelper,           // leaves no process: Delay, MailTo, or an address that an OCF agent adds
    kService           // any other unit, script or OCF agent
};
[[nodiscard]] ResourceRole role_of(const Resource& resource);

// Whether the suite itself places this address, routed or not.
[[nodiscard]] bool is_address(const Resource& resource);
// Whether it is a compose stack or a single container.
[[nodiscard]] bool runs_containers(const Resource& resource);
// Whether it leaves processes that serve clients: a service, a stack or a container.
[[nodiscard]] bool runs_processes(const Resource& resource);

enum class AgentSpelling : std::uint8_t {
    kName = 1,  // nginx, myscript::argument
    kBuiltIn,   // Filesystem::/dev/sdb1::/srv
    kOcf,       // ocf::PROVIDER:TYPE::name=value, OCF::TYPE::name=value, ocf:PROVIDER:TYPE::...
    kOcfFile,   // OCF::TYPE::INSTANCE, whose parameters are in a file of the host
    kWrapper    // LVM::vg0: Heartbeat's name for an OCF agent, unless the host has such a script
};

inline constexpr std::string_view kOwnProvider = "ha-suite";
inline constexpr std::string_view kUsualProvider = "heartbeat";

struct ResourceAgent {
    AgentSpelling spelling = AgentSpelling::kName;
    std::string provider;   // empty with kName
    std::string type;       // "Filesystem", "nginx.service"
    Parameters parameters;  // kName has none, because a script's arguments have no names
    std::string file;       // kOcfFile: "TYPE/INSTANCE"
    std::string mistake;    // why no agent can be called with these words; empty: none

    [[nodiscard]] bool is_own() const { return provider == kOwnProvider; }
};
[[nodiscard]] ResourceAgent agent_of(const Resource& resource);

struct Mount {
    // "LABEL=data" for -Ldata too. A mount unit has one only if that is a shared disk.
    std::string device;
    std::string directory;  // without doubled or final slashes; empty if it is not known
    std::string fstype;

    // Whether the device is a disk that only one host may have mounted.
    [[nodiscard]] bool is_exclusive() const;
    // The device's path, or udev's link for its tag; empty if it has neither.
    [[nodiscard]] std::string device_path() const;
    // Whether this path is the mount point or lies below it.
    [[nodiscard]] bool holds(std::string_view path) const;
    bool operator==(const Mount&) const = default;
};
[[nodiscard]] std::optional<Mount> mount_of(const Resource& resource);
[[nodiscard]] bool is_mount_unit(const Resource& resource);

// "UUID=12" for "-U 12" and "--uuid=12", and likewise for labels. Other devices stay as they are.
[[nodiscard]] std::string plain_tag(std::string_view device);
// "/srv/data" for "//srv//data/", as mount tables show it.
[[nodiscard]] std::string plain_path(std::string_view path);

// "nginx.service" for "nginx". A name with a unit's ending stays as it is.
[[nodiscard]] std::string full_unit_name(std::string_view name);
// The unit that a plain name stands for, if the host has it: "nginx.service" for nginx. An init
// script of that name starts the same unit. It is empty for built-in and OCF agents.
[[nodiscard]] std::string unit_of(const Resource& resource);
// "nginx" for nginx, nginx.service and ocf::heartbeat:nginx. It is empty unless the role is
// kService.
[[nodiscard]] std::string service_name_of(const Resource& resource);

// What two resources have in common if they are the same address, disk, unit or call of an agent.
[[nodiscard]] std::string identity_of(const Resource& resource);
// "nginx.service", "anything", "Filesystem /srv". It has no parameter that may be a secret.
[[nodiscard]] std::string shown_name_of(const Resource& resource);
// Whether it is this address, or has it as an argument: ip=10.0.0.5, 10.0.0.5/24.
[[nodiscard]] bool mentions_address(const Resource& resource, const IpAddress& address);

// The identity whose fingerprints the nodes exchange. It treats fewer spellings as the same.
[[nodiscard]] std::string released_identity_of(const Resource& resource);
// Only a mount point that they saw may be the reason for an error at a start. Empty: they saw none.
[[nodiscard]] std::string released_mount_point_of(const Resource& resource);

}  // namespace hb::config
