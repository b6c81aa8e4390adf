#include "common/config/reload_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/config/address_spec.hpp"
#include "common/config/canonical_text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/regroup.hpp"

namespace hb::config {
namespace {

// Shown to people, and passed through logs: no passwords.
std::string shown(std::string_view directive, const std::string& text) {
    const Directive& d = *find_directive(directive);
    const std::size_t arguments = text.find(' ', text.find(' ') + 1);
    const bool may_have_secrets =
        d.has_secrets || (directive == "respawn" && arguments != text.npos);
    return may_have_secrets ? text.substr(0, arguments) + " ..." : d.shown(text);
}

std::string place_of(const Position& at) {
    return at.line == 0 ? std::string() : to_string(at);
}

class Planner {
  public:
    Planner(const Loaded& running, const Loaded& fresh) : running_(running), fresh_(fresh) {}

    [[nodiscard]] std::vector<ReloadChange> run() {
        if (running_.own_node != fresh_.own_node)
            found_.push_back(
                {.what = "own name",
                 .before = running_.own_node,
                 .after = fresh_.own_node,
                 .refused = "a node's name cannot be changed while ha-suite is running",
                 .wording = fmt::format("the name of this node changes from {} to {}",
                                        running_.own_node, fresh_.own_node)});
        directives();
        secrets("health", running_.settings.health, fresh_.settings.health);
        secrets("notify", running_.settings.notify, fresh_.settings.notify);
        groups();
        data();
        keys();
        return std::move(found_);
    }

  private:
    void directives() {
        auto before = CanonicalText(running_.settings, running_.places).by_directive();
        auto after = CanonicalText(fresh_.settings, fresh_.places).by_directive();
        std::set<std::string_view> names;
        for (const auto* lines : {&before, &after})
            for (const auto& [name, values] : *lines)
                names.insert(name);
        Changes changes;
        for (const std::string_view name : names)
            differences(name, before[name], after[name], changes);
        std::ranges::stable_sort(changes, {}, [](const auto& c) {
            return std::pair(c.first.line == 0 ? ~0U : c.first.line, c.first.column);
        });
        for (auto& [at, change] : changes)
            found_.push_back(std::move(change));
        if (running_.settings.udpport == fresh_.settings.udpport)  // else every medium differs
            order(running_.settings.media, fresh_.settings.media, ipc::Program::kComm, "bcast",
                  "heartbeat links");
        order(running_.settings.pings, fresh_.settings.pings, ipc::Program::kIpfail, "ping",
              "ping nodes");
    }

    // The line is the same, and the file that it names has another secret.
    template <typename Line>
    void secrets(const char* directive, const std::vector<Line>& before,
                 const std::vector<Line>& after) {
        std::map<std::string, std::string> known;
        for (const Line& line : before)
            known.insert(line.secrets.begin(), line.secrets.end());
        Changes changes;
        for (const Line& line : after)
            for (const auto& [path, text] : line.secrets)
                if (known.contains(path) && known.at(path) != text) {
                    add(directive, line.position, "the old secret in " + path, "a new secret",
                        changes);
                    changes.back().second.wording =
                        fmt::format("the secret in {}, which this '{}' line uses, has changed",
                                    path, directive);
                }
        for (auto& [at, change] : changes)
            found_.push_back(std::move(change));
    }

    // Media and ping nodes are numbered as they come, over lines of different directives.
    // `as`: a directive with the same consequences.
    template <typename One>
    void order(const std::vector<One>& before, const std::vector<One>& after, ipc::Program replaced,
               const char* as, const char* things) {
        const auto same = [](One a, One b) {
            a.position = b.position = {};
            return a == b;
        };
        if (std::ranges::equal(before, after, same) || replaced_by(found_).contains(replaced))
            return;
        const Position at = after.empty() ? Position{} : after.front().position;
        Changes changes;
        add(as, at, "", "in another order", changes);
        found_.push_back(std::move(changes.front().second));
        found_.back().wording = fmt::format("the order of the {} has changed", things);
    }

    using Changes = std::vector<std::pair<Position, ReloadChange>>;
    void add(std::string_view name, const Position& at, std::string before, std::string after,
             Changes& to) const {
        ReloadChange change{.at = place_of(at),
                            .what = std::string(name),
                            .before = std::move(before),
                            .after = std::move(after)};
        classify(name, change);
        to.emplace_back(at, std::move(change));
    }

