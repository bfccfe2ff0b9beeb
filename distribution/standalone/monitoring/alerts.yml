# Alert rules for single servers, replication groups and clusters. docs/reference/alerts.md says what to do for each alert.
# They work for any number of groups and shards, and expect "mini-redis" in the name of the job.
# After a change: promtool test rules alerts.test.yml
groups:
  - name: mini-redis-availability
    rules:
      - alert: MiniRedisNodeDown
        expr: up{job=~".*mini-redis.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnodedown
      - alert: MiniRedisNoTargets
        expr: absent(up{job=~".*mini-redis.*"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has no target whose job has mini-redis in its name."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnotargets
      - alert: MiniRedisNoLeader
        expr: miniredis_cluster_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no leader, and refuses commands."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoleader
      - alert: MiniRedisNoProgress
        # The window joins stalls that come again after each election.
        expr: |
          max_over_time(miniredis_cluster_stalled_seconds[45s]) > 2
            or miniredis_cluster_leader_unreachable_seconds > 0
            or increase(miniredis_cluster_failed_relays_total[45s]) > 0
            or increase(miniredis_cluster_resignations_total[5m]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Clients of {{ $labels.instance }} have waited while nothing completed."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoprogress
      - alert: MiniRedisEventLoopLag
        # A loop that hangs records no lag until it runs again.
        expr: |
          max without (loop) (miniredis_event_loop_blocked_seconds) > 1
            or max without (loop) (rate(miniredis_event_loop_lag_seconds_sum[1m])) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "An event loop of {{ $labels.instance }} keeps its clients waiting."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#minirediseventlooplag
      - alert: MiniRedisClusterDown
        expr: miniredis_cluster_up == 0 and miniredis_cluster_leader == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} leads its shard, but reports that the cluster is down."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisclusterdown
      - alert: MiniRedisFrequentLeaderChanges
        # A rolling restart of five members changes the leader up to five times.
        # A restarted member also counts the leader that it finds.
        expr: |
          increase(miniredis_cluster_leader_changes_total[15m])
            - resets(miniredis_cluster_leader_changes_total[15m]) > 6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen more than 6 leader changes in 15 minutes."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisfrequentleaderchanges
  - name: mini-redis-members
    rules:
      - alert: MiniRedisRedundancyLost
        expr: miniredis_cluster_failure_tolerance == 0 and miniredis_cluster_leader == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The group that {{ $labels.instance }} leads cannot survive another failure."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisredundancylost
      - alert: MiniRedisMemberUnhealthy
        expr: miniredis_cluster_member_healthy == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The member {{ $labels.member }} is down, behind, or has an alarm."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberunhealthy
      - alert: MiniRedisMemberAlarm
        expr: miniredis_cluster_alarm{alarm!="disk-full"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has the alarm {{ $labels.alarm }}, and serves no reads."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberalarm
      - alert: MiniRedisMemberLagging
        # Nobody keeps up with a leader that has stalled.
        expr: |
          miniredis_cluster_lag_seconds > 10 and miniredis_cluster_has_leader == 1
            unless on (job, namespace) (miniredis_cluster_stalled_seconds > 2 and miniredis_cluster_leader == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is more than 10 seconds behind its leader."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemberlagging
      - alert: MiniRedisDataMismatch
        # Also after a repair, since the cause is still unknown.
        expr: miniredis_cluster_digest_mismatch == 1 or increase(miniredis_cluster_digest_mismatches_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A consistency check on {{ $labels.instance }} has found members with different data."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdatamismatch
      - alert: MiniRedisConsistencyCheckIncomplete
        expr: |
          increase(miniredis_cluster_digest_checks_total[3h]) > 2
            and changes(miniredis_cluster_digest_last_match_timestamp_seconds[3h]) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "No consistency check on {{ $labels.instance }} has found all members equal for 3 hours."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisconsistencycheckincomplete
      - alert: MiniRedisClockDrift
        # Half of the default cluster-max-clock-skew.
        expr: abs(miniredis_cluster_clock_offset_seconds) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is more than 0.5 seconds from the time of its group."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisclockdrift
      - alert: MiniRedisMemoryNearLimit
        expr: |
          miniredis_memory_used_bytes / (miniredis_cluster_memory_limit_bytes > 0) > 0.9
            and miniredis_cluster_leader == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The data on {{ $labels.instance }} takes more than 90 % of what its smallest member can hold."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemorynearlimit
  - name: mini-redis-disk
    rules:
      - alert: MiniRedisDiskStalls
        expr: increase(miniredis_cluster_disk_stalls_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} has exceeded cluster-disk-timeout."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskstalls
      - alert: MiniRedisSlowFsync
        expr: histogram_quantile(0.99, rate(miniredis_cluster_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile of fsync on {{ $labels.instance }} is above 250 ms."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisslowfsync
      - alert: MiniRedisSlowCommits
        expr: histogram_quantile(0.99, rate(miniredis_cluster_commit_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile of commits on {{ $labels.instance }} is above 500 ms."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisslowcommits
      - alert: MiniRedisSnapshotFailed
        expr: increase(miniredis_cluster_snapshots_total{event="failed"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not save a snapshot, so its Raft log keeps growing."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissnapshotfailed
      - alert: MiniRedisLogNotCompacted
        expr: miniredis_cluster_log_bytes > 3 * miniredis_cluster_snapshot_threshold_bytes + 64 * 1024 * 1024
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The Raft log of {{ $labels.instance }} is far larger than the size at which a snapshot is due."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredislognotcompacted
      - alert: MiniRedisDiskFull
        expr: miniredis_cluster_alarm{alarm="disk-full"} == 1 or miniredis_aof_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for more data."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfull
      - alert: MiniRedisDiskSpaceLow
        expr: miniredis_cluster_disk_free_bytes < 2 * miniredis_cluster_snapshot_threshold_bytes + 256 * 1024 * 1024
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} has little more room than its next snapshot and its log need."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskspacelow
      - alert: MiniRedisDiskFillingUp
        expr: |
          predict_linear(miniredis_cluster_disk_free_bytes[1h], 4 * 3600) < 0
            or predict_linear(miniredis_disk_free_bytes[1h], 4 * 3600) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "At the present rate, the disk of {{ $labels.instance }} is full within 4 hours."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisdiskfillingup
  - name: mini-redis-operations
    rules:
      - alert: MiniRedisBackupTooOld
        expr: miniredis_backup_age_seconds > 2 * (miniredis_backup_interval_seconds > 0) + 600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has missed two scheduled backups."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbackuptooold
      - alert: MiniRedisBackupFailing
        expr: miniredis_backup_consecutive_failures > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backups of {{ $labels.instance }} are failing."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbackupfailing
      - alert: MiniRedisUpgradeNotFinalized
        expr: |
          miniredis_cluster_feature_version_available > miniredis_cluster_feature_version
            and miniredis_cluster_leader == 1
        for: 1d
        labels: { severity: info }
        annotations:
          summary: "All nodes around {{ $labels.instance }} support a newer feature version than the active one."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisupgradenotfinalized
      - alert: MiniRedisConfigDrift
        expr: miniredis_cluster_config_drift > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The files of {{ $labels.instance }} differ from the users or settings in force.{{ with $labels.waits_for }} A rollout waits for {{ . }}.{{ end }}"
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisconfigdrift
      - alert: MiniRedisSecretRotationUnfinished
        expr: miniredis_cluster_bus_previous_secret == 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} still accepts the previous secret of the cluster bus."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissecretrotationunfinished
      - alert: MiniRedisBusConnectionsRefused
        expr: increase(miniredis_cluster_bus_refused_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing connections to its cluster bus."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbusconnectionsrefused
  - name: mini-redis-single-server
    rules:
      - alert: MiniRedisSaveFailed
        expr: miniredis_rdb_last_bgsave_status == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The last snapshot of {{ $labels.instance }} has failed."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissavefailed
      - alert: MiniRedisAofWriteFailed
        expr: miniredis_aof_last_write_status == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its append-only file."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisaofwritefailed
      - alert: MiniRedisAofRewriteFailed
        expr: miniredis_aof_last_bgrewrite_status == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not rewrite its append-only file, which keeps growing."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisaofrewritefailed
      - alert: MiniRedisNoRoomToSave
        expr: |
          miniredis_disk_free_bytes
            < (miniredis_memory_used_bytes + miniredis_queue_disk_bytes or miniredis_memory_used_bytes)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} has less free space than its data takes."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisnoroomtosave
      - alert: MiniRedisSavePointsSkipped
        expr: miniredis_rdb_save_points_skipped == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for a snapshot beside the append-only file."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredissavepointsskipped
      - alert: MiniRedisMasterLinkDown
        expr: miniredis_master_link_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The replica {{ $labels.instance }} has no link to its master, so its data is stale."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismasterlinkdown
      - alert: MiniRedisMemoryAlmostFull
        # A cache is meant to be full, and a group has MiniRedisMemoryNearLimit.
        expr: |
          (miniredis_memory_used_bytes / (miniredis_memory_limit_bytes > 0) > 0.9
            or miniredis_memory_used_bytes / miniredis_memory_heap_limit_bytes > 0.9)
            unless increase(miniredis_evicted_keys_total[1h]) > 0
            unless miniredis_cluster_leader
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The data on {{ $labels.instance }} takes more than 90 % of its memory limit."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredismemoryalmostfull
      - alert: MiniRedisBacklogAlmostFull
        # A server that other data has filled has the alerts for its memory.
        # One that moves jobs to disk keeps a 64th of its memory limit free for them.
        expr: |
          miniredis_memory_waiting_jobs_room_bytes < miniredis_memory_waiting_jobs_bytes / 4
            and miniredis_memory_waiting_jobs_bytes > miniredis_memory_used_bytes / 64
            unless (miniredis_queue_disk_room_bytes > 0
              and miniredis_memory_waiting_jobs_room_bytes > miniredis_memory_used_bytes / 128)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The waiting jobs on {{ $labels.instance }} take more than 80 % of their share of the memory."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogalmostfull
      - alert: MiniRedisBacklogDiskAlmostFull
        expr: |
          miniredis_queue_disk_room_bytes < miniredis_queue_disk_bytes / 4
            and miniredis_queue_disk_limit_bytes > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The waiting jobs on {{ $labels.instance }} take more than 80 % of their disk space."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogdiskalmostfull
      - alert: MiniRedisBacklogWriteFailed
        expr: miniredis_queue_disk_last_write_status == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot move waiting jobs to disk."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisbacklogwritefailed
  # Every member and replica exports the same queues, so these rules take the maximum.
  # The counters of queue="*" jump when queues enter or leave that sum.
  - name: mini-redis-queues
    rules:
      - alert: MiniRedisQueueNoWorker
        # The workers of a queue with LEASE 0 hold no leases.
        expr: |
          max by (job, namespace, db, queue) (miniredis_queue_unattended_seconds) > 60
            unless max by (job, namespace, db, queue) (increase(miniredis_queue_jobs_total{event="done", queue!="*"}[10m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Queue {{ $labels.queue }} has jobs, and no worker takes them."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuenoworker
      - alert: MiniRedisQueueJobsWaitTooLong
        expr: max by (job, namespace, db, queue) (miniredis_queue_oldest_ready_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A job of queue {{ $labels.queue }} has waited for more than 5 minutes."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuejobswaittoolong
      - alert: MiniRedisQueueGroupWaitsTooLong
        expr: max by (job, namespace, db, queue, group) (miniredis_queue_group_oldest_ready_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A job of group {{ $labels.group }} in queue {{ $labels.queue }} has waited for more than 5 minutes. A number is the group's rank: INFO queues has its name, in the queue's lines with _oldest."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuegroupwaitstoolong
      - alert: MiniRedisQueueDeadJobs
        # The second part covers a queue whose first scrape has dead jobs already.
        expr: |
          max by (job, namespace, db, queue) (increase(miniredis_queue_jobs_total{event="dead", queue!="*"}[10m])) > 0
            or (max by (job, namespace, db, queue) (miniredis_queue_jobs{state="dead"}) > 0
              unless max by (job, namespace, db, queue) (miniredis_queue_jobs{state="dead"} offset 10m) > 0)
        labels: { severity: warning }
        annotations:
          summary: "Jobs of queue {{ $labels.queue }} have died."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuedeadjobs
      - alert: MiniRedisQueueStalled
        expr: max by (job, namespace, db, queue) (miniredis_queue_stalled_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The flows of queue {{ $labels.queue }} wait for memory, and none makes progress."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuestalled
      - alert: MiniRedisQueueStaleJobs
        expr: max by (job, namespace, db, queue) (increase(miniredis_queue_jobs_total{event="stale", queue!="*"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs of queue {{ $labels.queue }} have reached their TTL before a delivery."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuestalejobs
      - alert: MiniRedisQueueLeasesExpire
        expr: max by (job, namespace, db, queue) (rate(miniredis_queue_jobs_total{event="expired", queue!="*"}[10m])) > 0.01
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Workers of queue {{ $labels.queue }} keep losing their leases."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueueleasesexpire
      - alert: MiniRedisQueueMostJobsFail
        expr: |
          max by (job, namespace, db, queue) (rate(miniredis_queue_jobs_total{event="failed", queue!="*"}[10m]))
            > max by (job, namespace, db, queue) (rate(miniredis_queue_jobs_total{event="done", queue!="*"}[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Most deliveries of queue {{ $labels.queue }} fail."
          runbook: https://github.com/mini-redis/mini-redis/blob/main/docs/reference/alerts.md#miniredisqueuemostjobsfail
