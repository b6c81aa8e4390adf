#include "daemons/hb-resource/ownership/service_ports.hpp"

#include <algorithm>
#include <limits>

#include "common/config/data_spec.hpp"

namespace hb::resource {
namespace {

// A tool such as Ansible reloads the service only at the end of its run.
constexpr Duration kChangeTakesEffect = 10min;

// All nodes keep the lowest ports, so they agree also when there are too many.
void add_ports(Ports& all, const Ports& more) {
    all.insert(more.begin(), more.upper_bound(std::numeric_limits<std::uint16_t>::max()));
    while (all.size() > LearnedPorts::kMost)
        all.erase(std::prev(all.end()));
}

// The node knows already that its service suffers, although a start would work.
bool explains_silence(ConditionKind kind) {
    const Effect effect = condition_row(kind).effect;
    return effect.start == Outlook::kWorks && effect.service != Impact::kNone;
}

// A replica listens on the spare node all the time.
bool has_database(const config::Settings& settings, const GroupName& name) {
    const auto group = std::ranges::find(settings.groups, name, &config::Group::name);
    return group != settings.groups.end() &&
           std::ranges::any_of(group->resources, [](const config::Resource& one) {
               return config::is_replicated(one) && !one.is_drbd;
           });
}

}  // namespace

void ServicePorts::begin_run(Watch& watch) {
    watch.run = ++runs_;
    watch.bad.clear();
    watch.failing.clear();
    watch.missed.clear();
    watch.visited.clear();
    watch.wide.clear();
    watch.taken.clear();
    watch.narrow.clear();
}

void ServicePorts::heard(const PortsSeen& seen) {
    const auto found = known_.groups.find(seen.group);
    if (found == known_.groups.end() || watches_[found->second].run != seen.run) return;
    Watch& watch = watches_[found->second];
    watch.bad = seen.bad;
    watch.missed = seen.missed;
    watch.visited = seen.visited;
    watch.listens = seen.listens;
    watch.reloaded_at = seen.reloaded_at;
    watch.wide = seen.wide_ports;
    watch.taken = seen.taken;
    watch.narrow = seen.narrow;
    if (!seen.taken.empty() && has_database(known_.s.config, seen.group)) watch.taken.clear();
    if (watch.server == known_.s.self) {
        add_ports(watch.learned.listened, seen.good);
        return;
    }
    add_ports(watch.learned.reached, seen.good);
    std::erase_if(watch.bad,
                  [&](std::uint32_t port) { return !watch.learned.reached.contains(port); });
}

// The ports of a unit that ha.cf no longer names are given up.
void ServicePorts::note_units(const Group& g) {
    std::set<std::string> units;
    for (const config::Service& service : g.settings.services)
        if (service.runs_on_all_hosts()) units.insert(service.unit);
    if (!std::ranges::includes(units, watches_[g].units)) forget(g);
    watches_[g].units = std::move(units);
}

// A firewall may admit only the clients, as it does behind a CDN.
void ServicePorts::note_failing(const Group& g) {
    Watch& watch = watches_[g];
    watch.failing = watch.bad;
    if (!watch.server || watch.server == known_.s.self) return;
    if (const GroupReport* const said = known_.said_by(*watch.server, g.settings.name))
        for (const std::uint32_t port : said->visited_ports)
            watch.failing.erase(port);
}

void ServicePorts::learn(const Report& report) {
    for (const auto& [name, said] : report.groups) {
        if (said.ports.resets == 0 && said.ports.listened.empty()) continue;
        const auto found = known_.groups.find(name);
        if (found == known_.groups.end()) continue;
        Watch& watch = watches_[found->second];
        if (said.ports.resets < watch.learned.resets) continue;
        if (said.ports.resets > watch.learned.resets) {
            watch.learned = {.resets = said.ports.resets};
            begin_run(watch);
        }
        add_ports(watch.learned.listened, said.ports.listened);
        add_ports(watch.learned.reached, said.ports.reached);
    }
}

void ServicePorts::forget(const Group& g) {
    Watch& watch = watches_[g];
    if (watch.learned.listened.empty()) return;
    watch.learned = {.resets = watch.learned.resets + 1};
    begin_run(watch);
}

// A port that is closed before it has been learned again would never be reported, so a cleanup for
// another reason leaves the ports alone.
bool ServicePorts::clean_up(const Group& g, bool dry_run) {
    const Watch& watch = watches_[g];
    const auto complains = [&](const auto& peer) {
        const GroupReport* const said = known_.said_by(peer.first, g.settings.name);
        return said != nullptr && (said->conditions.has(ConditionKind::kPortClosed) ||
                                   said->conditions.has(ConditionKind::kPortBlocked) ||
                                   said->conditions.has(ConditionKind::kPortTaken));
    };
    const bool is_reported = !watch.failing.empty() || !watch.taken.empty() ||
                             std::ranges::any_of(known_.peers, complains);
    if (!is_reported || watch.learned.listened.empty()) return false;
    if (!dry_run) forget(g);
    return true;
}

std::optional<NodeId> ServicePorts::server_of(const Group& g) const {
    if (g.maintenance.on || !known_.s.config.learn_ports) return std::nullopt;
    // Only its check notices that a service on all hosts has failed, and that is reported already.
    const bool is_checked = !watches_[g].units.empty();
    if (g.state() == GroupState::kRunning) {
        const bool is_silent =
            (!g.status().trouble.empty() && explains_silence(g.status().trouble_kind)) ||
            (is_checked && conditions_.faults_on(known_.s.self, g).has(ConditionKind::kIll));
        return is_silent ? std::nullopt : std::optional(known_.s.self);
    }
    const std::optional<Row>& row = g.row();
    if (g.is_active() || g.ports.learned.listened.empty() || !row || row->owner == known_.s.self)
        return std::nullopt;
    const GroupReport* const said = known_.said_by(row->owner, g.settings.name);
    const bool should_answer =
        said != nullptr && said->state == GroupState::kRunning &&
        !said->conditions.is_unreachable() &&
        !(is_checked && said->conditions.has(ConditionKind::kIll)) &&
        !conditions_.faults_on(known_.s.self, g).is_unreachable() &&
        std::ranges::none_of(said->conditions, explains_silence, &Condition::kind);
    return should_answer ? std::optional(row->owner) : std::nullopt;
}

void ServicePorts::follow_admin(const Group& g, MonoTime now) {
    Watch& watch = watches_[g];
    const ipc::GroupStanding& files = known_.files_of(g);
    const bool is_at_work =
        g.wishes.restart || g.order.is_stopped || (g.maintenance.on && g.maintenance.by_admin);
    if (files.group.empty()) watch.files = 0;  // it has no `files` line, or none any more
    if (files.agreed != 0) {
        const std::uint64_t before = std::exchange(watch.files, files.agreed);
        if (before != 0 && before != files.agreed) watch.follows_until = kForever;
    }
    watch.follows_until =
        is_at_work ? kForever : std::min(watch.follows_until, now + kChangeTakesEffect);
    // An edit that has not been applied may be a mistake, and no admin wants a service without
    // ports.
    const bool is_edited = watch.files != 0 && files.agreed == 0;
    if (is_edited || !watch.listens || watch.failing.empty()) return;
    // A mere reload does not show that the admin meant to give up all ports that clients know.
    const bool is_reloaded =
        now < watch.reloaded_at + kChangeTakesEffect && watch.failing != watch.learned.listened;
    if (now >= watch.follows_until && !is_reloaded) return;
    ++watch.learned.resets;
    for (const std::uint32_t port : watch.failing) {
        watch.learned.listened.erase(port);
        watch.learned.reached.erase(port);
    }
    begin_run(watch);
}

void ServicePorts::judge(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        if (!known_.s.config.learn_ports) forget(g);
        note_units(g);
        const std::optional<NodeId> server = server_of(g);
        if (std::exchange(watches_[g].server, server) != server) begin_run(watches_[g]);
        note_failing(g);
        follow_admin(g, now);
    }
}

void ServicePorts::add_to(TestPlan& plan) const {
    for (const auto& [name, g] : known_.groups) {
        const Watch& watch = watches_[g];
        if (!watch.server || g.settings.services.empty()) continue;
        ServicePlan& service = plan.services[name] = {.addresses = g.settings.routed,
                                                      .runs_here = watch.server == known_.s.self,
                                                      .ports = watch.learned.listened,
                                                      .reached = watch.learned.reached,
                                                      .run = watch.run};
        for (const PlacedAddress& place : g.addresses.places)
            service.addresses.push_back(place.address);
        service.units = watch.units;
        for (const config::Service& one : g.settings.services)
            if (one.runs_on_all_hosts())
                service.checked_ports.insert(one.ports.begin(), one.ports.end());
        for (const auto& [peer, state] : known_.peers) {
            const GroupReport* const said = known_.said_by(peer, name);
            if (said == nullptr) continue;
            if (service.runs_here) add_ports(service.missed, said->missed_ports);
            if (peer == watch.server) service.wide_ports = said->wide_ports;
        }
    }
}

}  // namespace hb::resource
