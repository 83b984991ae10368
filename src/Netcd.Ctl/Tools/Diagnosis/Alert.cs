namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The alerts whose causes <c>doctor</c> finds too. Each name is a heading of <c>docs/runbooks.md</c>.</summary>
internal enum Alert
{
    NetcdMemberDown,
    NetcdNoLeader,
    NetcdRefusesWrites,
    NetcdDiskAlmostFull,
    NetcdSlowDisk,
    NetcdSlowDiskHandover,
    NetcdDiskStalled,
    NetcdSlowCommits,
    NetcdFilesDamaged,
    NetcdFilesRepaired,
    NetcdKeysDiffer,
    NetcdAlarmRaised,
    NetcdQuotaAlmostUsed,
    NetcdV3MemoryAlmostUsed,
    NetcdV2MemoryAlmostUsed,
    NetcdPrefixAlmostFull,
    NetcdLimitsFileInvalid,
    NetcdBackupBehind,
    NetcdBackupWithoutWriter,
    NetcdBackupUnreachable,
    NetcdBackupApart,
    NetcdHistoryLeftBehind,
    NetcdSettingsDiffer,
    NetcdDuplicatePeer,
    NetcdOtherHistory,
    NetcdCertificateExpiresSoon,
    NetcdCertificateExpires,
}
