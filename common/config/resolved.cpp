#include "common/config/resolved.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "common/config/address_spec.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

constexpr std::string_view kFilesystemType = "Filesystem";
constexpr std::string_view kServiceEnding = ".service";
constexpr std::string_view kMountEnding = ".mount";
constexpr auto kEndingsOfUnits = std::to_array<std::string_view>(
    {kServiceEnding, ".socket", ".target", kMountEnding, ".timer", ".path"});

// An OCF agent does the same as the built-in agent or the script with its name.
constexpr auto kRolesOfTypes = std::to_array<std::pair<std::string_view, ResourceRole>>({
    {"Compose", ResourceRole::kStack},
    {"Container", ResourceRole::kContainer},
    {"Delay", ResourceRole::kHelper},
    {kFilesystemType, ResourceRole::kFileSystem},
    {"LVM", ResourceRole::kVolumes},
    {"LVM-activate", ResourceRole::kVolumes},
    {"Raid1", ResourceRole::kVolumes},
    {"IPsrcaddr", ResourceRole::kSourceAddress},
    {"MailTo", ResourceRole::kHelper},
    {"ProviderAddress", ResourceRole::kProviderAddress},
    {"SendArp", ResourceRole::kSendArp},
    {"VirtualRoute", ResourceRole::kRoute},
    {"VirtualRule", ResourceRole::kRule},
});

// Heartbeat's wrappers: the parameters that their arguments were, by position.
struct Wrapper {
    std::string_view type;
    std::array<std::string_view, 3> parameters;
    bool is_list = false;  // further arguments belong to the last parameter, with blanks
};
constexpr auto kWrappers = std::to_array<Wrapper>({
    {"AudibleAlarm", {"nodelist"}, true},
    {"ICP", {"driveid", "device"}},
    {"LVM", {"volgrpname"}},
    {"LinuxSCSI", {"scsi"}},
    {"Raid1", {"raidconf", "raiddev"}},
    {"ServeRAID", {"serveraid", "mergegroup"}},
    {"WAS", {"config"}},  // or its port
    {"WinPopup", {"hostfile"}},
    {"Xinetd", {"service"}},
    {"apache", {"configfile"}},
    {"db2", {"instance"}},
    {"ids", {"informixdir", "informixserver", "onconfig"}},
    {"portblock", {"protocol", "portno", "action"}},
});

const Wrapper* find_wrapper(std::string_view type) {
    const auto found = std::ranges::find(kWrappers, type, &Wrapper::type);
    return found == kWrappers.end() ? nullptr : &*found;
}

// The part of a resource's words that names its agent.
struct AgentWords {
    AgentSpelling spelling = AgentSpelling::kName;
    std::string_view name;            // "heartbeat:apache", "apache"
    std::size_t first_parameter = 0;  // among the arguments

    [[nodiscard]] bool is_ocf() const {
        return spelling == AgentSpelling::kOcf || spelling == AgentSpelling::kOcfFile;
    }
    [[nodiscard]] std::string_view type() const {
        return is_ocf() ? name.substr(name.find(':') + 1) : name;
    }
};

AgentWords agent_words(const Resource& resource) {
    const std::string_view type = resource.type;
    const std::vector<std::string>& args = resource.args;
    if (type == "OCF" && args.size() == 2 && !args[1].contains('='))
        return {AgentSpelling::kOcfFile, args[0], 2};
    if ((type == "ocf" || type == "OCF") && !args.empty()) return {AgentSpelling::kOcf, args[0], 1};
    if (type.starts_with("ocf:")) return {AgentSpelling::kOcf, type.substr(4), 0};
    if (find_wrapper(type) != nullptr) return {AgentSpelling::kWrapper, type, 0};
    const bool is_built_in =
        find_built_in(type) != nullptr || is_address_type(type) || is_replicated(resource);
    return {is_built_in ? AgentSpelling::kBuiltIn : AgentSpelling::kName, type, 0};
}

bool is_part_of_ocf_name(const std::string& part) {
    return !part.empty() && part.find_first_of("/:") == std::string::npos && part.front() != '.';
}

// An argument without a name belongs to the value before it, which contained "::".
void read_named_parameters(const Resource& resource, std::size_t first, ResourceAgent& agent) {
    constexpr std::string_view kLetters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    std::string* last = nullptr;
    for (std::size_t i = first; i < resource.args.size(); i++) {
        const std::string& arg = resource.args[i];
        const std::size_t end = arg.find_first_not_of(kLetters);
        if (end != std::string::npos && end > 0 && arg[end] == '=') {
            last = &(agent.parameters[arg.substr(0, end)] = arg.substr(end + 1));
        } else if (last != nullptr) {
            *last += "::" + arg;
        } else {
            agent.mistake = fmt::format(
                "'{}' is not in the name=value form that OCF agents need: write "
                "ocf::{}:{}::name=value::...",
                printable(arg), agent.provider, agent.type);
            return;
        }
    }
}

