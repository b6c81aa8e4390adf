#include "tools/rehearsal/player.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <iterator>
#include <thread>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/services.hpp"
#include "common/config/shown_names.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/incident.hpp"
#include "common/status/verdict.hpp"
#include "tools/control/wish.hpp"
#include "tools/hactl/diagnose/notify.hpp"
#include "tools/hactl/host/front_page.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::rehearsal {
namespace {

constexpr Duration kBetweenLooks = 5ms;
constexpr Duration kHostAnswersWithin = 100ms;
constexpr Duration kListensWithin = 10s;  // a unit may count as started before it listens
constexpr Duration kPortsRest = 500ms;
constexpr Duration kVisitsShowWithin = 30s;
constexpr Duration kForHands = 15min;
constexpr const char* kSeeLog = "run 'journalctl -u ha-suite' to find the cause";
constexpr std::size_t kMostProbed = 4;

Finding finding_of(const control::Trouble& trouble) {
    return {trouble.text, kSeeLog};
}

bool have_all_checks_answered(const ClusterStatus& status) {
    return std::ranges::all_of(status.nodes, [](const NodeSummary& node) {
        return std::ranges::all_of(node.checks,
                                   [](const CheckState& c) { return c.idle || c.answered; });
    });
}

// This host cannot see the ports of a service that runs only elsewhere, so the usual ones are
// tried.
Ports ports_to_compare(const config::Service& service, const IpAddress& address, bool is_owner) {
    const Ports usual(hactl::kWebPorts.begin(), hactl::kWebPorts.end());
    if (service.moves()) return is_owner ? Ports() : usual;
    const Ports open = listening_ports(address);
    Ports all = service.ports;
    std::ranges::set_intersection(hactl::ports_here(service), open, std::inserter(all, all.end()));
    return all.empty() ? usual : all;
}

// Beside its sites, a proxy often has a port for statistics, which the firewall closes on purpose.
bool may_be_private(const config::Service& service, std::uint16_t port) {
    return !service.ports.empty() && !service.ports.contains(port) && port != 80 &&
           port != hactl::kHttpsPort;
}

}  // namespace

Player::Player(const hactl::Options& options, const config::Settings& settings,
               ClusterStatus status, int master)
    : options_(options),
      settings_(settings),
      patience_(std::chrono::seconds(options.timeout)),
      master_(master),
      status_(std::move(status)) {
    const config::ShownNames names(settings);
    for (const GroupSummary& group : status_.groups) {
        Service& service = services_[group.name];
        const auto line =
            std::ranges::find(settings.groups, names.real(group.name), &config::Group::name);
        if (line == settings.groups.end()) continue;
        for (const config::Resource& resource : line->resources)
            if (const auto spec = config::address_of(resource); spec && !service.address)
                service.address = spec->address;
        if (!service.address) continue;
        service.is_probed = host_answers(*service.address, kHostAnswersWithin);
        if (!group.owner) continue;
        const bool is_owner = group.owner == status_.self;
        for (const config::Service& one : config::services_of(settings, *line))
            for (const std::uint16_t port : ports_to_compare(one, *service.address, is_owner))
                if (const auto answer = ask_port(*service.address, port))
                    service.answers[port] = {*answer, *group.owner,
                                             is_owner && may_be_private(one, port)};
    }
}

StepResult Player::play(const Step& step) {
    StepResult result;
    const ClusterStatus before = status_;
    moving_ = step.kind == StepKind::kMove ? step.subject : GroupName();
    restart_meters();
    switch (step.kind) {
        case StepKind::kWitness:
            return {.finding = ask_witness()};
        case StepKind::kFence:
            return {.finding = ask_fence_device(step.node)};
        case StepKind::kMessage:
            return {.finding = send_message()};
        case StepKind::kLink:
        case StepKind::kDaemon:
            result.finding =
                step.kind == StepKind::kLink ? silence_link(step.link) : kill_daemon(step.subject);
            if (!result.finding) result.finding = any_moved(before);
            break;
        case StepKind::kMove:
            result.finding = move(step.subject, step.node);
            if (!result.finding)
                result.finding = ask_service(step.subject, step.node, result.asked);
            break;
        case StepKind::kCable:
        case StepKind::kPower:
            result.finding = by_hand(step);
            break;
    }
    result.outage = Duration::zero();
    for (const auto& [group, service] : services_)
        result.outage = std::max(*result.outage, service.meter.longest());
    return result;
}

// ---- watching

void Player::restart_meters() {
    for (auto& [group, service] : services_)
        service.meter = OutageMeter(runtime::now());
}

