# Alert rules for Prometheus. They need the job daemonplan-controller, as docs/install.md configures it.
groups:
  - name: daemonplan-controller
    rules:
      - alert: DaemonplanRolloutStalled
        expr: max by (job, namespace, name) (daemonplan_rollout_stalled{job="daemonplan-controller"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The rollout of {{ $labels.namespace }}/{{ $labels.name }} is stalled. Read its condition Stalled.
      - alert: DaemonplanRolloutNeedsHelp
        expr: >-
          max by (job, namespace, name) (daemonplan_rollout_needs_help{job="daemonplan-controller"}) == 1
          unless on (job, namespace, name) daemonplan_rollout_stalled == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Nodes or pods of {{ $labels.namespace }}/{{ $labels.name }} fail. Read its condition Reconciling.
      - alert: DaemonplanNoLeader
        expr: absent(daemonplan_leader{job="daemonplan-controller"} == 1)
        for: 5m
        labels:
          job: daemonplan-controller
          severity: critical
        annotations:
          summary: No replica of daemonplan-controller leads, or Prometheus does not scrape the leader.
