#include "daemons/hb-resource/resource_daemon.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/container_groups.hpp"
#include "common/config/proofs.hpp"
#include "common/config/regroup.hpp"
#include "common/config/shared_disks.hpp"
#include "common/config/web_servers.hpp"
#include "common/model/watchdog_times.hpp"

namespace hb::resource {

using ipc::Program;

namespace {

// The part that a group has lost is keyed by the group's present name, which may be a new address.
std::string retired_label(const config::Group& group) {
    if (!is_removed_part(group.name) || group.resources.empty()) return group.name;
    return group.resources.front().word + (group.resources.size() > 1 ? " (with others)" : "");
}

constexpr Duration kClockPause = 10s;  // a window opens that much late at most

bool has_only_addresses(const config::Group& group) {
    return std::ranges::all_of(group.resources, [](const config::Resource& resource) {
        return config::address_of(resource).has_value();
    });
}

bool fails_back(const config::Settings& settings, const config::Group& group) {
    return settings.failing_back.empty() ||
           std::ranges::any_of(settings.failing_back,
                               [&](const auto& word) { return config::is_named_by(word, group); });
}

OwnershipSettings ownership_settings(const ipc::Setup& setup, OwnershipSettings result) {
    const config::Settings& settings = setup.settings;
    result.self = setup.self;
    result.config = settings;
    result.incarnation = setup.incarnation;
    for (const config::Group& group : settings.groups)
        result.groups.push_back(
            {group.name, group.preferred, group.label, config::resource_fingerprints(group),
             config::routed_addresses(group), config::holds_storage(group),
             config::shared_disks(group), has_only_addresses(group),
             config::services_of(settings, group), config::units_to_reload(settings, group),
             config::services_against_drain(settings, group),
             config::asks_for_hosts(settings, group),
             config::why_not_reserved(settings, group).empty(), fails_back(settings, group)});
    result.haresources = config::groups_fingerprint(settings);
    if (settings.watchdog_evidence && !result.watchdog)
        result.watchdog = watchdog_surely_fired(settings.deadtime);
    result.pings_known = setup.pings_known;
    result.route_serial = setup.route_serial;
    result.is_changing = setup.is_changing;
    result.has_weak_key = setup.has_weak_key;
    for (const config::HealthCheck& check : settings.health)
        if (!check.on_owner)
            for (GroupName& group : settings.groups_of(check))
                result.checked.insert(std::move(group));
    for (std::size_t by = 0; by < settings.nodes.size(); by++) {
        NodeSet& covers = result.fencing.emplace_back();
        for (std::size_t peer = 0; peer < settings.nodes.size(); peer++)
            if (settings.fencing.covers(node_id(by), node_id(peer))) covers.insert(node_id(peer));
    }
    return result;
}

std::string text_or_nothing(const StateFiles& host, StateFile file) {
    return host.read(file).value_or(std::nullopt).value_or("");
}

// Release 0.3.0 has left its marks in the run directory.
std::set<GroupName> untried_groups(const ipc::Setup& setup, const StateFiles& host) {
    const std::string text = text_or_nothing(host, StateFile::kUntried) +
                             std::string(setup.stored.text(StateFile::kUntried));
    std::set<GroupName> groups;
    for (const std::string_view line : split(text, '\n'))
        if (!line.empty()) groups.emplace(line);
    return groups;
}

// Adds what earlier lives have left on this host. A file that cannot be read counts as empty.
OwnershipSettings with_past(OwnershipSettings result, const ipc::Setup& setup, StateFiles& host) {
    result.stored = setup.stored;
    for (const StateRow& row : kStateTable)
        if (row.writer == to_string(Program::kResource) && row.survives != Survives::kPowerLoss)
            if (auto text = host.read(row.file).value_or(""))
                result.stored.files.push_back({row.file, std::move(*text)});
    result.memory = memory_for(host, setup.settings);
    result.untried = untried_groups(setup, host);
    result.generations = setup.known_generations;
    for (const config::Group& group : KnownGroups(host, setup.settings).retired())
        result.retired.push_back({group.name, group.preferred,
                                  group.label.empty() ? retired_label(group) : group.label});
    return result;
}

ipc::ConnectionsSetup connections_setup(const ipc::Setup& setup) {
    ipc::ConnectionsSetup result{.self = setup.self, .keys = setup.page_keys};
    if (!setup.settings.wake_clients) return result;
    for (const config::Group& group : setup.settings.groups) {
        ipc::AddressesOfGroup of_group{.group = group.name};
        for (const config::Resource& resource : group.resources)
            if (const auto spec = config::address_of(resource))
                of_group.addresses.push_back(spec->address);
        if (!of_group.addresses.empty()) result.groups.push_back(std::move(of_group));
    }
    return result;
}

}  // namespace

ResourceDaemon::ResourceDaemon(skeleton::Host& host, const ipc::Setup& setup,
                               std::unique_ptr<StateFiles> memory, const MakeAgents& make_agents,
                               const OwnershipSettings& basis)
    : Shell(host, with_past(ownership_settings(setup, basis), setup, *memory), host.now()),
      setup_(setup),
      memory_(std::move(memory)),
      known_(*memory_, setup.settings),
      basis_(basis),
      agents_(make_agents(known_.retired(), [this](HostNews news) { from_host(std::move(news)); })),
      failback_windows_(setup.settings.failback_windows),
      clock_(host.clock(), [this]() noexcept { look_at_the_clock(); }) {
    agents_->recall_restarts(text_or_nothing(*memory_, StateFile::kRestarts));
    say_what_was_found();
    note_containers(/*is_in_force=*/true);
    agents_->act(connections_setup(setup));
    if (!failback_windows_.empty()) look_at_the_clock();
}

void ResourceDaemon::say_what_was_found() {
    if (const auto memory = read_memory(*memory_, setup_.settings.nodes); !memory)
        host_.log({"memory-unreadable", Level::kWarn, memory.error().text, {}});
    if (known_.problem().empty())
        write_groups();
    else  // what cannot be read is not lost before there is something else to be written
        host_.log({"groups-unknown", Level::kError, known_.problem(), {}});
    for (const config::Group& group : known_.retired())
        host_.log({"group-left-behind",
                   setup_.is_changing ? Level::kNotice : Level::kWarn,
                   fmt::format("{} is no longer in haresources: stopping any of its resources that "
                               "still run on this node",
                               retired_label(group)),
                   {{"HB_GROUP", group.name}}});
    for (const config::Group& group : known_.left_alone())
        host_.log({"group-left-alone",
                   Level::kWarn,
                   fmt::format("{} was removed from haresources while it was in maintenance, so "
                               "ha-suite no longer manages its resources",
                               group.name),
                   {{"HB_GROUP", group.name}}});
}

// ---- what comes in

void ResourceDaemon::on_neighbour(Program neighbour) noexcept {
    if (neighbour == Program::kMembership) handle(MembershipHere{});
    if (neighbour == Program::kFence) handle(FenceHere{});
    if (neighbour == Program::kHealth)
        host_.send(Program::kHealth, ipc::ResourceToHealth(agents_->runs()));
    // hb-comm speaks first: CommReady.
}

void ResourceDaemon::on_neighbour_gone(Program neighbour) noexcept {
    if (neighbour == Program::kMembership) handle(MembershipGone{});
    if (neighbour == Program::kComm) handle(CommGone{});
    if (neighbour == Program::kFence) handle(FenceGone{});
}

void ResourceDaemon::on_message(Program, ipc::Message message) noexcept {
    if (auto* of_membership = std::get_if<ipc::MembershipToResource>(&message))
        handle(std::move(*of_membership));
    else if (auto* of_comm = std::get_if<ipc::CommToResource>(&message))
        std::visit(Overloaded{[this](ipc::ConnectionPages& m) { agents_->act(std::move(m)); },
                              [this](auto& m) { handle(std::move(m)); }},
                   *of_comm);
    else if (auto* of_health = std::get_if<ipc::HealthToResource>(&message))
        from_health(std::get<ipc::GroupsHealth>(*of_health));
    else
        handle(std::get<ipc::FenceToResource>(std::move(message)));
}

void ResourceDaemon::from_host(HostNews news) {
    const Overloaded pass_on{
        [&](OwnershipInput& input) { handle(std::move(input)); },
        [&](Event& event) { say(std::move(event)); }, [&](ipc::Store& file) { store(file); },
        [&](ipc::GroupRuns& runs) { host_.send(Program::kHealth, ipc::ResourceToHealth(runs)); },
        [&](ipc::ConnectionPages& pages) {
            if (host_.queued_bytes(Program::kComm) == 0)
                host_.send(Program::kComm, ipc::ResourceToComm(std::move(pages)));
        }};
    std::visit(pass_on, news);
}

// The core comes first: a group that it stops is not restarted.
void ResourceDaemon::from_health(const ipc::GroupsHealth& health) {
    handle(health);
    agents_->checks_fail(health.failed);
}

std::string ResourceDaemon::prepare_settings(const ipc::Setup& fresh) noexcept {
    const config::Regrouping change = config::regroup(setup_.settings, fresh.settings);
    if (std::string why = may_regroup(change); !why.empty()) return why;
    if (!change.retired.empty())
        if (const auto written = known_.write(); !written) return written.error().text;
    if (!change.adds()) return {};
    return core_.may_add([&](const Report& peer) { return known_.conflict(peer, fresh.settings); });
}

// Unless something stays: what failed to stop, what is in maintenance.
void ResourceDaemon::forget_groups(const LeaveDone& left) {
    const bool all_down = std::ranges::all_of(core_.report().groups, [](const auto& group) {
        return group.second.state == GroupState::kStopped;
    });
    if (!left.all_stopped || !all_down) return;
    if (const auto done = known_.forget(); !done)
        host_.log({"groups-not-written", Level::kError, done.error().text, {}});
}

void ResourceDaemon::note_containers(bool is_in_force) {
    std::string text = config::container_groups_text(setup_.settings, is_in_force);
    if (std::exchange(noted_containers_, text) != text)
        store({StateFile::kContainers, std::move(text)});
}

void ResourceDaemon::write_groups() {
    if (const auto written = known_.write(); !written)
        host_.log({"groups-not-written", Level::kError, written.error().text, {}});
}

std::string ResourceDaemon::may_regroup(const config::Regrouping& change) const {
    for (const config::Group& group : change.retired)
        if (std::string why = core_.may_change(group.name); !why.empty()) return why;
    for (const auto& [name, how] : change.changed) {
        if (std::string why = core_.may_change(name); !why.empty()) return why;
        if (!agents_->is_idle(name)) return fmt::format("{} is being restarted on this node", name);
    }
    return {};
}

void ResourceDaemon::adopt_settings(const ipc::Setup& before) noexcept {
    const config::Regrouping change = config::regroup(before.settings, setup_.settings);
    if (!change.changed.empty() || !change.retired.empty()) {
        // What was asked a moment ago does not hold any more. The next life begins with the new
        // groups, and asks what is here.
        if (const std::string why = may_regroup(change); !why.empty()) {
            host_.log({"reload-anew",
                       Level::kWarn,
                       fmt::format("restarting hb-resource to load the new haresources. A reload "
                                   "without a restart is not possible, because {}",
                                   why),
                       {}});
            return host_.exit(1);
        }
    }
    known_.change(setup_.settings, change);
    write_groups();
    note_containers(/*is_in_force=*/true);
    agents_->regroup(setup_.settings, change);  // the core hears of nothing else before that
    const auto as_hosts = [](const config::PingNode& p) { return std::tuple(p.name, p.members); };
    const bool other_pings =
        !std::ranges::equal(setup_.settings.pings, before.settings.pings, {}, as_hosts, as_hosts);
    handle(NewSettings{.to = ownership_settings(setup_, basis_),
                       .other_ping_nodes = other_pings,
                       .other_data_password = setup_.data_password != before.data_password,
                       .changed = change.changed});
    agents_->configure(setup_.settings, other_pings);
    agents_->act(connections_setup(setup_));
    failback_windows_ = setup_.settings.failback_windows;
    if (!failback_windows_.empty()) {
        look_at_the_clock();
    } else if (failback_now_) {
        clock_.disarm();
        failback_now_.reset();
        handle(FailbackAllowed{true});
    }
}

// A lease that has run out by the clock may have been renewed by what waits to be read: that first.
void ResourceDaemon::before_deadline() {
    host_.drain(Program::kComm);
    host_.drain(Program::kMembership);
}

void ResourceDaemon::look_at_the_clock() {
    clock_.arm(host_.now() + kClockPause);
    const unsigned minute = runtime::minute_of_day(host_.clock().wall_time());
    const bool now = std::ranges::any_of(
        failback_windows_, [&](const config::FailbackWindow& w) { return w.contains(minute); });
    if (failback_now_ == now) return;
    failback_now_ = now;
    host_.log(
        {"failback-window",
         Level::kInfo,
         now ? "the failback_window has begun: groups may now move back to their preferred nodes"
             : "groups will not move back to their preferred nodes until the next failback_window "
               "begins",
         {}});
    handle(FailbackAllowed{now});
}

// ---- what comes of it

// A disk may hang, so hb-master has the files written that must reach one.
void ResourceDaemon::store(const ipc::Store& file) {
    if (state_row(file.file).survives == Survives::kPowerLoss) {
        host_.tell_master(file);
        if (file.file == StateFile::kUntried) std::ignore = memory_->write(file.file, "");
    } else if (const Result<void> written = memory_->write(file.file, file.text); !written) {
        host_.log({"memory-not-written", Level::kError, written.error().text, {}});
        // G17: the old text may name a group that this node is about to hand over.
        if (file.file == StateFile::kLastOwner) std::ignore = memory_->write(file.file, "");
    }
}

// What agents do, they do within a transition that only the core knows.
void ResourceDaemon::say(Event event) {
    for (const auto& [name, value] : event.fields) {
        if (name != "HB_GROUP") continue;
        if (const TransitionId id = core_.transition(value))
            event.fields.emplace_back("HB_TRANSITION", to_string(id));
        break;
    }
    host_.log(event);
}

void ResourceDaemon::carry_out(OwnershipAction& action) {
    const auto to_fence = [this](auto& message) {
        host_.send(Program::kFence, ipc::ResourceToFence(std::move(message)));
    };
    std::visit(
        Overloaded{
            [&](ipc::Watch& m) { host_.send(Program::kComm, ipc::ResourceToComm(std::move(m))); },
            [&](ipc::FenceWishes& m) { to_fence(m); },
            [&](ipc::FenceRequest& m) { to_fence(m); },
            [&](StartGroup& m) { agents_->start(m.group); },
            [&](StopGroup& m) { agents_->stop(m.group); },
            [&](EndStart& m) { agents_->end_start(m.group); },
            [&](RemoveAddresses& m) { agents_->remove_addresses(m.group); },
            [&](AskGroup& m) { agents_->ask(m.group); },
            [&](KillGroup& m) { agents_->kill(m.group); },
            [&](HoldRestarts& m) { agents_->hold_restarts(m.group, m.on); },
            [&](HasFitPeer& m) { agents_->has_fit_peer(m.group, m.has); },
            [&](GroupReleased& m) {
                agents_->release(m.group);
                known_.released(m.group);
                write_groups();
            },
            [&](CompleteGroup& m) { agents_->complete(m.group); },
            [&](ForgetRestarts& m) { agents_->forget_restarts(m.group); },
            [&](LeaveAlone& m) { agents_->leave_alone(m.group, m.on); },
            [&](MayTakeBack& m) { agents_->may_take_back(m.on); },
            [&](RouteAgain& m) { agents_->route_again(m.group); },
            [&](ipc::RememberRouteSerial& m) { host_.tell_master(m); },
            [&](ipc::Store& m) { store(m); },
            [&](ipc::CleanedUp& m) { host_.tell_master(m); },
            [&](ipc::FilesUse& m) { host_.tell_master(m); },
            [&](LeaveDone& m) {
                forget_groups(m);
                host_.tell_master(ipc::LeaveDone{m.all_stopped});
                host_.exit(0);
            },
            [&](DriverCall& m) { agents_->call_driver(m, setup_.data_password); },
            [&](DataAnswer& m) { agents_->answer_for_data(std::move(m.done)); },
            [&](PrimaryChanged& m) { agents_->look_at_data(m.group, m.name); },
            [&](ipc::DataWishes& m) {
                const std::int64_t seconds = host_.clock().wall_time().seconds;
                m.unix_time = static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 0));
                host_.send(Program::kMembership, ipc::ResourceToMembership(std::move(m)));
            },
            [&](Event& event) { host_.log(event); },
            [&]<typename Action>(Action& m) {
                if constexpr (std::constructible_from<HostAction, Action>)
                    agents_->act(std::move(m));
                else
                    host_.send(Program::kMembership, ipc::ResourceToMembership(std::move(m)));
            },
        },
        action);
}

}  // namespace hb::resource
