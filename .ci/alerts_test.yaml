# Tests of the alert rules for promtool. The step "deploy" replaces PROGRAM with each program.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a stalled rollout has one alert, also after a change of the leader
    interval: 1m
    input_series:
      - {series: 'daemonplan_rollout_stalled{job="PROGRAM",instance="a",namespace="ops",name="bad"}', values: 1 1 1 stale}
      - {series: 'daemonplan_rollout_stalled{job="PROGRAM",instance="b",namespace="ops",name="bad"}', values: _ _ _ 1+0x20 0}
      - {series: 'daemonplan_rollout_needs_help{job="PROGRAM",namespace="ops",name="bad"}', values: 1+0x20}
      - {series: 'daemonplan_rollout_stalled{job="PROGRAM",namespace="ops",name="good"}', values: 0+0x25}
      - {series: 'daemonplan_rollout_stalled{job="other",namespace="ops",name="other"}', values: 1+0x25}
    alert_rule_test:
      - {alertname: DaemonplanRolloutStalled, eval_time: 4m, exp_alerts: []}
      - alertname: DaemonplanRolloutStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: PROGRAM, namespace: ops, name: bad, severity: warning}
            exp_annotations: {summary: The rollout of ops/bad is stalled. Read its condition Stalled.}
      - {alertname: DaemonplanRolloutNeedsHelp, eval_time: 20m, exp_alerts: []}
      - {alertname: DaemonplanRolloutStalled, eval_time: 24m, exp_alerts: []}
  - name: a canary fails below the limit of the policy
    interval: 1m
    input_series:
      - {series: 'daemonplan_rollout_stalled{job="PROGRAM",namespace="ops",name="bad"}', values: 0+0x16}
      - {series: 'daemonplan_rollout_needs_help{job="PROGRAM",namespace="ops",name="bad"}', values: 1+0x15 0}
    alert_rule_test:
      - {alertname: DaemonplanRolloutNeedsHelp, eval_time: 14m, exp_alerts: []}
      - alertname: DaemonplanRolloutNeedsHelp
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: PROGRAM, namespace: ops, name: bad, severity: warning}
            exp_annotations: {summary: Nodes or pods of ops/bad fail. Read its condition Reconciling.}
      - {alertname: DaemonplanRolloutNeedsHelp, eval_time: 16m, exp_alerts: []}
  - name: the leader ends, and the other replica takes over late
    interval: 1m
    input_series:
      - {series: 'daemonplan_leader{job="PROGRAM",instance="a"}', values: 1+0x9 stale}
      - {series: 'daemonplan_leader{job="PROGRAM",instance="b"}', values: 0+0x15 1}
    alert_rule_test:
      - {alertname: DaemonplanNoLeader, eval_time: 14m, exp_alerts: []}
      - alertname: DaemonplanNoLeader
        eval_time: 15m
        exp_alerts: &noLeader
          - exp_labels: {job: PROGRAM, severity: critical}
            exp_annotations: {summary: "No replica of PROGRAM leads, or Prometheus does not scrape the leader."}
      - {alertname: DaemonplanNoLeader, eval_time: 16m, exp_alerts: []}
  - name: no replica is scraped, but another program leads
    interval: 1m
    input_series:
      - {series: 'daemonplan_leader{job="other"}', values: 1+0x5}
    alert_rule_test:
      - {alertname: DaemonplanNoLeader, eval_time: 5m, exp_alerts: *noLeader}
