#include "tools/ha-lab/chaos/stage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/routing.hpp"
#include "tools/ha-lab/chaos/service.hpp"

namespace hb::chaos {
namespace {

constexpr const char* kScriptPath = "/etc/ha.d/resource.d/service";
constexpr const char* kHaCfPath = "/etc/ha.d/ha.cf";
constexpr int kKilled = 128 + SIGKILL;

lab::Cable cable_of(Hands::Wire wire) {
    return wire == Hands::Wire::kService ? lab::Cable::kService : lab::Cable::kHeartbeat;
}

lab::ClusterConfig configuration(const Plan& plan) {
    lab::ClusterConfig config;
    config.nodes = plan.profile.nodes;
    config.keepalive = fmt::format("{}ms", kDeadtime.count() / 8);
    config.deadtime = fmt::format("{}ms", kDeadtime.count());
    config.initdead = fmt::format("{}ms", 2 * kDeadtime.count());
    config.media = {"bcast eth0 eth1"};
    config.auto_failback = plan.auto_failback ? "on" : "off";
    config.more = {fmt::format("handover {}ms", kHandover.count()), "monitor 1s",
                   "failback_delay 0"};
    config.authkeys =
        "auth 1\n1 hmac-sha256 8c1f5e0b7a9d4c36e2b8f1a04d7c9e5361d0a7f3b94e28c5d7f60a1e3b8c4927\n";
    config.groups.clear();
    for (const Group& group : kGroups) {
        // The address comes before the service, so that it protects that during its start and its
        // stop.
        const std::string address =
            group.address.empty() ? ""
            : plan.profile.is_routed
                ? fmt::format("RoutedAddress::{} ", address_of(group, plan.profile))
                : fmt::format("{}/24/eth0 ", group.address);
        const bool has_data = plan.profile.has_database && group.name == kDataGroup;
        config.groups.push_back(
            {group.preferred, fmt::format("{0} = {1}{2}service::{0}", group.name,
                                          has_data ? Database::resource() + " " : "", address)});
    }
    return config;
}

}  // namespace

std::string diary_path(std::string_view group) {
    return fmt::format("{}/{}.diary", kServiceDirectory, group);
}

Stage::Stage(const Plan& plan, const std::string& programs, const Clock& clock)
    : clock_(clock),
      profile_(plan.profile),
      lab_({.nodes = plan.profile.nodes, .programs = programs}),
      cluster_(lab_, configuration(plan)),
      witness_(plan.profile.witness ? std::make_unique<lab::WitnessHost>(lab_) : nullptr),
      disks_(lab_, witness_ ? witness_->state_directory() : Disks::Path()) {
    cluster_.write_script(kScriptPath, std::string(kServiceScript));
    for (unsigned n = 1; n <= lab_.size(); ++n) {
        hosts_[n] = {};
        for (const Group& group : kGroups)
            node(n).write_file(diary_path(group.name), "");
    }
    if (plan.profile.has_database)
        database_ = std::make_unique<Database>(cluster_, disks_, clock_, address(kGroups.front()));
    if (!plan.profile.is_routed) return;
    bgp_ = std::make_unique<lab::BgpNetwork>(lab_, lab::BgpOptions{.keeps_segment = true});
    for (unsigned n = 1; n <= lab_.size(); ++n) {
        bgp_->configure(n);
        bgp_->start_daemon(n);
    }
    cluster_.wait("the BGP sessions are up", [&] { return bgp_->has_all_sessions(); }, kPatience);
}

void Stage::open() {
    for (unsigned n = 1; n <= lab_.size(); ++n)
        start(n);
    if (!witness_) return;
    const auto is_up = [&](unsigned n) {
        return !master(n) || cluster_.node_status(n, 3 - n) == "active";
    };
    cluster_.wait("both nodes are active", [&] { return is_up(1) && is_up(2); }, kPatience);
    witness_->serve(cluster_);
}

// --- in the place of systemd ---------------------------------------------------------------------

std::optional<int> Stage::master(unsigned n) const {
    if (!cluster_.is_running(n)) return std::nullopt;
    return cluster_.master(n).pid();
}

void Stage::start(unsigned n) {
    Host& host = hosts_.at(n);
    cluster_.start(n);
    host.is_started = true;
    host.is_stopping = false;
    ++host.starts;
}

std::vector<Death> Stage::supervise() {
    std::vector<Death> deaths;
    for (unsigned n = 1; n <= lab_.size(); ++n)
        if (node(n).is_on()) supervise(n, deaths);
    if (const std::optional<int> code = witness_ ? witness_->reap() : std::nullopt)
        deaths.push_back({clock_.now(), "hb-witness", *code});
    return deaths;
}

void Stage::supervise(unsigned n, std::vector<Death>& deaths) {
    Host& host = hosts_.at(n);
    if (bgp_ && host.wants_bird && host.bird_due.value_or(kNever) <= clock_.now()) {
        host.bird_due.reset();
        bgp_->start_daemon(n);
    }
    if (host.is_started) {
        const std::optional<int> code = cluster_.master(n).exit_code();
        if (!code) return;
        host.is_started = false;
        // A signal may reach hb-master before it has begun to handle signals.
        const bool was_asked = (host.is_stopping && (*code == 0 || *code == 128 + SIGTERM)) ||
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
        if (*code != 0 && *code != kKilled)
            deaths.push_back({clock_.now(), fmt::format("the clean-up of node{}", n), *code});
    }
    if (!host.is_wanted || !is_configured(n)) return;
    if (!host.needs_cleaning) return start(n);
    host.cleaning =
        node(n).spawn({"flock", "--close", "/run/ha-suite/suite.lock", "/media/libexec/hb-resource",
                       "--release-all", "--log", "stderr"},
                      "clean-up");
}

// --- the guest -----------------------------------------------------------------------------------

bool Stage::is_configured(unsigned n) {
    const std::shared_ptr<lab::Process>& joining = hosts_.at(n).joining;
    return node(n).has_file(kHaCfPath) && (!joining || joining->has_ended());
}

unsigned Stage::members() {
    // One of the two may have been restored from a backup of a time without the guest.
    const auto lists_guest = [this](unsigned n) {
        return node(n).read_file(kHaCfPath).contains(node(kGuest).name());
    };
    const bool has_guest = lab_.size() >= kGuest && (lists_guest(1) || lists_guest(2));
    return has_guest ? lab_.size() : kGuest - 1;
}

void Stage::accept_invitation() {
    for (const lab::LogLine& line : lab_.log().lines(log_read_)) {
        ++log_read_;
        if (line.text.starts_with("  hactl join ")) invitation_ = line.text.substr(2);
    }
    Host& host = hosts_.at(kGuest);
    if (invitation_.empty() || !node(kGuest).is_on() || master(kGuest) ||
        (host.joining && !host.joining->has_ended()) || clock_.now() < next_join_)
        return;
    next_join_ = clock_.now() + kDeadtime;
    host.joining = node(kGuest).spawn({"sh", "-c", "/media/bin/" + invitation_}, "hactl");
}

void Stage::dismiss_guest() {
    power_off(kGuest);
    restore(kGuest, kVolume, "nothing");
    boot(kGuest);
    node(kGuest).run({"rm", "-rf", kHaCfPath, "/var/lib/ha-suite"}, kPatience);
    invitation_.clear();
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
    node(n).power_off();
    const std::string loss = line_of_loss(clock_.uptime_at_beginning() + clock_.now());
    for (const Group& group : kGroups) {
        const std::string path = diary_path(group.name);
        node(n).write_file(path, node(n).read_file(path) + loss);
    }
    Host& host = hosts_.at(n);
    host.is_started = host.needs_cleaning = false;
    host.cleaning.reset();
}

void Stage::boot(unsigned n) {
    if (node(n).is_on()) return;
    node(n).boot();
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

void Stage::kill(unsigned n, const std::string& daemon) {
    // What is left without its hb-master is stopping the groups, and nobody would start it again.
    Host& host = hosts_.at(n);
    if (!master(n) || host.needs_cleaning) return;
    host.needs_cleaning = daemon == "hb-master";
    node(n).kill(daemon);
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

// --- behind the suite's back ---------------------------------------------------------------------

void Stage::set_condition(unsigned n, const std::string& name, const std::string& value) {
    node(n).write_file(fmt::format("{}/{}", kServiceDirectory, name),
                       value.empty() ? "" : value + "\n");
}

void Stage::call_service(unsigned n, const std::string& group, const std::string& verb) {
    if (node(n).is_on()) node(n).run({kScriptPath, group, verb}, kPatience);
}

// It is no error if the address is already as it should be.
void Stage::set_address(unsigned n, const std::string& group, bool present) {
    if (!node(n).is_on()) return;
    const std::string ip = address(*std::ranges::find(kGroups, group, &Group::name));
    const std::string device = bgp_ ? "lo" : "eth0";
    node(n).run(present ? lab::Argv{"ip", "addr", "add", bgp_ ? ip : ip + "/24", "dev", device}
                        : lab::Argv{"ip", "addr", "flush", "to", ip, "dev", device},
                kPatience);
}

void Stage::edit_files(unsigned n) {
    ++edits_;
    last_edit_ = fmt::format("node{} spare{} = 10.77.0.{}/24/eth0\n", n, edits_, 110 + edits_ % 80);
    node(n).write_file("/etc/ha.d/haresources", cluster_.config().haresources() + last_edit_);
}

void Stage::edit_setting(unsigned n) {
    const std::string text = node(n).read_file("/etc/ha.d/ha.cf");
    const std::string rest = text.starts_with("rtprio") ? text.substr(text.find('\n') + 1) : text;
    node(n).write_file("/etc/ha.d/ha.cf", fmt::format("rtprio {}\n{}", 2 + ++edits_ % 9, rest));
}

}  // namespace hb::chaos
