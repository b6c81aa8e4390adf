#include "common/config/regroup.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <string>

#include "common/base/fingerprint.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/provider_addresses.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"

namespace hb::config {

namespace {

const Group* find(const Settings& settings, const GroupName& name) {
    const auto it = std::ranges::find(settings.groups, name, &Group::name);
    return it == settings.groups.end() ? nullptr : &*it;
}

std::multiset<std::string> words_of(const Group& group) {
    std::multiset<std::string> words;
    for (const Resource& resource : group.resources)
        words.insert(plain_word(resource));
    return words;
}

const Resource* find_word(const Group& group, const std::string& word) {
    const auto it = std::ranges::find(group.resources, word, &Resource::word);
    return it == group.resources.end() ? nullptr : &*it;
}

// A peer's report has only the second one.
std::array<std::uint64_t, 2> fingerprints_of(const Resource& resource) {
    return {fingerprint64(identity_of(resource)), fingerprint64(released_identity_of(resource))};
}

// Whether the agent of a resource that was started in `from` still finds it in `to`.
bool is_found_in(const Group& to, const Group& from, const Resource& resource) {
    if (!depends_on_instance(resource)) return true;
    const Resource* const same = find_word(to, resource.word);
    return same != nullptr && instance_of(to.name, *same) == instance_of(from.name, resource);
}

// Adds what `line` shares with `other`, and has to the right of a resource that starts or stops.
void add_dependants(const Group& line, const Group& other, const Settings& settings,
                    std::set<std::string>& restarted) {
    bool is_disturbed = false;
    for (const Resource& resource : line.resources) {
        if (!is_in_start_order(resource, settings)) continue;
        const bool stays = find_word(other, resource.word) != nullptr;
        if (stays && is_disturbed) restarted.insert(resource.word);
        if (stays ? restarted.contains(resource.word) : mount_of(resource).has_value())
            is_disturbed = true;
    }
}

Group with_kept_instances(Group group) {
    if (is_removed_part(group.name)) return group;
    for (Resource& resource : group.resources)
        keep_instance(group.name, resource);
    return group;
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

// Gives each group of `last` that has only changed its first resource the name that it has `now`.
std::set<GroupName> follow_labels(Settings& last, const Settings& now) {
    std::set<GroupName> renamed;
    for (Group& group : last.groups) {
        const Group* const same = under_other_name(group, last, now);
        if (same == nullptr) continue;
        group = with_kept_instances(std::move(group));
        group.name = same->name;
        renamed.insert(group.name);
    }
    return renamed;
}

}  // namespace

const Group* under_other_name(const Group& group, const Settings& own, const Settings& other) {
    if (find(other, group.name) != nullptr) return nullptr;
    const auto same = std::ranges::find_if(other.groups, [&](const Group& one) {
        return (!group.label.empty() && one.label == group.label) ||
               (!group.resources.empty() && !one.resources.empty() &&
                plain_word(one.resources.front()) == plain_word(group.resources.front()));
    });
    return same == other.groups.end() || find(own, same->name) != nullptr ? nullptr : &*same;
}

const Group* same_group_in(const Settings& other, const Group& group, const Settings& own) {
    const Group* const same = find(other, group.name);
    return same != nullptr ? same : under_other_name(group, own, other);
}

bool is_in_start_order(const Resource& resource, const Settings& settings) {
    const ResourceRole role = role_of(resource);
    return role == ResourceRole::kFileSystem || role == ResourceRole::kVolumes ||
           (runs_processes(resource) && !is_provider_address(settings, resource));
}

std::set<std::string> restarted_words(const Group& old, const Group& fresh, const Settings& after) {
    std::set<std::string> restarted;
    for (const Resource& resource : old.resources)
        if (find_word(fresh, resource.word) != nullptr && !is_found_in(fresh, old, resource))
            restarted.insert(resource.word);
    add_dependants(fresh, old, after, restarted);
    add_dependants(old, fresh, after, restarted);
    return restarted;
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
        const std::set<std::string> restarted = restarted_words(group, *now, after);
        if (restarted.empty() &&
            std::ranges::equal(group.resources, now->resources, {}, plain_word, plain_word))
            continue;
        GroupChange change;
        std::multiset<std::string> more = words_of(*now);
        Group part{.name = removed_part(group.name), .preferred = group.preferred};
        part.position = group.position;
        const Group named = with_kept_instances(group);
        for (const Resource& resource : named.resources) {
            const auto same = more.find(plain_word(resource));
            if (same != more.end() && !restarted.contains(resource.word))
                more.erase(same);
            else if (same != more.end() || !belongs_on_all_nodes(resource, after))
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
    const Layout layout = layout_of(now);
    const auto is_there = [&](const Group& of, const Resource& resource) {
        const auto where = layout.find(fingerprint64(identity_of(resource)));
        if (where == layout.end()) return false;
        return std::ranges::any_of(where->second, [&](const GroupName& name) {
            if (name == of.name || removed_part(name) == of.name)
                return is_address(resource) && !renamed.contains(name);
            return is_found_in(*find(now, name), of, resource);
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
        all.push_back(fingerprint64(released_identity_of(resource)));
    return all;
}

Layout layout_of(const Settings& settings) {
    Layout layout;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            for (const std::uint64_t fingerprint : fingerprints_of(resource))
                layout[fingerprint].insert(group.name);
    return layout;
}

std::optional<MovedResource> moved_into(const Group& group, const Layout& before,
                                        const Layout& after) {
    for (const Resource& resource : group.resources)
        for (const std::uint64_t fingerprint : fingerprints_of(resource)) {
            const auto had = before.find(fingerprint);
            if (had == before.end()) continue;
            const std::set<GroupName>& has = after.at(fingerprint64(identity_of(resource)));
            if (had->second.contains(group.name)) break;
            for (const GroupName& name : had->second)
                if (!has.contains(name)) return MovedResource{resource.word, name};
        }
    return std::nullopt;
}

std::vector<Group> groups_that_stay(const Settings& before, const Settings& after) {
    const Layout layout = layout_of(after);
    std::vector<Group> staying;
    for (Group group : before.groups) {
        const Group* const fresh = same_group_in(after, group, before);
        const auto goes_elsewhere = [&](const Resource& resource) {
            const auto owners = layout.find(fingerprint64(identity_of(resource)));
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