    // Says whether adding or removing a `respawn` or `notify` line starts or stops its program.
    [[nodiscard]] const char* program_note(const ReloadChange& change) const {
        const bool is_new = change.before.empty();
        const std::string& line = is_new ? change.after : change.before;
        for (const RespawnLine& r : (is_new ? fresh_ : running_).settings.respawn)
            if (r.is_heartbeat_client && line == shown("respawn", r.user + " " + r.command))
                return "ha-suite does not run this Heartbeat program";
        return is_new ? "its program is started" : "its program is stopped";
    }

    // A line that has hb-ipfail started, which is a daemon of the suite.
    [[nodiscard]] bool is_ipfail(const std::string& line) const {
        for (const Settings* s : {&running_.settings, &fresh_.settings})
            for (const RespawnLine& r : s->respawn)
                if (r.is_ipfail && line == shown("respawn", r.user + " " + r.command)) return true;
        return false;
    }

    void differences(std::string_view name, const std::vector<CanonicalLine>& before,
                     const std::vector<CanonicalLine>& after, Changes& to) const {
        std::vector<CanonicalLine> gone = before, come = after;
        const auto text = &CanonicalLine::text;
        if (std::ranges::equal(gone, come, {}, text, text)) return;
        if (gone.size() == 1 && come.size() == 1)
            return add(name, come[0].at, shown(name, gone[0].text), shown(name, come[0].text), to);
        for (const CanonicalLine& l : after)
            if (const auto same = std::ranges::find(gone, l.text, text); same != gone.end()) {
                gone.erase(same);
                come.erase(std::ranges::find(come, l.text, text));
            }
        if (gone.empty() && come.empty())
            return add(name, after.front().at, in_order(name, before), in_order(name, after), to);
        for (const CanonicalLine& l : gone)
            add(name, {}, shown(name, l.text), "", to);
        for (const CanonicalLine& l : come)
            add(name, l.at, "", shown(name, l.text), to);
    }

    static std::string in_order(std::string_view name, const std::vector<CanonicalLine>& lines) {
        std::string text;
        for (const CanonicalLine& l : lines)
            text += (text.empty() ? "" : ", ") + shown(name, l.text);
        return text;
    }

    void classify(std::string_view name, ReloadChange& change) const {
        const Directive& d = *find_directive(name);
        if (d.is_idle()) {
            change.note = "this directive has no effect";
            return;
        }
        (d.on_reload.takes_effect ? change.note : change.refused) = d.on_reload.text;
        const Settings& s = running_.settings;
        if (change.before.empty() != change.after.empty()) {
            if (name == "respawn" || name == "notify") change.note = program_note(change);
            if (name == "status_page")
                change.note = change.before.empty()
                                  ? "the status page is served on this address"
                                  : "the status page is no longer served on this address";
        }
        if (name == "respawn" && (is_ipfail(change.before) || is_ipfail(change.after)))
            change.refused = "hb-ipfail can be turned on or off only when the suite starts";
        if (d.on_reload.replaced(ipc::Program::kFence) && running_.self && fresh_.self &&
            s.fencing.is_used_by(*running_.self) !=
                fresh_.settings.fencing.is_used_by(*fresh_.self))
            change.refused =
                "fencing cannot be turned on or off for a node while ha-suite is running";
        if (name == "health" && s.health.empty() != fresh_.settings.health.empty())
            change.note = s.health.empty() ? "hb-health is started" : "hb-health is stopped";
        // G13: the nodes of a pair tell each other when they have taken the setting.
        if (name == "watchdog_evidence" && fresh_.settings.watchdog_evidence && !s.has_quorum()) {
            change.refused.clear();
            change.note = "each node relies on its peer's watchdog once the peer has reported it";
        }
        if (name == "deadtime" && (!s.watchdog.empty() || s.watchdog_evidence))
            change.refused =
                "deadtime determines the watchdog's timeout, and that timeout cannot be changed "
                "while ha-suite is running";
    }

    // ---- haresources

    // The first resource names a group between the nodes. A group that is only an address can be
    // removed and added, but one that keeps a resource would start it twice.
    static bool is_readdressed(const Group& old, const Settings& before, const Settings& after) {
        const Group* const fresh = under_other_name(old, before, after);
        if (fresh == nullptr) return false;
        const std::vector<std::uint64_t> had = resource_fingerprints(old);
        return std::ranges::find_first_of(had, resource_fingerprints(*fresh)) != had.end() &&
               std::ranges::count(groups_that_stay(before, after), old.name, &Group::name) > 0;
    }

    // Such a change stops more than an address, so the admin has to ask for the restart.
    static bool loses_first_service(const Group& old, const Group& fresh) {
        const Resource& first = old.resources.front();
        return !is_address_type(first.type) &&
               std::ranges::find(fresh.resources, first.word, &Resource::word) ==
                   fresh.resources.end();
    }

