#include "tests/sim/resource_process.hpp"

#include <algorithm>
#include <utility>

#include "common/model/watchdog_times.hpp"
#include "daemons/hb-resource/resource_daemon.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

namespace {

std::string maintenance_text(const GroupReport& g) {
    std::string text;
    if (g.maintenance.counter > 0)
        text = fmt::format(", maintenance {} ({})", g.maintenance.on ? "on" : "off",
                           g.maintenance.counter);
    for (const auto& [node, k] : g.keepers)
        text += fmt::format(", {} {}.{} {}", static_cast<char>('a' + rank(node)), k.generation,
                            k.step, k.released ? "let go" : "keeps");
    return text;
}

std::string move_text(const GroupReport& g) {
    if (!g.move_to) return {};
    return fmt::format(", to {}{}", static_cast<char>('a' + rank(*g.move_to)),
                       g.move_back ? " and free" : "");
}

class RunDirectory final : public resource::StateFiles {
  public:
    RunDirectory(OnHost& kept, std::vector<std::string> nodes)
        : kept_(kept), nodes_(std::move(nodes)) {}
    [[nodiscard]] std::string path(StateFile file) const override { return state_row(file).name; }
    [[nodiscard]] Result<std::optional<std::string>> read(StateFile file) const override {
        return kept_.texts.contains(file) ? std::optional(kept_.texts.at(file)) : std::nullopt;
    }
    [[nodiscard]] Result<void> write(StateFile file, const std::string& text) override {
        kept_.texts[file] = text;
        if (text.empty()) kept_.texts.erase(file);
        if (file == StateFile::kMaintenance)
            kept_.memory = resource::read_memory(*this, nodes_).value();
        return {};
    }

  private:
    OnHost& kept_;
    std::vector<std::string> nodes_;
};

// What no file says.
resource::OwnershipSettings basis(const ClusterConfig& config) {
    resource::OwnershipSettings s{.start_retry = config.deadtime * 2,
                                  .dropped = config.drop_resource};
    // As watchdog_surely_fired() has it, with this device's time.
    if (config.watchdog && config.watchdog_evidence)
        s.watchdog =
            watchdog_report_limit(config.deadtime) + *config.watchdog + config.deadtime / 4;
    return s;
}

}  // namespace

ResourceProcess::ResourceProcess(Node& node, ipc::Setup given)
    : Process(node, Kind::kResource, std::move(given),
              [this, &node](Process& host, const ipc::Setup& setup) {
                  return std::make_unique<resource::ResourceDaemon>(
                      host, setup,
                      std::make_unique<RunDirectory>(node.on_host(), setup.settings.nodes),
                      [&](const std::vector<config::Group>& retired, resource::Sink sink) {
                          auto agents = std::make_unique<KernelAgents>(
                              node, host.clock(), setup.settings, retired, std::move(sink));
                          agents_ = agents.get();
                          return agents;
                      },
                      basis(node.cluster().config()));
              }) {}

// The kernel's answers take their time: a newborn was told of its peers before, or behind that.
void ResourceProcess::born() {
    Process::born();
    Cluster& cluster = node().cluster();
    node().post(Kind::kResource, node().life(Kind::kResource),
                cluster.config().channel.draw(cluster.world().prng()) * 2,
                [this](auto&&...) { agents_->look_at_places(); });
}

void ResourceProcess::neighbour_gone(Kind who) {
    if (who == Kind::kMembership) seen_.membership_there = false;
    Process::neighbour_gone(who);
}

void ResourceProcess::hear(Kind from, ipc::Message message) {
    if (const auto* of_membership = std::get_if<ipc::MembershipToResource>(&message))
        note(*of_membership);
    if (const auto* of_comm = std::get_if<ipc::CommToResource>(&message)) {
        if (const auto* a = std::get_if<ipc::Acknowledged>(of_comm)) {
            MonoTime& sent = seen_.straight_sent[a->peer];
            sent = std::max(sent, a->sent);
        }
        if (const auto* p = std::get_if<ipc::PingAnswered>(of_comm)) seen_.ping_answered = p->when;
        if (const auto* s = std::get_if<ipc::ProbeStatuses>(of_comm)) note(*s);
    }
    Process::hear(from, std::move(message));
}

void ResourceProcess::note(const ipc::ProbeStatuses& statuses) {
    for (const ipc::ProbeStatus& status : statuses.probes) {
        Seen::Probe& probe = seen_.probes[status.where.address];
        if (status.crossed || status.answered > probe.answered)
            probe.contested_at = node().cluster().world().now();
        probe.answered = std::max(probe.answered, status.answered);
    }
}

