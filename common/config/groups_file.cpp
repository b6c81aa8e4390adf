#include "common/config/groups_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/limits.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/parser.hpp"

namespace hb::config {

namespace {

using Json = nlohmann::json;

constexpr int kGroupsVersion = 1;
constexpr std::size_t kMostGroups = 2 * limits::kGroups;  // with a removed part of each

// As its line in haresources would be read, whatever its name is.
Result<Group> group_of(const Json& from, const std::vector<std::string>& nodes) {
    Settings settings;
    settings.nodes = nodes;
    Diagnostics diagnostics;
    // Of a node that ha.cf does not name any more: the group may be here all the same.
    std::string line = from.at("preferred").get<std::string>();
    if (std::ranges::find(nodes, line) == nodes.end()) line = nodes.at(0);
    for (const Json& word : from.at("resources"))
        line += ' ' + word.get<std::string>();
    parse_haresources(line, settings, diagnostics);
    if (settings.groups.size() != 1)
        return failure(fmt::format("'{}' is not a valid line of haresources", line));
    Group group = std::move(settings.groups.front());
    group.name = from.at("name").get<std::string>();
    group.label = from.value("label", "");
    const auto built_in = from.value("drbd", std::vector<std::string>());
    // Releases up to 0.4.0 have started every resource under its usual name.
    const auto instances = from.value("instances", std::map<std::string, std::string>());
    for (Resource& resource : group.resources) {
        resource.is_drbd = std::ranges::find(built_in, resource.word) != built_in.end();
        const auto instance = instances.find(resource.word);
        resource.instance = instance == instances.end() ? "" : instance->second;
    }
    return group;
}

}  // namespace

std::string groups_text(const std::vector<Group>& groups, const std::vector<std::string>& nodes) {
    Json all = Json::array();
    for (const Group& group : groups) {
        Json words = Json::array();
        for (const Resource& resource : group.resources)
            words.push_back(with_data_options(resource));
        all.push_back({{"name", group.name},
                       {"preferred", nodes.at(rank(group.preferred))},
                       {"resources", std::move(words)}});
        if (!group.label.empty()) all.back()["label"] = group.label;
        for (const Resource& resource : group.resources) {
            if (resource.is_drbd) all.back()["drbd"].push_back(resource.word);
            if (!resource.instance.empty())
                all.back()["instances"][resource.word] = resource.instance;
        }
    }
    return Json({{"version", kGroupsVersion}, {"groups", std::move(all)}}).dump(1) + "\n";
}

Result<std::vector<Group>> parse_groups(std::string_view text,
                                        const std::vector<std::string>& nodes) {
    try {
        const Json all = Json::parse(text);
        if (all.at("version").get<int>() != kGroupsVersion)
            return failure("unknown format version");
        std::vector<Group> groups;
        for (const Json& each : all.at("groups")) {
            if (groups.size() >= kMostGroups) return failure("too many groups");
            auto group = group_of(each, nodes);
            if (!group) return std::unexpected(group.error());
            groups.push_back(std::move(*group));
        }
        return groups;
    } catch (const Json::exception& e) {
        return failure(e.what());
    }
}

}  // namespace hb::config
