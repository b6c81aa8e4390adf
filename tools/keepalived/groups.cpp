#include "tools/keepalived/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "common/base/limits.hpp"
#include "common/config/values.hpp"

namespace hb::keepalived {

namespace {

// 0: they are different routers. One number can serve on several links, and interfaces may have
// other names on another host.
int likeness(const Instance& a, const Instance& b) {
    if (a.router_id != b.router_id || a.is_v6 != b.is_v6) return 0;
    return 1 + (a.name == b.name ? 1 : 0) + (a.interface == b.interface ? 2 : 0);
}

int likeness(const Line& a, const Line& b) {
    int best = 0;
    for (const Instance& one : a.instances)
        for (const Instance& other : b.instances)
            best = std::max(best, likeness(one, other));
    const bool has_same_address = !a.resources.empty() && !b.resources.empty() &&
                                  a.resources.front().identity == b.resources.front().identity;
    return best > 0 && has_same_address ? best + 4 : best;
}

// Returns the priority that keepalived uses while all checks pass.
double priority_at_rest(const Instance& instance, const Line& line) {
    constexpr double kMostWithWeights = 254;
    double sum = instance.priority;
    for (const Check& check : line.checks)
        if (check.adds_weight) sum += check.weight;
    return std::max(instance.priority, std::min(sum, kMostWithWeights));
}

class Joiner {
  public:
    Joiner(const Routers& routers, const Site& site, Remarks& remarks)
        : routers_(routers), site_(site), remarks_(remarks) {}

    std::vector<Group> join() {
        for (std::size_t node = 0; node < routers_.size(); ++node)
            if (const std::optional<Router>& router = routers_[node]) match(*router, node);
        for (Group& group : groups_) {
            group.label = label_of(*group.first);
            for (std::size_t node = 0; node < routers_.size(); ++node)
                if (routers_[node] && group.lines[node] != group.first) compare(group, node);
            join_resources(group);
            elect(group);
            explain_weights(group);
        }
        return std::move(groups_);
    }

  private:
    [[nodiscard]] const std::string& name_of(std::size_t node) const {
        return site_.nodes[node].name;
    }

    // The most alike are paired first.
    void match(const Router& router, std::size_t node) {
        std::vector<std::tuple<int, std::size_t, std::size_t>> pairs;
        for (std::size_t group = 0; group < groups_.size(); ++group)
            for (std::size_t line = 0; line < router.lines.size(); ++line)
                if (const int alike = likeness(*groups_[group].first, router.lines[line]);
                    alike > 0)
                    pairs.emplace_back(-alike, group, line);
        std::ranges::sort(pairs);
        std::vector<bool> is_paired(router.lines.size());
        for (const auto& [alike, group, line] : pairs)
            if (groups_[group].lines[node] == nullptr && !is_paired[line]) {
                groups_[group].lines[node] = &router.lines[line];
                is_paired[line] = true;
            }
        for (std::size_t line = 0; line < router.lines.size(); ++line)
            if (!is_paired[line]) {
                groups_.push_back(
                    {{}, std::vector<const Line*>(routers_.size()), &router.lines[line]});
                groups_.back().lines[node] = &router.lines[line];
            }
    }

    std::string label_of(const Line& line) {
        constexpr std::size_t kRoom = 12;  // for the prefix and the number
        std::string name = line.name.substr(0, limits::kNodeNameBytes - kRoom);
        for (char& c : name)
            if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_' && c != '.') c = '-';
        static const std::set<std::string> kTaken = {"all", "local", "foreign", "on", "off"};
        if (name.empty() || std::isalpha(static_cast<unsigned char>(name[0])) == 0 ||
            kTaken.contains(name) ||
            std::ranges::contains(site_.nodes, config::to_lower(name), &Node::name))
            name = "vrrp-" + name;
        std::string label = name;
        for (unsigned number = 2; !labels_.insert(label).second; ++number)
            label = fmt::format("{}-{}", name, number);
        if (label != line.name)
            remarks_.note(line.at, fmt::format("'{}' becomes a group named {}", line.name, label));
        return label;
    }