void ResourceProcess::note(const ipc::MembershipToResource& message) {
    if (const auto* ready = std::get_if<ipc::MembershipReady>(&message)) {
        // The memory of a predecessor.
        if (!table_ && !published_) table_ = ready->own_table;
        auto straight = std::move(seen_.straight_sent);
        seen_ = {};
        seen_.straight_sent = std::move(straight);
        seen_.membership_there = true;
    } else if (const auto* v = std::get_if<ipc::ViewChanged>(&message)) {
        const bool another = !seen_.view || seen_.view->id != v->view.id;
        seen_.view = v->view;
        if (another) node().cluster().tell([&](Checker& c) { c.entered(node().id(), v->view.id); });
    } else if (const auto* r = std::get_if<ipc::PeerReport>(&message)) {
        seen_.reports[r->peer] = r->report;
        node().cluster().tell([&](Checker& c) { c.told(node().id(), r->peer, r->report); });
    } else if (const auto* t = std::get_if<ipc::PeerTable>(&message)) {
        seen_.tables[t->peer] = t->table;
    } else if (const auto* s = std::get_if<ipc::PeerStatus>(&message)) {
        seen_.status[s->peer] = *s;
    } else if (const auto* l = std::get_if<ipc::Lease>(&message)) {
        MonoTime& sent = seen_.lease_sent[l->peer];
        sent = std::max(sent, l->sent);
    } else if (const auto* q = std::get_if<ipc::AdminRequest>(&message)) {
        const WorldTime now = node().cluster().world().now();
        seen_.asked_at = now;
        if (q->kind == ipc::RequestKind::kFenceConfirm && q->target)
            node().cluster().tell([&](Checker& c) { c.told_off(node().id(), *q->target); });
        if (q->kind == ipc::RequestKind::kCleanup)
            for (const GroupSpec& g : node().cluster().config().groups)
                node().cluster().tell([&](Checker& c) { c.forgiven(node().id(), g.name); });
        if (q->kind == ipc::RequestKind::kTakeover) seen_.takeover_asked = now;
        if (q->kind == ipc::RequestKind::kActive) seen_.active_asked = now;
        if (q->kind == ipc::RequestKind::kStandby) seen_.standby_asked = now;
        if (q->kind == ipc::RequestKind::kMove || q->kind == ipc::RequestKind::kMoveBack)
            seen_.move_asked = now;
    }
}

GroupState ResourceProcess::state(const GroupName& group) const {
    if (!published_) return GroupState::kUnknown;
    const auto it = published_->groups.find(group);
    return it == published_->groups.end() ? GroupState::kUnknown : it->second.state;
}

// ---- what it says

void ResourceProcess::says(const ipc::Message& message) {
    Cluster& cluster = node().cluster();
    if (const auto* to_comm = std::get_if<ipc::ResourceToComm>(&message)) {
        watch_ = std::get<ipc::Watch>(*to_comm);
        trace_watch(*watch_);
        // The report that belongs to these claims follows in the same step.
        cluster.world().after(Duration{}, [&host = node(), life = node().life(Kind::kResource)] {
            if (host.resource() == nullptr || host.life(Kind::kResource) != life) return;
            host.cluster().tell([&](Checker& c) { c.watches(host.id()); });
        });
        return;
    }
    const auto* to_membership = std::get_if<ipc::ResourceToMembership>(&message);
    if (to_membership == nullptr) return;
    if (const auto* publish = std::get_if<ipc::Publish>(to_membership)) publishes(*publish);
    // It carries what could not be published while hb-membership was dead.
    if (const auto* hello = std::get_if<ipc::ResourceHello>(to_membership))
        if (hello->report) {
            published_ = hello->report;
            cluster.tell([&](Checker& c) { c.reported(node().id(), *published_); });
        }
}

void ResourceProcess::publishes(const ipc::Publish& publish) {
    Cluster& cluster = node().cluster();
    if (publish.report) {
        trace_report(published_.value_or(Report{}), *publish.report);
        published_ = publish.report;
    }
    if (publish.table) {
        trace_table(*publish.table);
        table_ = publish.table;
    }
    if (publish.report) cluster.tell([&](Checker& c) { c.reported(node().id(), *published_); });
    if (publish.table) cluster.tell([&](Checker& c) { c.tabled(node().id(), *table_); });
}

void ResourceProcess::trace_watch(const ipc::Watch& watch) const {
    World& world = node().cluster().world();
    if (!world.tracing()) return;
    std::string text = "claims";
    for (const PlacedAddress& p : watch.claims)
        text += ' ' + p.address.to_string();
    text += ", asks for";
    for (const PlacedAddress& p : watch.probes)
        text += ' ' + p.address.to_string();
    world.say(node().who(Kind::kResource), "{}", text);
}

void ResourceProcess::trace_table(const Table& table) const {
    Cluster& cluster = node().cluster();
    if (!cluster.world().tracing()) return;
    for (const auto& [group, row] : table.rows)
        if (!table_ || table_->view != table.view || !table_->rows.contains(group) ||
            table_->rows.at(group) != row)
            cluster.world().say(node().who(Kind::kResource), "row {} of {}: -> {} (pred {}{}): {}",
                                row.version, group, cluster.config().node_name(row.owner), row.pred,
                                row.pinned ? ", pinned" : "", row.reason);
}

void ResourceProcess::trace_report(const Report& before, const Report& now) const {
    World& world = node().cluster().world();
    if (!world.tracing()) return;
    const std::string who = node().who(Kind::kResource);
    if (before.standby != now.standby) world.say(who, "says standby {}", now.standby);
    if (before.leaving != now.leaving) world.say(who, "says leaving {}", now.leaving);
    if (before.isolated != now.isolated) world.say(who, "says isolated {}", now.isolated);
    for (const auto& [name, g] : now.groups) {
        const auto old = before.groups.find(name);
        GroupReport was;
        if (old != before.groups.end()) was = old->second;
        if (was.state != g.state || was.bar != g.bar || was.move_away != g.move_away ||
            was.maintenance != g.maintenance || was.keepers != g.keepers ||
            was.conditions.has(ConditionKind::kStartFailed) !=
                g.conditions.has(ConditionKind::kStartFailed) ||
            was.wanted != g.wanted || was.move_to != g.move_to || before.view != now.view)
            world.say(who, "says {}: {} bar {}{}{}{}{}{}{} in view {}", name, to_string(g.state),
                      g.bar, maintenance_text(g), g.move_away ? ", move-away" : "",
                      g.conditions.has(ConditionKind::kStartFailed) ? ", start failed" : "",
                      g.wanted ? ", wanted" : "", move_text(g), g.pinned ? ", pinned" : "",
                      now.view ? to_string(*now.view) : "-");
        if (was.gate_reason != g.gate_reason && !g.gate_reason.empty())
            world.say(who, "gate of {} closed: {}", name, g.gate_reason);
    }
}

}  // namespace hb::sim
