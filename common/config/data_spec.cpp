#include "common/config/data_spec.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/call_times.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

constexpr std::size_t kMostCopies = 3;
constexpr Duration kLeastPatience = 500ms;

bool is_identifier(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
    });
}

Result<void> read_data_nodes(std::string_view list, const Settings& settings, DataSpec& spec) {
    for (const std::string_view name : split(list, ',')) {
        const std::optional<NodeId> node = settings.find_node(name);
        if (!node) return failure(fmt::format("ha.cf has no node '{}'", printable(name)));
        spec.nodes.insert(*node);
    }
    if (spec.nodes.size() < 2 || spec.nodes.size() > kMostCopies)
        return failure("list two or three nodes, separated by commas");
    return {};
}

Result<void> read_data_option(const std::string& key, const std::string& value,
                              const Settings& settings, DataSpec& spec) {
    if (key == "copies") {
        if (value != "1" && value != "2") return failure("write copies=1 or copies=2");
        spec.needs_two = value == "2";
    } else if (key == "failover") {
        if (value != "safe" && value != "risky")
            return failure("write failover=safe or failover=risky");
        spec.is_risky = value == "risky";
    } else if (key == "patience") {
        const Result<Duration> time = parse_time(value);
        if (!time) return std::unexpected(time.error());
        if (*time < kLeastPatience)
            return failure(fmt::format("the minimum is {}", hb::to_string(kLeastPatience)));
        spec.patience = *time;
    } else if (key == "link") {
        if (const auto wrong = bad_interface(value)) return std::unexpected(*wrong);
        spec.link = value;
    } else if (key == "nodes") {
        return read_data_nodes(value, settings, spec);
    } else {
        spec.options[key] = value;
    }
    return {};
}

// The words of Heartbeat's days stand for Replicated::drbd::RESOURCE.
std::vector<std::string> data_arguments(const Resource& resource) {
    if (!resource.is_drbd) return resource.args;
    std::vector<std::string> args = resource.args;
    if (args.empty()) args.emplace_back(kAllOfDrbd);
    args.emplace(args.begin(), kDrbdDriver);
    return args;
}

}  // namespace

std::string_view without_data_options(std::string_view word) {
    std::size_t end = word.find("::");
    if (word.substr(0, end) != kReplicatedType) return word;
    for (int parts = 0; parts < 2 && end != word.npos; ++parts)  // the driver and the instance
        end = word.find("::", end + 2);
    return word.substr(0, end);
}

std::string with_data_options(const Resource& resource) {
    std::string word = resource.word;
    for (std::size_t i = 2; resource.type == kReplicatedType && i < resource.args.size(); ++i)
        word += "::" + resource.args[i];
    return word;
}

std::string plain_word(const Resource& resource) {
    if (!resource.is_drbd) return resource.word;
    return fmt::format("{}::{}", kReplicatedType, fmt::join(data_arguments(resource), "::"));
}

Result<DataSpec> parse_data_spec(const Resource& resource, const Settings& settings) {
    const std::vector<std::string> args = data_arguments(resource);
    if (args.size() < 2 || !is_identifier(args[0]) || args[1].empty())
        return failure(
            "this resource needs a driver and an instance; write Replicated::DRIVER::INSTANCE, "
            "such as Replicated::postgresql::15/main");
    DataSpec spec{.name = args[0] + "::" + args[1], .driver = args[0], .instance = args[1]};
    const DriverRow& row = spec.row();
    std::vector<std::string> wrong;
    if (spec.name.size() > limits::kGroupNameBytes || !is_plain_text(spec.name) ||
        spec.name.find(' ') != std::string::npos)
        wrong.push_back(
            fmt::format("the driver and instance names must not contain spaces or control "
                        "characters, and together must fit in {} bytes",
                        limits::kGroupNameBytes));
    else if (row.check_instance != nullptr)
        if (const Result<void> good = row.check_instance(spec.instance); !good)
            wrong.push_back(good.error().text);
    if (spec.is_mirror() && settings.nodes.size() > 2)
        return failure(fmt::format("{} is supported only in a cluster of two nodes", row.product));
    // Heartbeat's drbddisk takes no option, so the directive stands in for `failover=risky`.
    spec.is_risky = spec.is_mirror() && settings.accept_disk_risk;
    std::set<std::string> given;
    for (std::size_t i = 2; i < args.size(); ++i) {
        std::string_view rest = args[i];
        const std::string key(take_until(rest, '='));
        const std::string value(rest);
        Result<void> read;
        if (!is_identifier(key) || value.empty()) read = failure("write OPTION=VALUE");
        if (read && !given.insert(key).second) read = failure("an option may be given only once");
        if (read && row.check_option != nullptr) read = row.check_option(key, value);
        if (read) read = read_data_option(key, value, settings, spec);
        if (!read)
            wrong.push_back(fmt::format("the option '{}' is not valid ({})", printable(args[i]),
                                        read.error().text));
    }
    if (!given.contains("nodes") && settings.nodes.size() > kMostCopies)
        wrong.emplace_back(
            "list the two or three nodes that should hold a copy of the data, by adding "
            "::nodes=NODE,NODE,NODE");
    if (!wrong.empty()) return failure(fmt::to_string(fmt::join(wrong, "; ")));
    for (std::size_t r = 0; !given.contains("nodes") && r < settings.nodes.size(); ++r)
        spec.nodes.insert(node_id(r));
    spec.accepts_risk = spec.is_risky;
    const auto has_proof = [&](NodeId node) {
        return failover_of(spec, settings, node) != DataFailover::kRisky;
    };
    if (spec.is_mirror() && settings.nodes.size() == 2 && has_proof(node_id(0)) &&
        has_proof(node_id(1)))
        spec.is_risky = false;
    return spec;
}