bool Player::look() {
    std::optional<ClusterStatus> fresh = control::present_status(options_.run_dir);
    if (!fresh) return false;
    const ClusterStatus last = std::exchange(status_, std::move(*fresh));
    std::size_t probed = 0;
    const Verdict verdict = judge(status_);
    for (const GroupSummary& group : status_.groups) {
        if (!moving_.empty() && group.name != moving_) continue;
        Service& service = services_[group.name];
        const auto was = std::ranges::find(last.groups, group.name, &GroupSummary::name);
        if (!moving_.empty() && was != last.groups.end() && was->owner != group.owner)
            service.meter.note_move();
        // A daemon that has just been started knows nothing yet, and then the address alone tells.
        const bool may_be_served = verdict.of(group).is_served() ||
                                   (moving_.empty() && group.state != GroupState::kStarting &&
                                    group.state != GroupState::kStopping);
        const bool is_probed = service.address && service.is_probed && probed++ < kMostProbed;
        const bool answers =
            may_be_served && (!is_probed || host_answers(*service.address, kHostAnswersWithin));
        service.meter.note(answers, runtime::now());
    }
    return true;
}

bool Player::watch(Duration patience, const std::function<bool()>& holds) {
    return hactl::poll_until(patience, [&] { return look() && holds(); }, kBetweenLooks);
}

Player::Found Player::settle(Duration patience) {
    // Clients are waiting, and a wrong export filter does not repair itself.
    const auto is_unannounced = [this] {
        return std::ranges::contains(judge(status_).problems, "route-not-announced", &Problem::id);
    };
    const auto is_well = [this] {
        return all_findings(status_).empty() && have_all_checks_answered(status_);
    };
    if (watch(patience, [&] { return is_well() || is_unannounced(); }) && is_well())
        return std::nullopt;
    const Problems problems = all_findings(status_);
    if (problems.empty())
        return Finding{"a health check has not returned a result yet",
                       "run 'hactl health' to see the state of each check"};
    return Finding{problems.front().text, problems.front().remedy};
}

Player::Found Player::any_moved(const ClusterStatus& before) const {
    for (const GroupSummary& group : status_.groups) {
        const auto was = std::ranges::find(before.groups, group.name, &GroupSummary::name);
        if (was != before.groups.end() && was->owner != group.owner)
            return Finding{
                fmt::format("{} moved to another node unexpectedly during this step",
                            group.shown()),
                fmt::format("run 'hactl why {}' to find the cause", shell_word(group.shown()))};
    }
    return std::nullopt;
}

control::Outcome<ipc::AdminAnswer> Player::ask(const ipc::AdminRequest& request) const {
    auto client = control::Client::connect(options_.run_dir);
    return client ? client->request(request, patience_) : std::unexpected(client.error());
}

// ---- steps without an outage

// The witness answers each heartbeat, so one that is still heard after a deadtime answers now.
Player::Found Player::ask_witness() {
    const auto is_lost = [this] {
        return !status_.witness || !status_.witness->heard || !status_.witness->counts();
    };
    if (!watch(settings_.deadtime + settings_.keepalive, is_lost)) return std::nullopt;
    return Finding{
        fmt::format(
            "either the witness does not answer {}, or the witness cannot vote at the moment",
            name(status_.self)),
        "check that hb-witness is running and that the witness host's firewall allows incoming "
        "UDP. For details, run 'hactl net'"};
}

Player::Found Player::ask_fence_device(NodeId node) {
    const auto answer = ask({.kind = ipc::RequestKind::kFenceTest, .target = node});
    if (!answer) return finding_of(answer.error());
    if (answer->ok) return std::nullopt;
    return Finding{answer->text,
                   fmt::format("correct the fence device's address, user and password in ha.cf. "
                               "Then run 'hactl apply' and 'hactl fence test {}'",
                               name(node))};
}

Player::Found Player::send_message() const {
    std::vector<hactl::TestMessage> messages;
    if (const auto stop = hactl::stop_of([&] { messages = hactl::send_test_messages(options_); }))
        return Finding{stop->what(), kSeeLog};
    for (const hactl::TestMessage& message : messages)
        if (!message.has_arrived)
            return Finding{fmt::format("the test message for {} was not delivered", message.line),
                           "run 'hactl notify test' to see the error. Then fix the 'notify' line "
                           "in ha.cf, or the service that receives the message"};
    return std::nullopt;
}

