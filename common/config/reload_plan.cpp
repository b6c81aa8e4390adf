#include "common/config/reload_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/canonical_text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"
#include "common/config/regroup.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"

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

    static bool has_word(const Group& group, const Resource& resource) {
        return std::ranges::count(group.resources, plain_word(resource), plain_word) > 0;
    }

    // The first resource names a group between the nodes. A group that is only an address can be
    // removed and added, but one that keeps a resource would start it twice.
    [[nodiscard]] bool goes_on_as(const Group& old, const Group& fresh) const {
        if (old.name == fresh.name) return true;
        const auto shared = std::ranges::find_first_of(old.resources, fresh.resources, {},
                                                       identity_of, identity_of);
        return shared != old.resources.end() &&
               std::ranges::count(groups_that_stay(running_.settings, fresh_.settings), old.name,
                                  &Group::name) > 0;
    }

    [[nodiscard]] std::vector<IpAddress> new_addresses(const Group& group) const {
        std::vector<IpAddress> all;
        for (const Resource& resource : group.resources)
            if (const auto spec = address_of(resource);
                spec && !layout_before_.contains(fingerprint64(identity_of(resource))))
                all.push_back(spec->address);
        return all;
    }

    // Either group may be null.
    ReloadChange& add_group(const Group* old, const Group* fresh) {
        ReloadChange& change = found_.emplace_back();
        const Group& group = fresh != nullptr ? *fresh : *old;
        const bool is_renamed = old != nullptr && old->name != group.name;
        change.what = fmt::format("group {}", is_renamed ? group.label : group.name);
        if (old != nullptr) change.before = words_of(running_.settings, *old);
        if (fresh == nullptr) {
            change.wording = fmt::format("group {} was removed; its line was '{}'", group.shown(),
                                         change.before);
            return change;
        }
        change.at = place_of(group.position);
        change.after = words_of(fresh_.settings, group);
        change.gained = new_addresses(group);
        change.wording =
            old == nullptr
                ? fmt::format("group {} is new; its line is '{}'", group.shown(), change.after)
                : fmt::format("the line of group {} changes from '{}' to '{}'", group.shown(),
                              change.before, change.after);
        return change;
    }

    // A service that was started by hand, or by its package, is a stray copy on all other nodes,
    // and a new group that runs only in part is stopped before it starts.
    static void note_running_services(const Group* old, const Group& fresh, ReloadChange& change) {
        const auto is_new_service = [&](const Resource& resource) {
            return runs_processes(resource) && (old == nullptr || !has_word(*old, resource));
        };
        if (std::ranges::none_of(fresh.resources, is_new_service)) return;
        change.note += old == nullptr
                           ? ". A service of the group that is running already is stopped first"
                           : ". A new service that is running already is stopped wherever the "
                             "group does not run";
    }

    void note_stops(const Group& old, const Group& fresh, ReloadChange& change) const {
        const std::set<std::string> restarted = restarted_words(old, fresh, fresh_.settings);
        for (const Resource& resource : old.resources) {
            const bool restarts = restarted.contains(resource.word);
            if (restarts) change.restarts.push_back(printable(shown_name_of(resource)));
            const bool is_replaced_address =
                old.name != fresh.name && resource.word == old.name && is_address(resource);
            if (restarts || (!has_word(fresh, resource) && !is_replaced_address &&
                             !belongs_on_all_nodes(resource, fresh_.settings)))
                change.stops = old.name;
        }
        if (!change.restarts.empty())
            change.wording += fmt::format(", which restarts {}", fmt::join(change.restarts, ", "));
    }

    void note_other_first_resource(const Group& old, const Group& fresh,
                                   ReloadChange& change) const {
        const Resource& first = old.resources.front();
        if (!has_word(fresh, first) && !is_address(first)) {
            // Such a change stops more than an address, so the admin has to ask for the restart.
            const bool runs_on = belongs_on_all_nodes(first, fresh_.settings);
            change.note = runs_on ? "the group's first resource leaves it, and keeps running"
                                  : "the group's first resource will be stopped";
            change.refused = fmt::format(
                "{} would {}, and the nodes know the group by this resource",
                printable(shown_name_of(first)), runs_on ? "leave the group" : "be stopped");
            return;
        }
        const bool is_replaced = !has_word(fresh, first);
        if (is_replaced)
            change.note = "the address is replaced; the group's other resources keep running";
        change.refused = fmt::format(
            "all nodes must switch to the group's new {} at the same time. Run 'hactl "
            "apply', which performs the restart for you",
            is_replaced ? "address" : "first resource");
        change.is_new_address = true;
    }

    void changed_group(const Group& old, const Group& fresh) {
        if (words_of(running_.settings, old) == words_of(fresh_.settings, fresh) &&
            restarted_words(old, fresh, fresh_.settings).empty())
            return;
        ReloadChange& change = add_group(&old, &fresh);
        note_stops(old, fresh, change);
        if (!std::ranges::equal(old.resources, fresh.resources, {}, plain_word, plain_word) ||
            !change.restarts.empty())
            change.note =
                "removed resources will be stopped, and new resources will be started; "
                "the group's other resources keep running";
        else if (old.preferred != fresh.preferred)
            change.note =
                "the group gets a new preferred node, and moves to that node if "
                "auto_failback is on";
        else
            change.note = old.label == fresh.label ? "only the replication options are changed"
                                                   : "only the displayed name changes";
        if (old.name != fresh.name)
            note_other_first_resource(old, fresh, change);
        else
            note_moved_resource(fresh, change);
        note_running_services(&old, fresh, change);
    }

    void note_moved_resource(const Group& fresh, ReloadChange& change) const {
        const auto moved = moved_into(fresh, layout_before_, layout_after_);
        if (!moved) return;
        change.refused = fmt::format(
            "{} was in group {}, and may still run on another node. Run 'hactl apply', "
            "which stops it there first",
            moved->word, moved->from);
        change.is_new_address = true;
    }

    void groups() {
        const Settings& before = running_.settings;
        const Settings& after = fresh_.settings;
        for (const Group& old : before.groups) {
            const Group* const fresh = same_group_in(after, old, before);
            if (fresh != nullptr && goes_on_as(old, *fresh)) continue;
            ReloadChange& change = add_group(&old, nullptr);
            change.note = "the group will be stopped, and will not be started on any other node";
            change.stops = old.name;
        }
        for (const Group& fresh : after.groups) {
            const Group* const old = same_group_in(before, fresh, after);
            if (old != nullptr && goes_on_as(*old, fresh)) {
                changed_group(*old, fresh);
                continue;
            }
            ReloadChange& change = add_group(nullptr, &fresh);
            change.note =
                "the group will start as soon as it is listed in haresources on all "
                "nodes, unless an admin has stopped it";
            note_moved_resource(fresh, change);
            note_running_services(nullptr, fresh, change);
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
    const Layout layout_before_ = layout_of(running_.settings);
    const Layout layout_after_ = layout_of(fresh_.settings);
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
