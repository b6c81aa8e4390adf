#include "tests/sim/limits.hpp"

#include <algorithm>
#include <array>

#include "daemons/hb-resource/ownership/route_serials.hpp"
#include "tests/sim/checkers/lost_checker.hpp"
#include "tests/sim/checkers/promise.hpp"
#include "tests/sim/checkers/rest_checker.hpp"
#include "tests/sim/checkers/route_checker.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {
namespace {

bool is_one_of(const Violation& violation, std::initializer_list<std::string_view> properties) {
    return std::ranges::count(properties, violation.property) > 0;
}

bool is_second_owner(const Violation& violation) {
    return is_one_of(violation,
                     {"I10 one owner", "I6 one owner, though a stop failed", "L11 one address"});
}

bool is_parted_data(const Violation& violation) {
    return is_one_of(violation, {"D no acknowledged write is lost", "D one primary acknowledges",
                                 "D members have every acknowledged write", "D no split brain"});
}

class LimitWatch final : public Limits {
  public:
    LimitWatch(Cluster& cluster, const LostChecker& losses)
        : cluster_(cluster), config_(cluster.config()), losses_(losses) {}

    [[nodiscard]] std::optional<std::size_t> explain(const Violation& violation) const override;

    void starts(NodeId node, const GroupName& group) override {
        if (cluster_.violation()) return;

        started_ = config_.group_index(group);
        if (losses_.is_unwarned(node)) started_while_lost_.insert(started_);
        for (const NodeId forcer : forcers_)
            if (record_on(node).id.era < record_on(forcer).id.era)
                started_while_overruled_.insert(started_);
        note_lies(node);
        Node& host = cluster_.node(node);
        for (std::size_t g = 0; g < config_.groups.size(); g++)
            if (g != started_ && host.kernel().has_copy(g)) started_beside_copy_.emplace(node, g);
        const std::optional<View>& view = host.resource()->seen().view;
        // A vote is spent once the node has entered the next round.
        const bool relies_on_vote =
            host.has_vote() && host.witness_word().step() == WitnessWord::Step::kWithout;
        if (view && 2 * view->members.size() <= config_.nodes && !relies_on_vote)
            started_without_arbiter_.insert(started_);
        if (has_second_vote(host)) started_by_second_vote_.insert(started_);
        const bool has_witness = config_.witness && host.timings().witness_line;
        if (!config_.has_mirrors || has_witness || config_.fencing) return;
        const auto& options = config_.groups[started_].data;
        if (options && !options->empty() && view && view->members.size() == 1)
            risked_.insert(started_);
    }
    void granted(NodeId node, const ipc::AdminRequest& request) override {
        if (request.kind != ipc::RequestKind::kDataForce) return;
        forced_.insert(config_.group_index(request.group));
        forcers_.insert(request.node.value_or(node));
    }
    void recorded(NodeId node, const DataEntries& entries) override {
        for (const DataEntry& entry : entries)
            knowers_[entry.name][entry.record.id.era].insert(node);
    }
    void reported(NodeId node, const Report& report) override {
        if (report.routing.serial != 0) route_serials_[node] = report.routing.serial;
    }
    void powered(NodeId node, bool is_on) override {
        const std::uint64_t saved = cluster_.node(node).disk().route_serial;
        if (is_on && route_serials_[node] > resource::first_route_serial(saved, 0))
            has_unsaved_serial_ = true;
    }
    void lost_state(NodeId node) override {
        without_state_.insert(node);
        if (!cluster_.node(node).disk().data.empty()) restored_.insert(node);
        if (!forcers_.contains(node)) return;
        for (const std::size_t group : forced_) {
            const auto& eras = knowers_[config_.data_name(group)];
            if (!eras.empty() && eras.rbegin()->second == NodeSet{node}) forgotten_.insert(group);
        }
    }