Player::Found Player::silence_link(std::uint32_t link) {
    const Duration lasts = 2 * settings_.deadtime + 2s;
    const auto silence = [&](Duration how_long) {
        auto client = control::Client::connect(options_.run_dir);
        return client ? client->silence({link, how_long}) : std::unexpected(client.error());
    };
    if (const auto answer = silence(lasts); !answer) return finding_of(answer.error());
    const bool was_missed = watch(lasts, [&] {
        return std::ranges::all_of(status_.nodes, [&](const NodeSummary& node) {
            return link >= node.links.size() || !node.links[link].state.up;
        });
    });
    std::ignore = silence(Duration::zero());
    if (!was_missed)
        return Finding{
            "the test of this link was ended early, because the other links were losing heartbeats",
            "run 'hactl net' to see the heartbeats on each link"};
    return settle(patience_);
}

Player::Found Player::kill_daemon(const std::string& daemon) {
    const int old = daemons_of(master_)[daemon];
    if (old <= 0 || ::kill(old, SIGKILL) != 0) return Finding{daemon + " is not running", kSeeLog};
    const bool is_replaced = watch(patience_, [&] {
        const int fresh = daemons_of(master_)[daemon];
        return fresh > 0 && fresh != old;
    });
    if (!is_replaced)
        return Finding{daemon + " was not restarted after the rehearsal killed it", kSeeLog};
    // The peers would miss this node only after a deadtime.
    watch(settings_.deadtime + settings_.keepalive, [] { return false; });
    return settle(patience_);
}

// ---- moves

std::optional<unsigned> Player::ask_port(const IpAddress& address, std::uint16_t port) const {
    if (!takes_connection(address, port)) return std::nullopt;
    return hactl::front_page_status(options_.libexec_dir, address, port);
}

// The ports of a service that moves are those that this host has only while the group runs here.
void Player::note_ports(const GroupSummary& group) {
    Service& service = services_[group.name];
    if (!service.address) return;
    const Ports now = listening_ports(*service.address);
    if (group.owner != status_.self) {
        service.ports_without = now;
    } else if (service.ports_with.empty()) {
        for (const std::uint16_t port : now)
            service.ports_with[port] =
                hactl::front_page_status(options_.libexec_dir, *service.address, port);
    }
    if (!service.ports_without) return;
    for (const auto& [port, http_status] : service.ports_with)
        if (!service.ports_without->contains(port))
            service.answers.try_emplace(port, Answer{http_status, status_.self});
}

Player::Found Player::move(const GroupName& group, NodeId node) {
    const auto found = std::ranges::find(status_.groups, group, &GroupSummary::name);
    if (found == status_.groups.end())
        return Finding{fmt::format("the group {} is no longer in haresources", group),
                       "run the rehearsal again"};
    note_ports(*found);
    restart_meters();
    const std::string shown = found->shown();
    const ipc::AdminRequest request{.kind = ipc::RequestKind::kMove,
                                    .scope = ipc::Scope::kGroup,
                                    .group = group,
                                    .target = node};
    const control::Wish wish(request, status_);
    const auto answer = ask(request);
    if (!answer) return finding_of(answer.error());
    const std::string repair = fmt::format(
        "on {1}, run 'hactl check' and 'journalctl -u ha-suite' to find out why {0} did not move. "
        "Fix the cause, then run 'hactl cleanup' on {1}",
        shown, name(node));
    if (!answer->ok) return Finding{answer->text, repair};
    watch(patience_,
          [&] { return wish.missing(status_).empty() || !wish.failed(status_).empty(); });
    if (const auto missing = wish.missing(status_); !missing.empty())
        return Finding{wish.failed(status_).empty() ? missing.front() : wish.failed(status_),
                       repair};
    const ClusterStatus arrived = status_;
    watch(kPortsRest, [] { return false; });
    // Until its drain has ended, this host would answer its own requests. A standby takes the
    // longer time of a move from that drain, and does nothing else to a group that has left.
    if (node != status_.self && settings_.drain_move != Duration{})
        std::ignore =
            ask({.kind = ipc::RequestKind::kStandby, .scope = ipc::Scope::kGroup, .group = group});
    watch(settings_.drain + kListensWithin, [&] {
        return std::ranges::none_of(status_.groups, [&](const GroupSummary& one) {
            return one.name == group && one.on(status_.self).has(ConditionKind::kDraining);
        });
    });
    if (Found problem = settle(patience_)) return problem;
    return any_moved(arrived);
}

// A firewall may admit only the clients, as it does behind a CDN. The owner then sees them come.
bool Player::is_open_to_clients(const GroupName& group, std::uint16_t port) {
    const auto find = [&] { return std::ranges::find(status_.groups, group, &GroupSummary::name); };
    const auto is_decided = [&] {
        if (find() == status_.groups.end() || find()->owner == status_.self) return true;
        for (const std::uint32_t visited : find()->visited_ports)
            services_[group].visited.insert(static_cast<std::uint16_t>(visited));
        return services_[group].visited.contains(port);
    };
    // The suite looks at the ports five times within this time.
    watch(settings_.learn_ports ? std::min(settings_.sick_timeout, kVisitsShowWithin) : 0s,
          is_decided);
    return services_[group].visited.contains(port);
}

