#include "tests/ha-lab/chaos/stage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "common/model/routing.hpp"
#include "tests/ha-lab/chaos/service.hpp"
#include "tests/ha-lab/chaos/slow_files.hpp"
#include "tests/ha-lab/lab/backends.hpp"

namespace hb::chaos {
namespace {

constexpr const char* kScriptPath = "/etc/ha.d/resource.d/service";
constexpr const char* kStatePath = "/var/lib/ha-suite";
constexpr int kKilled = 128 + SIGKILL;

lab::Cable cable_of(Hands::Wire wire) {
    return wire == Hands::Wire::kService ? lab::Cable::kService : lab::Cable::kHeartbeat;
}

// During a maintenance, `hactl upgrade` asks systemd for the restart.
constexpr const char* kRestartWish = "/run/restart-wanted";
constexpr const char* kSystemctl = R"(#!/bin/sh
[ "$1" = restart ] || exit 1
: >/run/restart-wanted
while [ -e /run/restart-wanted ]; do sleep 0.2; done
)";

// The lab goes by this when it starts a suite. set_up() writes the real files.
lab::ClusterConfig outline_of(const Profile& profile) {
    lab::ClusterConfig config{.nodes = profile.nodes};
    if (profile.has_watchdogs)
        config.more = {fmt::format("watchdog {}", lab::WatchdogStandIn::kPath)};
    return config;
}

}  // namespace

std::string diary_path(std::string_view group) {
    return fmt::format("{}/{}.diary", kServiceDirectory, group);
}

Stage::Stage(const Plan& plan, const Clock& clock, const Programs& programs)
    : clock_(clock),
      profile_(plan.profile),
      lab_({.nodes = plan.profile.nodes, .programs = programs.directory()}),
      disks_(lab_, plan.profile),
      cluster_(lab_, outline_of(plan.profile)) {
    if (plan.profile.witness) {
        witness_ = std::make_unique<lab::WitnessHost>(lab_);
        // Its state moves to a drive, which can be full.
        witness_->kill();
        std::filesystem::remove_all(witness_->state_directory());
        std::filesystem::create_symlink(disks_.place(0, kBallots), witness_->state_directory());
        witness_->start();
    }
    cluster_.write_script(kScriptPath, std::string(kServiceScript));
    if (profile_.has_disk()) storage_ = std::make_unique<Storage>(cluster_, clock_);
    if (profile_.has_devices) controllers_ = std::make_unique<Controllers>(cluster_, clock_);
    for (unsigned n = 1; n <= lab_.size(); ++n) {
        hosts_[n] = {};
        equip(n);
        node(n).write_file(kSitePage, last_page_);
        for (const Group& group : kGroups)
            node(n).write_file(diary_path(group.name), "");
    }
    if (plan.profile.has_database)
        database_ = std::make_unique<Database>(cluster_, disks_, clock_, address(kGroups.front()));
    if (plan.profile.has_drains)
        traffic_ = std::make_unique<Traffic>(lab_, clock_, address(kGroups.front()));
}

// A host needs this after each boot.
void Stage::equip(unsigned n) {
    disks_.mount(node(n), kState, kStatePath);
    pager_.connect(n);
    if (traffic_) traffic_->note_boot(n);
    if (storage_) storage_->connect(n);
    if (hosts_.at(n).path_hangs) storage_->hang(n, true);
    if (profile_.has_watchdogs)
        hosts_.at(n).watchdog = std::make_unique<lab::WatchdogStandIn>(lab_, n, kWatchdogTimeout);
}

void Stage::start_routing() {
    bgp_ = std::make_unique<lab::BgpNetwork>(lab_, lab::BgpOptions{.keeps_segment = true});
    for (unsigned n = 1; n <= lab_.size(); ++n) {
        bgp_->configure(n);
        bgp_->start_daemon(n);
    }
    cluster_.wait("the BGP sessions are up", [&] { return bgp_->has_all_sessions(); }, kPatience);
}

