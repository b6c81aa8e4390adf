#include "daemons/hb-membership/views/facts.hpp"

#include <fmt/format.h>

namespace hb::membership::facts {

Event local_status(NodeStatus status) {
    return {"local-status",
            Level::kInfo,
            fmt::format("Local status now set to: '{}'", to_string(status)),
            {{"HB_STATUS", to_string(status)}}};
}

Event comm_now_up() {
    return {"comm-up", Level::kInfo, "Comm_now_up(): updating status to active", {}};
}

Event node_status(const std::string& node, NodeStatus status) {
    return {"node-status",
            Level::kInfo,
            fmt::format("Status update for node {}: status {}", node, to_string(status)),
            {{"HB_NODE", node}, {"HB_STATUS", to_string(status)}}};
}

Event ping_status(const std::string& node, PingState state) {
    return {"node-status",
            Level::kInfo,
            fmt::format("Status update for node {}: status {}", node, to_string(state)),
            {{"HB_NODE", node}, {"HB_STATUS", to_string(state)}}};
}

Event node_dead(const std::string& node, bool left_in_order) {
    Event e{"node-dead",
            left_in_order ? Level::kInfo : Level::kWarn,
            fmt::format("node {}: is dead", node),
            {{"HB_NODE", node}}};
    // Filters tell a clean stop from a crash by these words, so they must not change.
    if (left_in_order) e.fields.emplace_back("HB_REASON", "it left in order");
    return e;
}

Event late_heartbeat(const std::string& node, Duration interval, bool beyond_deadtime) {
    return {"late-heartbeat",
            beyond_deadtime ? Level::kCrit : Level::kWarn,
            fmt::format("Late heartbeat: Node {}: interval {} ms{}", node, to_ms(interval),
                        beyond_deadtime ? " (> deadtime)" : ""),
            {{"HB_NODE", node}, {"HB_INTERVAL_MS", std::to_string(to_ms(interval))}}};
}

Event node_restart(const std::string& node, std::uint64_t generation) {
    return {"node-restart",
            Level::kInfo,
            fmt::format("Heartbeat restart on node {}", node),
            {{"HB_NODE", node}, {"HB_GENERATION", std::to_string(generation)}}};
}

Event after_partition(const std::string& node, Duration silence) {
    return {"after-partition",
            Level::kCrit,
            fmt::format("Cluster node {} returning after partition.", node),
            {{"HB_NODE", node}, {"HB_INTERVAL_MS", std::to_string(to_ms(silence))}}};
}

Event link_state(const std::string& node, const std::string& link, bool up,
                 const std::string& detail) {
    Event e{up ? "link-up" : "link-dead",
            Level::kInfo,
            fmt::format("Link {}:{} {}.", node, link, up ? "up" : "dead"),
            {{"HB_NODE", node}, {"HB_LINK", link}}};
    if (!detail.empty()) e.fields.emplace_back("HB_REASON", detail);
    return e;
}

Event link_flaps(const std::string& node, const std::string& link, std::uint32_t times) {
    return {"link-flaps",
            Level::kWarn,
            fmt::format("Link {}:{} flaps: it has gone down {} times recently.", node, link, times),
            {{"HB_NODE", node}, {"HB_LINK", link}}};
}

Event link_one_way(const std::string& node, const std::string& link, const std::string& detail) {
    return {"link-one-way",
            Level::kWarn,
            detail.empty()
                ? fmt::format("{} does not receive this node's heartbeats on {}", node, link)
                : detail,
            {{"HB_NODE", node}, {"HB_LINK", link}}};
}

bool logged_by_hb_comm(const Event& event) {
    return event.id.starts_with("link-");
}

Event view_accepted(const View& view, const std::string& members, const std::string& coordinator) {
    return {
        "view-accepted",
        Level::kInfo,
        fmt::format("view {}: members {} (coordinator {})", view.id.number, members, coordinator),
        {{"HB_VIEW", to_string(view.id)}, {"HB_NODE", coordinator}}};
}

Event view_installed(const View& view) {
    return {"view-installed",
            Level::kInfo,
            fmt::format("all members have accepted the new list of cluster members (view {})",
                        view.id.number),
            {{"HB_VIEW", to_string(view.id)}}};
}

Event left_out(const std::string& node, const View& view, Duration hold) {
    return {"node-left-out",
            Level::kWarn,
            fmt::format(
                "node {0} did not confirm the new list of cluster members (view {1}) within the "
                "deadtime. {0} is excluded from the cluster until it has stayed connected for {2}",
                node, view.id.number, to_string(hold)),
            {{"HB_NODE", node}, {"HB_VIEW", to_string(view.id)}}};
}

Event goodbye_unanswered(const View& view) {
    return {"goodbye-unanswered",
            Level::kNotice,
            fmt::format("a node left the cluster before all of its groups had been taken over. The "
                        "remaining nodes continue without it (view {})",
                        view.id.number),
            {{"HB_VIEW", to_string(view.id)}}};
}

Event stood_still(Duration gap) {
    return {"stood-still",
            Level::kNotice,
            fmt::format("hb-membership did not run for {} ms. It will now wait a full deadtime "
                        "before it declares any peer dead",
                        to_ms(gap)),
            {{"HB_INTERVAL_MS", std::to_string(to_ms(gap))}}};
}

Event config_differs(const std::string& node, const ConfigDifference& what) {
    const std::string files = to_string(what);
    return {"config-differs",
            Level::kWarn,
            fmt::format("{1} does not have the same configuration ({0}) as this node. Run 'hactl "
                        "diff {2}' to see the differences",
                        files, node, node),
            {{"HB_NODE", node}, {"HB_FILE", files}}};
}

Event config_agrees(const std::string& node) {
    return {"config-agrees",
            Level::kInfo,
            fmt::format("{} has the same ha.cf and haresources as this node", node),
            {{"HB_NODE", node}}};
}

Event witness_word(WitnessWord word, bool by_vote) {
    using Step = WitnessWord::Step;
    const std::pair<std::string, std::string> field{"HB_WITNESS", to_string(word)};
    if (by_vote)
        return {"witness-vote",
                Level::kWarn,
                "the witness voted for this node, which continues without its peer",
                {field}};
    if (word.step() == Step::kWith)
        return {"witness-counts",
                Level::kInfo,
                "the witness is now in use. If the two nodes lose contact, the witness decides "
                "which of them may run the groups",
                {field}};
    if (word.step() == Step::kParting)
        return {"witness-lost",
                Level::kWarn,
                "lost contact with the witness: the nodes are agreeing to continue without it",
                {field}};
    return {"witness-set-aside",
            Level::kInfo,
            "the witness is not in use at the moment. It will be used when both nodes have been in "
            "steady contact with it for a while",
            {field}};
}

Event data_record(const DataEntry& entry, const std::vector<std::string>& nodes) {
    const DataRecord& record = entry.record;
    std::string set, promises;
    for (const DataMember& member : record.set) {
        const std::string& node = nodes.at(rank(member.node));
        set += (set.empty() ? "" : " and ") + node;
        if (record.yielded.contains(member.node))
            promises += fmt::format(
                ". {} has promised not to continue as the primary without its peer", node);
    }
    return {"data-record",
            record.set.size() == 1 ? Level::kWarn : Level::kInfo,
            fmt::format("the {} of {} {} on {} (revision {} of the replication state){}",
                        record.set.size() == 1 ? "only up-to-date copy" : "up-to-date copies",
                        entry.name, record.set.size() == 1 ? "is" : "are", set, record.id.number,
                        promises),
            {{"HB_DATA", entry.name}}};
}

Event peer_nonsense(const std::string& node, const std::string& what) {
    return {"peer-nonsense",
            Level::kError,
            fmt::format("ignoring an invalid report from node {}: {}", node, what),
            {{"HB_NODE", node}, {"HB_REASON", what}}};
}

Event program_back(ipc::Program program) {
    return {"program-back",
            Level::kInfo,
            fmt::format("{} was started again", to_string(program)),
            {{"HB_PROGRAM", to_string(program)}}};
}

Event frames_refused(const ipc::BadFramesSeen& bad) {
    return {"frames-refused",
            Level::kInfo,
            fmt::format("this node rejected {} packet{}. Reason: {}", bad.count,
                        bad.count == 1 ? "" : "s", bad.reason),
            {{"HB_REASON", bad.reason}, {"HB_COUNT", std::to_string(bad.count)}}};
}

}  // namespace hb::membership::facts