    void compare(const Group& group, std::size_t node) {
        const Line& ours = *group.first;
        const Line* const theirs = group.lines[node];
        if (theirs == nullptr)
            return remarks_.warning(
                ours.at,
                fmt::format(
                    "the keepalived.conf of {0} has no instance with the same virtual_router_id "
                    "and sync group as '{1}'. After the import, {0} can run '{1}' anyway",
                    name_of(node), ours.name));
        for (const Instance& instance : ours.instances)
            if (const Instance* const other = same_router(instance, theirs);
                other != nullptr && other->interface != instance.interface)
                remarks_.warning(
                    other->at,
                    fmt::format(
                        "the node {0} uses the interface {1} instead of {2}, so the imported files "
                        "will not work on {0}. Give the interface the same name on all nodes",
                        name_of(node), other->interface, instance.interface));
        for (const Check* check : missing(theirs->checks, ours.checks, &Check::text))
            remarks_.warning(
                check->at,
                fmt::format(
                    "{0} has a check that was not imported: '{1}'. Add this check to ha.cf on {0}",
                    name_of(node), check->text));
        for (const Check* check : missing(ours.checks, theirs->checks, &Check::text))
            remarks_.warning(check->at,
                             fmt::format("this check is not in the keepalived.conf of {0}, but "
                                         "after the import it will also run on {0}",
                                         name_of(node)));
        for (const auto& [from, other] : {std::pair(&ours, theirs), std::pair(theirs, &ours)})
            for (const Resource* one :
                 missing(from->resources, other->resources, &Resource::identity))
                remarks_.warning(
                    one->at,
                    fmt::format("in keepalived, '{0}' was configured on only some of the nodes. "
                                "After the import, it is part of the group {1} on all nodes",
                                one->identity, group.label));
    }

    template <class Item>
    static std::vector<const Item*> missing(const std::vector<Item>& items,
                                            const std::vector<Item>& among,
                                            std::string Item::* key) {
        std::set<std::string_view> known = {""};
        for (const Item& item : among)
            known.insert(item.*key);
        std::vector<const Item*> found;
        for (const Item& item : items)
            if (!known.contains(item.*key)) found.push_back(&item);
        return found;
    }

    void join_resources(Group& group) {
        for (const Line* line : group.lines) {
            if (line == nullptr) continue;
            for (const Resource& resource : line->resources) {
                const auto [first, is_new] =
                    placed_.try_emplace(resource.identity, std::pair(&group, &resource));
                const auto [owner, placed] = first->second;
                if (is_new || (owner != &group && !resource.is_address))
                    group.resources.push_back(resource);
                else if (owner != &group || placed->word != resource.word)
                    remarks_.warning(
                        resource.at,
                        fmt::format("{} is left out, because {} is already in the group {}. An "
                                    "address may appear only once in haresources",
                                    resource.word, placed->word, owner->label));
            }
        }
        // Routes need the addresses.
        std::ranges::stable_partition(group.resources, &Resource::is_address);
    }

    static double priority_of(const Group& group,
                              const std::pair<std::size_t, const Instance*>& ranked) {
        return priority_at_rest(*ranked.second, *group.lines[ranked.first]);
    }

    // The nodes that have this router, the one that VRRP would elect first.
    [[nodiscard]] std::vector<std::pair<std::size_t, const Instance*>> ranking(
        const Group& group, const Instance& instance) const {
        std::vector<std::pair<std::size_t, const Instance*>> all;
        for (std::size_t node = 0; node < group.lines.size(); ++node)
            if (const Instance* const same = same_router(instance, group.lines[node]))
                all.emplace_back(node, same);
        std::ranges::sort(all, {}, [&](const auto& one) {
            return std::tuple(-priority_of(group, one), !one.second->is_master, name_of(one.first));
        });
        return all;
    }