void read_wrapper_arguments(const Resource& resource, ResourceAgent& agent) {
    const Wrapper& wrapper = *find_wrapper(resource.type);
    std::string_view name;
    for (std::size_t i = 0; i < resource.args.size(); i++) {
        const std::string& arg = resource.args[i];
        if (i < wrapper.parameters.size() && !wrapper.parameters[i].empty()) {
            const bool is_port =
                wrapper.type == "WAS" && arg.find_first_not_of("0123456789") == std::string::npos;
            name = is_port ? "port" : wrapper.parameters[i];
            agent.parameters[std::string(name)] = arg;
        } else if (wrapper.is_list) {
            agent.parameters[std::string(name)] += " " + arg;
        } else {
            agent.mistake = fmt::format("{} does not accept the extra argument '{}'", agent.type,
                                        printable(arg));
            return;
        }
    }
}

// systemd names a mount unit after its directory: srv-my\x2ddata.mount is /srv/my-data.
std::string directory_of_unit(std::string_view name) {
    name.remove_suffix(kMountEnding.size());
    std::string directory = "/";
    while (!name.empty()) {
        unsigned char escaped = 0;
        const bool is_escape =
            name.starts_with("\\x") && name.size() >= 4 &&
            std::from_chars(name.data() + 2, name.data() + 4, escaped, 16).ec == std::errc();
        if (is_escape)
            directory += static_cast<char>(escaped);
        else
            directory += name.front() == '-' ? '/' : name.front();
        name.remove_prefix(is_escape ? 4 : 1);
    }
    return plain_path(directory);
}

}  // namespace

ResourceRole role_of(const Resource& resource) {
    if (resource.type == kRoutedType) return ResourceRole::kRoutedAddress;
    if (is_address_type(resource.type)) return ResourceRole::kAddress;
    if (is_replicated(resource)) return ResourceRole::kReplicated;
    const AgentWords words = agent_words(resource);
    if (is_address_type(words.type())) return ResourceRole::kHelper;
    if (!words.is_ocf() && words.name.ends_with(kMountEnding)) return ResourceRole::kFileSystem;
    if (!words.is_ocf() && (words.name == "drbddisk" || words.name == "datadisk"))
        return ResourceRole::kDrbdScript;
    for (const auto& [type, role] : kRolesOfTypes)
        if (type == words.type()) return role;
    return ResourceRole::kService;
}

bool is_address(const Resource& resource) {
    return is_address_type(resource.type);
}

bool runs_containers(const Resource& resource) {
    const ResourceRole role = role_of(resource);
    return role == ResourceRole::kStack || role == ResourceRole::kContainer;
}

bool runs_processes(const Resource& resource) {
    return role_of(resource) == ResourceRole::kService || runs_containers(resource);
}

ResourceAgent agent_of(const Resource& resource) {
    const AgentWords words = agent_words(resource);
    ResourceAgent agent{.spelling = words.spelling, .type = std::string(words.type())};
    if (words.spelling == AgentSpelling::kName) return agent;
    if (words.spelling == AgentSpelling::kBuiltIn) {
        agent.provider = kOwnProvider;
        const BuiltInAgent* const own = find_built_in(agent.type);
        if (own == nullptr) return agent;
        Arguments arguments = built_in_arguments(*own, resource.args);
        agent.parameters = std::move(arguments.given);
        if (arguments.refused) agent.mistake = arguments.refused->text;
        return agent;
    }
    const std::size_t colon = words.name.find(':');
    agent.provider = colon == std::string_view::npos ? kUsualProvider : words.name.substr(0, colon);
    if (words.spelling == AgentSpelling::kOcfFile) {
        agent.file = resource.args[0] + "/" + resource.args[1];
        agent.parameters.insert(resource.from_file.begin(), resource.from_file.end());
    }
    if (words.spelling == AgentSpelling::kWrapper)
        read_wrapper_arguments(resource, agent);
    else if (is_part_of_ocf_name(agent.provider) && is_part_of_ocf_name(agent.type))
        read_named_parameters(resource, words.first_parameter, agent);
    else
        agent.mistake = fmt::format(
            "'{}' is not a valid OCF agent name; write ocf::heartbeat:TYPE::name=value::...",
            printable(words.name));
    return agent;
}

bool Mount::is_exclusive() const {
    const bool is_disk =
        device.starts_with("/dev/") || (device.contains('=') && !device.starts_with('/'));
    return is_disk && fstype != "gfs2" && fstype != "ocfs2" && fstype != "gfs";
}

std::string Mount::device_path() const {
    if (device.starts_with('/')) return device;
    for (const auto& [tag, links] :
         {std::pair("UUID=", "by-uuid"), std::pair("LABEL=", "by-label"), std::pair("ID=", "by-id"),
          std::pair("PARTUUID=", "by-partuuid"), std::pair("PARTLABEL=", "by-partlabel")})
        if (device.starts_with(tag))
            return fmt::format("/dev/disk/{}/{}", links, device.substr(device.find('=') + 1));
    return {};
}

