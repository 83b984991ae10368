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
  - {series: 'netcd_disk_damaged', values: '0x30'}
  - {series: 'netcd_repairs_last_day', values: '0x30'}
  - {series: 'netcd_server_slow_disk', values: '0x30'}
  - {series: 'netcd_server_disk_stalled', values: '0x30'}
  - {series: 'netcd_client_limits_file_valid', values: '1x30'}
  - {series: 'netcd_mvcc_index_memory_in_bytes', values: '10x30'}
  - {series: 'netcd_mvcc_index_memory_limit_in_bytes', values: '100x30'}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{le="0.064"}', values: '0+100x30'}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes{instance="unlimited"}', values: '10x30'}
  - {series: 'etcd_server_quota_backend_bytes{instance="unlimited"}', values: '-1x30'}
  - {series: 'netcd_prefix_bytes{prefix="/a/"}', values: '10x30'}
  - {series: 'netcd_prefix_limit_bytes{prefix="/a/"}', values: '100x30'}
  - {series: 'netcd_v2_memory_bytes', values: '10x30'}
  - {series: 'netcd_v2_memory_limit_bytes', values: '100x30'}
  - {series: 'etcd_server_has_leader', values: '1x30'}
  - {series: 'netcd_data_size_in_bytes', values: '10x30'}
  - {series: 'netcd_data_free_in_bytes', values: '90x30'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes', values: '10x30'}
  - {series: 'etcd_server_quota_backend_bytes', values: '100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"}', values: '0+100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_server_leader_changes_seen_total', values: '1x30'}
  - {series: 'netcd_mvcc_alarm{alarm="NOSPACE"}', values: '0x30'}
  - {series: 'grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_code="OK"}', values: '0+100x30'}
  - {series: 'grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_code="PermissionDenied"}', values: '0+10x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="0.5"}', values: '0+100x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="1"}', values: '0+100x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_debugging_mvcc_slow_watcher_total', values: '0x30'}
  - {series: 'netcd_mvcc_leases', values: '500x30'}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{file="a.pem"}', values: '9000000x30'}
  - {series: 'netcd_backup_is_unreachable', values: '0x30'}
  - {series: 'netcd_backup_is_apart', values: '0x30'}
  - {series: 'netcd_backup_snapshot_failed', values: '0x30'}
  - {series: 'netcd_backup_is_damaged', values: '0x30'}
  - {series: 'netcd_backup_verification_failed', values: '0x30'}
  - {series: 'netcd_backup_verification_timestamp_seconds', values: '0x30'}
  - {series: 'netcd_backup_histories_left_behind', values: '0x30'}
  - {series: 'netcd_backup_gaps_total{instance="old"}', values: '1x30'}
  - {series: 'process_start_time_seconds{instance="old"}', values: '-7200x30'}
  - {series: 'netcd_network_duplicate_peer{From="a"}', values: '0x30'}
  - {series: 'netcd_disk_scrub_end_timestamp_seconds', values: '0x30'}
  - {series: 'netcd_disk_scrub_interval_seconds', values: '0x30'}
  - {series: 'process_start_time_seconds', values: '0x30'}
  - {series: 'up{job="printer"}', values: '0x30'}
  promql_expr_test:
  - {expr: 'ALERTS', eval_time: 30m, exp_samples: []}
- name: a cluster in trouble
  interval: 1m
  input_series:
  - {series: 'up{job="netcd"}', values: '0x30'}
  - {series: 'netcd_server_refuses_writes', values: '1x30'}
  - {series: 'netcd_hash_mismatch', values: '1x30'}
  - {series: 'netcd_disk_damaged', values: '1x30'}
  - {series: 'netcd_repairs_last_day', values: '1x30'}
  - {series: 'netcd_server_slow_disk', values: '1x30'}
  - {series: 'netcd_server_disk_stalled', values: '1x30'}
  - {series: 'netcd_client_limits_file_valid', values: '0x30'}
  - {series: 'netcd_mvcc_index_memory_in_bytes', values: '85+0.2x30'}
  - {series: 'netcd_mvcc_index_memory_limit_in_bytes', values: '100x30'}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{le="2.048"}', values: '0+100x30'}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'netcd_prefix_bytes{prefix="/a/"}', values: '90x30'}
  - {series: 'netcd_prefix_limit_bytes{prefix="/a/"}', values: '100x30'}
  - {series: 'netcd_prefix_keys{prefix="/b/"}', values: '90x30'}
  - {series: 'netcd_prefix_limit_keys{prefix="/b/"}', values: '100x30'}
  - {series: 'netcd_v2_memory_bytes', values: '90x30'}
  - {series: 'netcd_v2_memory_limit_bytes', values: '100x30'}
  - {series: 'etcd_server_has_leader', values: '0x30'}
  - {series: 'netcd_data_size_in_bytes', values: '90x30'}
  - {series: 'netcd_data_free_in_bytes', values: '10x30'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes', values: '85+0.2x30'}
  - {series: 'etcd_server_quota_backend_bytes', values: '100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"}', values: '0x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="1.024"}', values: '0+100x30'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="0.2048"}', values: '0x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="0.4096"}', values: '0+100x30'}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_server_leader_changes_seen_total', values: '0+1x30'}
  - {series: 'netcd_mvcc_alarm{alarm="NOSPACE"}', values: '1x30'}
  - {series: 'grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_code="OK"}', values: '0+100x30'}
  - {series: 'grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_code="Unavailable"}', values: '0+10x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="0.5"}', values: '0x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="1"}', values: '0+100x30'}
  - {series: 'grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV",le="+Inf"}', values: '0+100x30'}
  - {series: 'etcd_debugging_mvcc_slow_watcher_total', values: '2x30'}
  - {series: 'netcd_mvcc_leases', values: '200000x30'}
  - {series: 'netcd_backup_is_unreachable', values: '1x30'}
  - {series: 'netcd_backup_is_apart', values: '1x30'}
  - {series: 'netcd_backup_snapshot_failed', values: '1x30'}
  - {series: 'netcd_backup_verification_failed', values: '1x30'}
  - {series: 'netcd_backup_histories_left_behind', values: '1x30'}
  - {series: 'netcd_backup_gaps_total', values: '0 1x30'}
  - {series: 'netcd_backup_differences_total', values: '0 1x30'}
  - {series: 'netcd_network_duplicate_peer{From="a"}', values: '1x30'}
  - {series: 'netcd_network_other_history{From="a"}', values: '1x30'}
  - {series: 'netcd_network_setting_differs{To="a",flag="b"}', values: '1x30'}
  - {series: 'netcd_disk_scrub_end_timestamp_seconds', values: '0x30'}
  - {series: 'netcd_disk_scrub_interval_seconds', values: '60x30'}
  - {series: 'process_start_time_seconds', values: '0x30'}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{file="a.pem"}', values: '1000000x30'}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{file="b.pem"}', values: '60x30'}
  promql_expr_test:
  - expr: 'sort(count by (alertname) (ALERTS{alertstate="firing"}))'
    eval_time: 30m
    exp_samples:
    - {labels: '{alertname="NetcdAlarmRaised"}', value: 1}
    - {labels: '{alertname="NetcdBackupApart"}', value: 1}
    - {labels: '{alertname="NetcdHistoryLeftBehind"}', value: 1}
    - {labels: '{alertname="NetcdBackupDiffers"}', value: 1}
    - {labels: '{alertname="NetcdBackupGap"}', value: 1}
    - {labels: '{alertname="NetcdBackupSnapshotFailed"}', value: 1}
    - {labels: '{alertname="NetcdBackupUnreachable"}', value: 1}
    - {labels: '{alertname="NetcdBackupUnverified"}', value: 1}
    - {labels: '{alertname="NetcdCertificateExpires"}', value: 1}
    - {labels: '{alertname="NetcdCertificateExpiresSoon"}', value: 1}
    - {labels: '{alertname="NetcdDiskAlmostFull"}', value: 1}
    - {labels: '{alertname="NetcdDiskStalled"}', value: 1}
    - {labels: '{alertname="NetcdDuplicatePeer"}', value: 1}
    - {labels: '{alertname="NetcdFailedV3Requests"}', value: 1}
    - {labels: '{alertname="NetcdFilesDamaged"}', value: 1}
    - {labels: '{alertname="NetcdFilesRepaired"}', value: 1}
    - {labels: '{alertname="NetcdKeysDiffer"}', value: 1}
    - {labels: '{alertname="NetcdLeaderChanges"}', value: 1}
    - {labels: '{alertname="NetcdLimitsFileInvalid"}', value: 1}
    - {labels: '{alertname="NetcdManyLeases"}', value: 1}
    - {labels: '{alertname="NetcdMemberDown"}', value: 1}
    - {labels: '{alertname="NetcdNoLeader"}', value: 1}
    - {labels: '{alertname="NetcdOtherHistory"}', value: 1}
    - {labels: '{alertname="NetcdPrefixAlmostFull"}', value: 2}
    - {labels: '{alertname="NetcdQuotaAlmostUsed"}', value: 1}
    - {labels: '{alertname="NetcdQuotaFillsSoon"}', value: 1}
    - {labels: '{alertname="NetcdRefusesWrites"}', value: 1}
    - {labels: '{alertname="NetcdScrubOverdue"}', value: 1}
    - {labels: '{alertname="NetcdSettingsDiffer"}', value: 1}
    - {labels: '{alertname="NetcdSlowCommits"}', value: 1}
    - {labels: '{alertname="NetcdSlowDisk"}', value: 1}
    - {labels: '{alertname="NetcdSlowDiskHandover"}', value: 1}
    - {labels: '{alertname="NetcdSlowNetwork"}', value: 1}
    - {labels: '{alertname="NetcdSlowV3Requests"}', value: 1}
    - {labels: '{alertname="NetcdSlowWatchers"}', value: 1}
    - {labels: '{alertname="NetcdV2MemoryAlmostUsed"}', value: 1}
    - {labels: '{alertname="NetcdV3MemoryAlmostUsed"}', value: 1}
    - {labels: '{alertname="NetcdV3MemoryFillsSoon"}', value: 1}