void Stage::open(const Plan& plan, const Programs& programs) {
    const bool init_adds_witness = programs.are_at_least(kVersionWithData);
    set_up(cluster_, plan, programs, init_adds_witness ? witness_.get() : nullptr);
    if (plan.profile.is_routed) start_routing();
    first_groups_ = read(1, kGroupsPath);
    invitations_from_ = lab_.log().mark();
    for (unsigned n = 1; n <= lab_.size(); ++n)
        start(n);
    if (!witness_ || init_adds_witness) return;
    const auto is_up = [&](unsigned n) {
        return !master(n) || cluster_.node_status(n, 3 - n) == "active";
    };
    cluster_.wait("both nodes are active", [&] { return is_up(1) && is_up(2); }, kPatience);
    witness_->serve(cluster_);
}

bool Stage::is_awake(unsigned n) {
    return node(n).is_on() && !hosts_.at(n).is_frozen;
}

bool Stage::is_in_service(unsigned n) {
    const Host& host = hosts_.at(n);
    return is_awake(n) && master(n) && !host.is_stopping && !host.needs_cleaning;
}

std::string Stage::read(unsigned n, const std::string& path) {
    std::ifstream file(disks_.path(n, path));
    return {std::istreambuf_iterator<char>(file), {}};
}

// --- in the place of systemd ---------------------------------------------------------------------

std::optional<int> Stage::master(unsigned n) const {
    if (!cluster_.is_running(n)) return std::nullopt;
    return cluster_.master(n).pid();
}

void Stage::start(unsigned n) {
    Host& host = hosts_.at(n);
    if (traffic_) traffic_->keep_server(n);
    cluster_.start(n);
    node(n).remove_file(kRestartWish);
    host.is_started = true;
    host.is_stopping = false;
    host.may_fail_to_stop = host.stops_hang;
    ++host.starts;
}

std::vector<Death> Stage::supervise() {
    disks_.keep_full();
    cut_power();
    std::vector<Death> deaths;
    for (unsigned n = 1; n <= lab_.size(); ++n)
        if (is_awake(n)) supervise(n, deaths);
    if (const std::optional<int> code = witness_ ? witness_->reap() : std::nullopt)
        deaths.push_back({clock_.now(), "hb-witness", *code});
    return deaths;
}

void Stage::supervise(unsigned n, std::vector<Death>& deaths) {
    Host& host = hosts_.at(n);
    if (traffic_) traffic_->keep_server(n);
    if (bgp_ && host.wants_bird && host.bird_due.value_or(kNever) <= clock_.now()) {
        host.bird_due.reset();
        bgp_->start_daemon(n);
    }
    if (is_in_service(n) && node(n).has_file(kRestartWish)) {
        stop_suite(n);
        start_suite(n);
    }
    if (host.is_started) {
        const std::optional<int> code = cluster_.master(n).exit_code();
        if (!code) return;
        host.is_started = false;
        // A signal may reach hb-master before it has begun to handle signals.
        const bool was_asked = (host.is_stopping && (*code == 0 || *code == 128 + SIGTERM)) ||
                               (host.is_stopping && host.may_fail_to_stop && *code < 128) ||
                               (host.needs_cleaning && *code == kKilled) ||
                               (n == kGuest && *code < 128 && !is_configured(n));
        if (!was_asked)
            deaths.push_back({clock_.now(), fmt::format("hb-master of node{}", n), *code});
    }
    if (host.cleaning) {
        const std::optional<int> code = host.cleaning->exit_code();
        if (!code) return;
        host.cleaning.reset();
        host.needs_cleaning = *code == kKilled;
        if (*code != 0 && *code != kKilled && !(host.may_fail_to_stop && *code < 128))
            deaths.push_back({clock_.now(), fmt::format("the clean-up of node{}", n), *code});
    }
    if (std::exchange(host.shuts_down, false)) {
        power_off(n);
        if (host.boots_again) boot_after_shutdown(n);
        return;
    }
    if (!host.is_wanted || !is_configured(n)) return;
    if (!host.needs_cleaning) return start(n);
    host.cleaning =
        node(n).spawn({"flock", "--close", "/run/ha-suite/suite.lock", "/media/libexec/hb-resource",
                       "--release-all", "--log", "stderr"},
                      "clean-up");
}

