#include "daemons/hb-resource/ownership/memory_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/limits.hpp"

namespace hb::resource {

namespace {

using Json = nlohmann::json;

constexpr int kMemoryVersion = 1;

std::optional<NodeId> node_named(const std::string& name, const std::vector<std::string>& nodes) {
    const auto it = std::ranges::find(nodes, name);
    if (it == nodes.end()) return std::nullopt;
    return node_id(static_cast<std::size_t>(it - nodes.begin()));
}

Remembered parse_group(const Json& from, const std::vector<std::string>& nodes) {
    Remembered to;
    to.maintenance.counter = from.at("counter").get<std::uint64_t>();
    to.maintenance.on = from.at("on").get<bool>();
    to.maintenance.by_admin = from.value("by_admin", false);
    if (const auto by = node_named(from.at("by").get<std::string>(), nodes))
        to.maintenance.by = *by;
    to.pinned = from.at("pinned").get<bool>();
    to.pinned_generation = from.at("pinned_generation").get<std::uint64_t>();
    to.others_knew = from.value("others_knew", false);  // the first release did not write it
    for (const auto& [name, keeper] : from.at("keepers").items())
        if (const auto node = node_named(name, nodes))
            to.keepers[*node] = {.generation = keeper.at("generation").get<std::uint64_t>(),
                                 .step = keeper.at("step").get<std::uint64_t>(),
                                 .released = keeper.at("released").get<bool>()};
    return to;
}

}  // namespace

std::string memory_text(const Memory& memory, const std::vector<std::string>& nodes) {
    if (memory.empty()) return {};
    Json groups = Json::object();
    for (const auto& [name, m] : memory) {
        Json keepers = Json::object();
        for (const auto& [node, k] : m.keepers)
            keepers[nodes.at(rank(node))] = {
                {"generation", k.generation}, {"step", k.step}, {"released", k.released}};
        groups[name] = {{"counter", m.maintenance.counter},
                        {"by", nodes.at(rank(m.maintenance.by))},
                        {"on", m.maintenance.on},
                        {"by_admin", m.maintenance.by_admin},
                        {"keepers", std::move(keepers)},
                        {"pinned", m.pinned},
                        {"pinned_generation", m.pinned_generation},
                        {"others_knew", m.others_knew}};
    }
    return Json({{"version", kMemoryVersion}, {"groups", std::move(groups)}}).dump(1) + "\n";
}

Result<Memory> parse_memory(std::string_view text, const std::vector<std::string>& nodes) {
    try {
        const Json all = Json::parse(text);
        if (all.at("version").get<int>() != kMemoryVersion)
            return failure("unknown format version");
        Memory memory;
        for (const auto& [name, group] : all.at("groups").items()) {
            if (memory.size() >= 2 * limits::kGroups) return failure("too many groups");
            memory.emplace(name, parse_group(group, nodes));
        }
        return memory;
    } catch (const Json::exception& e) {
        return failure(e.what());
    }
}

}  // namespace hb::resource
