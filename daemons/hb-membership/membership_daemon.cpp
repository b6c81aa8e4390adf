#include "daemons/hb-membership/membership_daemon.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/base/version.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/check_resources.hpp"
#include "common/config/compare.hpp"
#include "common/config/coverage.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/status/data_summary.hpp"
#include "common/status/failing_checks.hpp"
#include "common/status/protection.hpp"
#include "common/status/slow_stops.hpp"
#include "daemons/hb-membership/control/parameter.hpp"
#include "daemons/hb-membership/views/facts.hpp"
#include "proto/codec.hpp"

namespace hb::membership {
namespace {

using ipc::Program;

// How soon to ask whether hb-comm has read what waited for it.
constexpr Duration kAskAgain = 1ms;

// The results of hb-health stand for so long after its end: a reload replaces it, which is no news.
constexpr Duration kHealthReturns = 5s;

std::map<DataName, NodeSet> data_nodes(const config::Settings& settings) {
    std::map<DataName, NodeSet> nodes;
    for (const config::DataSpec& spec : config::data_specs(settings))
        nodes[spec.name] = spec.nodes;
    return nodes;
}

MembershipSettings core_settings(const ipc::Setup& setup, const TestOnlyRulesDropped& dropped) {
    return {.self = setup.self,
            .node_names = setup.settings.nodes,
            .incarnation = setup.incarnation,
            .keepalive = setup.settings.keepalive,
            .warntime = setup.settings.warntime,
            .deadtime = setup.settings.deadtime,
            .initdead = setup.settings.initdead,
            .respawned = setup.respawned(),
            .config = setup.digests,
            .witness = setup.settings.witness.has_value(),
            .watchdog_evidence = setup.settings.watchdog_evidence,
            .witness_word = setup.witness_word,
            .files = setup.files,
            .data = setup.data,
            .data_nodes = data_nodes(setup.settings),
            .release = {.version = kVersion, .restart_due = false},
            .dropped = dropped};
}

// A group may have thousands of addresses, and every status carries this text.
std::string shown_addresses(const config::Group& group) {
    constexpr std::size_t kMostShown = 3;
    std::string text;
    std::size_t count = 0;
    for (const config::Resource& resource : group.resources) {
        const auto spec = config::address_of(resource);
        if (!spec) continue;
        if (++count <= kMostShown) text += (text.empty() ? "" : ", ") + spec->address.to_string();
    }
    return count > kMostShown ? fmt::format("{} and {} more", text, count - kMostShown) : text;
}

std::vector<ServiceSummary> service_summaries(const config::Settings& settings,
                                              const config::Group& group) {
    std::vector<ServiceSummary> summaries;
    for (const config::Service& service : config::services_of(settings, group))
        summaries.push_back({service.name, service.runs_on_all_hosts(),
                             config::coverage_of(settings, group, service).text});
    return summaries;
}

std::vector<ConfiguredGroup> configured_groups(const config::Settings& settings) {
    std::vector<ConfiguredGroup> groups;
    auto shared = config::shared_resources(settings);
    for (const config::Group& g : settings.groups)
        groups.push_back({g.name, g.preferred, g.label, std::move(shared[g.name]),
                          shown_addresses(g), config::routed_addresses(g),
                          service_summaries(settings, g),
                          std::ranges::all_of(g.resources, config::is_address)});
    return groups;
}

std::optional<std::pair<std::string, std::uint16_t>> way_to_witness(
    const config::Settings& settings) {
    if (!settings.witness) return std::nullopt;
    return std::pair(settings.witness->host, settings.witness->port);
}

}  // namespace

MembershipDaemon::MembershipDaemon(skeleton::Host& host, const ipc::Setup& setup,
                                   std::unique_ptr<Clients> clients, const Identity& us,
                                   const TestOnlyRulesDropped& dropped)
    : Shell(host, core_settings(setup, dropped), host.now()),
      setup_(setup),
      groups_(configured_groups(setup.settings)),
      names_(setup.settings),
      edge_(setup.settings.nodes),
      history_(setup.self, setup.settings,
               setup.stored.load(StateFile::kOutages, proto::decode<OutageRecord>,
                                 [&host](const Event& lost) { host.log(lost); }),
               setup.respawned(), instant(host.now())),
      pings_here_(setup.settings.pings),
      ipfail_news_(setup.self),
      release_(host.clock(), [this]() noexcept { release(); }),
      next_look_(host.clock(), [this]() noexcept { control_.changed(); }),
      control_(
          host, std::move(clients), us, names_, [this](MonoTime now) { return describe(now); },
          [this](MonoTime now) { return look(now); },
          [this](const std::string& name) { return parameter(setup_.settings, name); },
          [this](const GroupName& group) { return history_.why(group, core_.status()); },
          [this](const ipc::AdminRequest& request) { to_resource(request); },
          [this](const FilesRequest& request) { handle(request); }),
      change_(
          host, setup, [this] { return compose(host_.now()); },
          [this](const ipc::AdminRequest& request) {
              if (control_.is_resource_here()) to_resource(request);
          }) {
    save_outages();
}

void MembershipDaemon::save_outages() {
    if (history_.take_change())
        host_.tell_master(ipc::Store{StateFile::kOutages, proto::encode(history_.record())});
}

Instant MembershipDaemon::instant(MonoTime now) const {
    const runtime::WallTime wall = host_.clock().wall_time();
    return {now, wall.seconds * 1'000'000'000 + wall.nanoseconds};
}

ClusterStatus MembershipDaemon::compose(MonoTime now) const {
    const StatusView view = core_.status();
    ClusterStatus status = compose_status(view, groups_, now);
    if (setup_.settings.has_quorum()) status.quorum = quorum_in(view);
    if (setup_.settings.witness && view.witness)
        status.witness = WitnessSummary{.host = setup_.settings.witness->host,
                                        .heard = view.witness->is_heard,
                                        .word = view.witness->word,
                                        .vote = view.witness->vote,
                                        .doubt = view.witness->doubt,
                                        .round_trip = view.witness->round_trip,
                                        .longest_round_trip = longest_witness_round_trip(
                                            setup_.settings.deadtime, setup_.settings.keepalive),
                                        .silence = witness_silence_,
                                        .behind = view.witness->is_behind,
                                        .cannot_write = view.witness->cannot_write,
                                        .hears_both = view.witness->hears_both,
                                        .bars_peer = view.witness->bars_peer,
                                        .peer_ignores_vote = view.witness->peer_ignores_vote,
                                        .release = view.witness->release};
    status.data = summarize_data(view, setup_.settings);
    status.pings = pings_here_.summaries(now);
    status.readiness = readiness_;
    note_protection(status, view, setup_.settings);
    note_slow_stops(status, view, setup_.settings);
    note_failing_checks(status, setup_.settings);
    names_.hide_in(status);
    return status;
}

ClusterStatus MembershipDaemon::describe(MonoTime now) const {
    ClusterStatus status = compose(now);
    history_.describe(status, instant(now));
    return status;
}

ClusterStatus MembershipDaemon::look(MonoTime now) {
    ClusterStatus status = compose(now);
    history_.look(status, instant(now));
    save_outages();
    next_look_.arm(history_.next_deadline());
    return status;
}

// ---- neighbours

void MembershipDaemon::on_neighbour(Program neighbour) noexcept {
    if (gone_.erase(neighbour) > 0) control_.tell(facts::program_back(neighbour));
    if (neighbour == Program::kComm) pings_renumbered_ = false;
    if (neighbour == Program::kComm)
        host_.send(neighbour, ipc::MembershipToComm(ipc::MembershipHello{setup_.incarnation}));
    if (neighbour == Program::kIpfail) greet_ipfail();
}

void MembershipDaemon::tell_ipfail(const ipc::MembershipToIpfail& message) {
    if (ipfail_news_.see(message)) host_.send(Program::kIpfail, message);
}

void MembershipDaemon::greet_ipfail() {
    tell_ipfail_of_peers();
    for (const ipc::MembershipToIpfail& message : ipfail_news_.greet())
        host_.send(Program::kIpfail, message);
}

void MembershipDaemon::tell_ipfail_of_peers() {
    if (!host_.has(Program::kIpfail)) return;
    const std::vector<NodeStatus> statuses = core_.node_statuses();
    for (std::size_t n = 0; n < statuses.size(); ++n)
        if (node_id(n) != setup_.self) tell_ipfail(ipc::PeerSeen{node_id(n), statuses[n]});
}

void MembershipDaemon::on_neighbour_gone(Program neighbour) noexcept {
    gone_.insert(neighbour);
    if (neighbour == Program::kComm) handle(CommGone{});
    if (neighbour == Program::kIpfail) {
        ipfail_news_.gone();
        handle(IpfailGone{});
    }
    if (neighbour == Program::kHealth && setup_.settings.health.empty()) handle(ChecksTopic{});
    if (neighbour == Program::kHealth) health_gone_.arm(host_.now() + kHealthReturns);
    if (neighbour == Program::kComm && comm_behind_) release();
    if (neighbour != Program::kResource) return;
    pending_.clear();
    history_.see_resource_gone(instant(host_.now()));
    control_.resource_gone();
    handle(ResourceGone{});
    if (leaving_) host_.exit(*leaving_);
}

void MembershipDaemon::on_message(Program, ipc::Message message) noexcept {
    if (auto* of_comm = std::get_if<ipc::CommToMembership>(&message))
        from_comm(std::move(*of_comm));
    else if (const auto* of_resource = std::get_if<ipc::ResourceToMembership>(&message))
        from_resource(*of_resource);
    else if (const auto* of_health = std::get_if<ipc::HealthToMembership>(&message))
        from_health(*of_health);
    else
        from_ipfail(std::get<ipc::IpfailPublish>(std::get<ipc::IpfailToMembership>(message)));
}

void MembershipDaemon::from_comm(ipc::CommToMembership message) {
    std::visit(
        Overloaded{
            [this](ipc::FrameSeen& seen) {
                std::vector<Event> unreadable;
                PeerFrame frame = edge_.decode(std::move(seen), host_.now(), unreadable);
                for (const Event& event : unreadable)
                    say(event);
                look_at_topics(frame);
                handle(std::move(frame));
            },
            [this](const ipc::PingStatus& ping) { ping_seen(ping); },
            [this](const ipc::LinkChanged& link) {
                handle(link);
                control_.changed();
                tell_ipfail_of_link(link);
            },
            [this](const ipc::LinkMeasured& measured) {
                handle(measured);
                control_.figures_changed();
            },
            [this](const ipc::WitnessSilent& silent) {
                if (std::exchange(witness_silence_, silent.why) != silent.why) control_.changed();
            },
            [this](const ipc::WitnessSeen& seen) {
                witness_silence_ = WitnessSilence::kUnknown;
                handle(seen);
            },
            [this](const ipc::BadFramesSeen& bad) { control_.tell(facts::frames_refused(bad)); },
            [this](const auto& other) { handle(other); }},
        message);
}

void MembershipDaemon::tell_ipfail_of_link(const ipc::LinkChanged& link) {
    if (!host_.has(Program::kIpfail) || link.state.flaps > ipc::kLinkFlaps) return;
    const auto names = core_.status().link_names;
    if (rank(link.peer) < setup_.settings.nodes.size() && index(link.link) < names.size())
        tell_ipfail(ipc::PeerLinkSeen{link.peer, names[index(link.link)], link.state.up});
}

void MembershipDaemon::ping_seen(const ipc::PingStatus& ping) {
    if (pings_renumbered_) return;
    if (ping.node >= setup_.settings.pings.size())
        return host_.fault(Program::kComm,
                           "the message refers to a ping node that is not in ha.cf");
    for (const Event& event : pings_here_.see(ping))
        say(event);
    const ipc::PingStatus& known = pings_here_.states()[ping.node];
    tell_ipfail(ipc::PingSeen{ping.node, known.state, known.late});
    control_.changed();
}

// What does not pass through the core: pings for hb-ipfail, news for those who listen.
void MembershipDaemon::look_at_topics(const PeerFrame& frame) {
    const NodeId peer = frame.seen.peer;
    if (rank(peer) >= setup_.settings.nodes.size()) return;
    // A failed check comes first, because it explains the stop that the same frame may report.
    for (const auto& [version, value] : frame.topics)
        if (const auto* checks = std::get_if<ChecksTopic>(&value)) look_at_checks(peer, *checks);
    for (const auto& [version, value] : frame.topics) {
        if (const auto* ping = std::get_if<PingReport>(&value)) {
            tell_ipfail(ipc::PeerPings{peer, *ping});
        } else if (const auto* report = std::get_if<Report>(&value)) {
            look_at_report(peer, *report);
        }
        // The core is silent about some topics, but History must see the problems in them begin.
        if (!std::holds_alternative<PingReport>(value)) control_.changed();
    }
}

void MembershipDaemon::look_at_checks(NodeId node, const ChecksTopic& checks) {
    history_.see_checks(node, checks, host_.now());
    for (const std::uint64_t question : checks.passed)
        host_.tell_master(ipc::CheckPassed{question});
}

void MembershipDaemon::look_at_report(NodeId node, const Report& report) {
    const History::Events events = history_.see(node, report, instant(host_.now()));
    for (const Event& event : events.logged)
        say(event);
    for (const Event& event : events.told)
        control_.tell(event);
}

void MembershipDaemon::from_resource(const ipc::ResourceToMembership& message) {
    if (const auto* answer = std::get_if<ipc::AdminAnswer>(&message))
        return control_.answered(*answer);
    if (const auto* wishes = std::get_if<ipc::DataWishes>(&message)) return handle(*wishes);
    if (const auto* hello = std::get_if<ipc::ResourceHello>(&message)) {
        handle(*hello);  // it has to know what runs here before it hears what an admin wants
        control_.resource_here();
    }
    if (const auto* publish = std::get_if<ipc::Publish>(&message)) {
        handle(*publish);
        if (publish->report) look_at_report(setup_.self, *publish->report);
    }
    control_.changed();
}

void MembershipDaemon::from_health(const ipc::HealthToMembership& message) {
    health_gone_.disarm();
    handle(std::get<ChecksTopic>(message));
    look_at_checks(setup_.self, std::get<ChecksTopic>(message));
    control_.changed();
}

void MembershipDaemon::from_ipfail(const ipc::IpfailPublish& publish) {
    ipfail_news_.published(publish.ping);
    handle(IpfailSays{publish.ping});
}

// ---- X1

void MembershipDaemon::to_resource(ipc::MembershipToResource message) {
    if (comm_behind_)
        pending_.push_back(std::move(message));
    else
        host_.send(Program::kResource, std::move(message));
}

void MembershipDaemon::release() {
    if (host_.queued_bytes(Program::kComm) > 0) {
        release_.arm(host_.now() + kAskAgain);
        return;
    }
    comm_behind_ = false;
    for (ipc::MembershipToResource& message : std::exchange(pending_, {}))
        host_.send(Program::kResource, std::move(message));
}

void MembershipDaemon::publish(const PublishValues& values) {
    const auto sent = host_.send(Program::kComm, ipc::MembershipToComm(Edge::encode(values)));
    if (sent != runtime::SendResult::kQueued) return;
    comm_behind_ = true;
    release_.arm(host_.now() + kAskAgain);
}

// ---- the core

void MembershipDaemon::before_deadline() {
    host_.drain(Program::kComm);  // first what hb-comm has heard, then judge
}

void MembershipDaemon::carry_out(MembershipAction& action) {
    std::visit(Overloaded{[this](PublishValues& values) { publish(values); },
                          [this](Event& event) { say(event); },
                          [this](ipc::AskWitness& ask) {
                              host_.send(Program::kComm, ipc::MembershipToComm(ask));
                          },
                          [this](ipc::RememberWitness& word) { host_.tell_master(word); },
                          [this](ipc::RememberData& data) { host_.tell_master(data); },
                          [this](ipc::FilesOrder& order) { host_.tell_master(order); },
                          [this](ipc::PeersFiles& peers) { host_.tell_master(peers); },
                          [this](FilesAnswer& answer) { control_.answered(answer); },
                          [this](auto& message) { to_resource(std::move(message)); }},
               action);
}

void MembershipDaemon::say(const Event& event) {
    if (!facts::logged_by_hb_comm(event)) host_.log(event);
    control_.tell(event);
}

void MembershipDaemon::carried_out(const std::vector<MembershipAction>& actions) {
    const auto is_lease = [](const auto& a) { return std::holds_alternative<ipc::Lease>(a); };
    const auto is_event = [](const auto& a) { return std::holds_alternative<Event>(a); };
    const auto is_of_hearing = [&](const auto& a) {
        return is_lease(a) || std::holds_alternative<ipc::PeerStatus>(a);
    };
    if (!std::ranges::all_of(actions, is_of_hearing))
        control_.changed();
    else if (!std::ranges::all_of(actions, is_lease))
        control_.figures_changed();
    if (std::ranges::none_of(actions, is_event)) return;  // the status never changes in silence
    tell_ipfail_of_peers();
    const std::vector<NodeStatus> statuses = core_.node_statuses();
    for (std::size_t n = 0; n < statuses.size(); ++n) {
        if (node_id(n) == setup_.self) continue;
        if (statuses[n] == NodeStatus::kDead) look_at_silence(node_id(n));
    }
}

void MembershipDaemon::look_at_silence(NodeId node) {
    if (history_.is_silent(node)) return;
    const MonoTime now = host_.now();
    history_.see_silence(node, core_.status().nodes.at(rank(node)).last_heard.value_or(now),
                         instant(now));
}

// ---- control socket, the end

void MembershipDaemon::on_control_socket(runtime::UniqueFd socket) noexcept {
    control_.listen(std::move(socket));
}

// Q7 would stop the groups of a node that is alone and gets another witness, or none.
std::string MembershipDaemon::prepare_settings(const ipc::Setup& fresh) noexcept {
    if (fresh.settings.nodes.size() != 2 ||
        way_to_witness(fresh.settings) == way_to_witness(setup_.settings))
        return {};
    const StatusView view = core_.status();
    const std::optional<Report>& own = view.nodes.at(rank(view.self)).report;
    const bool is_alone = view.accepted && view.accepted->members.size() == 1;
    const auto is_here = [](const auto& group) {
        return group.second.state != GroupState::kStopped;
    };
    if (!is_alone || !own || own->quorum_ignored ||
        core_.witness_word().step() == WitnessWord::Step::kWithout ||
        std::ranges::none_of(own->groups, is_here))
        return {};
    return "changing the witness while the peer is unreachable would stop the local groups. Try "
           "again when both nodes are connected";
}

void MembershipDaemon::adopt_settings(const ipc::Setup& before) noexcept {
    const config::Settings& s = setup_.settings;
    groups_ = configured_groups(s);
    names_ = config::ShownNames(s);
    history_.see_reload(s, host_.now());
    control_.changed();
    if (s.health.empty() && !before.settings.health.empty()) handle(ChecksTopic{});
    const auto as_hosts = [](const config::PingNode& p) {
        return std::tuple(p.name, p.members, p.is_group, p.v6);
    };
    if (!std::ranges::equal(s.pings, before.settings.pings, {}, as_hosts, as_hosts)) {
        pings_here_.configure(s.pings);
        ipfail_news_.forget_ping_nodes();
        pings_renumbered_ = true;
    }
    handle(NewTimings{.keepalive = s.keepalive,
                      .warntime = s.warntime,
                      .deadtime = s.deadtime,
                      .initdead = s.initdead,
                      .witness = s.witness.has_value(),
                      .watchdog_evidence = s.watchdog_evidence});
    handle(NewConfig{setup_.digests, data_nodes(s)});
}

void MembershipDaemon::on_master(const ipc::MasterToDaemon& message) noexcept {
    std::visit(Overloaded{[&](const ipc::LogLevel& m) { control_.log_level_is(m.debug); },
                          [&](const ipc::ReloadAnswer& m) { control_.reloaded(m); },
                          [&](const ipc::WitnessKept& m) { handle(WitnessWordKept{m.word}); },
                          [&](const ipc::HostTroubles& troubles) {
                              readiness_ = troubles.readiness;
                              handle(troubles);
                              change_.follow(troubles.notice, troubles.record.change_phase);
                              control_.changed();
                          },
                          [&](const auto&) { Shell::on_master(message); }},
               message);
}

void MembershipDaemon::on_stop(skeleton::Host&) noexcept {
    look(host_.now());  // so that the record has the last handover
    history_.stop(host_.now());
    save_outages();
    leave(0);
}

void MembershipDaemon::on_master_gone(skeleton::Host&) noexcept {
    leave(1);
}

void MembershipDaemon::leave(int code) {
    leaving_ = code;
    if (!host_.has(Program::kResource)) host_.exit(code);
}

}  // namespace hb::membership