// --- new hosts -----------------------------------------------------------------------------------

bool Stage::is_configured(unsigned n) {
    const std::shared_ptr<lab::Process>& joining = hosts_.at(n).joining;
    return node(n).has_file(kHaCfPath) && (!joining || joining->has_ended());
}

unsigned Stage::members() {
    // One of the two may have been restored from a backup of a time without the guest.
    const auto lists_guest = [this](unsigned n) {
        std::istringstream lines(read(n, kHaCfPath));
        for (std::string line; std::getline(lines, line);)
            if (line.starts_with("node ") && line.contains(node(kGuest).name())) return true;
        return false;
    };
    const bool has_guest = lab_.size() >= kGuest && (lists_guest(1) || lists_guest(2));
    return has_guest ? lab_.size() : kGuest - 1;
}

void Stage::accept_invitation(unsigned n) {
    Host& host = hosts_.at(n);
    if (!is_awake(n) || master(n) || (host.joining && !host.joining->has_ended()) ||
        clock_.now() < next_join_)
        return;
    const std::string invitation = invitation_since(lab_.log(), invitations_from_);
    // A host whose suite is stopped just after it has joined must keep the files that it got.
    if (invitation.empty() || (invitation == host.invitation && host.joining->exit_code() == 0))
        return;
    host.invitation = invitation;
    next_join_ = clock_.now() + kDeadtime;
    node(n).remove_file(kSitePage);  // or the host would keep the page of its earlier membership
    host.joining = node(n).spawn({"sh", "-c", invitation}, "hactl");
}

void Stage::dismiss_guest() {
    power_off(kGuest);
    restore(kGuest, kState | kVolume, "nothing");
    node(kGuest).remove_file(kHaCfPath);
    boot(kGuest);
    invitations_from_ = lab_.log().mark();
}

void Stage::replace_host(unsigned n) {
    stop_suite(n);
    cluster_.wait("the suite of the old host ends", [&] { return !master(n); }, kPatience);
    power_off(n);
    disks_.restore(n, kConfiguration | kState | kVolume, "nothing");
    node(n).write_file(kScriptPath, std::string(kServiceScript), 0755);
    node(n).remove_file(kSitePage);
    boot(n);
    start_suite(n);
    invitations_from_ = lab_.log().mark();
}

// --- the network ---------------------------------------------------------------------------------

void Stage::pull(unsigned n, Wire wire, bool keeps_carrier) {
    const lab::Carrier carrier = keeps_carrier ? lab::Carrier::kKept : lab::Carrier::kLost;
    hosts_.at(n).pulled[cable_of(wire)] = carrier;
    if (node(n).is_on()) node(n).pull(cable_of(wire), carrier);
}

void Stage::plug(unsigned n, Wire wire) {
    hosts_.at(n).pulled.erase(cable_of(wire));
    if (node(n).is_on()) node(n).plug(cable_of(wire));
}

void Stage::drop_heartbeats(unsigned n, bool inbound, bool outbound) {
    std::optional<lab::Direction>& dropped = hosts_.at(n).dropped;
    dropped.reset();
    if (inbound) dropped = lab::Direction::kIn;
    if (outbound) dropped = inbound ? lab::Direction::kBoth : lab::Direction::kOut;
    if (!node(n).is_on()) return;
    if (dropped)
        node(n).block_heartbeats(*dropped);
    else
        node(n).open_firewall();
}