- name: a member is down under any job name
  interval: 1m
  input_series:
  - {series: 'up{job="kube-etcd",instance="n1"}', values: '0x30'}
  - {series: 'up{job="store",instance="n2"}', values: '1 1 0x30'}
  - {series: 'netcd_build_info{job="store",instance="n2"}', values: '1 1 stale'}
  alert_rule_test:
  - eval_time: 30m
    alertname: NetcdMemberDown
    exp_alerts:
    - exp_labels: {job: kube-etcd, instance: n1, severity: warning}
      exp_annotations:
        summary: n1 is down.
        description: &advice Restart or replace it. The others continue while they have a quorum.
        runbook_url: &runbook /user/runbooks.md#netcdmemberdown
    - exp_labels: {job: store, instance: n2, severity: warning}
      exp_annotations: {summary: n2 is down., description: *advice, runbook_url: *runbook}
- name: a member has found a gap in the backup before its first scrape
  interval: 1m
  input_series:
  - {series: 'netcd_backup_gaps_total{instance="learner"}', values: '_x10 1x90'}
  - {series: 'process_start_time_seconds{instance="learner"}', values: '_x10 590x90'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="NetcdBackupGap"})', eval_time: 15m, exp_samples: [{labels: '{}', value: 1}]}
  - {expr: 'ALERTS{alertname="NetcdBackupGap"}', eval_time: 80m, exp_samples: []}