std::vector<DataSpec> data_specs(const Settings& settings) {
    std::vector<DataSpec> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            if (!is_replicated(resource)) continue;
            Result<DataSpec> spec = parse_data_spec(resource, settings);
            if (!spec) continue;
            spec->group = group.name;
            spec->times = call_times(settings, resource, {});
            all.push_back(std::move(*spec));
        }
    return all;
}

bool needs_data_password(const Settings& settings) {
    return !std::ranges::all_of(data_specs(settings), &DataSpec::is_mirror);
}

DataFailover failover_of(const DataSpec& spec, const Settings& settings, NodeId self) {
    if (spec.nodes.size() == kMostCopies) return DataFailover::kThirdNode;
    if (settings.nodes.size() == 2 && settings.witness) return DataFailover::kVote;
    if (settings.nodes.size() == 2 && settings.fencing.covers(self, node_id(1 - rank(self))))
        return DataFailover::kFencing;
    return spec.is_risky ? DataFailover::kRisky : DataFailover::kByAdmin;
}

static const char* better_proof(const Settings& settings) {
    return settings.nodes.size() == 2 ? "a witness ('hactl witness add HOST') or a fence device"
                                      : "a third node in nodes=";
}

std::string why_replica_waits(const DataSpec& spec, const Settings& settings) {
    for (const NodeId node : spec.nodes)
        if (spec.nodes.size() > 1 && failover_of(spec, settings, node) == DataFailover::kByAdmin)
            return fmt::format(
                "if the primary of {} dies, the replica does not take over until you promote it "
                "with 'hactl lost'. For automatic failover, add {}{}",
                spec.name, better_proof(settings),
                spec.is_mirror() && !settings.accept_disk_risk
                    ? ". To risk a split brain instead, write 'accept_disk_risk on'"
                    : "");
    return {};
}

namespace {

void check_data_failover(const DataSpec& spec, const Resource& resource, const Settings& settings,
                         Diagnostics& diagnostics) {
    const char* const better = better_proof(settings);
    if (std::string why = why_replica_waits(spec, settings); !why.empty())
        diagnostics.warning(resource.position, std::move(why));
    else if (spec.is_risky && spec.is_mirror())
        diagnostics.warning(
            resource.position,
            fmt::format(
                "{} fails over even if the peer's copy of the data may be out of date. If the "
                "nodes lose contact, both become primary (split brain). To prevent this, add {}",
                spec.name, better));
    else if (spec.is_risky)
        diagnostics.warning(
            resource.position,
            fmt::format(
                "with failover=risky, the replica of {} takes over even if it may be out of date, "
                "so acknowledged writes can be lost. For safe failover, remove this option and add "
                "{}",
                spec.name, better));
}

DataName database_of(const DataSpec& spec) {
    return spec.row().identity == nullptr ? spec.name : spec.row().identity(spec.instance);
}

void check_data_neighbours(const DataSpec& spec, const Resource& resource, const Group& group,
                           Diagnostics& diagnostics) {
    for (const Resource& other : group.resources) {
        if (&other < &resource && is_address(other) && !spec.is_mirror())
            diagnostics.warning(
                other.position,
                fmt::format("the address {0} comes up before {1} is ready to accept writes. Move "
                            "the address so that it follows {1} on this line",
                            other.word, spec.name));
        if (!spec.row().service.empty() && other.word == spec.row().service)
            diagnostics.warning(
                other.position,
                fmt::format(
                    "remove the '{}' service from this line. The Replicated resource already "
                    "starts and stops {}, and stopping the service would also stop the replica",
                    other.word, spec.row().product));
    }
}

}  // namespace

void check_data_specs(const Settings& settings, Diagnostics& diagnostics) {
    std::map<DataName, Position> seen;
    std::size_t mirrors = 0;
    const DataName all_of_drbd = fmt::format("{}::{}", kDrbdDriver, kAllOfDrbd);
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            if (!is_replicated(resource)) continue;
            const Result<DataSpec> spec = parse_data_spec(resource, settings);
            const Position& at = resource.position;
            if (!spec) {
                diagnostics.error(at, fmt::format("{}: {}", resource.type, spec.error().text));
                continue;
            }
            if (const auto [first, is_new] = seen.emplace(database_of(*spec), at); !is_new)
                diagnostics.error(at,
                                  fmt::format("{} is already listed as a replicated resource at {}",
                                              spec->name, to_string(first->second)));
            else if (spec->is_mirror() && ++mirrors > 1 && seen.contains(all_of_drbd))
                diagnostics.error(
                    at,
                    "two DRBD entries overlap, because an entry that has no resource name applies "
                    "to all DRBD resources. Give every entry a resource name, as in drbddisk::r0");
            else if (seen.size() > limits::kDataSets)
                diagnostics.error_once(
                    at, fmt::format("haresources can have at most {} Replicated resources",
                                    limits::kDataSets));
            else if (!spec->nodes.contains(group.preferred))
                diagnostics.error(at, fmt::format("{} is the preferred node of this group, so it "
                                                  "must also be listed in the nodes= option",
                                                  settings.node_name(group.preferred)));
            else
                check_data_failover(*spec, resource, settings, diagnostics);
            check_data_neighbours(*spec, resource, group, diagnostics);
        }
}

}  // namespace hb::config
