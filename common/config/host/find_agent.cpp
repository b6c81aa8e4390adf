#include "common/config/host/find_agent.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "common/config/address_spec.hpp"
#include "common/config/built_in.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

// They want to be promoted on one of several nodes where they run: nobody here does that.
constexpr auto kPromotableOnly = std::to_array<std::string_view>(
    {"SAPHana", "SAPHanaController", "Stateful", "conntrackd", "drbd", "galera", "mariadb",
     "mpathpersist", "pgsqlms", "rabbitmq-server-ha", "redis", "sg_persist"});

// Their start or monitor fails where Pacemaker does not run: they read or write attributes of its
// nodes, or run its programs.
constexpr auto kPacemakerOnly = std::to_array<std::string_view>(
    {"ClusterMon", "NodeUtilization", "azure-events", "azure-events-az", "ethmonitor",
     "openstack-cinder-volume", "openstack-floating-ip", "openstack-virtual-ip", "ovsmonitor",
     "pingd", "rabbitmq-cluster"});

bool exists(const std::string& path) {
    struct stat status{};
    return ::lstat(path.c_str(), &status) == 0;
}

bool is_masked(const std::string& path) {
    std::array<char, PATH_MAX> resolved{};
    if (::realpath(path.c_str(), resolved.data()) == nullptr) return false;
    struct stat status{};
    return std::string_view(resolved.data()) == "/dev/null" ||
           (::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size == 0);
}

// ---- OCF

Result<FoundAgent> ocf_agent(const ResourceAgent& name, const AgentDirectories& in) {
    FoundAgent found{
        .kind = AgentKind::kOcf,
        .path = fmt::format("{}/resource.d/{}/{}", in.ocf_root, name.provider, name.type),
        .provider = name.provider,
        .type = name.type,
        .parameters = {name.parameters.begin(), name.parameters.end()}};
    if (!is_executable_file(found.path)) {
        if (name.provider == kUsualProvider && !has_resource_agents(in))
            return failure(
                fmt::format("the OCF agent {} is missing; {}", found.path, kInstallResourceAgents));
        return failure(fmt::format("the OCF agent {} is missing or not executable", found.path));
    }
    if (std::ranges::find(kPromotableOnly, name.type) != kPromotableOnly.end())
        return failure(fmt::format(
            "OCF agent {}:{} works only as a promotable (master/slave) resource. ha-suite does not "
            "support such resources, because a group runs on only one node",
            name.provider, name.type));
    if (std::ranges::find(kPacemakerOnly, name.type) != kPacemakerOnly.end())
        return failure(fmt::format(
            "OCF agent {}:{} requires Pacemaker, which cannot be used together with ha-suite",
            name.provider, name.type));
    return found;
}

// Of an agent of ours what may be given is known, however it is called.
Result<void> check_own(const FoundAgent& found) {
    const BuiltInAgent* const agent = find_built_in(found.type);
    if (agent == nullptr) return {};
    Parameters given;
    for (const auto& [name, value] : found.parameters) {
        if (find_parameter(*agent, name) == nullptr)
            return failure(fmt::format("{} has no parameter '{}'", found.type, name));
        given[name] = value;
    }
    for (const ParameterProblem& problem : check_parameters(*agent, given))
        if (problem.is_error) return failure(problem.text);
    return {};
}

// PostgreSQL's agent can do without being promoted, unless it is told to replicate.
Result<void> refuse_replication(const FoundAgent& found) {
    for (const auto& [name, value] : found.parameters)
        if (found.type == "pgsql" && name == "rep_mode" && (value == "async" || value == "sync"))
            return failure(
                fmt::format("with rep_mode={2}, OCF agent {0}:{1} works only as a promotable "
                            "(master/slave) resource. ha-suite does not support such resources. "
                            "Use Replicated::postgresql::VERSION/NAME instead",
                            found.provider, found.type, value));
    return {};
}

// Heartbeat's OCF::TYPE::INSTANCE: the parameters are lines of a file, as a shell would read them.
Result<void> read_parameters(const std::string& path, FoundAgent& found) {
    std::ifstream file(path);
    if (!file) return failure(fmt::format("cannot read this resource's parameter file {}", path));
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with("export ")) line.erase(0, 7);
        const std::size_t equals = line.find('=');
        if (line.empty() || line.front() == '#' || equals == std::string::npos) continue;
        std::string name = line.substr(0, equals);
        std::string value = line.substr(equals + 1);
        if (name.starts_with("OCF_RESKEY_")) name.erase(0, 11);
        if (value.size() >= 2 && (value.front() == '"' || value.front() == '\'') &&
            value.back() == value.front())
            value = value.substr(1, value.size() - 2);
        found.parameters.emplace_back(std::move(name), std::move(value));
    }
    return {};
}