void Stage::split(unsigned n, std::vector<unsigned> from) {
    if (from.empty())
        for (unsigned other = 1; other <= lab_.size(); ++other)
            if (other != n) from.push_back(other);
    lab_.split({n}, from);
}

void Stage::block_replication(unsigned n, bool blocked) {
    hosts_.at(n).replicates = !blocked;
    if (node(n).is_on()) database_->block_replication(n, blocked);
}

void Stage::allow_bgp(unsigned n, bool allowed) {
    hosts_.at(n).has_sessions = allowed;
    bgp_->allow_sessions(n, allowed);
}

void Stage::run_bird(unsigned n, bool runs) {
    hosts_.at(n).wants_bird = runs;
    if (runs || !node(n).is_on()) return;
    bgp_->kill_daemon(n);
    hosts_.at(n).bird_due = clock_.now() + kDeadtime / 4;
}

void Stage::remove_routes(unsigned n) {
    if (node(n).is_on())
        node(n).run(
            {"ip", "route", "flush", "table", "all", "proto", std::to_string(kRouteProtocol)},
            kPatience);
}

std::optional<unsigned> Stage::next_hop() const {
    return bgp_ ? std::optional(bgp_->next_hop(address(kGroups.front()))) : std::nullopt;
}

// --- hosts and processes -------------------------------------------------------------------------

void Stage::power_off(unsigned n) {
    if (!node(n).is_on()) return;
    // A process cannot die while it waits for a disk, and it must not go on when that works again.
    for (const Parts part : {kState, kVolume}) {
        if ((part == kVolume && !database_) || !disks_.drive(n, part).hangs()) continue;
        node(n).freeze();
        disks_.drive(n, part).hang(false);
    }
    // A write that meets the shutdown of its file system may report success, and be lost.
    if (storage_) {
        node(n).freeze();
        storage_->hang(n, false);
    }
    hosts_.at(n).watchdog.reset();
    node(n).power_off();
    pager_.disconnect(n);
    const std::string loss = line_of_loss(clock_.uptime_at_beginning() + clock_.now());
    for (const Group& group : kGroups) {
        const std::string path = diary_path(group.name);
        node(n).write_file(path, node(n).read_file(path) + loss);
    }
    Host& host = hosts_.at(n);
    host.is_started = host.needs_cleaning = host.is_frozen = false;
    host.cleaning.reset();
}

void Stage::boot(unsigned n) {
    if (node(n).is_on()) return;
    node(n).boot();
    equip(n);
    Host& host = hosts_.at(n);
    host.bird_due = clock_.now();
    if (bgp_) bgp_->reconnect(n);
    if (!host.has_sessions) bgp_->allow_sessions(n, false);
    for (const auto& [cable, carrier] : host.pulled)
        node(n).pull(cable, carrier);
    if (host.dropped) node(n).block_heartbeats(*host.dropped);
    if (database_) database_->boot(n, host.has_volume);
    if (!host.replicates) database_->block_replication(n, true);
}

void Stage::shut_down(unsigned n) {
    stop_suite(n);
    hosts_.at(n).shuts_down = true;
    hosts_.at(n).boots_again = false;
}

void Stage::boot_after_shutdown(unsigned n) {
    Host& host = hosts_.at(n);
    host.boots_again = true;
    if (host.shuts_down && node(n).is_on()) return;
    host.shuts_down = false;
    boot(n);
    start_suite(n);
}

void Stage::cut_power() {
    std::vector<Outage> due = controllers_ ? controllers_->serve() : std::vector<Outage>();
    for (const auto& [n, host] : hosts_)
        if (host.watchdog && host.watchdog->expired())
            due.push_back({.node = n, .asked = clock_.now()});
    for (Outage& outage : due) {
        if (!node(outage.node).is_on()) continue;
        outage.at = clock_.now();
        outages_.push_back(outage);
        power_off(outage.node);
        if (outage.by == 0) boot(outage.node);
    }
}

