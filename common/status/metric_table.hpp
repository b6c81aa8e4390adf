// The metrics for Prometheus, one row each. hb-web takes their names, labels and help from here,
// and docs/interfaces/metrics.md is generated from it.
#pragma once

#include <stdexcept>
#include <string_view>

namespace hb {

struct MetricRow {
    std::string_view name;    // after "ha_suite_"
    std::string_view labels;  // with a space between them
    std::string_view help;
    std::string_view note = {};  // what the manual adds, in Markdown

    [[nodiscard]] constexpr std::string_view type() const {
        return name.ends_with("_total") ? "counter" : "gauge";
    }
};

inline constexpr MetricRow kMetricTable[] = {
    {"info", "version node",
     "The version of ha-suite, and the name of the node that reports these metrics."},
    {"cluster_info", "nodes", "Always 1. The nodes label names the cluster by its nodes.",
     "An example is `node1+node2`."},
    {"node_active", "node", "Whether the node is a member of the cluster."},
    {"node_standby", "node", "Whether the node is on standby and accepts no groups."},
    {"node_files_differ", "node",
     "Whether the node's configuration differs from the local configuration."},
    {"node_fence_trouble", "node", "Whether one of the node's fence devices is not responding.",
     "A device that is too slow or not believed counts too."},
    {"node_info", "node version", "The version of ha-suite that runs on the node.",
     "It is 1 for each reachable node."},
    {"node_restart_due", "node",
     "Whether ha-suite needs a restart on the node, because the programs on disk differ from the "
     "running programs.",
     "It is absent if the suite cannot tell."},
    {"link_up", "node link", "Whether the node's heartbeats arrive over the link.",
     "The label is the interface, and `eth1#2` for a second link on it."},
    {"link_lost_ratio", "node link",
     "Fraction of the node's recent packets that were lost on the link."},
    {"link_round_trip_seconds", "node link", "Round-trip time to the node."},
    {"group_running", "group node", "Whether the group runs on the node."},
    {"group_state", "group node state",
     "Always 1. The state label shows the state of the group on the node."},
    {"group_blocked", "group rule",
     "1 if a safety rule prevents the group from starting. The rule label shows which rule.",
     "See [the gate](../internals/protocol.md#6-the-gate)."},
    {"group_reachable", "group", "Whether the group runs on a node that clients can reach."},
    {"group_served", "group", "Whether the group's service is available to clients.",
     "See [what counts as an outage](../reference/status.md#what-counts-as-an-outage)."},
    {"group_takeover", "group node",
     "Whether the node could take the group over: 1 is yes, 0.5 is maybe, and 0 is no.",
     "The owner has no value."},
    {"group_failover", "group mode",
     "1 if the group would fail over automatically. The mode label says why not.",
     "It is the [member `failover`](hactl-status-json.md#groups) of the JSON."},
    {"group_failed", "group", "Whether the group has failed, in which case no node will start it."},
    {"group_maintenance", "group", "Whether the group is in maintenance."},
    {"group_stopped", "group", "Whether an admin has stopped the group."},
    {"group_excluded", "group node",
     "Whether the node refuses to run the group, because the group failed to start or failed a "
     "health check on that node."},
    {"health_check_passes", "node check", "Whether the health check passes on the node."},
    {"quorum_held", "", "Whether this node is in contact with a majority of the nodes.",
     "It exists only with quorum."},
    {"witness_heard", "", "Whether the witness answers.", "It exists only with a witness."},
    {"ping_node_up", "ping_node", "Whether the ping node replies to pings from this node."},
    {"data_copies_in_sync", "group data",
     "Number of copies of the replicated data that are in sync."},
    {"data_writes_wait", "group data",
     "1 if writes to the replicated data are blocked, or if the data has no primary."},
    {"data_in_sync", "group data node", "1 if the node's copy of the data is in sync."},
    {"data_lag_bytes", "group data node",
     "Replication lag: bytes not yet confirmed by the replica, rounded down."},
    {"data_replay_lag_bytes", "group data node",
     "Bytes that the replica has stored and not yet replayed, rounded down."},
    {"data_rebuild_ratio", "group data node", "Progress of rebuilding the node's copy of the data.",
     "It goes from 0 to 1."},
    {"problems", "id", "The problems that 'hactl status' reports, by problem id.",
     "See [the ids](../reference/problems.md)."},
    {"problems_by_severity", "id severity group nodes",
     "The same problems, with their severity and group.",
     "See [the severities](../reference/status.md#severities)."},
    {"recent_outages", "", "Number of outages in the last seven days.",
     "It comes from the [record of outages](../reference/status.md#the-record-of-outages), and "
     "survives restarts."},
    {"recent_downtime_seconds", "",
     "Time without service in the last seven days, including planned moves.",
     "It survives restarts too."},
    {"group_starts_total", "group", "Number of times that the group was started on this node."},
    {"group_outage_seconds_total", "group",
     "Total downtime of the group. Each outage is counted by the node that started the group "
     "again.",
     "Outages during which the group stayed on its node are left out."},
    {"group_moves_total", "group cause kind",
     "Number of times that the group moved to another node, by cause.",
     "`kind` is a [keyword](hactl-status-json.md#groups), and `cause` the same as a fixed phrase."},
    {"late_heartbeats_total", "node",
     "Number of heartbeats from the node that arrived later than warntime."},
    {"bad_frames_total", "reason", "Number of packets that this node rejected, by reason.",
     "See [the reasons](../reference/log.md#why-packets-are-rejected)."},
    {"program_restarts_total", "program",
     "Number of times that the program exited and was restarted by ha-suite."},
};

// A name that is not in the table does not compile.
struct MetricName {
    consteval MetricName(const char* name) {
        for (const MetricRow& each : kMetricTable)
            if (each.name == name) {
                row = &each;
                return;
            }
        throw std::invalid_argument("this metric has no row");
    }

    const MetricRow* row = nullptr;
};

}  // namespace hb
