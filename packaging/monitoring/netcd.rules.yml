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