    // `skipped`: so many of its first resources do not count.
    void note_stops(const Group& old, const Group& fresh, std::size_t skipped) {
        for (std::size_t i = skipped; i < old.resources.size(); ++i)
            if (std::ranges::count(fresh.resources, old.resources[i].word, &Resource::word) == 0 &&
                !belongs_on_all_nodes(old.resources[i], fresh_.settings))
                found_.back().stops = old.name;
    }

    static std::vector<IpAddress> new_addresses(const Group& group, const Layout& before) {
        const std::vector<std::uint64_t> fingerprints = resource_fingerprints(group);
        std::vector<IpAddress> all;
        for (std::size_t i = 0; i < fingerprints.size(); ++i)
            if (const auto spec = address_of(group.resources[i]);
                spec && !before.contains(fingerprints[i]))
                all.push_back(spec->address);
        return all;
    }

    void groups() {
        const Settings& before = running_.settings;
        const Settings& after = fresh_.settings;
        const auto add_group = [&](const Group& group, const GroupName& name, std::string was,
                                   std::string is, const char* note) {
            const std::string& shown = group.shown();
            std::string wording =
                fmt::format("the line of group {} changes from '{}' to '{}'", shown, was, is);
            if (was.empty()) wording = fmt::format("group {} is new; its line is '{}'", shown, is);
            if (is.empty())
                wording = fmt::format("group {} was removed; its line was '{}'", shown, was);
            found_.push_back({.at = place_of(is.empty() ? Position{} : group.position),
                              .what = fmt::format("group {}", name),
                              .before = std::move(was),
                              .after = std::move(is),
                              .note = note,
                              .wording = std::move(wording)});
        };
        const Layout layout_before = layout_of(before);
        const Layout layout_after = layout_of(after);
        const auto same_resources = [](const Group& a, const Group& b) {
            return std::ranges::equal(a.resources, b.resources, {}, &Resource::word,
                                      &Resource::word);
        };
        for (const Group& group : before.groups)
            if (std::ranges::find(after.groups, group.name, &Group::name) == after.groups.end() &&
                !is_readdressed(group, before, after)) {
                add_group(group, group.name, words_of(before, group), "",
                          "the group will be stopped, and will not be started on any other node");
                found_.back().stops = group.name;
            }
        for (const Group& group : after.groups) {
            if (const Group* const former = under_other_name(group, after, before);
                former != nullptr && is_readdressed(*former, before, after)) {
                if (loses_first_service(*former, group)) {
                    const bool runs_on = belongs_on_all_nodes(former->resources.front(), after);
                    add_group(group, group.label, words_of(before, *former), words_of(after, group),
                              runs_on ? "the group's first resource leaves it, and keeps running"
                                      : "the group's first resource will be stopped");
                    found_.back().refused = fmt::format(
                        "{} would {}, and the nodes know the group by this resource",
                        former->resources.front().type, runs_on ? "leave the group" : "be stopped");
                    note_stops(*former, group, 0);
                    found_.back().gained = new_addresses(group, layout_before);
                    continue;
                }
                add_group(group, group.label, words_of(before, *former), words_of(after, group),
                          "the address is replaced; the group's other resources keep running");
                found_.back().refused =
                    "all nodes must switch to the group's new address at the same time. Run 'hactl "
                    "apply', which performs the restart for you";
                note_stops(*former, group, 1);
                found_.back().is_new_address = true;
                found_.back().gained = new_addresses(group, layout_before);
                continue;
            }
            const auto old = std::ranges::find(before.groups, group.name, &Group::name);
            const std::string is = words_of(after, group);
            const std::string was =
                old == before.groups.end() ? std::string() : words_of(before, *old);
            if (was == is) continue;
            if (old == before.groups.end())
                add_group(group, group.name, was, is,
                          "the group will start as soon as it is listed in haresources on all "
                          "nodes, unless an admin has stopped it");
            else if (same_resources(*old, group) && old->preferred == group.preferred)
                add_group(group, group.name, was, is,
                          old->label == group.label ? "only the replication options are changed"
                                                    : "only the displayed name changes");
            else if (same_resources(*old, group))
                add_group(group, group.name, was, is,
                          "the group gets a new preferred node, and moves to that node if "
                          "auto_failback is on");
            else
                add_group(group, group.name, was, is,
                          "removed resources will be stopped, and new resources will be started; "
                          "the group's other resources keep running");
            found_.back().gained = new_addresses(group, layout_before);
            if (old != before.groups.end()) note_stops(*old, group, 0);
            if (const auto moved = moved_into(group, layout_before, layout_after)) {
                found_.back().refused = fmt::format(
                    "{} was in group {}, and may still run on another node. Run 'hactl apply', "
                    "which stops it there first",
                    moved->word, moved->from);
                found_.back().is_new_address = true;
            }
        }
    }

