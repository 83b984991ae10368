# For promtool test rules: what each alert needs to come up, and what it says then.
rule_files:
- ../../../packaging/monitoring/netcd.rules.yml
evaluation_interval: 1m
tests:
- name: a cluster that works
  interval: 1m
  input_series:
  - {series: 'up{job="netcd"}', values: '1x30'}
  - {series: 'netcd_server_refuses_writes', values: '0x30'}
  - {series: 'netcd_hash_mismatch', values: '0x30'}
  - {series: 'etcd_server_has_leader', values: '1x30'}
  - {series: 'netcd_data_size_in_bytes', values: '10x30'}
  - {series: 'netcd_data_free_in_bytes', values: '90x30'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes', values: '10x30'}
  - {series: 'etcd_server_quota_backend_bytes', values: '100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"}', values: '0+100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_server_leader_changes_seen_total', values: '1x30'}
  promql_expr_test:
  - {expr: 'ALERTS', eval_time: 30m, exp_samples: []}
- name: a cluster in trouble
  interval: 1m
  input_series:
  - {series: 'up{job="netcd"}', values: '0x30'}
  - {series: 'netcd_server_refuses_writes', values: '1x30'}
  - {series: 'netcd_hash_mismatch', values: '1x30'}
  - {series: 'etcd_server_has_leader', values: '0x30'}
  - {series: 'netcd_data_size_in_bytes', values: '90x30'}
  - {series: 'netcd_data_free_in_bytes', values: '10x30'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes', values: '90x30'}
  - {series: 'etcd_server_quota_backend_bytes', values: '100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"}', values: '0x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="1.024"}', values: '0+100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="0.2048"}', values: '0x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="0.4096"}', values: '0+100x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_server_leader_changes_seen_total', values: '0+1x30'}
  promql_expr_test:
  - expr: 'sort(count by (alertname) (ALERTS{alertstate="firing"}))'
    eval_time: 30m
    exp_samples:
    - {labels: '{alertname="NetcdDiskAlmostFull"}', value: 1}
    - {labels: '{alertname="NetcdKeysDiffer"}', value: 1}
    - {labels: '{alertname="NetcdLeaderChanges"}', value: 1}
    - {labels: '{alertname="NetcdMemberDown"}', value: 1}
    - {labels: '{alertname="NetcdNoLeader"}', value: 1}
    - {labels: '{alertname="NetcdQuotaAlmostUsed"}', value: 1}
    - {labels: '{alertname="NetcdRefusesWrites"}', value: 1}
    - {labels: '{alertname="NetcdSlowDisk"}', value: 1}
    - {labels: '{alertname="NetcdSlowNetwork"}', value: 1}