bool Mount::holds(std::string_view path) const {
    return !directory.empty() && (plain_path(path) + "/").starts_with(directory + "/");
}

bool is_mount_unit(const Resource& resource) {
    return role_of(resource) == ResourceRole::kFileSystem &&
           agent_words(resource).spelling == AgentSpelling::kName;
}

std::optional<Mount> mount_of(const Resource& resource) {
    if (role_of(resource) != ResourceRole::kFileSystem) return std::nullopt;
    const ResourceAgent agent = agent_of(resource);
    if (is_mount_unit(resource)) {
        const Parameters read(resource.from_file.begin(), resource.from_file.end());
        return Mount{value_of(read, "device"), directory_of_unit(agent.type),
                     value_of(read, "fstype")};
    }
    return Mount{.device = plain_tag(value_of(agent.parameters, "device")),
                 .directory = plain_path(value_of(agent.parameters, "directory")),
                 .fstype = value_of(agent.parameters, "fstype")};
}

std::string plain_tag(std::string_view device) {
    constexpr std::pair<std::string_view, std::string_view> kForms[] = {
        {"--uuid=", "UUID="},   {"--uuid ", "UUID="}, {"--label=", "LABEL="},
        {"--label ", "LABEL="}, {"-U", "UUID="},      {"-L", "LABEL="},
    };
    for (const auto& [form, tag] : kForms) {
        if (!device.starts_with(form)) continue;
        device.remove_prefix(form.size());
        while (device.starts_with(' '))
            device.remove_prefix(1);
        return std::string(tag) + std::string(device);
    }
    return std::string(device);
}

std::string plain_path(std::string_view path) {
    std::string result;
    for (const char c : path)
        if (c != '/' || !result.ends_with('/')) result += c;
    if (result.size() > 1 && result.ends_with('/') && !result.ends_with(":/")) result.pop_back();
    return result;
}

std::string full_unit_name(std::string_view name) {
    const bool has_ending = std::ranges::any_of(
        kEndingsOfUnits, [&](std::string_view ending) { return name.ends_with(ending); });
    return fmt::format("{}{}", name, has_ending ? "" : kServiceEnding);
}

std::string unit_of(const Resource& resource) {
    const AgentWords words = agent_words(resource);
    const bool is_plain = !words.is_ocf() && words.spelling != AgentSpelling::kBuiltIn;
    return is_plain ? full_unit_name(words.name) : "";
}

std::string service_name_of(const Resource& resource) {
    if (role_of(resource) != ResourceRole::kService) return {};
    std::string_view name = agent_words(resource).type();
    if (name.ends_with(kServiceEnding)) name.remove_suffix(kServiceEnding.size());
    return std::string(name);
}

std::string identity_of(const Resource& resource) {
    if (const auto address = address_of(resource)) return address->address.to_string();
    if (resource.is_drbd || resource.type == kReplicatedType) return plain_word(resource);
    if (const auto mount = mount_of(resource);
        mount && !mount->device.empty() && !is_mount_unit(resource)) {
        const std::string path = mount->device_path();
        return "Filesystem " + (path.empty() ? mount->device : path);
    }
    const ResourceAgent agent = agent_of(resource);
    if (agent.spelling == AgentSpelling::kName && resource.args.empty()) return unit_of(resource);
    if (agent.parameters.empty() && agent.spelling != AgentSpelling::kOcf) return resource.word;
    if (!agent.mistake.empty()) return resource.word;
    std::string identity = fmt::format("{}:{}", agent.provider, agent.type);
    for (const auto& [name, value] : agent.parameters)
        identity += fmt::format(" {}={}", name, value);
    return identity;
}

std::string shown_name_of(const Resource& resource) {
    const std::string type(agent_words(resource).type());
    const auto mount = mount_of(resource);
    return mount && !mount->device.empty() && !is_mount_unit(resource)
               ? type + " " + mount->directory
               : type;
}

bool mentions_address(const Resource& resource, const IpAddress& address) {
    if (const auto own = address_of(resource)) return own->address == address;
    return std::ranges::any_of(resource.args, [&](std::string_view arg) {
        arg.remove_prefix(arg.find('=') + 1);
        return IpAddress::parse(arg.substr(0, arg.find('/'))) == address;
    });
}

std::string released_identity_of(const Resource& resource) {
    if (const auto address = address_of(resource)) return address->address.to_string();
    const bool is_mount = resource.type == kFilesystemType && !resource.args.empty();
    return is_mount ? "Filesystem " + resource.args[0] : resource.word;
}

std::string released_mount_point_of(const Resource& resource) {
    return resource.type == kFilesystemType && resource.args.size() > 1 ? resource.args[1] : "";
}

}  // namespace hb::config
