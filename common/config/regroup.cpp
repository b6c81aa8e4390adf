#include "common/config/regroup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string>

#include "common/base/fingerprint.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/check_target.hpp"
#include "common/config/data_spec.hpp"

namespace hb::config {

namespace {

const Group* find(const Settings& settings, const GroupName& name) {
    const auto it = std::ranges::find(settings.groups, name, &Group::name);
    return it == settings.groups.end() ? nullptr : &*it;
}

std::multiset<std::string> words_of(const Group& group) {
    std::multiset<std::string> words;
    for (const Resource& resource : group.resources)
        words.insert(resource.word);
    return words;
}

// What two words that mean the same thing have in common.
std::string identity(const Resource& resource) {
    if (const auto address = address_of(resource)) return address->address.to_string();
    if (resource.type == "Filesystem" && !resource.args.empty())
        return fmt::format("Filesystem {}", resource.args.front());
    return resource.word;
}

// What was removed of a group earlier, and what is removed now, of it or all of it, is one: the
// earlier part goes first, so it stands to the right.
std::vector<Group> join_parts(std::vector<Group> groups) {
    std::vector<Group> joined;
    for (Group& group : groups) {
        const auto same = std::ranges::find_if(joined, [&](const Group& g) {
            return g.name == group.name || removed_part(g.name) == group.name;
        });
        if (same == joined.end())
            joined.push_back(std::move(group));
        else
            std::ranges::move(group.resources, std::back_inserter(same->resources));
    }
    return joined;
}

std::set<GroupName> groups_with(const std::string& what, const Settings& settings) {
    std::set<GroupName> names;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (identity(resource) == what) names.insert(group.name);
    return names;
}

// Gives each group of `last` that has only changed its first resource the name that it has `now`.
std::set<GroupName> follow_labels(Settings& last, const Settings& now) {
    std::set<GroupName> renamed;
    for (Group& group : last.groups) {
        const Group* const same = under_other_name(group, last, now);
        if (same == nullptr) continue;
        group.name = same->name;
        renamed.insert(group.name);
    }
    return renamed;
}

}  // namespace

const Group* under_other_name(const Group& group, const Settings& own, const Settings& other) {
    if (group.label.empty() || find(other, group.name) != nullptr) return nullptr;
    const auto same = std::ranges::find(other.groups, group.label, &Group::label);
    return same == other.groups.end() || find(own, same->name) != nullptr ? nullptr : &*same;
}

bool Regrouping::adds() const {
    return !added.empty() ||
           std::ranges::any_of(changed, [](const auto& group) { return group.second.gains; });
}

Regrouping regroup(const Settings& before, const Settings& after) {
    Regrouping result;
    for (const Group& group : before.groups) {
        const Group* const now = find(after, group.name);
        if (now == nullptr) {
            result.retired.push_back(group);
            continue;
        }
        if (std::ranges::equal(group.resources, now->resources, {}, &Resource::word,
                               &Resource::word))
            continue;
        GroupChange change;
        std::multiset<std::string> more = words_of(*now);
        Group part{.name = removed_part(group.name), .preferred = group.preferred};
        part.position = group.position;
        for (const Resource& resource : group.resources) {
            if (const auto same = more.find(resource.word); same != more.end())
                more.erase(same);
            else if (!belongs_on_all_nodes(resource, after))
                part.resources.push_back(resource);
        }
        change.gains = !more.empty();
        change.loses = !part.resources.empty();
        result.changed.emplace(group.name, change);
        if (change.loses) result.retired.push_back(std::move(part));
    }
    for (const Group& group : after.groups)
        if (find(before, group.name) == nullptr) result.added.push_back(group.name);
    return result;
}

std::vector<Group> left_behind(Settings last, const Settings& now) {
    const std::set<GroupName> renamed = follow_labels(last, now);
    // In its own group it may be there in another way: a device, elsewhere mounted. But an address
    // is one wherever it is, unless its mask or interface is the very thing that has changed.
    const auto is_there = [&](const Group& of, const Resource& resource) {
        const std::set<GroupName> where = groups_with(identity(resource), now);
        return std::ranges::any_of(where, [&](const GroupName& name) {
            const bool same = name == of.name || removed_part(name) == of.name;
            return !same || (address_of(resource) && !renamed.contains(name));
        });
    };
    std::vector<Group> left = join_parts(regroup(last, now).retired);
    for (Group& group : left)
        std::erase_if(group.resources, [&](const Resource& r) { return is_there(group, r); });
    std::erase_if(left, [](const Group& group) { return group.resources.empty(); });
    return left;
}

std::vector<std::uint64_t> resource_fingerprints(const Group& group) {
    std::vector<std::uint64_t> all;
    all.reserve(group.resources.size());
    for (const Resource& resource : group.resources)
        all.push_back(fingerprint64(identity(resource)));
    return all;
}

Layout layout_of(const Settings& settings) {
    Layout layout;
    for (const Group& group : settings.groups)
        for (const std::uint64_t resource : resource_fingerprints(group))
            layout[resource].insert(group.name);
    return layout;
}

std::optional<MovedResource> moved_into(const Group& group, const Layout& before,
                                        const Layout& after) {
    for (const Resource& resource : group.resources) {
        const auto had = before.find(fingerprint64(identity(resource)));
        if (had == before.end() || had->second.contains(group.name)) continue;
        for (const GroupName& name : had->second)
            if (!after.at(had->first).contains(name)) return MovedResource{resource.word, name};
    }
    return std::nullopt;
}

std::vector<Group> groups_that_stay(const Settings& before, const Settings& after) {
    const Layout layout = layout_of(after);
    std::vector<Group> staying;
    for (Group group : before.groups) {
        const Group* fresh = find(after, group.name);
        if (fresh == nullptr) fresh = under_other_name(group, before, after);
        const auto goes_elsewhere = [&](const Resource& resource) {
            const auto owners = layout.find(fingerprint64(identity(resource)));
            return owners != layout.end() && !owners->second.contains(fresh->name);
        };
        // The nodes know a group by its first resource.
        if (fresh == nullptr || goes_elsewhere(group.resources.front())) continue;
        std::erase_if(group.resources, goes_elsewhere);
        staying.push_back(std::move(group));
    }
    return staying;
}

std::uint64_t groups_fingerprint(const Settings& settings) {
    std::set<std::string> lines;
    for (const Group& group : settings.groups) {
        std::string line;
        for (const Resource& resource : group.resources)
            line += with_data_options(resource) + ' ';
        lines.insert(std::move(line));
    }
    std::string text;
    for (const std::string& line : lines)
        text += line + '\n';
    return std::max<std::uint64_t>(fingerprint64(text), 1);
}

}  // namespace hb::config