void Stage::switch_on() {
    if (outages_.empty() || awaits_outage() || clock_.now() < outages_.back().at + kDeadtime)
        return;
    for (unsigned n = 1; n <= lab_.size(); ++n)
        boot(n);
}

void Stage::pause_watchdog(unsigned n, bool paused) {
    if (const auto& watchdog = hosts_.at(n).watchdog) watchdog->pause(paused);
}

void Stage::freeze(unsigned n, bool frozen) {
    if (!node(n).is_on()) return;
    hosts_.at(n).is_frozen = frozen;
    if (frozen)
        node(n).freeze();
    else
        node(n).thaw();
}

void Stage::kill(unsigned n, const std::string& daemon) {
    // What is left without its hb-master is stopping the groups, and nobody would start it again.
    Host& host = hosts_.at(n);
    if (!master(n) || host.needs_cleaning || host.is_frozen) return;
    host.needs_cleaning = daemon == "hb-master";
    has_missed_ = node(n).kill(daemon) == 0;
}

void Stage::kill_everything(unsigned n) {
    Host& host = hosts_.at(n);
    host.is_wanted = false;
    if (!node(n).is_on()) return;
    host.needs_cleaning = true;
    node(n).kill_all();
    host.bird_due = clock_.now() + kDeadtime;
}

void Stage::stop_suite(unsigned n) {
    Host& host = hosts_.at(n);
    host.is_wanted = false;
    if (!master(n)) return;
    host.is_stopping = true;
    node(n).signal(cluster_.master(n), SIGTERM);
}

void Stage::run_witness(bool runs) {
    witness_->kill();
    if (runs) witness_->start();
}

// --- disks ---------------------------------------------------------------------------------------

void Stage::hang_disk(unsigned n, Parts part, bool hangs) {
    disks_.drive(n, part).hang(hangs && node(n).is_on());
}

void Stage::hang_path(unsigned n, bool hangs) {
    hosts_.at(n).path_hangs = hangs;
    storage_->hang(n, hangs && node(n).is_on());
}

// The server stands still meanwhile, so the backup is what a snapshot of the volume would be.
void Stage::back_up(unsigned n, Parts parts, const std::string& backup) {
    const bool pauses = node(n).is_on() && (parts & (kData | kVolume)) != 0;
    if (pauses) node(n).signal("postgres", SIGSTOP);
    disks_.back_up(n, parts, backup);
    if (pauses) node(n).signal("postgres", SIGCONT);
}

void Stage::restore(unsigned n, Parts parts, const std::string& backup) {
    if ((parts & kConfiguration) != 0) last_edit_.clear();  // no other node may have got it
    if (!database_ || (parts & (kData | kVolume)) == 0) return disks_.restore(n, parts, backup);
    Erasure erasure{clock_.now(), database_->on_volume(n)};
    disks_.restore(n, parts, backup);
    for (unsigned each = 1; each <= lab_.size(); ++each)
        erasure.left.push_back(database_->in_copy(each));
    erasures_.push_back(std::move(erasure));
}

void Stage::copy_files(unsigned from, unsigned to) {
    for (const std::string path : kConfigurationFiles)
        node(to).write_file(path, node(from).read_file(path), path.ends_with("keys") ? 0600 : 0644);
}

// --- the database --------------------------------------------------------------------------------

void Stage::kill_backend(unsigned n) {
    has_missed_ = !is_awake(n) || !lab::kill_backend(node(n));
}

void Stage::slow_down(Hosts hosts, const std::string& work, bool is_slow) {
    for (unsigned n = 1; n <= lab_.size(); ++n)
        if (hosts.include(n)) node(n).write_file(kSlowConditions + work, is_slow ? "yes\n" : "");
}

void Stage::fill_volumes(Hosts hosts, bool full) {
    for (unsigned n = 1; n <= lab_.size(); ++n)
        if (hosts.include(n)) fill_disk(n, kVolume, full);
}

