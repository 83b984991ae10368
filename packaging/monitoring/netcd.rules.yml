# Alert rules for Prometheus. etcd's rules work too.
groups:
- name: netcd
  rules:
  - alert: NetcdRefusesWrites      # Free space on the disk of --data-dir; writes then resume.
    expr: netcd_server_refuses_writes == 1
    labels: {severity: critical}
  - alert: NetcdNoLeader           # See "Half the cluster is gone" in operations.md.
    expr: etcd_server_has_leader == 0
    for: 1m
    labels: {severity: critical}
  - alert: NetcdKeysDiffer         # See "Members have different v3 keys" in operations.md.
    expr: netcd_hash_mismatch == 1
    labels: {severity: critical}
  - alert: NetcdMemberDown         # The others continue while they have a quorum.
    expr: up{job="netcd"} == 0
    for: 3m
    labels: {severity: warning}
  - alert: NetcdDiskAlmostFull
    expr: netcd_data_size_in_bytes / (netcd_data_size_in_bytes + netcd_data_free_in_bytes) > 0.8
    for: 10m
    labels: {severity: warning}
  - alert: NetcdQuotaAlmostUsed    # Compact old v3 revisions, or raise --quota-backend-bytes.
    expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
    for: 10m
    labels: {severity: warning}
  - alert: NetcdSlowDisk           # Give the WAL its own disk: --wal-dir.
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
  - alert: NetcdSlowNetwork
    expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m])) > 0.15
    for: 10m
    labels: {severity: warning}
  - alert: NetcdLeaderChanges      # Overload, or an --election-timeout that is too short for the network.
    expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
    for: 5m
    labels: {severity: warning}
  - alert: NetcdAlarmRaised        # NOSPACE or CORRUPT: v3 writes fail until the cause is gone and the alarm is disarmed.
    expr: netcd_mvcc_alarm == 1
    labels: {severity: critical}
  - alert: NetcdQuotaFillsSoon     # At the last hour's growth, within four hours.
    expr: predict_linear(etcd_mvcc_db_total_size_in_bytes[1h], 4 * 3600) > etcd_server_quota_backend_bytes
    for: 15m
    labels: {severity: warning}
  - alert: NetcdFailedV3Requests   # More than 5% of the key requests, without the errors that are a client's fault.
    expr: |
      sum without (grpc_code, grpc_method) (rate(grpc_server_handled_total{grpc_service="etcdserverpb.KV",
        grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
      / sum without (grpc_code, grpc_method) (rate(grpc_server_handled_total{grpc_service="etcdserverpb.KV"}[5m])) > 0.05
    for: 5m
    labels: {severity: warning}
  - alert: NetcdSlowV3Requests
    expr: histogram_quantile(0.99, rate(grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV"}[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
  - alert: NetcdSlowWatchers       # A client reads its events more slowly than they are written.
    expr: etcd_debugging_mvcc_slow_watcher_total > 0
    for: 10m
    labels: {severity: warning}
  - alert: NetcdManyLeases         # Usually a client that grants a lease for each write.
    expr: netcd_mvcc_leases > 100000
    for: 15m
    labels: {severity: warning}