    // limits.md, "Two owners": it "may start the groups with its old data".
    [[nodiscard]] bool lost_host_boots_alone(const Violation& violation) const {
        if (violation.property == kNoTugOfWar) return !started_while_lost_.empty();
        if (is_second_owner(violation)) return started_while_lost_.contains(started_);
        return is_parted_data(violation) && concerns(violation, started_while_lost_);
    }

    // limits.md, "DRBD": "These promises do not apply after you accept a loss of data".
    [[nodiscard]] bool accepted_data_loss(const Violation& violation) const {
        return config_.has_mirrors && is_parted_data(violation) && concerns(violation, forced_);
    }

    // limits.md, "Replicated data": it does so "even if the other node has served clients since".
    [[nodiscard]] bool forced_copy_prevails(const Violation& violation) const {
        return is_parted_data(violation) && concerns(violation, started_while_overruled_);
    }

    // limits.md, "Replicated data": the other node "serves its older data".
    [[nodiscard]] bool force_forgotten(const Violation& violation) const {
        return is_parted_data(violation) && concerns(violation, forgotten_);
    }

    // limits.md, "DRBD": "If the state directories of both nodes are restored".
    [[nodiscard]] bool record_forgotten(const Violation& violation) const {
        return config_.has_mirrors && is_parted_data(violation) &&
               restored_.size() == config_.nodes;
    }

    // promises.md, "With a witness": a restored one may "vote for the other node too".
    [[nodiscard]] bool vote_forgotten(const Violation& violation) const {
        return config_.has_mirrors && is_parted_data(violation) &&
               concerns(violation, started_by_second_vote_);
    }

    // resources.md, "Copies on other nodes": it may have come with the start of another group.
    [[nodiscard]] bool copy_may_be_needed(const Violation& violation) const {
        return std::ranges::any_of(started_beside_copy_, [&](const auto& copy) {
            const Node& host = cluster_.node(copy.first);
            return host.holds_anything() &&
                   violation.detail ==
                       copy_left_over(config_.groups[copy.second].name, host.name());
        });
    }

    // resources.md, "Copies on other nodes": "only if the script or agent has reported "not
    // running"" before.
    [[nodiscard]] bool copy_never_stopped(const Violation& violation) const {
        for (std::size_t r = 0; r < config_.nodes; r++)
            for (std::size_t g = 0; g < config_.groups.size(); g++)
                if (Node& host = cluster_.node(r);
                    violation.detail == copy_left_over(config_.groups[g].name, host.name()))
                    return host.kernel().has_copy_never_seen_stopped(g);
        return false;
    }

    // promises.md, "DRBD": without a witness or fencing, "a split brain occurs".
    [[nodiscard]] bool risky_failover(const Violation& violation) const {
        return is_parted_data(violation) && concerns(violation, risked_);
    }

    // routed-addresses.md: "A node does not always know the previous owner's metric".
    [[nodiscard]] bool metric_unknown(const Violation& violation) const {
        return violation.property == kBestRoute && (!started_without_arbiter_.empty() ||
                                                    !without_state_.empty() || has_unsaved_serial_);
    }

    // limits.md, "Fencing": the holder's suite did not answer on the service network.
    [[nodiscard]] bool unrevealed_lie(const Violation& violation) const {
        if (is_second_owner(violation) || violation.property.starts_with("M4"))
            return started_after_lie_.contains(started_);
        // Copies that part write different records before a client can miss a write.
        return (is_parted_data(violation) ||
                violation.property == "D3 one record for each number" ||
                violation.property == kNoTugOfWar || violation.property == kBestRoute) &&
               cluster_.fence().has_deceived_any();
    }

  private:
    [[nodiscard]] bool has_second_vote(const Node& host) const {
        if (cluster_.witness() == nullptr || !host.has_vote()) return false;
        const witness::Ballot& first = cluster_.witness()->forgotten();
        return first.vote && first.vote != host.id() &&
               first.round.round() == host.witness_word().round();
    }

