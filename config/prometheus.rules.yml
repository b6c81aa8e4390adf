# Alerts of ha-suite for Prometheus (docs/guide/monitoring.md), for targets of the job "ha-suite".
# The suite gives each problem a severity, and each severity has an alert. A cluster is known by the
# label `cluster` of its targets, if they have one, and by the names of its nodes.
groups:
  - name: ha-suite
    rules:
      - record: cluster:ha_suite_problems:max
        expr: max without (instance) (ha_suite_problems_by_severity)

      # A node that boots or is cut off misses groups that its peers serve, so their word prevails.
      # The id is dropped, because it changes with each attempt to start a group.
      # A group that runs without one of its units counts as served, but has an outage.
      - alert: HaSuiteOutage
        expr: |
          max without (id, instance, severity) (
              cluster:ha_suite_problems:max{severity="outage", group!=""}
                unless on (cluster, nodes, group, exported_group)
                  ((ha_suite_group_served == 1) * on (job, instance) group_left (nodes) ha_suite_cluster_info)
            or
              cluster:ha_suite_problems:max{severity="outage", id="resource-restarting"}
            or
              cluster:ha_suite_problems:max{severity="outage", group=""}
                unless on (cluster, nodes) (ha_suite_cluster_info and on (job, instance) ha_suite_group_served == 1))
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: clients are without {{ or $labels.group "a service" }}: hactl status'
      # The first half tells clusters apart by the nodes that their targets have named.
      - alert: HaSuiteNoAnswer
        expr: |
          max without (instance) (
              last_over_time(ha_suite_cluster_info[1d]) and on (job, instance) up == 0
                unless on (cluster, nodes) (last_over_time(ha_suite_cluster_info[1d]) and on (job, instance) up == 1)
            or on (cluster)
              up{job="ha-suite"} == 0 unless on (cluster) up{job="ha-suite"} == 1)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: no node answers, so all services may be down'
      - alert: HaSuiteTwoOwners
        expr: cluster:ha_suite_problems:max{severity="two-owners"}
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: {{ or $labels.group "a group" }} runs, or may run, on two nodes: hactl status'
      - alert: HaSuiteOneCopy
        expr: cluster:ha_suite_problems:max{severity="one-copy"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: the data of {{ or $labels.group "a group" }} has only one copy: hactl data'
      - alert: HaSuiteSilent
        expr: up{job="ha-suite"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer: the host, ha-suite or its status page is down"
      - alert: HaSuiteNoReserve
        expr: cluster:ha_suite_problems:max{severity="no-reserve"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: a node may be unable to take over {{ or $labels.group "the groups" }} ({{ $labels.id }}): hactl status'
      - alert: HaSuiteWeakened
        expr: cluster:ha_suite_problems:max{severity="weakened"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: the next failure may become an outage of {{ or $labels.group "a group" }} ({{ $labels.id }}): hactl status'
      - alert: HaSuiteForgotten
        expr: cluster:ha_suite_problems:max{severity="by-admin"}
        for: 12h
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: a setting of an admin is still in force ({{ $labels.id }}): hactl status'
      - alert: HaSuiteMovesOften
        expr: |
          sum by (cluster, nodes, group) (
              increase(ha_suite_group_starts_total[1h]) * on (job, instance) group_left (nodes) ha_suite_cluster_info) > 3
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster $labels.nodes "ha-suite" }}: {{ $labels.group }} was started again and again in the last hour: hactl timeline'
