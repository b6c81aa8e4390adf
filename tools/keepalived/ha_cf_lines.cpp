#include "tools/keepalived/ha_cf_lines.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>

namespace hb::keepalived {

namespace {

constexpr double kLeastDeadtime = 0.02;
constexpr double kHeartbeats = 5;  // in a deadtime: as many as ping nodes want

// Every node gets the line of every other, so that all can have the same file.
void add_unicast(const Group& group, const Instance& instance, const Site& site, Remarks& remarks,
                 std::set<std::string>& media) {
    std::set<std::string> of_nodes;
    std::map<std::string, config::Position> named;
    for (const Line* line : group.lines)
        if (const Instance* const same = same_router(instance, line)) {
            if (!same->own_address.empty()) of_nodes.insert(same->own_address);
            for (const Placed& peer : same->peers)
                named.try_emplace(peer.text, peer.at);
            if (same->peers.empty())
                remarks.warning(same->at,
                                "this file uses multicast, but another node's file uses unicast, "
                                "so all heartbeats will use unicast");
        }
    std::set<std::string> hosts = of_nodes;
    for (const auto& [host, at] : named)
        hosts.insert(host);
    for (const std::string& host : hosts)
        media.insert(fmt::format("{} {} {}\n", host.contains(':') ? "ucast6" : "ucast",
                                 instance.interface, host));

    // A host does not list itself, so the one address that its list lacks is its own.
    for (const Line* line : group.lines)
        if (const Instance* const same = same_router(instance, line)) {
            std::set<std::string> unlisted = hosts;
            for (const Placed& peer : same->peers)
                unlisted.erase(peer.text);
            if (unlisted.size() == 1) of_nodes.merge(unlisted);
        }
    const bool has_one_list =
        std::ranges::count(group.lines, nullptr) + 1 == std::ssize(group.lines);
    const bool lacks_own = instance.own_address.empty() && has_one_list;
    const std::size_t count = hosts.size() + (lacks_own ? 1 : 0);
    if (lacks_own)
        remarks.warning(
            instance.at,
            fmt::format("the instance does not specify this host's own address. Add the line "
                        "'ucast {} ADDRESS' to ha.cf, where ADDRESS is the address of {}",
                        instance.interface, site.nodes.front().name));
    if (count < site.nodes.size())
        remarks.warning(
            instance.at,
            fmt::format("the instance has unicast addresses for only {} of the {} nodes. For each "
                        "remaining node, add a line 'ucast {} ADDRESS' to ha.cf",
                        count, site.nodes.size(), instance.interface));
    if (count <= site.nodes.size()) return;
    for (const auto& [host, at] : named)
        if (!of_nodes.contains(host))
            remarks.warning(
                at,
                fmt::format(
                    "{} might be missing from the new cluster: keepalived runs on {} hosts, but "
                    "the cluster has only {} nodes. Specify each peer with --peer. A host that "
                    "keeps running keepalived would compete with the cluster for the floating "
                    "addresses",
                    host, count, site.nodes.size()));
}

}  // namespace

std::string media_lines(const Groups& groups, const Site& site, Remarks& remarks) {
    std::set<std::string> media;
    for (const Group& group : groups)
        for (const Instance& instance : group.first->instances) {
            const bool is_unicast = std::ranges::any_of(group.lines, [&](const Line* line) {
                const Instance* const same = same_router(instance, line);
                return same != nullptr && !same->peers.empty();
            });
            if (is_unicast) {
                add_unicast(group, instance, site, remarks, media);
                continue;
            }
            media.insert(fmt::format("bcast {}\n", instance.interface));
            remarks.note(instance.at,
                         "this instance uses multicast, so keepalived.conf does not list the other "
                         "hosts. Make sure that you specify each of them with --peer");
        }
    return fmt::format("{}", fmt::join(media, ""));
}

std::string timing_lines(const Groups& groups, Remarks& remarks) {
    std::vector<std::pair<const Group*, const Instance*>> all;
    double deadtime = std::numeric_limits<double>::max();
    for (const Group& group : groups)
        for (const Line* line : group.lines)
            for (std::size_t i = 0; line != nullptr && i < line->instances.size(); ++i) {
                all.emplace_back(&group, &line->instances[i]);
                deadtime = std::min(deadtime, line->instances[i].deadtime);
            }
    deadtime = std::max(deadtime, kLeastDeadtime);
    const bool returns = std::ranges::any_of(groups, &Group::returns);
    for (const auto& [group, instance] : all) {
        if (time_of(instance->deadtime) != time_of(deadtime))
            remarks.note(instance->at,
                         fmt::format("ha-suite uses the same failure timeout (deadtime {}) for all "
                                     "groups. In keepalived, the timeout of this instance was {}",
                                     time_of(deadtime), time_of(instance->deadtime)));
        if (returns && !group->returns)
            remarks.warning(
                instance->at,
                fmt::format("the group {} will now fail back to its preferred node, which it did "
                            "not do in keepalived. Another group needs 'auto_failback on', and "
                            "that setting applies to all groups",
                            group->label));
        if (!instance->preempt_delay) continue;
        if (returns)
            remarks.warning(
                *instance->preempt_delay,
                fmt::format(
                    "preempt_delay is ignored. After a node failure, a group fails back as soon as "
                    "its preferred node is up again. After a health check or network link has "
                    "failed, the group fails back {} after the repair. To choose the time "
                    "yourself, set 'auto_failback off' and run 'hactl move GROUP --back'",
                    time_of(2 * deadtime)));
        else
            remarks.note(*instance->preempt_delay,
                         "preempt_delay is not needed, because no group fails back automatically");
    }
    return fmt::format("keepalive {}\ndeadtime {}\n\nauto_failback {}\n",
                       time_of(deadtime / kHeartbeats), time_of(deadtime), returns ? "on" : "off");
}

std::string health_lines(const Groups& groups) {
    std::vector<const Check*> checks;
    std::map<std::pair<bool, std::string>, std::vector<std::string>> labels;
    for (const Group& group : groups)
        for (const Check& check : group.first->checks) {
            if (check.text.empty()) continue;
            std::vector<std::string>& users = labels[{check.is_left_out, check.text}];
            if (users.empty()) checks.push_back(&check);
            if (users.empty() || users.back() != group.label) users.push_back(group.label);
        }
    std::string result;
    for (const Check* check : checks) {
        std::string text = check->text;
        // Not even a comment may have control characters.
        if (check->is_left_out)
            std::ranges::replace_if(
                text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
        result += fmt::format("{}health {} {}\n", check->is_left_out ? "#" : "",
                              fmt::join(labels[{check->is_left_out, check->text}], ","), text);
    }
    return result;
}

// A script that not all nodes have is written with the name of its node.
std::string role_lines(const Groups& groups, const Site& site) {
    std::map<std::string, std::string> words;  // of hb-role, by user
    for (const Group& group : groups) {
        std::vector<std::vector<Script>> left;  // by node
        for (std::size_t node = 0; node < site.nodes.size(); ++node) {
            // A node that can run the group now also needs the scripts that make it work.
            const Line* const line = group.lines[node] != nullptr ? group.lines[node] : group.first;
            left.push_back(line->scripts);
        }
        for (std::size_t node = 0; node < left.size(); ++node)
            while (!left[node].empty()) {
                // A node keeps the order of its scripts, so a common one has to be next on all.
                const Script script = left[node].front();
                const auto has_it = [&](const std::vector<Script>& scripts) {
                    return std::ranges::contains(scripts, script);
                };
                const auto put_next = [&](std::size_t of, const std::string& suffix) {
                    const Script& next = left[of].front();
                    words[next.user] +=
                        fmt::format(" @{}:{}{} {}", group.label, next.state, suffix, next.command);
                };
                if (!std::ranges::all_of(left, has_it)) {
                    put_next(node, "@" + site.nodes[node].name);
                    left[node].erase(left[node].begin());
                    continue;
                }
                for (std::size_t other = 0; other < left.size(); ++other)
                    for (; left[other].front() != script; left[other].erase(left[other].begin()))
                        put_next(other, "@" + site.nodes[other].name);
                put_next(node, "");
                for (std::vector<Script>& scripts : left)
                    scripts.erase(scripts.begin());
            }
    }
    std::string result;
    for (const auto& [user, arguments] : words)
        result += fmt::format("notify {} {}{}\n", user,
                              quoted_command({site.libexec_dir + "/hb-role"}), arguments);
    return result;
}

std::string mail_lines(const Routers& routers, const Site& site, Remarks& remarks) {
    std::vector<Placed> recipients;
    std::vector<config::Position> alerts;
    for (const std::optional<Router>& router : routers)
        if (router) {
            std::ranges::copy(router->recipients, std::back_inserter(recipients));
            std::ranges::copy(router->alerts, std::back_inserter(alerts));
        }
    std::set<std::string> lines;
    for (const auto& [address, at] : recipients) {
        if (address.empty() || address.starts_with('-') || !why_unwritable(address).empty()) {
            remarks.warning(
                at, fmt::format("'{}' is left out, because it is not a mail address", address));
            continue;
        }
        lines.insert(
            fmt::format("{}notify {}\n", alerts.empty() ? "#" : "",
                        quoted_command({site.libexec_dir + "/hb-message", "mail", address})));
        if (alerts.empty())
            remarks.note(at,
                         "the ha.cf line that sends mail to this address is commented out, because "
                         "smtp_alert is not set in keepalived.conf");
        else
            remarks.note(at, "all nodes will send their alerts to this address");
    }
    for (const config::Position& at : alerts)
        if (lines.empty())
            remarks.note(
                at, "smtp_alert has no effect, because notification_email contains no address");
        else if (site.find_program("sendmail").empty())
            remarks.warning(at,
                            "smtp_alert: ha-suite needs sendmail to send mail, but sendmail is not "
                            "installed on this host");
        else
            remarks.note(
                at,
                "smtp_alert: ha-suite will send mail whenever any group moves or has a problem");
    return fmt::format("{}", fmt::join(lines, ""));
}

}  // namespace hb::keepalived
