# Alerts of ha-suite for Prometheus (docs/guide/monitoring.md), for targets of the job "ha-suite". Each node says
# what it sees; one that sees it is enough.
groups:
  - name: ha-suite
    rules:
      - alert: HaSuiteOutage
        expr: max by (id) (ha_suite_problems{id=~"group-down|group-failed|group-retrying|group-slow|group-unreachable|no-quorum|data-waits"}) > 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Clients are without a service ({{ $labels.id }}): hactl status"
      - alert: HaSuiteTwoOwners
        expr: max(ha_suite_problems{id=~"group-twice|node-runs-apart"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "A group runs, or may run, on two nodes: hactl status"
      - alert: HaSuiteOneCopy
        expr: max by (id) (ha_suite_problems{id="data-one-copy"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Replicated data has only one copy: hactl data"
      - alert: HaSuiteSilent
        expr: up{job="ha-suite"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer: the host, ha-suite or its status page is down"
      - alert: HaSuiteNoReserve
        expr: max by (id) (ha_suite_problems{id=~"node-dead|node-stopped|node-apart|node-no-ping|no-takeover|unit-missing|data-not-ready|no-spare|no-carrier|not-ready|health-fails"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "No other node can take over now ({{ $labels.id }}): hactl status"
      - alert: HaSuiteWeakened
        expr: >-
          max by (id) (ha_suite_problems{id!~"group-down|group-failed|group-retrying|group-slow|group-unreachable|no-quorum|data-waits|data-one-copy|group-twice|node-runs-apart|node-dead|node-stopped|node-apart|node-no-ping|no-takeover|unit-missing|data-not-ready|no-spare|no-carrier|not-ready|health-fails|maintenance|node-standby|quorum-ignored"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The next failure may become an outage ({{ $labels.id }}): hactl status"
      - alert: HaSuiteForgotten
        expr: max by (id) (ha_suite_problems{id=~"maintenance|node-standby|quorum-ignored"}) > 0
        for: 12h
        labels: { severity: warning }
        annotations:
          summary: "A setting of an admin is still in force ({{ $labels.id }}): hactl status"
      - alert: HaSuiteMovesOften
        expr: sum by (group) (increase(ha_suite_group_starts_total[1h])) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.group }} was started again and again in the last hour: hactl timeline"