std::optional<Result<FoundAgent>> named_ocf(const Resource& resource, const AgentDirectories& in) {
    const ResourceAgent agent = agent_of(resource);
    if (agent.spelling != AgentSpelling::kOcf && agent.spelling != AgentSpelling::kOcfFile)
        return std::nullopt;
    if (!agent.mistake.empty()) return failure(agent.mistake);
    auto found = ocf_agent(agent, in);
    if (!found) return found;
    if (!agent.file.empty())
        if (auto read = read_parameters(in.ocf_instances + "/" + agent.file, *found); !read)
            return std::unexpected(read.error());
    if (auto good = refuse_replication(*found); !good) return std::unexpected(good.error());
    if (found->provider == kOwnProvider)
        if (auto good = check_own(*found); !good) return std::unexpected(good.error());
    if (is_address_type(found->type))
        found->warning = fmt::format(
            "when an address is written as '{}', ha-suite does not check whether another host "
            "already uses the address. To enable the check, write {}::... instead",
            resource.word, found->type);
    return found;
}

std::optional<Result<FoundAgent>> wrapped_ocf(const Resource& resource,
                                              const AgentDirectories& in) {
    const ResourceAgent agent = agent_of(resource);
    if (agent.spelling != AgentSpelling::kWrapper) return std::nullopt;
    auto found = ocf_agent(agent, in);
    if (!found) return std::nullopt;  // a unit of that name may be there
    if (!agent.mistake.empty()) return failure(agent.mistake);
    return found;
}

// ---- ours, called as an OCF agent

Result<FoundAgent> built_in(const BuiltInAgent& agent, const Resource& resource,
                            const AgentDirectories& in) {
    FoundAgent found{.kind = AgentKind::kOcf,
                     .path = in.hb_agent,
                     .provider = std::string(kOwnProvider),
                     .type = std::string(agent.type),
                     .args = {std::string(agent.type)}};
    const ResourceAgent written = agent_of(resource);
    if (!written.mistake.empty()) return failure(written.mistake);
    if (const ParameterProblems problems = check_parameters(agent, written.parameters);
        !problems.empty())
        return failure(problems.front().text);
    if (!is_executable_file(found.path))
        return failure(fmt::format("the program {} is missing or not executable", found.path));
    if (const auto script = find_script(resource.type, in))
        found.warning = fmt::format("{} is built into ha-suite, so the script {} is not used",
                                    resource.type, *script);
    found.parameters.assign(written.parameters.begin(), written.parameters.end());
    return found;
}

// Beside the name by which this program was started: the programs of the suite are links to one
// file.
std::string program_beside_this(const std::string& name) {
    const std::string_view started = program_invocation_name;
    if (started.starts_with('/'))
        return fmt::format("{}/{}", started.substr(0, started.rfind('/')), name);
    std::array<char, PATH_MAX> path{};
    const ssize_t size = ::readlink("/proc/self/exe", path.data(), path.size());
    if (size <= 0 || static_cast<std::size_t>(size) >= path.size()) return {};
    const std::string_view self(path.data(), static_cast<std::size_t>(size));
    return fmt::format("{}/{}", self.substr(0, self.rfind('/')), name);
}

// In a build directory each program is in a folder of its own below daemons/ or tools/.
void prefer_nearby_program(std::string_view folder, const std::string& name, std::string& path) {
    for (const std::string& place : {name, fmt::format("../../daemons/{}/{}", folder, name)})
        if (const std::string nearby = program_beside_this(place); is_executable_file(nearby)) {
            path = nearby;
            return;
        }
}

// ---- systemd

std::optional<Result<FoundAgent>> unit(const Resource& resource, const AgentDirectories& in) {
    const auto file = find_unit(resource.type, in);
    if (!file) return std::nullopt;
    if (file->is_masked)
        return failure(fmt::format("unit {0} is masked: run 'systemctl unmask {0}'", file->name));
    if (!resource.args.empty())
        return failure(fmt::format("the systemd unit {} cannot take arguments; remove '{}'",
                                   file->name, printable(resource.args[0])));
    return FoundAgent{.kind = AgentKind::kUnit, .unit = file->name};
}

// "; did you mean 'IPaddr'?", of all that a word of haresources may name, but units; or the
// package that has it.
std::string suggest_type(const Resource& resource, const AgentDirectories& in) {
    const std::string& type = resource.type;
    if (agent_of(resource).spelling == AgentSpelling::kWrapper && !has_resource_agents(in))
        return fmt::format(". To use the OCF agent with this name, {}", kInstallResourceAgents);
    if (type == "LVSSyncDaemonSwap")
        return ". Remove it, and run both of ipvsadm's sync daemons on every node instead";
    std::vector<std::string> scripts;
    for (const std::string& directory : {in.resource_d, in.init_d}) {
        std::error_code none;  // a directory that is not there has no scripts
        for (const auto& entry : std::filesystem::directory_iterator(directory, none))
            if (is_executable_file(entry.path().string()))
                scripts.push_back(entry.path().filename().string());
    }
    std::vector<std::string_view> known(scripts.begin(), scripts.end());
    for (const BuiltInAgent* agent : built_in_agents())
        known.push_back(agent->type);
    return did_you_mean(type, known);
}