    [[nodiscard]] bool has_changed_its_agent(const Resource& fresh) const {
        return std::ranges::any_of(running_.settings.groups, [&](const Group& group) {
            const auto old = std::ranges::find(group.resources, fresh.word, &Resource::word);
            return old != group.resources.end() && old->is_drbd != fresh.is_drbd;
        });
    }

    // The old group would demote the copy that the new one has just promoted, and with other
    // options a driver might not find the server that it has started.
    void data() {
        for (const Group& group : fresh_.settings.groups)
            for (const Resource& resource : group.resources)
                if (has_changed_its_agent(resource))
                    found_.push_back(
                        {.at = "haresources",
                         .what = resource.word,
                         .before =
                             resource.is_drbd ? "run by a script" : "run by the built-in driver",
                         .after =
                             resource.is_drbd ? "run by the built-in driver" : "run by a script",
                         .refused = "a resource cannot be switched to a different "
                                    "agent while ha-suite is running",
                         .wording = fmt::format("{} would be managed by {}", resource.word,
                                                resource.is_drbd
                                                    ? "the built-in driver instead of a script"
                                                    : "a script instead of the built-in driver")});
        const std::vector<DataSpec> before = data_specs(running_.settings);
        for (const DataSpec& spec : data_specs(fresh_.settings)) {
            const auto old = std::ranges::find(before, spec.name, &DataSpec::name);
            if (old == before.end() || (spec.group == old->group && spec.nodes == old->nodes &&
                                        spec.options == old->options))
                continue;
            found_.push_back(
                {.at = "haresources",
                 .what = fmt::format("data {}", spec.name),
                 .before = fmt::format("the current options in group {}", old->group),
                 .after = "different options or a different group",
                 .refused = "these settings cannot be changed while ha-suite is running",
                 .wording = fmt::format("the group, the nodes or the driver options of the "
                                        "replicated resource {} have changed",
                                        spec.name)});
        }
    }

    // ---- authkeys

    void keys() {
        const AuthKeys& before = running_.keys;
        const AuthKeys& after = fresh_.keys;
        const auto add_change = [&](std::string what, std::string was, std::string is) {
            found_.push_back({.at = "authkeys",
                              .what = std::move(what),
                              .before = std::move(was),
                              .after = std::move(is)});
        };
        // A key is never shown, so `was` and `is` only say whether there is one.
        const auto add_key = [&](auto index, const char* was, const char* is, const char* verb) {
            add_change(fmt::format("key {}", index), was, is);
            found_.back().wording = fmt::format("key {} {}", index, verb);
        };
        for (const auto& [index, key] : before.keys)
            if (!after.keys.contains(index)) add_key(index, "there", "", "was removed");
        for (const auto& [index, key] : after.keys) {
            const auto old = before.keys.find(index);
            if (old == before.keys.end())
                add_key(index, "", "there", "is new");
            else if (old->second != key)
                add_key(index, "there", "another one", "has changed");
        }
        if (before.witness != after.witness && !before.witness.empty() && !after.witness.empty())
            found_.push_back({.at = kWitnessKeyFile,
                              .what = "witness",
                              .before = "a key",
                              .after = "another one",
                              .note = "hb-comm is restarted without losing any heartbeats",
                              .wording = "the key for the witness has changed"});
        if (before.sign_with != after.sign_with)
            add_change("auth", fmt::format("{}", before.sign_with),
                       fmt::format("{}", after.sign_with));
    }

    const Loaded& running_;
    const Loaded& fresh_;
    std::vector<ReloadChange> found_;
};

}  // namespace

std::string on_reload(const Directive& d) {
    if (d.is_idle()) return {};
    if (d.on_reload.takes_effect) return "takes effect";
    return fmt::format("needs a restart. Reason: {}", d.on_reload.text);
}

std::set<ipc::Program> replaced_by(const std::vector<ReloadChange>& changes) {
    std::set<ipc::Program> result;
    for (const ReloadChange& change : changes)
        if (const Directive* d = find_directive(change.what))
            result.insert(d->on_reload.replaces.begin(), d->on_reload.replaces.end());
    return result;
}

std::vector<ReloadChange> plan_reload(const Loaded& running, const Loaded& fresh) {
    return Planner(running, fresh).run();
}

}  // namespace hb::config