Player::Found Player::ask_service(const GroupName& group, NodeId node, std::string& asked) {
    Service& service = services_[group];
    const auto found = std::ranges::find(status_.groups, group, &GroupSummary::name);
    if (found == status_.groups.end() || !service.address) {
        asked = "only the group's status was checked";
        return std::nullopt;
    }
    const std::string shown = found->shown();
    note_ports(*found);
    service.visited.clear();
    const IpAddress address = *service.address;
    const std::string repair =
        "compare the service's configuration and the firewall rules between the nodes";
    if (service.is_probed && !host_answers(address, kListensWithin))
        return Finding{fmt::format("the address {} does not answer after its move to {}",
                                   address.to_string(), name(node)),
                       "run 'hactl net' to examine the network"};
    std::vector<std::string> ports;
    for (const auto& [port, first] : service.answers) {
        if (first.may_be_private && node != status_.self && !takes_connection(address, port)) {
            ports.push_back(fmt::format("not tcp/{}, which {} cannot reach on {}", port,
                                        name(status_.self), name(node)));
            continue;
        }
        std::optional<unsigned> answer;
        const auto is_alike = [&] {
            return answer && hactl::is_same_class(*answer, first.http_status);
        };
        for (const MonoTime until = runtime::now() + kListensWithin;
             !is_alike() && runtime::now() < until;) {
            answer = ask_port(address, port);
            if (!is_alike()) std::this_thread::sleep_for(kPortsRest);
        }
        if (!answer && is_open_to_clients(group, port)) {
            ports.push_back(fmt::format("tcp/{} is open only to other hosts", port));
            continue;
        }
        if (!answer)
            return Finding{
                fmt::format("{} answers on port {} when it runs on {}, but not when it runs on {}",
                            shown, port, name(first.node), name(node)),
                repair};
        if (!is_alike())
            return Finding{
                fmt::format("{} returns HTTP status {} when it runs on {}, but status {} when it "
                            "runs on {}",
                            shown, first.http_status, name(first.node), *answer, name(node)),
                fmt::format("{}. If the content is there, {}", hactl::kCopyTheContent, repair)};
        ports.push_back(fmt::format("tcp/{}", port));
    }
    asked = ports.empty() ? "only the group's status was checked"
                          : fmt::format("{}", fmt::join(ports, ", "));
    if (node == status_.self && !ports.empty())
        asked += fmt::format(", tested from {} itself", name(node));
    return std::nullopt;
}

// ---- steps by hand

Player::Found Player::by_hand(const Step& step) {
    for (const GroupSummary& group : std::vector(status_.groups))
        if (group.owner != step.node && !group.on(step.node).has(ConditionKind::kNoData))
            if (Found finding = move(group.name, step.node)) return finding;
    const std::string& peer = settings_.node_name(step.node);
    const bool is_cable = step.kind == StepKind::kCable;
    const auto tell = [](const std::string& text) {
        fmt::print("\n  {}\n\n", text);
        std::fflush(stdout);
    };
    const std::string undo = is_cable ? fmt::format("Plug the cable back into {}.", peer)
                                      : fmt::format("Switch {} on again.", peer);
    tell(is_cable ? fmt::format("Now pull the cable that connects {} to its clients.", peer)
                  : fmt::format("Now cut the power to {}, without shutting it down first.", peer));
    restart_meters();
    if (!watch(kForHands, [this] { return !all_findings(status_).empty(); }))
        return Finding{
            fmt::format("the cluster did not detect a failure within {}", people_time(kForHands)),
            is_cable ? "if you did pull the cable, add a ping node to ha.cf so that the cluster "
                       "can detect this failure. " +
                           undo
                     : undo};
    const bool has_failed_over = watch(patience_, [&] {
        const Verdict verdict = judge(status_);
        return std::ranges::all_of(status_.groups, [&](const GroupSummary& group) {
            const Service& service = services_[group.name];
            const bool stays = is_cable && !service.address;
            return verdict.of(group).is_served() && !service.meter.is_down() &&
                   (stays || group.owner != step.node);
        });
    });
    const Problems problems = all_findings(status_);
    tell(undo);
    if (!has_failed_over)
        return Finding{
            problems.empty() ? "there was no failover"
                             : "there was no failover: " + problems.front().text,
            problems.empty() ? "run 'hactl why' to find the cause" : problems.front().remedy};
    return settle(kForHands);
}

}  // namespace hb::rehearsal
