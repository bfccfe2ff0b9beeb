# promtool test rules alerts.test.yml
# In each test the instance "bad" must raise the alert, and the instance "good" must not.
rule_files: [alerts.yml]
evaluation_interval: 5m
tests:
  - name: MiniRedisNodeDown
    interval: 1m
    input_series:
      - { series: 'up{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'up{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 1m, alertname: MiniRedisNodeDown }
      - eval_time: 5m
        alertname: MiniRedisNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad does not answer Prometheus.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnodedown
  - name: MiniRedisNoTargets
    interval: 1m
    input_series:
      - { series: 'up{job="other", instance="good"}', values: 1x20 }
      - { series: 'up{job="mini-redis", instance="good"}', values: _x9 1x10 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisNoTargets }
      - eval_time: 5m
        alertname: MiniRedisNoTargets
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Prometheus has no target whose job has mini-redis in its name.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnotargets
      - { eval_time: 15m, alertname: MiniRedisNoTargets }
  - name: MiniRedisNoLeader
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_has_leader{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_cluster_has_leader{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisNoLeader }
      - eval_time: 5m
        alertname: MiniRedisNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad has no leader, and refuses commands.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoleader
  - name: MiniRedisNoProgress
    interval: 15s
    input_series:
      - { series: 'miniredis_cluster_stalled_seconds{job="mini-redis", instance="bad"}', values: 0+15x40 }
      - { series: 'miniredis_cluster_leader_unreachable_seconds{job="mini-redis", instance="bad-port"}', values: 0+15x40 }
      - { series: 'miniredis_cluster_failed_relays_total{job="mini-redis", instance="bad-relay"}', values: 0+1x40 }
      - { series: 'miniredis_cluster_resignations_total{job="mini-redis", instance="bad-again"}', values: 0+1x40 }
      - { series: 'miniredis_cluster_stalled_seconds{job="mini-redis", instance="good"}', values: 0.1x40 }
      - { series: 'miniredis_cluster_resignations_total{job="mini-redis", instance="good"}', values: 3x40 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisNoProgress }
      - eval_time: 10m
        alertname: MiniRedisNoProgress
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: Clients of bad have waited while nothing completed.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoprogress
          - exp_labels: { severity: critical, job: mini-redis, instance: bad-port }
            exp_annotations:
              summary: Clients of bad-port have waited while nothing completed.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoprogress
          - exp_labels: { severity: critical, job: mini-redis, instance: bad-relay }
            exp_annotations:
              summary: Clients of bad-relay have waited while nothing completed.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoprogress
          - exp_labels: { severity: critical, job: mini-redis, instance: bad-again }
            exp_annotations:
              summary: Clients of bad-again have waited while nothing completed.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoprogress
  - name: MiniRedisEventLoopLag
    interval: 15s
    input_series:
      - { series: 'miniredis_event_loop_blocked_seconds{job="mini-redis", instance="bad", loop="0"}', values: 0+15x40 }
      - { series: 'miniredis_event_loop_lag_seconds_sum{job="mini-redis", instance="bad-slow", loop="0"}', values: 0+14x40 }
      - { series: 'miniredis_event_loop_blocked_seconds{job="mini-redis", instance="good", loop="0"}', values: 0x40 }
      - { series: 'miniredis_event_loop_lag_seconds_sum{job="mini-redis", instance="good", loop="0"}', values: 0+1x40 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisEventLoopLag }
      - eval_time: 10m
        alertname: MiniRedisEventLoopLag
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: An event loop of bad keeps its clients waiting.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#minirediseventlooplag
          - exp_labels: { severity: warning, job: mini-redis, instance: bad-slow }
            exp_annotations:
              summary: An event loop of bad-slow keeps its clients waiting.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#minirediseventlooplag
  - name: MiniRedisClusterDown
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_up{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="bad"}', values: 1x5 }
      - { series: 'miniredis_cluster_up{job="mini-redis", instance="good"}', values: 1x5 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisClusterDown }
      - eval_time: 5m
        alertname: MiniRedisClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad leads its shard, but reports that the cluster is down.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisclusterdown
  - name: MiniRedisFrequentLeaderChanges
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_leader_changes_total{job="mini-redis", instance="bad"}', values: 0+1x60 }
      - { series: 'miniredis_cluster_leader_changes_total{job="mini-redis", instance="good"}', values: 0+1x5 5x60 }
      - { series: 'miniredis_cluster_leader_changes_total{job="mini-redis", instance="restarted"}', values: 2x7 3 1 2 3 1 2 3x40 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisFrequentLeaderChanges }
      - eval_time: 20m
        alertname: MiniRedisFrequentLeaderChanges
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad has seen more than 6 leader changes in 15 minutes.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisfrequentleaderchanges
  - name: MiniRedisRedundancyLost
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_failure_tolerance{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="bad"}', values: 1x5 }
      - { series: 'miniredis_cluster_failure_tolerance{job="mini-redis", instance="good"}', values: 1x5 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisRedundancyLost }
      - eval_time: 5m
        alertname: MiniRedisRedundancyLost
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The group that bad leads cannot survive another failure.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisredundancylost
  - name: MiniRedisMemberUnhealthy
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_member_healthy{job="mini-redis", instance="bad", member="c:6379"}', values: 0x5 }
      - { series: 'miniredis_cluster_member_healthy{job="mini-redis", instance="good", member="c:6379"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisMemberUnhealthy }
      - eval_time: 5m
        alertname: MiniRedisMemberUnhealthy
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad, member: "c:6379" }
            exp_annotations:
              summary: The member c:6379 is down, behind, or has an alarm.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberunhealthy
  - name: MiniRedisMemberAlarm
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_alarm{job="mini-redis", instance="bad", alarm="disk-stalled"}', values: 1x5 }
      - { series: 'miniredis_cluster_alarm{job="mini-redis", instance="good", alarm="disk-stalled"}', values: 0x5 }
      - { series: 'miniredis_cluster_alarm{job="mini-redis", instance="good", alarm="disk-full"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisMemberAlarm }
      - eval_time: 5m
        alertname: MiniRedisMemberAlarm
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad, alarm: disk-stalled }
            exp_annotations:
              summary: bad has the alarm disk-stalled, and serves no reads.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberalarm
  - name: MiniRedisMemberLagging
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_lag_seconds{job="mini-redis", instance="bad"}', values: 30x5 }
      - { series: 'miniredis_cluster_has_leader{job="mini-redis", instance="bad"}', values: 1x5 }
      - { series: 'miniredis_cluster_lag_seconds{job="mini-redis", instance="good"}', values: 1x5 }
      - { series: 'miniredis_cluster_has_leader{job="mini-redis", instance="good"}', values: 1x5 }
      - { series: 'miniredis_cluster_lag_seconds{job="mini-redis-2", instance="good"}', values: 30x5 }
      - { series: 'miniredis_cluster_has_leader{job="mini-redis-2", instance="good"}', values: 1x5 }
      - { series: 'miniredis_cluster_stalled_seconds{job="mini-redis-2", instance="leader"}', values: 30x5 }
      - { series: 'miniredis_cluster_leader{job="mini-redis-2", instance="leader"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisMemberLagging }
      - eval_time: 5m
        alertname: MiniRedisMemberLagging
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad is more than 10 seconds behind its leader.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberlagging
  - name: MiniRedisDataMismatch
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_digest_mismatch{job="mini-redis", instance="bad"}', values: 0x30 }
      - { series: 'miniredis_cluster_digest_mismatches_total{job="mini-redis", instance="bad"}', values: 0 0 1x60 }
      - { series: 'miniredis_cluster_digest_mismatch{job="mini-redis", instance="good"}', values: 0x30 }
      - { series: 'miniredis_cluster_digest_mismatches_total{job="mini-redis", instance="good"}', values: 1x30 }
    alert_rule_test:
      - eval_time: 30m
        alertname: MiniRedisDataMismatch
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: A consistency check on bad has found members with different data.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdatamismatch
  - name: MiniRedisConsistencyCheckIncomplete
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_digest_checks_total{job="mini-redis", instance="bad"}', values: 0+0.2x60 }
      - { series: 'miniredis_cluster_digest_last_match_timestamp_seconds{job="mini-redis", instance="bad"}', values: 0x50 }
      - { series: 'miniredis_cluster_digest_checks_total{job="mini-redis", instance="good"}', values: 0+0.2x60 }
      - { series: 'miniredis_cluster_digest_last_match_timestamp_seconds{job="mini-redis", instance="good"}', values: 0+60x60 }
    alert_rule_test:
      - { eval_time: 14m, alertname: MiniRedisConsistencyCheckIncomplete }
      - eval_time: 50m
        alertname: MiniRedisConsistencyCheckIncomplete
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: No consistency check on bad has found all members equal for 3 hours.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisconsistencycheckincomplete
  - name: MiniRedisClockDrift
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_clock_offset_seconds{job="mini-redis", instance="bad"}', values: -0.7x5 }
      - { series: 'miniredis_cluster_clock_offset_seconds{job="mini-redis", instance="good"}', values: -0.1x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisClockDrift }
      - eval_time: 5m
        alertname: MiniRedisClockDrift
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The clock of bad is more than 0.5 seconds from the time of its group.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisclockdrift
  - name: MiniRedisMemoryNearLimit
    interval: 1m
    input_series:
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad"}', values: 95x10 }
      - { series: 'miniredis_cluster_memory_limit_bytes{job="mini-redis", instance="bad"}', values: 100x10 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="bad"}', values: 1x10 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="good"}', values: 80x10 }
      - { series: 'miniredis_cluster_memory_limit_bytes{job="mini-redis", instance="good"}', values: 100x10 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="good"}', values: 1x10 }
    alert_rule_test:
      - { eval_time: 9m, alertname: MiniRedisMemoryNearLimit }
      - eval_time: 10m
        alertname: MiniRedisMemoryNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The data on bad takes more than 90 % of what its smallest member can hold.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemorynearlimit
  - name: MiniRedisDiskStalls
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_disk_stalls_total{job="mini-redis", instance="bad"}', values: 0 0 1x60 }
      - { series: 'miniredis_cluster_disk_stalls_total{job="mini-redis", instance="good"}', values: 1x20 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisDiskStalls
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The disk of bad has exceeded cluster-disk-timeout.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskstalls
  - name: MiniRedisSlowFsync
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="bad", le="0.128"}', values: 0+900x30 }
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="bad", le="1.024"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="bad", le="+Inf"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="good", le="0.128"}', values: 0+995x30 }
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="good", le="1.024"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_fsync_duration_seconds_bucket{job="mini-redis", instance="good", le="+Inf"}', values: 0+1000x30 }
    alert_rule_test:
      - { eval_time: 9m, alertname: MiniRedisSlowFsync }
      - eval_time: 20m
        alertname: MiniRedisSlowFsync
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The 99th percentile of fsync on bad is above 250 ms.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisslowfsync
  - name: MiniRedisSlowCommits
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="bad", le="0.128"}', values: 0+900x30 }
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="bad", le="1.024"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="bad", le="+Inf"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="good", le="0.128"}', values: 0+995x30 }
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="good", le="1.024"}', values: 0+1000x30 }
      - { series: 'miniredis_cluster_commit_duration_seconds_bucket{job="mini-redis", instance="good", le="+Inf"}', values: 0+1000x30 }
    alert_rule_test:
      - { eval_time: 9m, alertname: MiniRedisSlowCommits }
      - eval_time: 20m
        alertname: MiniRedisSlowCommits
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The 99th percentile of commits on bad is above 500 ms.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisslowcommits
  - name: MiniRedisSnapshotFailed
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_snapshots_total{job="mini-redis", instance="bad", event="failed"}', values: 0 0 1x60 }
      - { series: 'miniredis_cluster_snapshots_total{job="mini-redis", instance="good", event="failed"}', values: 1x30 }
    alert_rule_test:
      - eval_time: 30m
        alertname: MiniRedisSnapshotFailed
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad, event: failed }
            exp_annotations:
              summary: bad could not save a snapshot, so its Raft log keeps growing.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissnapshotfailed
  - name: MiniRedisLogNotCompacted
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_log_bytes{job="mini-redis", instance="bad"}', values: 400000000x15 }
      - { series: 'miniredis_cluster_snapshot_threshold_bytes{job="mini-redis", instance="bad"}', values: 67108864x15 }
      - { series: 'miniredis_cluster_log_bytes{job="mini-redis", instance="good"}', values: 200000000x15 }
      - { series: 'miniredis_cluster_snapshot_threshold_bytes{job="mini-redis", instance="good"}', values: 67108864x15 }
    alert_rule_test:
      - { eval_time: 14m, alertname: MiniRedisLogNotCompacted }
      - eval_time: 15m
        alertname: MiniRedisLogNotCompacted
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The Raft log of bad is far larger than the size at which a snapshot is due.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredislognotcompacted
  - name: MiniRedisDiskFull
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_alarm{job="mini-redis", instance="bad", alarm="disk-full"}', values: 1x5 }
      - { series: 'miniredis_cluster_alarm{job="mini-redis", instance="good", alarm="disk-full"}', values: 0x5 }
      - { series: 'miniredis_aof_disk_full{job="mini-redis", instance="single"}', values: 1x5 }
      - { series: 'miniredis_aof_disk_full{job="mini-redis", instance="good"}', values: 0x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisDiskFull }
      - eval_time: 5m
        alertname: MiniRedisDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad, alarm: disk-full }
            exp_annotations:
              summary: The disk of bad has no room for more data.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfull
          - exp_labels: { severity: critical, job: mini-redis, instance: single }
            exp_annotations:
              summary: The disk of single has no room for more data.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfull
  - name: MiniRedisDiskSpaceLow
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_disk_free_bytes{job="mini-redis", instance="bad"}', values: 2000000000x5 }
      - { series: 'miniredis_cluster_snapshot_threshold_bytes{job="mini-redis", instance="bad"}', values: 1000000000x5 }
      - { series: 'miniredis_cluster_disk_free_bytes{job="mini-redis", instance="good"}', values: 3000000000x5 }
      - { series: 'miniredis_cluster_snapshot_threshold_bytes{job="mini-redis", instance="good"}', values: 1000000000x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisDiskSpaceLow }
      - eval_time: 5m
        alertname: MiniRedisDiskSpaceLow
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The disk of bad has little more room than its next snapshot and its log need.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskspacelow
  - name: MiniRedisDiskFillingUp
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_disk_free_bytes{job="mini-redis", instance="bad"}', values: 2000-10x120 }
      - { series: 'miniredis_cluster_disk_free_bytes{job="mini-redis", instance="good"}', values: 2000-1x120 }
      - { series: 'miniredis_disk_free_bytes{job="mini-redis", instance="single"}', values: 2000-10x120 }
    alert_rule_test:
      - { eval_time: 59m, alertname: MiniRedisDiskFillingUp }
      - eval_time: 90m
        alertname: MiniRedisDiskFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: At the present rate, the disk of bad is full within 4 hours.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfillingup
          - exp_labels: { severity: warning, job: mini-redis, instance: single }
            exp_annotations:
              summary: At the present rate, the disk of single is full within 4 hours.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfillingup
  - name: MiniRedisBackupTooOld
    interval: 1m
    input_series:
      - { series: 'miniredis_backup_age_seconds{job="mini-redis", instance="bad"}', values: 8000x5 }
      - { series: 'miniredis_backup_interval_seconds{job="mini-redis", instance="bad"}', values: 3600x5 }
      - { series: 'miniredis_backup_age_seconds{job="mini-redis", instance="good"}', values: 8000x5 }
      - { series: 'miniredis_backup_interval_seconds{job="mini-redis", instance="good"}', values: 0x5 }
    alert_rule_test:
      - { eval_time: 4m, alertname: MiniRedisBackupTooOld }
      - eval_time: 5m
        alertname: MiniRedisBackupTooOld
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad has missed two scheduled backups.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbackuptooold
  - name: MiniRedisBackupFailing
    interval: 1m
    input_series:
      - { series: 'miniredis_backup_consecutive_failures{job="mini-redis", instance="bad"}', values: 2x15 }
      - { series: 'miniredis_backup_consecutive_failures{job="mini-redis", instance="good"}', values: 0x15 }
    alert_rule_test:
      - { eval_time: 14m, alertname: MiniRedisBackupFailing }
      - eval_time: 15m
        alertname: MiniRedisBackupFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The backups of bad are failing.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbackupfailing
  - name: MiniRedisUpgradeNotFinalized
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_feature_version_available{job="mini-redis", instance="bad"}', values: 2x1440 }
      - { series: 'miniredis_cluster_feature_version{job="mini-redis", instance="bad"}', values: 1x1440 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="bad"}', values: 1x1440 }
      - { series: 'miniredis_cluster_feature_version_available{job="mini-redis", instance="good"}', values: 1x1440 }
      - { series: 'miniredis_cluster_feature_version{job="mini-redis", instance="good"}', values: 1x1440 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="good"}', values: 1x1440 }
    alert_rule_test:
      - { eval_time: 1439m, alertname: MiniRedisUpgradeNotFinalized }
      - eval_time: 1440m
        alertname: MiniRedisUpgradeNotFinalized
        exp_alerts:
          - exp_labels: { severity: info, job: mini-redis, instance: bad }
            exp_annotations:
              summary: All nodes around bad support a newer feature version than the active one.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisupgradenotfinalized
  - name: MiniRedisConfigDrift
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_config_drift{job="mini-redis", instance="bad"}', values: 2x70 }
      - { series: 'miniredis_cluster_config_drift{job="mini-redis", instance="new", waits_for="c:6379"}', values: 1x70 }
      - { series: 'miniredis_cluster_config_drift{job="mini-redis", instance="good"}', values: 1x20 0x50 }
    alert_rule_test:
      - eval_time: 65m
        alertname: MiniRedisConfigDrift
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The files of bad differ from the users or settings in force.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisconfigdrift
          - exp_labels: { severity: warning, job: mini-redis, instance: new, waits_for: "c:6379" }
            exp_annotations:
              summary: The files of new differ from the users or settings in force. A rollout waits for c:6379.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisconfigdrift
  - name: MiniRedisSecretRotationUnfinished
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_bus_previous_secret{job="mini-redis", instance="bad"}', values: 1x1440 }
      - { series: 'miniredis_cluster_bus_previous_secret{job="mini-redis", instance="good"}', values: 0x1440 }
    alert_rule_test:
      - { eval_time: 1439m, alertname: MiniRedisSecretRotationUnfinished }
      - eval_time: 1440m
        alertname: MiniRedisSecretRotationUnfinished
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad still accepts the previous secret of the cluster bus.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissecretrotationunfinished
  - name: MiniRedisBusConnectionsRefused
    interval: 1m
    input_series:
      - { series: 'miniredis_cluster_bus_refused_total{job="mini-redis", instance="bad"}', values: 0+1x60 }
      - { series: 'miniredis_cluster_bus_refused_total{job="mini-redis", instance="good"}', values: 3x20 }
    alert_rule_test:
      - { eval_time: 9m, alertname: MiniRedisBusConnectionsRefused }
      - eval_time: 20m
        alertname: MiniRedisBusConnectionsRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad keeps refusing connections to its cluster bus.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbusconnectionsrefused
  - name: MiniRedisSaveFailed
    interval: 1m
    input_series:
      - { series: 'miniredis_rdb_last_bgsave_status{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_rdb_last_bgsave_status{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisSaveFailed }
      - eval_time: 5m
        alertname: MiniRedisSaveFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The last snapshot of bad has failed.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissavefailed
  - name: MiniRedisAofWriteFailed
    interval: 1m
    input_series:
      - { series: 'miniredis_aof_last_write_status{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_aof_last_write_status{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisAofWriteFailed }
      - eval_time: 5m
        alertname: MiniRedisAofWriteFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad cannot write its append-only file.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisaofwritefailed
  - name: MiniRedisAofRewriteFailed
    interval: 1m
    input_series:
      - { series: 'miniredis_aof_last_bgrewrite_status{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_aof_last_bgrewrite_status{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisAofRewriteFailed }
      - eval_time: 5m
        alertname: MiniRedisAofRewriteFailed
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad could not rewrite its append-only file, which keeps growing.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisaofrewritefailed
  - name: MiniRedisNoRoomToSave
    interval: 1m
    input_series:
      - { series: 'miniredis_disk_free_bytes{job="mini-redis", instance="bad"}', values: 1000x5 }
      - { series: 'miniredis_disk_free_bytes{job="mini-redis", instance="good"}', values: 9000x5 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad"}', values: 2000x5 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="good"}', values: 2000x5 }
      - { series: 'miniredis_disk_free_bytes{job="mini-redis", instance="bad-backlog"}', values: 9000x5 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad-backlog"}', values: 2000x5 }
      - { series: 'miniredis_queue_disk_bytes{job="mini-redis", instance="bad-backlog"}', values: 8000x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisNoRoomToSave }
      - eval_time: 5m
        alertname: MiniRedisNoRoomToSave
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The disk of bad has less free space than its data takes.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoroomtosave
          - exp_labels: { severity: warning, job: mini-redis, instance: bad-backlog }
            exp_annotations:
              summary: The disk of bad-backlog has less free space than its data takes.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoroomtosave
  - name: MiniRedisSavePointsSkipped
    interval: 1m
    input_series:
      - { series: 'miniredis_rdb_save_points_skipped{job="mini-redis", instance="bad"}', values: 1x5 }
      - { series: 'miniredis_rdb_save_points_skipped{job="mini-redis", instance="good"}', values: 0x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisSavePointsSkipped }
      - eval_time: 5m
        alertname: MiniRedisSavePointsSkipped
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The disk of bad has no room for a snapshot beside the append-only file.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissavepointsskipped
  - name: MiniRedisMasterLinkDown
    interval: 1m
    input_series:
      - { series: 'miniredis_master_link_up{job="mini-redis", instance="bad"}', values: 0x5 }
      - { series: 'miniredis_master_link_up{job="mini-redis", instance="good"}', values: 1x5 }
    alert_rule_test:
      - { eval_time: 0m, alertname: MiniRedisMasterLinkDown }
      - eval_time: 5m
        alertname: MiniRedisMasterLinkDown
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The replica bad has no link to its master, so its data is stale.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismasterlinkdown
  - name: MiniRedisMemoryAlmostFull
    interval: 5m
    input_series:
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad"}', values: 95x4 50x4 }
      - { series: 'miniredis_memory_limit_bytes{job="mini-redis", instance="bad"}', values: 100x9 }
      - { series: 'miniredis_memory_heap_limit_bytes{job="mini-redis", instance="bad"}', values: 900x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad-heap"}', values: 95x4 50x4 }
      - { series: 'miniredis_memory_limit_bytes{job="mini-redis", instance="bad-heap"}', values: 0x9 }
      - { series: 'miniredis_memory_heap_limit_bytes{job="mini-redis", instance="bad-heap"}', values: 100x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="good"}', values: 95x4 50x4 }
      - { series: 'miniredis_memory_limit_bytes{job="mini-redis", instance="good"}', values: 0x9 }
      - { series: 'miniredis_memory_heap_limit_bytes{job="mini-redis", instance="good"}', values: 900x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="cache"}', values: 95x4 50x4 }
      - { series: 'miniredis_memory_limit_bytes{job="mini-redis", instance="cache"}', values: 100x9 }
      - { series: 'miniredis_memory_heap_limit_bytes{job="mini-redis", instance="cache"}', values: 900x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="member"}', values: 95x4 50x4 }
      - { series: 'miniredis_memory_limit_bytes{job="mini-redis", instance="member"}', values: 100x9 }
      - { series: 'miniredis_memory_heap_limit_bytes{job="mini-redis", instance="member"}', values: 900x9 }
      - { series: 'miniredis_evicted_keys_total{job="mini-redis", instance="cache"}', values: 0+5x9 }
      - { series: 'miniredis_cluster_leader{job="mini-redis", instance="member"}', values: 0x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisMemoryAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The data on bad takes more than 90 % of its memory limit.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemoryalmostfull
          - exp_labels: { severity: warning, job: mini-redis, instance: bad-heap }
            exp_annotations:
              summary: The data on bad-heap takes more than 90 % of its memory limit.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemoryalmostfull
      - { eval_time: 40m, alertname: MiniRedisMemoryAlmostFull }
  - name: MiniRedisBacklogAlmostFull
    interval: 5m
    input_series:
      - { series: 'miniredis_memory_waiting_jobs_bytes{job="mini-redis", instance="bad"}', values: 700x4 100x4 }
      - { series: 'miniredis_memory_waiting_jobs_room_bytes{job="mini-redis", instance="bad"}', values: 100x4 700x4 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="bad"}', values: 800x9 }
      - { series: 'miniredis_memory_waiting_jobs_bytes{job="mini-redis", instance="good"}', values: 1x9 }
      - { series: 'miniredis_memory_waiting_jobs_room_bytes{job="mini-redis", instance="good"}', values: 0x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="good"}', values: 800x9 }
      - { series: 'miniredis_memory_waiting_jobs_bytes{job="mini-redis", instance="good-on-disk"}', values: 100x9 }
      - { series: 'miniredis_memory_waiting_jobs_room_bytes{job="mini-redis", instance="good-on-disk"}', values: 15x9 }
      - { series: 'miniredis_memory_used_bytes{job="mini-redis", instance="good-on-disk"}', values: 800x9 }
      - { series: 'miniredis_queue_disk_room_bytes{job="mini-redis", instance="good-on-disk"}', values: 9000x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisBacklogAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The waiting jobs on bad take more than 80 % of their share of the memory.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogalmostfull
      - { eval_time: 40m, alertname: MiniRedisBacklogAlmostFull }
  - name: MiniRedisBacklogDiskAlmostFull
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_disk_bytes{job="mini-redis", instance="bad"}', values: 900x4 100x4 }
      - { series: 'miniredis_queue_disk_room_bytes{job="mini-redis", instance="bad"}', values: 100x4 900x4 }
      - { series: 'miniredis_queue_disk_limit_bytes{job="mini-redis", instance="bad"}', values: 1000x9 }
      - { series: 'miniredis_queue_disk_bytes{job="mini-redis", instance="good-replica"}', values: 900x9 }
      - { series: 'miniredis_queue_disk_room_bytes{job="mini-redis", instance="good-replica"}', values: 0x9 }
      - { series: 'miniredis_queue_disk_limit_bytes{job="mini-redis", instance="good-replica"}', values: 0x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisBacklogDiskAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: The waiting jobs on bad take more than 80 % of their disk space.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogdiskalmostfull
      - { eval_time: 40m, alertname: MiniRedisBacklogDiskAlmostFull }
  - name: MiniRedisBacklogWriteFailed
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_disk_last_write_status{job="mini-redis", instance="bad"}', values: 0x4 1x4 }
      - { series: 'miniredis_queue_disk_last_write_status{job="mini-redis", instance="good"}', values: 1x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisBacklogWriteFailed
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, instance: bad }
            exp_annotations:
              summary: bad cannot move waiting jobs to disk.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogwritefailed
      - { eval_time: 40m, alertname: MiniRedisBacklogWriteFailed }
  # Two members export each queue: "bad" must raise one alert, which then clears.
  - name: MiniRedisQueueNoWorker
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_unattended_seconds{job="mini-redis", instance="a", queue="bad"}', values: 90x4 0x4 }
      - { series: 'miniredis_queue_unattended_seconds{job="mini-redis", instance="b", queue="bad"}', values: 90x4 0x4 }
      - { series: 'miniredis_queue_unattended_seconds{job="mini-redis", instance="a", queue="good"}', values: 90x9 }
      - { series: 'miniredis_queue_unattended_seconds{job="mini-redis", instance="b", queue="good"}', values: 90x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="done"}', values: 5x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="done"}', values: 5x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="done"}', values: 0+5x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="done"}', values: 0+5x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueNoWorker
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, queue: bad }
            exp_annotations:
              summary: Queue bad has jobs, and no worker takes them.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuenoworker
      - { eval_time: 40m, alertname: MiniRedisQueueNoWorker }
  - name: MiniRedisQueueJobsWaitTooLong
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_oldest_ready_seconds{job="mini-redis", instance="a", queue="bad"}', values: 400x4 0x4 }
      - { series: 'miniredis_queue_oldest_ready_seconds{job="mini-redis", instance="b", queue="bad"}', values: 400x4 0x4 }
      - { series: 'miniredis_queue_oldest_ready_seconds{job="mini-redis", instance="a", queue="good"}', values: 200x9 }
      - { series: 'miniredis_queue_oldest_ready_seconds{job="mini-redis", instance="b", queue="good"}', values: 200x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueJobsWaitTooLong
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: bad }
            exp_annotations:
              summary: A job of queue bad has waited for more than 5 minutes.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuejobswaittoolong
      - { eval_time: 40m, alertname: MiniRedisQueueJobsWaitTooLong }
  - name: MiniRedisQueueGroupWaitsTooLong
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_group_oldest_ready_seconds{job="mini-redis", instance="a", queue="hooks", group="1"}', values: 400x4 0x4 }
      - { series: 'miniredis_queue_group_oldest_ready_seconds{job="mini-redis", instance="b", queue="hooks", group="1"}', values: 400x4 0x4 }
      - { series: 'miniredis_queue_group_oldest_ready_seconds{job="mini-redis", instance="a", queue="hooks", group="2"}', values: 200x9 }
    alert_rule_test:
      - eval_time: 10m
        alertname: MiniRedisQueueGroupWaitsTooLong
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: hooks, group: "1" }
            exp_annotations:
              summary: "A job of group 1 in queue hooks has waited for more than 5 minutes. A number is the group's rank: INFO queues has its name, in the queue's lines with _oldest."
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuegroupwaitstoolong
      - { eval_time: 40m, alertname: MiniRedisQueueGroupWaitsTooLong }
  - name: MiniRedisQueueDeadJobs
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="dead"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="dead"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="dead"}', values: 7x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="dead"}', values: 7x9 }
      - { series: 'miniredis_queue_jobs{job="mini-redis", instance="a", queue="bad", state="dead"}', values: 0x9 }
      - { series: 'miniredis_queue_jobs{job="mini-redis", instance="b", queue="bad", state="dead"}', values: 0x9 }
      - { series: 'miniredis_queue_jobs{job="mini-redis", instance="a", queue="good", state="dead"}', values: 7x9 }
      - { series: 'miniredis_queue_jobs{job="mini-redis", instance="b", queue="good", state="dead"}', values: 7x9 }
      - { series: 'miniredis_queue_jobs{job="mini-redis", instance="a", queue="new", state="dead"}', values: _x4 1x5 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueDeadJobs
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: bad }
            exp_annotations:
              summary: Jobs of queue bad have died.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuedeadjobs
          - exp_labels: { severity: warning, job: mini-redis, queue: new }
            exp_annotations:
              summary: Jobs of queue new have died.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuedeadjobs
      - { eval_time: 40m, alertname: MiniRedisQueueDeadJobs }
  - name: MiniRedisQueueStalled
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_stalled_seconds{job="mini-redis", instance="a", queue="bad"}', values: 90x4 0x4 }
      - { series: 'miniredis_queue_stalled_seconds{job="mini-redis", instance="b", queue="bad"}', values: 0x9 }
      - { series: 'miniredis_queue_stalled_seconds{job="mini-redis", instance="a", queue="good"}', values: 30x9 }
      - { series: 'miniredis_queue_stalled_seconds{job="mini-redis", instance="b", queue="good"}', values: 0x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueStalled
        exp_alerts:
          - exp_labels: { severity: critical, job: mini-redis, queue: bad }
            exp_annotations:
              summary: The flows of queue bad wait for memory, and none makes progress.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuestalled
      - { eval_time: 40m, alertname: MiniRedisQueueStalled }
  - name: MiniRedisQueueStaleJobs
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="stale"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="stale"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="stale"}', values: 7x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="stale"}', values: 7x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueStaleJobs
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: bad }
            exp_annotations:
              summary: Jobs of queue bad have reached their TTL before a delivery.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuestalejobs
      - { eval_time: 40m, alertname: MiniRedisQueueStaleJobs }
  - name: MiniRedisQueueLeasesExpire
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="expired"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="expired"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="expired"}', values: 0+2x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="expired"}', values: 0+2x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueLeasesExpire
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: bad }
            exp_annotations:
              summary: Workers of queue bad keep losing their leases.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueueleasesexpire
      - { eval_time: 40m, alertname: MiniRedisQueueLeasesExpire }
  - name: MiniRedisQueueMostJobsFail
    interval: 5m
    input_series:
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="failed"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="failed"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="failed"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="failed"}', values: 0+9x4 36x4 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="bad", event="done"}', values: 0+1x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="bad", event="done"}', values: 0+1x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="a", queue="good", event="done"}', values: 0+20x9 }
      - { series: 'miniredis_queue_jobs_total{job="mini-redis", instance="b", queue="good", event="done"}', values: 0+20x9 }
    alert_rule_test:
      - eval_time: 20m
        alertname: MiniRedisQueueMostJobsFail
        exp_alerts:
          - exp_labels: { severity: warning, job: mini-redis, queue: bad }
            exp_annotations:
              summary: Most deliveries of queue bad fail.
              runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuemostjobsfail
      - { eval_time: 40m, alertname: MiniRedisQueueMostJobsFail }