    void elect(Group& group) {
        const Instance& leader = group.first->instances.front();
        const auto ranks = ranking(group, leader);
        const Instance& best = *ranks.front().second;
        group.preferred = ranks.front().first;
        group.returns = best.preempts && (ranks.size() == 1 || priority_of(group, ranks[0]) >
                                                                   priority_of(group, ranks[1]));
        for (const Instance& instance : group.first->instances)
            if (const auto own = ranking(group, instance).front();
                own.first != group.preferred || own.second->preempts != best.preempts)
                remarks_.warning(instance.at,
                                 fmt::format("the instances {0} and {1} prefer different nodes, or "
                                             "differ in whether they preempt. They now form one "
                                             "group, which follows the preference of {1}",
                                             instance.name, leader.name));
        const auto unknown = std::ranges::find(site_.nodes, nullptr, &Node::conf);
        if (unknown == site_.nodes.end() || best.is_master) return;
        if (ranks.size() == 1 && best.priority <= kDefaultPriority)
            group.preferred = static_cast<std::size_t>(unknown - site_.nodes.begin());
        remarks_.note(
            leader.at,
            fmt::format("the import guessed that {0} is the preferred node, because the priority "
                        "of {1} is unknown. Pass the keepalived.conf of {1} with --peer-file",
                        name_of(group.preferred), unknown->name));
    }

    // A single weight that lets the next node win means what a check means here.
    void explain_weights(const Group& group) {
        const auto ranks = ranking(group, group.first->instances.front());
        const bool knows_next = ranks.size() > 1;
        const double lead =
            knows_next ? priority_of(group, ranks[0]) - priority_of(group, ranks[1]) : 0;
        const bool is_taken_away = ranks[knows_next ? 1 : 0].second->preempts;
        for (const Line* line : group.lines) {
            if (line == nullptr) continue;
            std::set<std::string_view> weighted;
            for (const Check& check : line->checks)
                if (check.weight != 0 && !check.is_left_out) weighted.insert(check.text);
            for (const Check& check : line->checks) {
                if (check.is_left_out) continue;
                if (check.weight == 0)
                    remarks_.note(check.at,
                                  "if the checks fail on all nodes, ha-suite keeps the group "
                                  "running, whereas keepalived would have removed the addresses");
                else if (weighted.size() > 1)
                    remarks_.warning(
                        check.at,
                        fmt::format(
                            "keepalived adds up the weights of several checks for {}, but ha-suite "
                            "does not support weights. It moves the group only to a node that "
                            "passes all checks. Remove any check that can fail on a healthy node",
                            group.label));
                else if (std::abs(check.weight) <= lead || !is_taken_away)
                    remarks_.warning(
                        check.at,
                        fmt::format(
                            "the group {} will now fail over when this check fails, because "
                            "ha-suite does not support weights. keepalived might not have failed "
                            "over, because {}",
                            group.label,
                            is_taken_away
                                ? fmt::format("the weight ({}) does not outweigh the difference "
                                              "between the nodes' priorities ({})",
                                              check.weight, lead)
                                : "nopreempt is set"));
                else
                    remarks_.note(check.at,
                                  "ha-suite does not support weights: when a check fails, the "
                                  "group moves to a "
                                  "node that passes all checks");
            }
        }
    }

    const Routers& routers_;
    const Site& site_;
    Remarks& remarks_;
    std::vector<Group> groups_;
    std::set<std::string> labels_;
    std::map<std::string, std::pair<const Group*, const Resource*>> placed_;  // by identity
};

}  // namespace

std::vector<Group> groups_of(const Routers& routers, const Site& site, Remarks& remarks) {
    return Joiner(routers, site, remarks).join();
}

const Instance* same_router(const Instance& instance, const Line* line) {
    if (line == nullptr) return nullptr;
    const auto alike = [&](const Instance& other) { return likeness(instance, other); };
    const auto best = std::ranges::max_element(line->instances, {}, alike);
    return alike(*best) > 0 ? &*best : nullptr;
}

}  // namespace hb::keepalived