// A replica dies of the last rows, and the primary is full before it has heard of that.
void Stage::fill_with_table(Hosts hosts) {
    const bool is_loaded = database_->load() && database_->begin_wal_file();
    fill_volumes({.node = hosts.node, .itself = false, .others = hosts.others}, true);
    has_missed_ = !is_loaded || !database_->grow_table();
    fill_volumes({.node = hosts.node, .itself = hosts.itself, .others = false}, true);
}

void Stage::fill_with_wal(Hosts hosts) {
    fill_volumes(hosts, true);
    // Only a primary with room gets through that.
    has_missed_ = database_->write_much_wal() == hosts.itself;
}

void Stage::drop_table() {
    for (unsigned n = 1; n <= lab_.size(); ++n)
        disks_.drive(n, kVolume).take_only_crumbs();
    database_->drop_table();
}

// --- behind the suite's back ---------------------------------------------------------------------

void Stage::set_condition(unsigned n, const std::string& name, const std::string& value) {
    node(n).write_file(fmt::format("{}/{}", kServiceDirectory, name),
                       value.empty() ? "" : value + "\n");
}

void Stage::hang_stops(unsigned n, bool hang) {
    hosts_.at(n).stops_hang = hang;
    hosts_.at(n).may_fail_to_stop |= hang;
    set_condition(n, "stop-hangs", hang ? "yes" : "");
}

void Stage::call_service(unsigned n, const std::string& group, const std::string& verb) {
    if (!is_awake(n)) return;
    if (traffic_ && group == kDataGroup)
        has_missed_ = verb != "die" || !traffic_->kill_server(n);
    else
        has_missed_ = node(n).run({kScriptPath, group, verb}, kPatience).exit_code != 0;
}

// It is no error if the address is already as it should be.
void Stage::set_address(unsigned n, const std::string& group, bool present) {
    if (!is_awake(n)) return;
    const std::string ip = address(*std::ranges::find(kGroups, group, &Group::name));
    has_missed_ = node(n).holds(ip) == present;
    const std::string device = bgp_ ? "lo" : "eth0";
    node(n).run(present ? lab::Argv{"ip", "addr", "add", bgp_ ? ip : ip + "/24", "dev", device}
                        : lab::Argv{"ip", "addr", "flush", "to", ip, "dev", device},
                kPatience);
}

void Stage::edit_files(unsigned n) {
    ++edits_;
    last_edit_ = fmt::format("node{} spare{} = 10.77.0.{}/24/eth0\n", n, edits_, 110 + edits_ % 80);
    node(n).write_file(kGroupsPath, first_groups_ + last_edit_);
}

void Stage::edit_site(unsigned n) {
    last_page_ = fmt::format("page {}\n", ++edits_);
    node(n).write_file(kSitePage, last_page_);
}

void Stage::break_site(unsigned n, bool broken) {
    if (broken)
        node(n).write_file(kSiteMistake, "a mistake\n");
    else
        node(n).remove_file(kSiteMistake);
}

// The nodes share their programs, and take a new file for hb-master as a new installation.
void Stage::install_programs() {
    for (unsigned n = 1; n <= lab_.size(); ++n) {
        if (!node(n).is_on()) continue;
        node(n).write_file("/media/bin/systemctl", kSystemctl, 0755);
        const lab::CommandResult copied = node(n).run(
            {"sh", "-ec", "cd /media/libexec; cp -L hb-master new; mv new hb-master"}, kPatience);
        if (copied.exit_code != 0) throw lab::LabError(copied.err);
        return;
    }
}

void Stage::edit_setting(unsigned n) {
    const std::string text = node(n).read_file("/etc/ha.d/ha.cf");
    const std::string rest = text.starts_with("rtprio") ? text.substr(text.find('\n') + 1) : text;
    node(n).write_file("/etc/ha.d/ha.cf", fmt::format("rtprio {}\n{}", 2 + ++edits_ % 9, rest));
}

}  // namespace hb::chaos