    void note_lies(NodeId starter) {
        for (std::size_t r = 0; r < cluster_.size(); r++) {
            if (!cluster_.fence().has_deceived(starter, node_id(r))) continue;
            const PromiseFacts f = promise_facts(cluster_, starter, node_id(r), started_);
            const bool shows_life = f.has_address && f.service_whole && f.holder_claim_speaks &&
                                    f.holder_can_let_go && !f.either_stood_still;
            if (!shows_life) started_after_lie_.insert(started_);
        }
    }

    [[nodiscard]] DataRecord record_on(NodeId node) const {
        const DataEntry* const entry =
            find_entry(cluster_.node(node).disk().data, config_.data_name(started_));
        return entry == nullptr ? DataRecord{} : entry->record;
    }

    [[nodiscard]] bool concerns(const Violation& violation,
                                const std::set<std::size_t>& groups) const {
        return std::ranges::any_of(groups, [&](std::size_t group) {
            return violation.detail.contains(config_.data_name(group));
        });
    }

    Cluster& cluster_;
    const ClusterConfig& config_;
    const LostChecker& losses_;
    std::size_t started_ = 0;                   // the group of the newest start
    std::set<std::size_t> started_while_lost_;  // groups
    std::set<std::size_t> started_after_lie_;
    std::set<std::size_t> started_by_second_vote_;
    std::set<std::size_t> forced_;
    std::set<std::size_t> risked_;
    std::set<std::size_t> started_without_arbiter_;
    std::set<std::size_t> started_while_overruled_;
    std::set<std::size_t> forgotten_;
    std::set<std::pair<NodeId, std::size_t>> started_beside_copy_;
    std::map<DataName, std::map<std::uint64_t, NodeSet>> knowers_;  // of each era
    std::map<NodeId, std::uint64_t> route_serials_;                 // as last published
    bool has_unsaved_serial_ = false;  // and R3 does not make up for it
    NodeSet forcers_;
    NodeSet without_state_;
    NodeSet restored_;  // with an earlier record
};

struct Limit {
    std::string_view name;
    bool (LimitWatch::*explains)(const Violation&) const;
};

constexpr std::array kLimits{
    Limit{"lost-host-boots-alone", &LimitWatch::lost_host_boots_alone},
    Limit{"accepted-data-loss", &LimitWatch::accepted_data_loss},
    Limit{"forced-copy-prevails", &LimitWatch::forced_copy_prevails},
    Limit{"force-forgotten", &LimitWatch::force_forgotten},
    Limit{"record-forgotten", &LimitWatch::record_forgotten},
    Limit{"vote-forgotten", &LimitWatch::vote_forgotten},
    Limit{"copy-may-be-needed", &LimitWatch::copy_may_be_needed},
    Limit{"copy-never-stopped", &LimitWatch::copy_never_stopped},
    Limit{"risky-failover", &LimitWatch::risky_failover},
    Limit{"unrevealed-lie", &LimitWatch::unrevealed_lie},
    Limit{"metric-unknown", &LimitWatch::metric_unknown},
};

std::optional<std::size_t> LimitWatch::explain(const Violation& violation) const {
    for (std::size_t index = 0; index < kLimits.size(); index++)
        if ((this->*kLimits.at(index).explains)(violation)) return index;
    return std::nullopt;
}

}  // namespace

const Limits& watch_for_limits(Cluster& cluster) {
    auto losses = std::make_unique<LostChecker>(cluster);
    auto watch = std::make_unique<LimitWatch>(cluster, *losses);
    const Limits& result = *watch;
    cluster.add(std::move(losses));
    cluster.add(std::move(watch));
    return result;
}

std::vector<std::string_view> limit_names() {
    std::vector<std::string_view> names;
    for (const Limit& limit : kLimits)
        names.push_back(limit.name);
    return names;
}

}  // namespace hb::sim
