# Alert rules for Prometheus. etcd's rules work too.
# Prometheus serves runbooks.md itself if --web.user-assets names its folder. The chart links to monitoring.runbookUrl instead.
groups:
- name: netcd
  rules:
  - alert: NetcdRefusesWrites
    expr: netcd_server_refuses_writes == 1
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} refuses writes because its disk is full, or its db cannot be written.'
      description: 'Free space on the disk of --data-dir, or remove the cause that its log names. Writes then resume.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdrefuseswrites'
  - alert: NetcdNoLeader
    expr: etcd_server_has_leader == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} has no leader.'
      description: 'Start the members that are down, and check the network between the members.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdnoleader'
  - alert: NetcdKeysDiffer
    expr: netcd_hash_mismatch == 1
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} has other keys, leases, users or roles than a peer.'
      description: 'Find the member outside the majority with netcdctl doctor, and replace its data.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdkeysdiffer'
  - alert: NetcdFilesDamaged
    expr: netcd_disk_damaged == 1
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} has damaged files that it has not repaired.'
      description: 'Its log says why. It may not start again.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdfilesdamaged'
  - alert: NetcdFilesRepaired
    expr: netcd_repairs_last_day > 0
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} has had to repair its files within the last day.'
      description: 'Check its disk and its memory.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdfilesrepaired'
  - alert: NetcdMemberDown
    # A job may have any name. For a day, a target is also recognized by a series that it exported.
    expr: up{job=~".*etcd.*"} == 0 or (up == 0 and on (job, instance) last_over_time(netcd_build_info[1d]))
    for: 3m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} is down.'
      description: 'Restart or replace it. The others continue while they have a quorum.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdmemberdown'
  - alert: NetcdDiskAlmostFull
    expr: netcd_data_size_in_bytes / (netcd_data_size_in_bytes + netcd_data_free_in_bytes) > 0.8
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'The disk of {{ $labels.instance }} is almost full.'
      description: 'Free space on the disk of --data-dir. A full disk rejects all writes.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcddiskalmostfull'
  - alert: NetcdQuotaAlmostUsed
    expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its v3 quota.'
      description: 'Compact old v3 revisions, or raise --quota-backend-bytes.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdquotaalmostused'
  - alert: NetcdV3MemoryAlmostUsed
    # With small values, this limit comes long before the quota.
    expr: netcd_mvcc_index_memory_in_bytes / netcd_mvcc_index_memory_limit_in_bytes > 0.8
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: 'The v3 index of {{ $labels.instance }} takes {{ $value | humanizePercentage }} of its memory.'
      description: 'Compact old v3 revisions, or give the members more memory, before NOSPACE is raised.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdv3memoryalmostused'
  - alert: NetcdV3MemoryFillsSoon
    expr: predict_linear(netcd_mvcc_index_memory_in_bytes[1h], 4 * 3600) > netcd_mvcc_index_memory_limit_in_bytes
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'At the last hour''s growth, the v3 index of {{ $labels.instance }} fills its memory within four hours.'
      description: 'Compact old v3 revisions, or give the members more memory, before NOSPACE is raised.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdv3memoryfillssoon'
  - alert: NetcdSlowCommits
    expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket[5m])) > 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'A commit to the db of {{ $labels.instance }} takes up to {{ $value | humanizeDuration }}.'
      description: 'Check the disk of --data-dir. Puts wait when db falls behind.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslowcommits'
  - alert: NetcdSlowDisk
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'An fsync of {{ $labels.instance }} takes up to {{ $value | humanizeDuration }}.'
      description: 'Give the WAL its own disk with --wal-dir.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslowdisk'
  - alert: NetcdSlowDiskHandover
    expr: netcd_server_slow_disk == 1
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} has handed the leadership over because its disk was slow.'
      description: 'Check the disk of its WAL. The cluster now depends on the disks of the others.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslowdiskhandover'
  - alert: NetcdDiskStalled
    expr: netcd_server_disk_stalled == 1
    labels: {severity: critical}
    annotations:
      summary: 'The disk of {{ $labels.instance }} does not respond, and the member refuses writes.'
      description: 'Check the disk of its WAL and the kernel''s log.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcddiskstalled'
  - alert: NetcdV2MemoryAlmostUsed
    expr: netcd_v2_memory_bytes / netcd_v2_memory_limit_bytes > 0.8
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The v2 keys of {{ $labels.instance }} take {{ $value | humanizePercentage }} of their memory.'
      description: 'Delete keys, or give the members more memory, before writes are refused.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdv2memoryalmostused'
  - alert: NetcdPrefixAlmostFull
    expr: netcd_prefix_bytes / netcd_prefix_limit_bytes > 0.8 or netcd_prefix_keys / netcd_prefix_limit_keys > 0.8
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The prefix {{ $labels.prefix }} uses {{ $value | humanizePercentage }} of its quota at {{ $labels.instance }}.'
      description: 'Delete its keys and compact, or raise its limit, before its writes are refused.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdprefixalmostfull'
  - alert: NetcdLimitsFileInvalid
    expr: netcd_client_limits_file_valid == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: 'The limits file of {{ $labels.instance }} has an error, so it starts without limits.'
      description: 'Correct --client-limits-file before any restart. The log and netcd check name the line.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdlimitsfileinvalid'
  - alert: NetcdSlowNetwork
    expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m])) > 0.15
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'A round trip from {{ $labels.instance }} to a peer takes up to {{ $value | humanizeDuration }}.'
      description: 'Check the network to that peer, and the load of both.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslownetwork'
  - alert: NetcdLeaderChanges
    expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} sees frequent elections.'
      description: 'Check the load and the network, or raise --election-timeout.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdleaderchanges'
  - alert: NetcdAlarmRaised
    expr: netcd_mvcc_alarm == 1
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} has the alarm {{ $labels.alarm }}.'
      description: 'v3 writes fail until the cause is gone. If the alarm stays, run netcdctl alarm disarm.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdalarmraised'
  - alert: NetcdQuotaFillsSoon
    expr: predict_linear(etcd_mvcc_db_total_size_in_bytes[1h], 4 * 3600) > (etcd_server_quota_backend_bytes > 0)
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'At the last hour''s growth, {{ $labels.instance }} fills its v3 quota within four hours.'
      description: 'See what fills it with netcdctl du. Compact old v3 revisions, or raise --quota-backend-bytes.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdquotafillssoon'
  - alert: NetcdFailedV3Requests
    expr: |
      sum without (grpc_code, grpc_method) (rate(grpc_server_handled_total{grpc_service="etcdserverpb.KV",
        grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
      / sum without (grpc_code, grpc_method) (rate(grpc_server_handled_total{grpc_service="etcdserverpb.KV"}[5m])) > 0.05
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $value | humanizePercentage }} of the v3 key requests fail at {{ $labels.instance }}.'
      description: 'Errors that are a client''s fault are not counted. Check the quorum, the quota and the disk.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdfailedv3requests'
  - alert: NetcdSlowV3Requests
    expr: histogram_quantile(0.99, rate(grpc_server_handling_seconds_bucket{grpc_service="etcdserverpb.KV"}[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'A v3 {{ $labels.grpc_method }} at {{ $labels.instance }} takes up to {{ $value | humanizeDuration }}.'
      description: 'Check the disk, and look for large ranges.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslowv3requests'
  - alert: NetcdSlowWatchers
    expr: etcd_debugging_mvcc_slow_watcher_total > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} has watchers that lag.'
      description: 'Find the client that reads its events more slowly than they are written.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdslowwatchers'
  - alert: NetcdManyLeases
    expr: netcd_mvcc_leases > 100000
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} has {{ $value | humanize }} leases.'
      description: 'Usually a client grants a lease for each write. Make it reuse or revoke them.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdmanyleases'
  - alert: NetcdBackupBehind
    expr: netcd_backup_lag_seconds > 60
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'The backup lacks the writes of the last {{ $value | humanizeDuration }}.'
      description: 'Check what --backup-url names. The log of {{ $labels.instance }} has the cause.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupbehind'
  - alert: NetcdBackupWithoutWriter
    expr: max by (job) (netcd_backup_is_writer) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'No member of {{ $labels.job }} writes the backup.'
      description: 'Start the members that are down, and give every netcd the same --backup-url and --backup-key-file.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupwithoutwriter'
  - alert: NetcdBackupUnreachable
    expr: netcd_backup_is_unreachable == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} cannot use its --backup-url, so the backup would stop if it became the leader.'
      description: 'Its log has the cause. Check its credentials, and its access to the store.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupunreachable'
  - alert: NetcdBackupApart
    expr: netcd_backup_is_apart == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} does not see the backup that another member writes.'
      description: 'Give all members the same bucket, or mount the same directory on all.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupapart'
  - alert: NetcdHistoryLeftBehind
    expr: netcd_backup_histories_left_behind > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: 'The backup of {{ $labels.instance }} may have writes that its cluster lacks.'
      description: 'Bring them back with netcdctl recover, or give them up with netcdctl archive dismiss.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdhistoryleftbehind'
  - alert: NetcdBackupGap
    # A member that was down, such as the learner of a trial, can count the gap before its first scrape.
    expr: increase(netcd_backup_gaps_total[1h]) > 0 or (netcd_backup_gaps_total > 0 and time() - process_start_time_seconds < 3600)
    labels: {severity: warning}
    annotations:
      summary: 'The backup that {{ $labels.instance }} writes has a new gap.'
      description: 'No point in time in it can be restored. The log has its times and its cause.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupgap'
  - alert: NetcdBackupDiffers
    expr: |
      increase(netcd_backup_differences_total[1h]) > 0
      or (netcd_backup_differences_total > 0 and time() - process_start_time_seconds < 3600)
    labels: {severity: critical}
    annotations:
      summary: 'The backup that {{ $labels.instance }} writes has differed from etcd.'
      description: 'It is right again, but some of its earlier points in time may be wrong. Check whether the members agree.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupdiffers'
  - alert: NetcdBackupSnapshotFailed
    expr: netcd_backup_snapshot_failed == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'The last snapshot or base for the backup of {{ $labels.instance }} has failed.'
      description: 'Writes are still saved, but users may be missing, and a restore takes longer. The log has the cause.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupsnapshotfailed'
  - alert: NetcdBackupUnverified
    expr: |
      netcd_backup_verification_failed == 1 or netcd_backup_is_damaged == 1
      or time() - (netcd_backup_verification_timestamp_seconds > 0) > 2 * 86400
    labels: {severity: critical}
    annotations:
      summary: 'The backup of {{ $labels.instance }} is damaged, or its last verification has failed or is over two days old.'
      description: 'Run netcdctl archive status.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdbackupunverified'
  - alert: NetcdSettingsDiffer
    expr: max without (To) (netcd_network_setting_differs) == 1
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} and a peer differ in --{{ $labels.flag }}.'
      description: 'netcdctl doctor shows the values. Give all members the same.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdsettingsdiffer'
  - alert: NetcdDuplicatePeer
    expr: netcd_network_duplicate_peer == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} refuses a second process with the ID of member {{ $labels.From }}.'
      description: 'It runs on a copy of the data directory. The log has its address. Stop it.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdduplicatepeer'
  - alert: NetcdOtherHistory
    expr: netcd_network_other_history == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} refuses member {{ $labels.From }}, whose data is from another bootstrap or restore.'
      description: 'Clients may see an empty or an old cluster. Delete nothing before you know which side has the data that you need.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdotherhistory'
  - alert: NetcdScrubOverdue
    expr: |
      time() - netcd_disk_scrub_end_timestamp_seconds > 2 * (netcd_disk_scrub_interval_seconds > 0)
      and time() - process_start_time_seconds > 2 * netcd_disk_scrub_interval_seconds
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} has not checked its files for twice its --scrub-interval.'
      description: 'Damage would go unnoticed. Check its log and its disk.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdscruboverdue'
  - alert: NetcdCertificateExpiresSoon
    expr: (netcd_certificate_expiry_timestamp_seconds - time() < 30 * 86400) >= 7 * 86400
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'The certificate {{ $labels.file }} of {{ $labels.instance }} expires within 30 days.'
      description: 'Renew it and replace the file.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdcertificateexpiressoon'
  - alert: NetcdCertificateExpires
    expr: netcd_certificate_expiry_timestamp_seconds - time() < 7 * 86400
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: 'The certificate {{ $labels.file }} of {{ $labels.instance }} expires within 7 days, or has expired.'
      description: 'Renew it and replace the file. With an expired certificate, clients or peers cannot connect.'
      runbook_url: '{{ $externalURL }}/user/runbooks.md#netcdcertificateexpires'