Result<FoundAgent> search_agent(const Resource& resource, const AgentDirectories& directories) {
    if (is_address(resource)) return FoundAgent{.kind = AgentKind::kBuiltIn};
    const BuiltInAgent* const own = find_built_in(resource.type);
    if (own != nullptr && !own->gives_way) return built_in(*own, resource, directories);
    if (auto path = find_script(resource.type, directories))
        return FoundAgent{
            .kind = AgentKind::kScript, .path = std::move(*path), .args = resource.args};
    if (auto found = named_ocf(resource, directories)) return *found;
    if (auto found = wrapped_ocf(resource, directories)) return *found;
    if (auto found = unit(resource, directories)) return *found;
    if (own != nullptr) return built_in(*own, resource, directories);
    return failure(
        fmt::format("Cannot locate resource script {}. It is not in {} or {}, and no systemd unit "
                    "has that name{}",
                    resource.type, directories.resource_d, directories.init_d,
                    suggest_type(resource, directories)));
}

}  // namespace

bool is_executable_file(const std::string& path) {
    struct stat status{};
    return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
           (status.st_mode & 0111) != 0;
}

std::optional<std::string> find_script(const std::string& type, const AgentDirectories& in) {
    for (const std::string& directory : {in.resource_d, in.init_d}) {
        std::string path = directory + "/" + type;
        if (is_executable_file(path)) return path;
    }
    return std::nullopt;
}

std::optional<UnitFile> find_unit(const std::string& type, const AgentDirectories& in) {
    const std::string name = full_unit_name(type);
    std::string file = name;  // of an instance: its template
    if (const std::size_t at = name.find('@'); at != std::string::npos)
        file = name.substr(0, at + 1) + name.substr(name.rfind('.'));
    const auto found = std::ranges::find_if(
        in.units, [&](const std::string& directory) { return exists(directory + "/" + file); });
    if (found == in.units.end()) return std::nullopt;
    const std::string path = *found + "/" + file;
    return UnitFile{.name = name, .is_masked = is_masked(path), .path = path};
}

AgentDirectories agent_directories(const std::string& config_dir) {
    AgentDirectories result;
    result.resource_d = config_dir + "/resource.d";
    result.rc_d = config_dir + "/rc.d";
    result.ocf_instances = config_dir + "/conf/OCF";
    result.replication_d = config_dir + "/replication.d";
    prefer_nearby_program("hb-resource", "hb-agent", result.hb_agent);
    return result;
}

std::string driver_path(const std::string& driver, const AgentDirectories& directories) {
    if (!driver_row(driver).is_built_in()) return directories.replication_d + "/" + driver;
    return nearby_driver(driver);
}

std::string nearby_driver(const std::string& driver) {
    const std::string program = "hb-" + driver;
    std::string path = installed_driver(driver);
    prefer_nearby_program("agents/" + program, program, path);
    return path;
}

bool has_resource_agents(const AgentDirectories& directories) {
    return exists(directories.ocf_root + "/lib/heartbeat/ocf-shellfuncs");
}

Result<FoundAgent> find_agent(const Resource& resource, const AgentDirectories& directories) {
    Result<FoundAgent> found = search_agent(resource, directories);
    if (found && found->kind == AgentKind::kOcf) found->role = role_of(resource);
    return found;
}

void read_mount_files(Settings& settings, const AgentDirectories& directories) {
    for (Group& group : settings.groups)
        for (Resource& resource : group.resources) {
            if (!mount_of(resource) || agent_of(resource).file.empty()) continue;
            const auto found = find_agent(resource, directories);
            if (!found) continue;
            // The others may be secrets, and the settings travel to every daemon.
            for (const auto& [name, value] : found->parameters)
                if ((name == "device" || name == "directory" || name == "fstype") &&
                    value.size() <= kWordBytes)
                    resource.from_file[name] = value;
        }
}

std::string find_fence_agent(const std::string& agent) {
    static constexpr std::array kDirectories = {"/usr/sbin/", "/usr/local/sbin/", "/sbin/"};
    if (agent.starts_with('/')) return is_executable_file(agent) ? agent : std::string();
    for (const char* directory : kDirectories)
        if (is_executable_file(directory + agent)) return directory + agent;
    return {};
}

}  // namespace hb::config
