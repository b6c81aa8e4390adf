#include "tests/sim/sim_store.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "tests/sim/cluster.hpp"

namespace hb::sim {

using resource::DriverDone;
using resource::Verb;

SimStore::SimStore(Cluster& cluster, std::size_t group)
    : cluster_(cluster), group_(group), name_(cluster.config().data_name(group)) {}

std::vector<std::string> SimStore::hosts_of(NodeId node) const {
    std::vector<std::string> hosts{cluster_.node(node).name()};
    if (cluster_.config().data_first_link_is_dead)
        hosts.insert(hosts.begin(), hosts[0] + kDeadLink);
    if (cluster_.config().data_offers_one_link) hosts.resize(1);
    return hosts;
}

IpAddress SimStore::source_of(NodeId node) {
    return IpAddress::v4(static_cast<std::uint32_t>(rank(node) + 1));
}

bool SimStore::is_awake(NodeId node) const {
    Node& host = cluster_.node(node);
    return host.powered() && host.freeze_state() == Freeze::kNone && !host.kernel().volume_hangs();
}

bool SimStore::has_cable(NodeId from, NodeId to) const {
    const SimNetwork& network = cluster_.network();
    return !is_cut_ && (cluster_.config().data_has_own_link ||
                        (network.reaches(from, to) && network.reaches(to, from)));
}

void SimStore::wake_watches(NodeId node) {
    for (const Call& call : calls_)
        if (call.node == node && call.asked.action.verb == Verb::kWatch)
            plan(call.number, cluster_.config().agents.status.draw(cluster_.world().prng()));
}

void SimStore::call(NodeId node, const resource::DriverCall& asked, Done done, Advanced advanced) {
    const std::uint64_t number = next_call_++;
    World& world = cluster_.world();
    calls_.push_back(
        {number, node, asked, std::move(done), std::move(advanced), world.now(), world.now()});
    const AgentTimes& times = cluster_.config().agents;
    const bool is_status = asked.action.verb == Verb::kStatus;
    if (!is_status && asked.action.verb != Verb::kWatch)
        world.say(cluster_.node(node).name() + " driver", "{} {} {}", to_string(asked.action.verb),
                  name_, fmt::join(arguments_of(asked.action), " "));
    plan(number, (is_status ? times.status : times.start).draw(world.prng()));
    if (asked.timeout == Duration::zero() || is_status) return;
    world.after(asked.timeout, [this, number] { time_out(number); });
}

void SimStore::time_out(std::uint64_t number) {
    const auto call = std::ranges::find(calls_, number, &Call::number);
    if (call == calls_.end()) return;
    const bool is_fixed = cluster_.config().drop_resource.data.d28_advances;
    const Duration left =
        (is_fixed ? call->began : call->advanced_at) + call->asked.timeout - cluster_.world().now();
    if (left <= Duration::zero()) return finish(call, DriverDone::End::kTimedOut);
    cluster_.world().after(left, [this, number] { time_out(number); });
}

// The real driver reports twice a second, from its first second on.
void SimStore::advance(Call& call, const char* phase) {
    const WorldTime now = cluster_.world().now();
    if (now < call.advanced_at + std::min<Duration>(500ms, cluster_.config().agents.timeout / 4))
        return;
    call.advanced_at = now;
    call.advanced({call.asked.id, {phase, static_cast<std::uint64_t>(to_ms(now - call.began))}});
}

void SimStore::plan(std::uint64_t number, Duration delay) {
    cluster_.world().after(delay, [this, number] { work(number); });
}

void SimStore::work(std::uint64_t number) {
    const auto call = std::ranges::find(calls_, number, &Call::number);
    if (call == calls_.end()) return;
    const std::optional<DriverDone::End> end = is_awake(call->node) ? act(*call) : std::nullopt;
    if (!end && call->asked.action.verb == Verb::kWatch) return;  // until wake_watches()
    if (!end) return plan(number, cluster_.config().deadtime / 10);
    if (call->asked.action.verb != Verb::kStatus) changed();
    finish(call, *end);
}

void SimStore::finish(std::list<Call>::iterator call, DriverDone::End end) {
    const bool is_status = call->asked.action.verb == Verb::kStatus;
    const DriverDone done{
        .id = call->asked.id,
        .end = end,
        .text = is_status                     ? status(call->node)
                : end == DriverDone::End::kOk ? ""
                                              : "it went wrong",
        .ends = {.hosts = hosts_of(call->node), .sources = {source_of(call->node)}}};
    const Done tell = std::move(call->done);
    calls_.erase(call);
    tell(done);
}

// A promotion that is killed may have been signalled to the database already.
void SimStore::end_call(NodeId node, std::uint64_t id) {
    const auto call = std::ranges::find_if(
        calls_, [&](const Call& c) { return c.node == node && c.asked.id == id; });
    if (call == calls_.end()) return;
    const Verb verb = call->asked.action.verb;
    if (call->advanced_at != call->began) killed_work_++;
    if ((verb == Verb::kPromote || verb == Verb::kWait) && cluster_.world().prng().chance(500) &&
        act(*call))
        changed();
    finish(call, DriverDone::End::kFailed);
}

void SimStore::kill_calls(NodeId node) {
    std::erase_if(calls_, [node](const Call& call) { return call.node == node; });
}

}  // namespace hb::sim
