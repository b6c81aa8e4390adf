#include "tools/rehearsal/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/status/incident.hpp"

namespace hb::rehearsal {
namespace {

constexpr const char* kNoOutage = "no outage";

class Planner {
  public:
    Planner(const ClusterStatus& status, const config::Settings& settings)
        : status_(status), settings_(settings) {
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            if (node_id(r) != status.self) peers_.push_back(node_id(r));
    }

    void add_questions() {
        if (status_.witness)
            add({StepKind::kWitness, "query the witness " + status_.witness->host,
                 "it is ready to vote"});
        for (const NodeId peer : peers_)
            if (settings_.fencing.covers(status_.self, peer))
                add({StepKind::kFence, "query the fence device of " + name(peer), "it answers",
                     peer});
        if (!settings_.notify.empty())
            add({StepKind::kMessage, "send a test message", "it is delivered"});
    }

    void add_links() {
        if (peers_.empty()) return;
        const std::vector<LinkStatus>& links = status_.nodes.at(rank(peers_.front())).links;
        if (links.size() < 2) {
            plan_.remarks.emplace_back(
                "The link failure test is skipped, because there is only one heartbeat link.");
            return;
        }
        for (std::uint32_t link = 0; link < links.size(); ++link)
            add({.kind = StepKind::kLink,
                 .title = "stop heartbeats on the link " + links[link].name,
                 .promise = kNoOutage,
                 .link = link});
    }

    void add_daemons(const std::vector<std::string>& daemons) {
        for (const std::string& daemon : daemons)
            add({StepKind::kDaemon, fmt::format("kill {} on {}", daemon, name(status_.self)),
                 kNoOutage, status_.self, daemon});
    }

    // A group comes here first, because only here can hactl see on which ports it listens.
    void add_moves() {
        const std::size_t before = plan_.steps.size();
        for (const GroupSummary& group : status_.groups) {
            std::vector<NodeId> way = peers_;
            way.insert(way.begin(), status_.self);
            std::erase_if(way, [&](NodeId node) {
                return node == group.owner || group.on(node).has(ConditionKind::kNoData);
            });
            if (way.empty() || !group.owner) continue;
            way.push_back(*group.owner);
            for (const NodeId node : way)
                add({StepKind::kMove, fmt::format("move {} to {}", group.shown(), name(node)),
                     "the service answers on " + std::string(name(node)), node, group.name});
        }
        plan_.remarks.push_back(fmt::format(
            "Expect {}. In each outage, one group is stopped and then started on another node, and "
            "its clients are disconnected. If the start fails, the group stays "
            "down until another node has started it.",
            counted(plan_.steps.size() - before, "outage")));
        plan_.remarks.push_back(
            fmt::format("This rehearsal cannot test the firewall of {}. To test it, also run a "
                        "rehearsal from another node.",
                        name(status_.self)));
    }

    void add_hands(bool has_hands) {
        if (peers_.empty()) return;
        const NodeId peer = peers_.front();
        if (!has_hands) {
            plan_.remarks.push_back(
                fmt::format("With --hands, the rehearsal also asks you to unplug {} from the "
                            "client network, and then to cut its power.",
                            name(peer)));
            return;
        }
        add({StepKind::kCable, "pull the client network cable of " + name(peer), "a failover",
             peer});
        add({StepKind::kPower, "cut the power of " + name(peer),
             fmt::format("a failover after {}", people_time(settings_.deadtime)), peer});
        plan_.remarks.push_back(fmt::format(
            "Before each manual step, all groups are moved to {}. The step then causes an outage "
            "of up to {} (the deadtime), plus the time that the groups need to start.",
            name(peer), people_time(settings_.deadtime)));
    }

    [[nodiscard]] Plan done() { return std::move(plan_); }

  private:
    void add(Step step) { plan_.steps.push_back(std::move(step)); }
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }

    const ClusterStatus& status_;
    const config::Settings& settings_;
    std::vector<NodeId> peers_;
    Plan plan_;
};

}  // namespace

Plan make_plan(const ClusterStatus& status, const config::Settings& settings,
               const std::vector<std::string>& daemons, bool has_hands) {
    Planner planner(status, settings);
    planner.add_questions();
    planner.add_links();
    planner.add_daemons(daemons);
    planner.add_moves();
    planner.add_hands(has_hands);
    return planner.done();
}

}  // namespace hb::rehearsal
