using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Wire;

namespace Netcd.Server.Logging;

/// <summary>All log messages of a member. Event IDs are 3000 to 3999 and are never reused.</summary>
internal static partial class MemberLog
{
    [LoggerMessage(EventId = 3000, Level = LogLevel.Information,
        Message = "starting member {Member} in cluster {Cluster}")]
    public static partial void Starting(ILogger logger, MemberId member, ClusterId cluster);

    [LoggerMessage(EventId = 6660, Level = LogLevel.Warning,
        Message = "{Prefix}request {Request} with result {Response} took too long ({Took}) to execute{Fields}")]
    public static partial void TookTooLong(ILogger logger, string prefix, string request, string response, string took, LogFields fields);

    [LoggerMessage(EventId = 6661, Level = LogLevel.Warning, Message = "{Fields}")]
    public static partial void RequestStats(ILogger logger, LogFields fields);

    [LoggerMessage(EventId = 3001, Level = LogLevel.Information,
        Message = "restarting member {Member} in cluster {Cluster} at commit index {Commit}")]
    public static partial void Restarting(ILogger logger, MemberId member, ClusterId cluster, ulong commit);

    [LoggerMessage(EventId = 3002, Level = LogLevel.Information,
        Message = "recovered store from snapshot at index {Index}")]
    public static partial void Recovered(ILogger logger, ulong index);

    [LoggerMessage(EventId = 3004, Level = LogLevel.Information,
        Message = "published {Attributes} to cluster {Cluster}")]
    public static partial void Published(ILogger logger, string attributes, ClusterId cluster);

    [LoggerMessage(EventId = 3010, Level = LogLevel.Information,
        Message = "added member {Member} [{PeerUrls}] to cluster {Cluster}")]
    public static partial void MemberAdded(ILogger logger, MemberId member, string peerUrls, ClusterId cluster);

    [LoggerMessage(EventId = 3055, Level = LogLevel.Information,
        Message = "added member {Member} [{PeerUrls}] to cluster {Cluster} as a learner: start it, and it becomes a voter "
            + "when it has caught up")]
    public static partial void LearnerAdded(ILogger logger, MemberId member, string peerUrls, ClusterId cluster);

    [LoggerMessage(EventId = 3056, Level = LogLevel.Information,
        Message = "promoted member {Member} of cluster {Cluster}: it is a voter now")]
    public static partial void MemberPromoted(ILogger logger, MemberId member, ClusterId cluster);

    [LoggerMessage(EventId = 3057, Level = LogLevel.Information,
        Message = "learner {Member} has caught up; proposing to make it a voter")]
    public static partial void Promotes(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 3058, Level = LogLevel.Information,
        Message = "leader {Leader} made learner {Member} a voter at this member's request")]
    public static partial void PromotedOnRequest(ILogger logger, MemberId leader, MemberId member);

    [LoggerMessage(EventId = 3052, Level = LogLevel.Information,
        Message = "updated member {Member} [{PeerUrls}] in cluster {Cluster}")]
    public static partial void MemberUpdated(ILogger logger, MemberId member, string peerUrls, ClusterId cluster);

    [LoggerMessage(EventId = 3053, Level = LogLevel.Information,
        Message = "removed member {Member} from cluster {Cluster}")]
    public static partial void MemberRemoved(ILogger logger, MemberId member, ClusterId cluster);

    [LoggerMessage(EventId = 3080, Level = LogLevel.Information,
        Message = "added member {Member} [{PeerUrls}] to cluster {Cluster} from store")]
    public static partial void MemberKnown(ILogger logger, MemberId member, string peerUrls, ClusterId cluster);

    [LoggerMessage(EventId = 3081, Level = LogLevel.Information, Message = "set the cluster version to {Version} from store")]
    public static partial void VersionKnown(ILogger logger, string version);

    [LoggerMessage(EventId = 3082, Level = LogLevel.Warning,
        Message = "member {Member} is not among the members of cluster {Cluster} in its data directory, and waits for them "
            + "to add it. If the directory was restored from a backup, start it once with --force-new-cluster")]
    public static partial void NotAmongMembers(ILogger logger, MemberId member, ClusterId cluster);

    [LoggerMessage(EventId = 3054, Level = LogLevel.Information, Message = "{Self} became candidate at term {Term}: {Reason}")]
    public static partial void BecameCandidate(ILogger logger, MemberId self, ulong term, string reason);

    [LoggerMessage(EventId = 3077, Level = LogLevel.Information, Message = "{Self} became leader at term {Term}")]
    public static partial void BecameLeader(ILogger logger, MemberId self, ulong term);

    [LoggerMessage(EventId = 3971, Level = LogLevel.Information,
        Message = "did not add learner {Member} (entry {Index}): another learner came first")]
    public static partial void LearnerNotAdded(ILogger logger, MemberId member, ulong index);

    [LoggerMessage(EventId = 3011, Level = LogLevel.Warning,
        Message = "ignored {Change} of member {Member} (entry {Index}): it is not valid for the current membership")]
    public static partial void ConfChangeRefused(
        ILogger logger, ConfChangeType change, MemberId member, ulong index);

    [LoggerMessage(EventId = 3012, Level = LogLevel.Warning,
        Message = "the log holds requests of the v3 API (first: entry {Index}); netcd skips them")]
    public static partial void V3RequestsPassedOver(ILogger logger, ulong index);

    [LoggerMessage(EventId = 3091, Level = LogLevel.Warning,
        Message = "entry {Index} is a malformed {Kind} request and changes nothing, on every member: {Reason}")]
    public static partial void MalformedRequestSkipped(ILogger logger, ulong index, EntryKind kind, string reason);

    [LoggerMessage(EventId = 3013, Level = LogLevel.Warning,
        Message = "rejecting request to add a member at {PeerUrls}: {Reason}: {Explanation}. A request with "
            + "?force=true, or --strict-reconfig-check=false, adds it anyway")]
    public static partial void AddRefused(
        ILogger logger, string peerUrls, Enum reason, string? explanation);

    [LoggerMessage(EventId = 3014, Level = LogLevel.Warning,
        Message = "rejecting request to remove member {Member}: {Reason}: {Explanation}. A request with "
            + "?force=true, or --strict-reconfig-check=false, removes it anyway")]
    public static partial void RemovalRefused(
        ILogger logger, MemberId member, Enum reason, string? explanation);

    [LoggerMessage(EventId = 3015, Level = LogLevel.Warning,
        Message = "rejecting request to move member {Member} to {PeerUrls}: {Reason}: {Explanation}. A request with "
            + "?force=true, or --strict-reconfig-check=false, moves it anyway")]
    public static partial void MoveRefused(
        ILogger logger, MemberId member, string peerUrls, Enum reason, string? explanation);

    [LoggerMessage(EventId = 3016, Level = LogLevel.Warning, Message = "rejecting request to promote member {Member}: {Explanation}")]
    public static partial void PromotionRefused(ILogger logger, MemberId member, string? explanation);

    [LoggerMessage(EventId = 3020, Level = LogLevel.Information,
        Message = "start to snapshot (applied: {Applied}, lastsnap: {Last})")]
    public static partial void SnapshotStarts(ILogger logger, ulong applied, ulong last);

    [LoggerMessage(EventId = 3021, Level = LogLevel.Information, Message = "saved snapshot at index {Index}")]
    public static partial void SnapshotSaved(ILogger logger, ulong index);

    [LoggerMessage(EventId = 3022, Level = LogLevel.Error,
        Message = "could not save the snapshot at index {Index}: {Reason} The log keeps growing until one is saved; "
            + "free space on the disk of the data directory")]
    public static partial void SnapshotFailed(ILogger logger, ulong index, string reason);

    [LoggerMessage(EventId = 3200, Level = LogLevel.Warning,
        Message = "could not update {File}: {Reason} The log has all writes, but a copy of that file alone does not; "
            + "check the disk of the data directory")]
    public static partial void CommitFailed(ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 3201, Level = LogLevel.Warning,
        Message = "authentication is on, but it protects only v2 keys: every client can read and write all v3 keys. "
            + "To close the v3 API, start every member with --enable-v3=false. To protect it, run etcdctl auth enable")]
    public static partial void V3IsOpen(ILogger logger);

    [LoggerMessage(EventId = 3023, Level = LogLevel.Information, Message = "compacted raft log at {Index}")]
    public static partial void Compacted(ILogger logger, ulong index);

    [LoggerMessage(EventId = 3470, Level = LogLevel.Information, Message = "finished scheduled compaction at {Revision}")]
    public static partial void CompactionFinished(ILogger logger, long revision);

    [LoggerMessage(EventId = 3475, Level = LogLevel.Information,
        Message = "compacted the revisions before {Revision}, because {What} is nearly full")]
    public static partial void CompactedNearQuota(ILogger logger, long revision, string what);

    [LoggerMessage(EventId = 6620, Level = LogLevel.Information,
        Message = "disarmed the NOSPACE alarm of member {Member}: the v3 store has had room for {Seconds} s")]
    public static partial void NoSpaceDisarmed(ILogger logger, MemberId member, int seconds);

    [LoggerMessage(EventId = 6621, Level = LogLevel.Warning,
        Message = "the NOSPACE alarm stays: this member has room, but the v3 store is near the quota or the memory limit of {Member}")]
    public static partial void NoSpaceStays(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 3024, Level = LogLevel.Warning, Message = "could not purge old files: {Reason}")]
    public static partial void PurgeFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 3025, Level = LogLevel.Error,
        Message = "no space left for {File}: writes are refused, reads continue; free some space on its device, and "
            + "writes resume automatically")]
    public static partial void DiskFull(ILogger logger, string file);

    [LoggerMessage(EventId = 3026, Level = LogLevel.Information, Message = "disk space is available again: writes resume")]
    public static partial void SpaceFound(ILogger logger);

    [LoggerMessage(EventId = 3030, Level = LogLevel.Critical, Message = "the member stops: {Reason}")]
    public static partial void Failed(ILogger logger, string reason);

    [LoggerMessage(EventId = 3031, Level = LogLevel.Information,
        Message = "start to send snapshot [index: {Index}, to {Member}]")]
    public static partial void SendsSnapshot(ILogger logger, ulong index, MemberId member);

    [LoggerMessage(EventId = 6483, Level = LogLevel.Information,
        Message = "the cluster has no voter to spare, so the snapshot to {Member} hurries, even if that slows writes")]
    public static partial void SnapshotHurries(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 6480, Level = LogLevel.Information, Message = "member {Member} catches up from the WAL, from index {Index}")]
    public static partial void CatchesUpFromWal(ILogger logger, MemberId member, ulong index);

    [LoggerMessage(EventId = 6481, Level = LogLevel.Warning,
        Message = "member {Member} needs a snapshot, because its entries cannot be read from the WAL: {Reason}")]
    public static partial void WalReadFailed(ILogger logger, MemberId member, string reason);

    [LoggerMessage(EventId = 6482, Level = LogLevel.Warning,
        Message = "max-wals is set to {WalsMax}, so no further WAL files were kept for member {Member}, and it needs a whole snapshot. "
            + "Remove that setting, even if it names the default, to let absent members catch up from the WAL")]
    public static partial void WalsMaxCostsSnapshot(ILogger logger, int walsMax, MemberId member);

    [LoggerMessage(EventId = 3032, Level = LogLevel.Information,
        Message = "received and saved snapshot [index: {Index}, from {Member}]")]
    public static partial void ReceivesSnapshot(ILogger logger, ulong index, MemberId member);

    [LoggerMessage(EventId = 3033, Level = LogLevel.Information,
        Message = "recovered from incoming snapshot at index {Index}")]
    public static partial void RestoredSnapshot(ILogger logger, ulong index);

    [LoggerMessage(EventId = 3034, Level = LogLevel.Information,
        Message = "raft.node: {Self} elected leader {Leader} at term {Term}")]
    public static partial void Elected(ILogger logger, MemberId self, MemberId leader, ulong term);

    [LoggerMessage(EventId = 3035, Level = LogLevel.Information,
        Message = "raft.node: {Self} changed leader from {Before} to {Leader} at term {Term}")]
    public static partial void LeaderChanged(ILogger logger, MemberId self, MemberId before, MemberId leader, ulong term);

    [LoggerMessage(EventId = 3036, Level = LogLevel.Information,
        Message = "raft.node: {Self} lost leader {Before} at term {Term}")]
    public static partial void LeaderLost(ILogger logger, MemberId self, MemberId before, ulong term);

    [LoggerMessage(EventId = 3037, Level = LogLevel.Warning,
        Message = "failed to send out heartbeat on time (exceeded the {IntervalMs}ms timeout for {ExcessMs}ms)")]
    public static partial void HeartbeatLate(ILogger logger, double intervalMs, double excessMs);

    [LoggerMessage(EventId = 3038, Level = LogLevel.Warning, Message = "server is likely overloaded")]
    public static partial void LikelyOverloaded(ILogger logger);

    [LoggerMessage(EventId = 3039, Level = LogLevel.Information,
        Message = "setting up the initial cluster version to {Version}")]
    public static partial void SetsInitialVersion(ILogger logger, string version);

    [LoggerMessage(EventId = 3040, Level = LogLevel.Information,
        Message = "updating the cluster version from {Before} to {Version}")]
    public static partial void UpdatesVersion(ILogger logger, string before, string version);

    [LoggerMessage(EventId = 3041, EventName = "NoticeOfInitialVersion", Level = LogLevel.Information,
        Message = "set the initial cluster version to {Version}")]
    public static partial void InitialVersionSet(ILogger logger, string version);

    [LoggerMessage(EventId = 3042, EventName = "NoticeOfNewVersion", Level = LogLevel.Information,
        Message = "updated the cluster version from {Before} to {Version}")]
    public static partial void VersionUpdated(ILogger logger, string before, string version);

    [LoggerMessage(EventId = 3070, Level = LogLevel.Information, Message = "enabled capabilities for version {Version}")]
    public static partial void CapabilitiesEnabled(ILogger logger, string version);

    [LoggerMessage(EventId = 3071, Level = LogLevel.Information,
        Message = "starting server... [version: {Own}, cluster version: {Cluster}]")]
    public static partial void ServerStarts(ILogger logger, string own, string cluster);

    [LoggerMessage(EventId = 3043, Level = LogLevel.Warning,
        Message = "the local etcd version {Own} is not up-to-date")]
    public static partial void NotUpToDate(ILogger logger, string own);

    [LoggerMessage(EventId = 3044, Level = LogLevel.Warning, Message = "member {Member} has a higher version {Version}")]
    public static partial void HasHigherVersion(ILogger logger, MemberId member, string version);

    [LoggerMessage(EventId = 3045, Level = LogLevel.Warning, Message = "cannot get the version of member {Member}")]
    public static partial void NoVersion(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 3046, Level = LogLevel.Error, Message = "error updating cluster version ({Cause})")]
    public static partial void VersionNotSet(ILogger logger, string cause);

    [LoggerMessage(EventId = 3047, Level = LogLevel.Error, Message = "publish error: {Cause}")]
    public static partial void PublishFailed(ILogger logger, string cause);

    [LoggerMessage(EventId = 7196, Level = LogLevel.Warning,
        Message = "this learner hears nothing from the leader {Leader}, and publishes its name only once it does. Check the network, "
            + "and that the cluster still lists this member")]
    public static partial void PublishWaitsForLeader(ILogger logger, MemberId leader);

    [LoggerMessage(EventId = 7411, Level = LogLevel.Information,
        Message = "receiving the leader's snapshot: {Megabytes} of {TotalMegabytes} MB at {Rate:0.0} MB/s, {TimeLeft}")]
    public static partial void ReceivesSnapshotPart(ILogger logger, long megabytes, long totalMegabytes, double rate, string timeLeft);

    [LoggerMessage(EventId = 7412, Level = LogLevel.Information,
        Message = "receiving the leader's snapshot: {Megabytes} MB at {Rate:0.0} MB/s; its size is not known yet")]
    public static partial void ReceivesSnapshotOfUnknownSize(ILogger logger, long megabytes, double rate);

    [LoggerMessage(EventId = 7413, Level = LogLevel.Information, Message = "loading the leader's snapshot of {Megabytes} MB")]
    public static partial void LoadsSnapshot(ILogger logger, long megabytes);

    [LoggerMessage(EventId = 7414, Level = LogLevel.Information,
        Message = "catching up with the leader: {Entries} entries behind, applying {Rate} a second, {TimeLeft}")]
    public static partial void CatchesUp(ILogger logger, ulong entries, long rate, string timeLeft);

    [LoggerMessage(EventId = 7191, Level = LogLevel.Warning,
        Message = "the leader {Leader} has not connected to this member's peer URL {PeerUrls}, and so cannot send it the data. Check "
            + "that this URL matches --listen-peer-urls, and that the firewall and the peer certificates let the leader connect")]
    public static partial void LeaderHasNotConnected(ILogger logger, MemberId leader, string peerUrls);

    [LoggerMessage(EventId = 3048, Level = LogLevel.Information,
        Message = "forcing restart of member {Member} in cluster {Cluster} at commit index {Commit}")]
    public static partial void ForcingRestart(ILogger logger, MemberId member, ClusterId cluster, ulong commit);

    [LoggerMessage(EventId = 3083, Level = LogLevel.Warning,
        Message = "this member now runs as a single-member cluster. Take --force-new-cluster away now: an etcd member "
            + "would not know that it is left over")]
    public static partial void TakeFlagAway(ILogger logger);

    [LoggerMessage(EventId = 7000, Level = LogLevel.Warning,
        Message = "--force-new-cluster does nothing, since {Reason}. This member continues with its peers. If they are lost for good, "
            + "\"netcdctl recover\" gives the steps. The flag counts again after one start without it: to force again, start this "
            + "member without the force flags, stop it, and start it with them")]
    public static partial void DoesNotForce(ILogger logger, string reason);

    [LoggerMessage(EventId = 7001, Level = LogLevel.Information, Message = "this standby takes {Count} newer entries from its backup")]
    public static partial void ForcesWithBackup(ILogger logger, int count);

    [LoggerMessage(EventId = 7002, Level = LogLevel.Warning,
        Message = "this standby goes on without its backup, which may have newer writes: {Cause}")]
    public static partial void ForcesWithoutBackup(ILogger logger, string cause);

    [LoggerMessage(EventId = 7003, Level = LogLevel.Error,
        Message = "this member has started empty, but member {Peer} knows that it has run before. It does not vote until all other voters "
            + "respond, or it has caught up. If a voter is lost, \"netcdctl recover\" gives the steps")]
    public static partial void EmptyMemberAbstains(ILogger logger, MemberId peer);

    [LoggerMessage(EventId = 7080, Level = LogLevel.Error,
        Message = "member {Peer} has another history ({Theirs}) than this member ({Own}): the cluster was bootstrapped or restored again "
            + "without one of them. They exchange nothing, and both keep their data. If a restore is under way, finish it. "
            + "If the other side has a quorum and the right data, move this data directory away and start with --rejoin. Otherwise stop "
            + "all members, and run \"netcdctl recover\" to choose a side")]
    public static partial void OtherHistory(ILogger logger, MemberId peer, HistoryId theirs, HistoryId own);

    [LoggerMessage(EventId = 7081, Level = LogLevel.Information,
        Message = "the ID of the cluster's history was not saved, so this member will learn it again after a restart: {Cause}")]
    public static partial void HistoryNotSaved(ILogger logger, string cause);

    [LoggerMessage(EventId = 7004, Level = LogLevel.Warning,
        Message = "history {History} of the backup may have writes that this cluster lacks. \"netcdctl recover\" brings them back, and "
            + "\"netcdctl archive dismiss\" ends this warning")]
    public static partial void ArchiveLeftBehind(ILogger logger, string history);

    [LoggerMessage(EventId = 7520, Level = LogLevel.Error,
        Message = "this empty member waits until it can read the backup, which may have data of its cluster: {Problem}. Check what "
            + "--backup-url names. For a new cluster that cannot wait, give --backup-url none")]
    public static partial void WaitsForBackup(ILogger logger, string problem);

    [LoggerMessage(EventId = 7521, Level = LogLevel.Error,
        Message = "this member has had a continuous backup, but has no --backup-url, so it backs up nothing. Give it that flag again. "
            + "To end the backup on purpose, start it once with --backup-url none")]
    public static partial void BackupUrlIsMissing(ILogger logger);

    [LoggerMessage(EventId = 7522, Level = LogLevel.Warning,
        Message = "--backup-retention is not given, so the backup keeps {Days} days, as it did before. Give that flag to change this")]
    public static partial void RetentionIsRemembered(ILogger logger, double days);

    [LoggerMessage(EventId = 7524, Level = LogLevel.Warning,
        Message = "--backup-retention is not given, but the backup goes back further than the default, so nothing expires. Give that flag")]
    public static partial void RetentionIsUnknown(ILogger logger);

    [LoggerMessage(EventId = 7523, Level = LogLevel.Warning,
        Message = "the backup cannot note that --restore-at has taken effect, so that time would apply again: {Problem}")]
    public static partial void RestoreIsNotNoted(ILogger logger, string problem);

    [LoggerMessage(EventId = 7180, Level = LogLevel.Error, Message = "{Reason}")]
    public static partial void StartWaits(ILogger logger, string reason);

    [LoggerMessage(EventId = 7181, Level = LogLevel.Error,
        Message = "this emptied member does not elect member {Peer}, whose backup has newer writes, up to {End}. Stop all members, and "
            + "run \"netcdctl recover\" with the --backup-url")]
    public static partial void CandidateIsBehindBackup(ILogger logger, MemberId peer, string end);

    [LoggerMessage(EventId = 7182, Level = LogLevel.Error,
        Message = "this emptied member does not elect member {Peer} until it can read the backup, which may have newer writes. To give "
            + "those up, start this member once without --backup-url. The cause: {Cause}")]
    public static partial void CandidateBackupIsUnread(ILogger logger, MemberId peer, string cause);

    [LoggerMessage(EventId = 7007, Level = LogLevel.Warning,
        Message = "cluster ID mismatch: this empty member waits, since {Url} runs another cluster than the flags describe, as after a "
            + "restore. To join that one, restart with --rejoin, or with the directory that this member had. To replace it, stop all its "
            + "members")]
    public static partial void WaitsBesideOtherCluster(ILogger logger, string url);

    [LoggerMessage(EventId = 5030, Level = LogLevel.Information,
        Message = "--rejoin: nothing to do, member {Member} with this data directory is in cluster {Cluster}")]
    public static partial void NothingToRejoin(ILogger logger, MemberId member, ClusterId cluster);

    [LoggerMessage(EventId = 5031, Level = LogLevel.Warning,
        Message = "--rejoin: the data that this member had is kept in {Directory}; delete it when you are sure that the "
            + "cluster has all you need")]
    public static partial void PutAside(ILogger logger, string directory);

    [LoggerMessage(EventId = 5032, Level = LogLevel.Warning,
        Message = "--rejoin: member {Member} has lost its data directory {DataDir}; removing it, to add it again")]
    public static partial void ReplacesLost(ILogger logger, MemberId member, string dataDir);

    [LoggerMessage(EventId = 7190, Level = LogLevel.Warning,
        Message = "--rejoin: member {Member} has this member's name and is down, but has the peer URL {PeerUrls}, so it stays in the "
            + "cluster. If that is this member's former ID, it still counts toward the quorum. Remove it with: "
            + "ETCDCTL_API=3 netcdctl member remove {Member}")]
    public static partial void NamesakeStays(ILogger logger, MemberId member, string peerUrls);

    [LoggerMessage(EventId = 5036, Level = LogLevel.Warning,
        Message = "--rejoin: this member was added as learner {Member} at {PeerUrls}, which is not its peer URL now. If that URL was "
            + "wrong, stop this member, move its data directory away, and start it again after: ETCDCTL_API=3 netcdctl member remove "
            + "{Member}")]
    public static partial void RejoinedAtOtherUrl(ILogger logger, MemberId member, string peerUrls);

    [LoggerMessage(EventId = 5033, Level = LogLevel.Information,
        Message = "--rejoin: the cluster expects a new member at {PeerUrls}")]
    public static partial void Registered(ILogger logger, string peerUrls);

    [LoggerMessage(EventId = 5034, Level = LogLevel.Warning,
        Message = "--rejoin: waiting, since {Reason}. If this lasts, the URL is wrong or the cluster has no quorum, for which "
            + "\"netcdctl recover\" gives the steps")]
    public static partial void RejoinWaits(ILogger logger, string reason);

    [LoggerMessage(EventId = 5037, Level = LogLevel.Warning, Message = "--rejoin: waiting, since {Reason}")]
    public static partial void RejoinIsRefused(ILogger logger, string reason);

    [LoggerMessage(EventId = 7006, Level = LogLevel.Warning, Message = "{Problem}. This member starts from its own data")]
    public static partial void IgnoresRejoin(ILogger logger, string problem);

    [LoggerMessage(EventId = 5035, Level = LogLevel.Warning,
        Message = "--rejoin: this member starts from its own data, since the cluster cannot be asked: {Reason}")]
    public static partial void StartsWithoutRejoin(ILogger logger, string reason);

    [LoggerMessage(EventId = 5301, Level = LogLevel.Information, Message = "--statefulset: no pod of {Set} has data; founding the cluster")]
    public static partial void PodFounds(ILogger logger, string set);

    [LoggerMessage(EventId = 5302, Level = LogLevel.Warning, Message = "--statefulset: restored the backup to {Point}")]
    public static partial void PodRestored(ILogger logger, string point);

    [LoggerMessage(EventId = 5312, Level = LogLevel.Information,
        Message = "--force-new-cluster-pod does nothing, since {Reason}. Unset the chart's value survivor; it counts again after one start "
            + "without it")]
    public static partial void SurvivorDoesNotForce(ILogger logger, string reason);

    [LoggerMessage(EventId = 5313, Level = LogLevel.Warning,
        Message = "--statefulset: restored the snapshot {File}. Restart the clients that have watched the cluster which it came from")]
    public static partial void PodRestoredSnapshot(ILogger logger, string file);

    [LoggerMessage(EventId = 5315, Level = LogLevel.Warning, Message = "--statefulset: waiting, since {Reason}")]
    public static partial void PodWaits(ILogger logger, string reason);

    [LoggerMessage(EventId = 5314, Level = LogLevel.Information, Message = "--statefulset: pods join one by one; waiting, since {Reason}")]
    public static partial void PodQueues(ILogger logger, string reason);

    [LoggerMessage(EventId = 3050, Level = LogLevel.Information,
        Message = "{Member} starts leadership transfer from {Member} to {Successor}")]
    public static partial void HandsOver(ILogger logger, MemberId member, MemberId successor);

    [LoggerMessage(EventId = 3074, Level = LogLevel.Information,
        Message = "{Member} finished leadership transfer from {Member} to {Successor} (took {TookMs}ms)")]
    public static partial void HandedOver(ILogger logger, MemberId member, MemberId successor, long tookMs);

    [LoggerMessage(EventId = 3075, Level = LogLevel.Information,
        Message = "skipped leadership transfer for stopping non-leader member")]
    public static partial void NothingToHandOver(ILogger logger);

    [LoggerMessage(EventId = 3076, Level = LogLevel.Information,
        Message = "skipped leadership transfer for single voting member cluster")]
    public static partial void NobodyToHandOverTo(ILogger logger);

    [LoggerMessage(EventId = 3051, Level = LogLevel.Warning,
        Message = "leadership transfer to {Successor} did not finish in time; the others will elect a leader by themselves")]
    public static partial void HandOverLate(ILogger logger, MemberId successor);

    [LoggerMessage(EventId = 3059, Level = LogLevel.Warning,
        Message = "leader {Leader} refuses connections; an election starts early unless it sends a heartbeat")]
    public static partial void LeaderSuspected(ILogger logger, MemberId leader);

    [LoggerMessage(EventId = 7250, Level = LogLevel.Information,
        Message = "proposed {Count} request(s) again in term {Term}, because the former leader had not committed them")]
    public static partial void ProposedAgain(ILogger logger, int count, ulong term);

    [LoggerMessage(EventId = 3060, Level = LogLevel.Information,
        Message = "no guest role access found, creating default")]
    public static partial void CreatesGuestRole(ILogger logger);

    [LoggerMessage(EventId = 3061, EventName = "NoticeOfAuthOn", Level = LogLevel.Information,
        Message = "auth: enabled auth")]
    public static partial void AuthEnabled(ILogger logger);

    [LoggerMessage(EventId = 3062, EventName = "NoticeOfAuthOff", Level = LogLevel.Information,
        Message = "auth: disabled auth")]
    public static partial void AuthDisabled(ILogger logger);

    [LoggerMessage(EventId = 3063, EventName = "NoticeOfUserCreated", Level = LogLevel.Information,
        Message = "created user {User}")]
    public static partial void UserCreated(ILogger logger, string user);

    [LoggerMessage(EventId = 3064, EventName = "NoticeOfUserUpdated", Level = LogLevel.Information,
        Message = "updated user {User}")]
    public static partial void UserUpdated(ILogger logger, string user);

    [LoggerMessage(EventId = 3065, EventName = "NoticeOfUserDeleted", Level = LogLevel.Information,
        Message = "deleted user {User}")]
    public static partial void UserDeleted(ILogger logger, string user);

    [LoggerMessage(EventId = 3066, EventName = "NoticeOfRoleCreated", Level = LogLevel.Information,
        Message = "created new role {Role}")]
    public static partial void RoleCreated(ILogger logger, string role);

    [LoggerMessage(EventId = 3067, EventName = "NoticeOfRoleUpdated", Level = LogLevel.Information,
        Message = "updated role {Role}")]
    public static partial void RoleUpdated(ILogger logger, string role);

    [LoggerMessage(EventId = 3068, EventName = "NoticeOfRoleDeleted", Level = LogLevel.Information,
        Message = "deleted role {Role}")]
    public static partial void RoleDeleted(ILogger logger, string role);

    [LoggerMessage(EventId = 3090, Level = LogLevel.Information,
        Message = "the v3 API is off, because the cluster uses the dialect of etcd 2.3; to enable it, stop all members and start them "
            + "with --dialect=3.4")]
    public static partial void V3OffByDialect(ILogger logger);

    [LoggerMessage(EventId = 3310, Level = LogLevel.Error,
        Message = "cannot read the value of revision {Revision} (failed reads: {Failures}): {Reason}")]
    public static partial void ValueUnreadable(ILogger logger, long revision, int failures, string reason);

    [LoggerMessage(EventId = 3850, Level = LogLevel.Error, Message = "found damage in {Description}")]
    public static partial void FoundDamage(ILogger logger, string description);

    [LoggerMessage(EventId = 3860, Level = LogLevel.Information, Message = "the scrub has read {Bytes} bytes; bad places: {Places}")]
    public static partial void ScrubEnded(ILogger logger, long bytes, int places);

    [LoggerMessage(EventId = 3861, Level = LogLevel.Warning, Message = "the scrub could not finish, and will run again: {Reason}")]
    public static partial void ScrubFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 6600, Level = LogLevel.Information,
        Message = "loaded {Count} revisions from the saved index {File}; their values are checked in the background")]
    public static partial void LoadedIndex(ILogger logger, long count, string file);

    [LoggerMessage(EventId = 6601, Level = LogLevel.Warning,
        Message = "cannot update the saved index {File}: {Reason} Nothing is lost, but the next start may take longer")]
    public static partial void IndexNotSaved(ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 6602, Level = LogLevel.Information,
        Message = "lists wait for the disk; reading {Size} MiB of db in order into the page cache")]
    public static partial void WarmsCache(ILogger logger, long size);

    [LoggerMessage(EventId = 6603, Level = LogLevel.Warning,
        Message = "a list costs a disk operation for each key: db uses {Size} MiB, and the page cache has room for {Room} MiB. "
            + "Give this member more memory")]
    public static partial void CacheTooSmall(ILogger logger, long size, long room);

    [LoggerMessage(EventId = 3869, Level = LogLevel.Warning,
        Message = "cannot delete the old *.damaged files, and will try again: {Reason}")]
    public static partial void DamagedFilesStay(ILogger logger, string reason);

    [LoggerMessage(EventId = 3862, Level = LogLevel.Error, Message = "the damage may prevent the next start. {Remedies}")]
    public static partial void DamageNeedsOperator(ILogger logger, string remedies);

    [LoggerMessage(EventId = 3311, Level = LogLevel.Warning,
        Message = "removing what the compaction at revision {Revision} discarded, although a slow range, watch or snapshot still reads it; "
            + "that one may fail")]
    public static partial void ReadersOvertaken(ILogger logger, long revision);

    [LoggerMessage(EventId = 3312, Level = LogLevel.Information,
        Message = "db still has what the compaction at revision {Revision} discarded, because {Reader} is being read; "
            + "it shrinks by itself after that")]
    public static partial void RemovalWaits(ILogger logger, long revision, string reader);

    [LoggerMessage(EventId = 3302, Level = LogLevel.Warning, Message = "memory is short for {SizeMiB} MiB of data: {Need}")]
    public static partial void DataExceedsMemory(ILogger logger, long sizeMiB, string need);

    [LoggerMessage(EventId = 3449, Level = LogLevel.Information,
        Message = "added member {Member} [{PeerUrls}] to cluster {Cluster} as a learner: it has no vote until etcdctl member promote")]
    public static partial void StandbyAdded(ILogger logger, MemberId member, string peerUrls, ClusterId cluster);

    [LoggerMessage(EventId = 3440, Level = LogLevel.Information, Message = "starting initial corruption check")]
    public static partial void InitialCheckStarts(ILogger logger);

    [LoggerMessage(EventId = 3441, Level = LogLevel.Information, Message = "initial corruption checking passed; no corruption")]
    public static partial void InitialCheckPassed(ILogger logger);

    [LoggerMessage(EventId = 3442, Level = LogLevel.Error,
        Message = "found different hash values at revision {Revision}: {Description}. This member starts, since the majority agrees "
            + "with it. Remove the members that differ, and add them again with empty data directories")]
    public static partial void OthersDifferAtStart(ILogger logger, long revision, string description);

    [LoggerMessage(EventId = 3443, Level = LogLevel.Information, Message = "enabled corruption checking")]
    public static partial void PeriodicCheckEnabled(ILogger logger);

    [LoggerMessage(EventId = 3444, Level = LogLevel.Information, Message = "finished peer corruption check of {Count} peers")]
    public static partial void PeriodicCheckFinished(ILogger logger, int count);

    [LoggerMessage(EventId = 3445, Level = LogLevel.Information, Message = "finished compaction hash check of {Count} hashes")]
    public static partial void CompactionCheckFinished(ILogger logger, int count);

    [LoggerMessage(EventId = 3446, Level = LogLevel.Error,
        Message = "raising the CORRUPT alarm for {Members}: the v3 keys differ at revision {Revision}: {Description}. Replace the "
            + "blamed members, or run \"netcdctl recover\" if it is 0, which means no majority. Then run etcdctl alarm disarm")]
    public static partial void RaisesCorruptAlarm(ILogger logger, string members, long revision, string description);

    [LoggerMessage(EventId = 3447, Level = LogLevel.Error,
        Message = "DATA INCONSISTENCY: the v3 keys of member {Member} ({Name}) differ from this member's at revision {Revision}: "
            + "{Difference}. Swap no further member. Find the minority with etcdctl endpoint hashkv --cluster, and replace it")]
    public static partial void KeysDiffer(ILogger logger, MemberId member, string name, long revision, string difference);

    [LoggerMessage(EventId = 3448, Level = LogLevel.Information,
        Message = "member {Member} ({Name}) has the same v3 keys as this member at revision {Revision}")]
    public static partial void KeysAgree(ILogger logger, MemberId member, string name, long revision);

    [LoggerMessage(EventId = 3460, Level = LogLevel.Error,
        Message = "DATA INCONSISTENCY: the state of member {Member} ({Name}) differs from this member's at index {Index}: {Difference}. "
            + "See NetcdKeysDiffer in runbooks.md")]
    public static partial void StateDiffers(ILogger logger, MemberId member, string name, ulong index, string difference);

    [LoggerMessage(EventId = 7500, Level = LogLevel.Error,
        Message = "DATA INCONSISTENCY: a quorum of members has other keys than this one ({Evidence}). It disconnects its clients, and "
            + "keeps its vote and its data. See NetcdKeysDiffer in runbooks.md")]
    public static partial void QuorumHasOtherKeys(ILogger logger, string evidence);

    [LoggerMessage(EventId = 7501, Level = LogLevel.Information,
        Message = "a quorum has the same keys as this member, so it accepts clients again")]
    public static partial void QuorumHasSameKeys(ILogger logger);

    [LoggerMessage(EventId = 3461, Level = LogLevel.Information,
        Message = "member {Member} ({Name}) again has this member's revision, number of leases, v2 index and roles at index {Index}")]
    public static partial void StateAgreesAgain(ILogger logger, MemberId member, string name, ulong index);

    [LoggerMessage(EventId = 3303, Level = LogLevel.Warning,
        Message = "raising the NOSPACE alarm: {SizeBytes} bytes of v3 data and a write of {WriteBytes} exceed the quota of {QuotaBytes} "
            + "(--quota-backend-bytes). {Remedy}. The largest prefixes: {Prefixes}")]
    public static partial void QuotaReached(
        ILogger logger, long sizeBytes, long writeBytes, long quotaBytes, string remedy, string prefixes);

    [LoggerMessage(EventId = 3304, Level = LogLevel.Warning,
        Message = "raising the NOSPACE alarm: v3 data needs {MemoryMiB} MiB of the {LimitMiB} MiB of memory that this process may use, "
            + "and the rest is reserved for restarts and requests. {Remedy}; or give the member more memory. "
            + "The largest prefixes: {Prefixes}")]
    public static partial void MemoryShareReached(ILogger logger, long memoryMiB, long limitMiB, string remedy, string prefixes);

    [LoggerMessage(EventId = 3210, Level = LogLevel.Warning,
        Message = "{File} holds v3 users or roles of an etcd, which an early netcd release has ignored. netcd keeps them, but "
            + "does not enforce them. To protect v3 keys, create users and roles again, which replaces them, and enable v3 authentication")]
    public static partial void HasInactiveUsers(ILogger logger, string file);

    [LoggerMessage(EventId = 3220, Level = LogLevel.Warning,
        Message = "applied entry {Index} of user \"{User}\" despite the error {Error}, as the etcd members do. "
            + "The current release of etcd rejects more such requests")]
    public static partial void ErrorWaived(ILogger logger, ulong index, string user, Mvcc.V3Error error);

    [LoggerMessage(EventId = 3221, Level = LogLevel.Information,
        Message = "took over the data directory of an etcd at v3 revision {Revision}")]
    public static partial void TookOver(ILogger logger, long revision);

    [LoggerMessage(EventId = 3222, Level = LogLevel.Information,
        Message = "member {Member} is etcd {Release}, which crashes at a v2 request. netcd rejects v2 writes while it is a member")]
    public static partial void PeerLacksV2(ILogger logger, MemberId member, Version release);

    [LoggerMessage(EventId = 3900, Level = LogLevel.Warning, Message = "v2 writes are refused: {Reason}")]
    public static partial void V2KeysFull(ILogger logger, string reason);

    [LoggerMessage(EventId = 3901, Level = LogLevel.Information,
        Message = "{Client} is held back so that other clients are served: {Count} of its requests wait. 'netcdctl top' shows more")]
    public static partial void HeldBack(ILogger logger, string client, int count);

    [LoggerMessage(EventId = 3902, Level = LogLevel.Warning, Message = "{Client} is {Outcome}: {Limit}")]
    public static partial void OverLimit(ILogger logger, string client, string outcome, string limit);

    [LoggerMessage(EventId = 6640, Level = LogLevel.Warning,
        Message = "a write is {Outcome}: {Limit}, which has {Keys} keys and {Bytes} bytes, {HistoryBytes} of them history")]
    public static partial void PrefixOverQuota(ILogger logger, string outcome, string limit, long keys, long bytes, long historyBytes);

    [LoggerMessage(EventId = 3903, Level = LogLevel.Warning,
        Message = "this member's disk is slow: a sync has taken {OwnMs} ms, and a quorum of the others needed {QuorumMs} ms. "
            + "Handing the leadership to {Successor}. Check the disk of the WAL")]
    public static partial void SlowDisk(ILogger logger, long ownMs, long quorumMs, MemberId successor);

    [LoggerMessage(EventId = 3910, Level = LogLevel.Error,
        Message = "this member's disk hangs: a write or sync of {File} in {Directory} has waited for {Seconds} s. Until the disk "
            + "responds, the member refuses writes, is not ready, and in a cluster ends its watches. Check that disk and the kernel's log")]
    public static partial void DiskStalled(ILogger logger, string file, string directory, long seconds);

    [LoggerMessage(EventId = 3911, Level = LogLevel.Information, Message = "this member's disk responds again")]
    public static partial void DiskResponds(ILogger logger);

    [LoggerMessage(EventId = 3930, Level = LogLevel.Warning,
        Message = "this member's disk is full, and the leader {Leader} commits without it. It disconnects its clients, so that they use "
            + "another member. Probes and metrics are still served")]
    public static partial void DisconnectsClients(ILogger logger, MemberId leader);

    [LoggerMessage(EventId = 3931, Level = LogLevel.Information,
        Message = "this member accepts clients again: its disk has space, or no leader commits without it")]
    public static partial void ServesClientsAgain(ILogger logger);

    [LoggerMessage(EventId = 3932, Level = LogLevel.Warning,
        Message = "this member's disk is full, and a quorum of the others can write. Handing the leadership to {Successor}")]
    public static partial void FullDiskHandover(ILogger logger, MemberId successor);

    [LoggerMessage(EventId = 3913, Level = LogLevel.Warning,
        Message = "a commit to db in {Directory} has been running for {Seconds} s. Writes go on until too much is unsaved. "
            + "Check that disk and the kernel's log")]
    public static partial void CommitTakesLong(ILogger logger, string directory, long seconds);

    [LoggerMessage(EventId = 3912, Level = LogLevel.Information,
        Message = "handing the leadership to {Successor}, because this member has --avoid-leadership")]
    public static partial void LeadershipReturns(ILogger logger, MemberId successor);

    [LoggerMessage(EventId = 3600, Level = LogLevel.Warning,
        Message = "the way back to etcd is closed, because v2 is in use: etcd 3.6 does not start on this data directory, and etcd 3.7 "
            + "crashes or drops the v2 data. To open it again, {Advice}")]
    public static partial void WayBackClosed(ILogger logger, string advice);

    [LoggerMessage(EventId = 3601, Level = LogLevel.Information,
        Message = "the way back to etcd is open again: no v2 data is left, and a snapshot covers the v2 entries")]
    public static partial void WayBackOpen(ILogger logger);

    [LoggerMessage(EventId = 3602, Level = LogLevel.Error,
        Message = "member {Member} gets no entries and no snapshot: it is etcd {Release}, and the cluster has v2 data. "
            + "Remove it, or replace it by a netcd with --rejoin. Before the next try, {Advice}")]
    public static partial void EtcdExcluded(ILogger logger, MemberId member, Version release, string advice);

    [LoggerMessage(EventId = 3670, Level = LogLevel.Error,
        Message = "member {Member} gets no further entries: the cluster has v3 users, at which that netcd would stop. "
            + "Start it without --allow-v3-keys, or remove it")]
    public static partial void EntriesWithheld(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 3671, Level = LogLevel.Error,
        Message = "member {Member} runs netcd 0.5.0 or older; upgrade all members to 0.9.0 first. It could apply entries differently, so "
            + "this member exchanges no messages with it")]
    public static partial void PeerIsTooOld(ILogger logger, MemberId member);

    [LoggerMessage(EventId = 3603, Level = LogLevel.Information, Message = "a downgrade of the cluster to {Target} is enabled")]
    public static partial void DowngradeEnabled(ILogger logger, string target);

    [LoggerMessage(EventId = 3950, Level = LogLevel.Information,
        Message = "this member now writes the backup of history {History}, after index {Index}")]
    public static partial void ArchiveContinued(ILogger logger, string history, ulong index);

    [LoggerMessage(EventId = 3951, Level = LogLevel.Information,
        Message = "saved a base of history {History} at index {Index} in the backup")]
    public static partial void ArchiveBaseSaved(ILogger logger, string history, ulong index);

    [LoggerMessage(EventId = 3952, Level = LogLevel.Error,
        Message = "the backup falls behind, and is tried again: {Reason} Check what --backup-url names; the cluster is not affected")]
    public static partial void ArchiveFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 3953, Level = LogLevel.Warning,
        Message = "the backup lacks the moments between {From} and {To}. {Reason} It goes on from a new base")]
    public static partial void ArchiveGap(ILogger logger, string from, string to, string reason);

    [LoggerMessage(EventId = 3954, Level = LogLevel.Warning,
        Message = "a backup with this cluster's ID is left as it is, and not continued: {Reason}")]
    public static partial void ArchiveNotContinued(ILogger logger, string reason);

    [LoggerMessage(EventId = 3955, Level = LogLevel.Information, Message = "the backup works again")]
    public static partial void ArchiveRecovered(ILogger logger);

    [LoggerMessage(EventId = 3957, Level = LogLevel.Warning,
        Message = "a copy of this cluster's volumes has claimed the backup of history {History}. That claim is void now")]
    public static partial void ArchiveVoided(ILogger logger, string history);

    [LoggerMessage(EventId = 3958, Level = LogLevel.Information,
        Message = "the backup of history {History} goes on from a new base, as after a change of key: {Reason}")]
    public static partial void ArchiveNewChain(ILogger logger, string history, string reason);

    [LoggerMessage(EventId = 3959, Level = LogLevel.Warning,
        Message = "the backup that another member writes is not at this member's --backup-url, so it is lost with that member's disk. "
            + "Give all members the same bucket, or mount the same directory on all")]
    public static partial void ArchiveNotShared(ILogger logger);

    [LoggerMessage(EventId = 3960, Level = LogLevel.Warning,
        Message = "this member cannot use its --backup-url, so the backup would stop if it became the leader: {Reason} Check its "
            + "credentials, and its access to the store")]
    public static partial void ArchiveUnreachable(ILogger logger, string reason);

    [LoggerMessage(EventId = 3961, Level = LogLevel.Information,
        Message = "waiting {Seconds} s to upload the last writes to the backup, in case another cluster still writes it")]
    public static partial void ArchiveAwaitsTrial(ILogger logger, double seconds);

    [LoggerMessage(EventId = 3962, Level = LogLevel.Warning,
        Message = "this member stops, and the backup lacks its last writes. Keep its data directory, and start it again to upload them")]
    public static partial void ArchiveIncomplete(ILogger logger);

    [LoggerMessage(EventId = 7450, Level = LogLevel.Information, Message = "the backup keeps revision {Revision} as the point {Name}")]
    public static partial void ArchivePointKept(ILogger logger, string name, long revision);

    [LoggerMessage(EventId = 7451, Level = LogLevel.Error,
        Message = "a point of --backup-keep was not stored, and is tried again: {Reason}")]
    public static partial void ArchivePointNotKept(ILogger logger, string reason);

    [LoggerMessage(EventId = 7650, Level = LogLevel.Error,
        Message = "the backup needs a new base, which its writer saves by itself: {Damage} Check what deletes or changes its objects")]
    public static partial void ArchiveNeedsBase(ILogger logger, string damage);

    [LoggerMessage(EventId = 7651, Level = LogLevel.Error,
        Message = "an earlier or a kept point of the backup may not restore: {Damage} \"netcdctl archive status\" shows what does")]
    public static partial void ArchiveDamaged(ILogger logger, string damage);

    [LoggerMessage(EventId = 7652, Level = LogLevel.Warning,
        Message = "the backup could not be checked for lost objects, and that is tried again: {Reason}")]
    public static partial void ArchiveNotChecked(ILogger logger, string reason);

    [LoggerMessage(EventId = 7653, Level = LogLevel.Information, Message = "read all parts of {Base} in the backup: their checksums match")]
    public static partial void ArchiveBaseRead(ILogger logger, string @base);

    [LoggerMessage(EventId = 6450, Level = LogLevel.Error,
        Message = "the backup's writer has met a bug in netcd, and begins anew; the cluster is not affected")]
    public static partial void ArchiveInconsistent(ILogger logger, Exception bug);

    [LoggerMessage(EventId = 3963, Level = LogLevel.Warning,
        Message = "--{Flag} is \"{Own}\" here, but \"{Other}\" at member {Member}. Give all members the same value")]
    public static partial void SettingDiffers(ILogger logger, string flag, string own, string other, MemberId member);

    [LoggerMessage(EventId = 3980, Level = LogLevel.Warning,
        Message = "repair: rebuilding db and the snapshots from this member's own log. The old files are kept as *.damaged")]
    public static partial void RepairReplays(ILogger logger);

    [LoggerMessage(EventId = 3981, Level = LogLevel.Warning,
        Message = "repair: fetching a snapshot from another member. The log is sound, so this member keeps its vote. "
            + "The old files are kept as *.damaged")]
    public static partial void RepairFetchesState(ILogger logger);

    [LoggerMessage(EventId = 3982, Level = LogLevel.Warning,
        Message = "repair: fetching all data from the leader. This member does not vote until it has caught up. "
            + "The old files are kept as *.damaged")]
    public static partial void RepairFetchesLog(ILogger logger);

    [LoggerMessage(EventId = 3983, Level = LogLevel.Warning,
        Message = "repair: writing a new snapshot, so that the next start does not need the damaged file")]
    public static partial void RepairRewrites(ILogger logger);

    [LoggerMessage(EventId = 3984, Level = LogLevel.Warning, Message = "repair: db is damaged, so this leader hands over to {Successor}")]
    public static partial void RepairHandsOver(ILogger logger, MemberId successor);

    [LoggerMessage(EventId = 3985, Level = LogLevel.Error,
        Message = "repair: no other member has sent a sound snapshot. This member keeps asking. It needs a netcd whose db is sound, "
            + "and room for a copy of it. If no member has a sound db, \"netcdctl recover\" finds the newest copy")]
    public static partial void RepairHasNoSource(ILogger logger);

    [LoggerMessage(EventId = 3990, Level = LogLevel.Error,
        Message = "repair: no snapshot has reached this member, and {Problem}. If it has moved, "
            + "\"netcdctl member update {Member} --peer-urls URL\" at another member lets the repair go on")]
    public static partial void RepairMayBeUnreachable(ILogger logger, string problem, MemberId member);

    [LoggerMessage(EventId = 3991, Level = LogLevel.Error,
        Message = "repair: no other member has sent a sound snapshot. This member keeps asking. "
            + "But all voters run etcd, which sends no snapshot on request. {Advice}")]
    public static partial void LearnerGetsNoRepair(ILogger logger, string advice);

    [LoggerMessage(EventId = 3986, Level = LogLevel.Error, Message = "repair: this member does not repair itself: {Reason}")]
    public static partial void RepairGivesUp(ILogger logger, string reason);

    [LoggerMessage(EventId = 3987, Level = LogLevel.Information, Message = "repair: finished; this member is whole again")]
    public static partial void RepairFinished(ILogger logger);

    [LoggerMessage(EventId = 3988, Level = LogLevel.Warning,
        Message = "repair: mending a page of db with values from other members or the WAL. The old one is kept as db.*.damaged")]
    public static partial void RepairFetchesValues(ILogger logger);

    [LoggerMessage(EventId = 3989, Level = LogLevel.Error, Message = "repair: {Cause} This member waits: {Reason}. {WayOut}")]
    public static partial void RepairWaits(ILogger logger, string cause, string? reason, string wayOut);

    [LoggerMessage(EventId = 3978, Level = LogLevel.Warning,
        Message = "repair: deleted {Files}, because the disk has no room for the intact copy that another member has just sent")]
    public static partial void RepairMadeRoom(ILogger logger, string files);

    [LoggerMessage(EventId = 3977, Level = LogLevel.Information, Message = "{File} can be read again at byte {Offset}")]
    public static partial void ReadErrorHasPassed(ILogger logger, string file, long? offset);

    [LoggerMessage(EventId = 6710, Level = LogLevel.Warning,
        Message = "the system clock differs by {Seconds} s from the clock of the cluster's TTLs, after a step or by skew. Keys and tokens "
            + "live their TTLs, but an etcd or a restored backup would misjudge those of v2 keys by that much")]
    public static partial void ClockDiffers(ILogger logger, long seconds);

    [LoggerMessage(EventId = 3976, Level = LogLevel.Error, Message = "a background task has failed; restart this member. Task: {Job}")]
    public static partial void BackgroundTaskFailed(ILogger logger, string job, Exception failure);

    [LoggerMessage(EventId = 3979, Level = LogLevel.Warning,
        Message = "repair: {File} is whole again, with pieces from other members or the WAL. What was damaged is kept as *.damaged")]
    public static partial void RepairHasPatched(ILogger logger, string file);

    [LoggerMessage(EventId = 3604, Level = LogLevel.Information, Message = "the cluster has been downgraded to {Target}")]
    public static partial void Downgraded(ILogger logger, string target);

    [LoggerMessage(EventId = 3605, Level = LogLevel.Information, Message = "the downgrade job has ended")]
    public static partial void DowngradeEnded(ILogger logger);

    [LoggerMessage(EventId = 3606, Level = LogLevel.Warning,
        Message = "--dialect {Requested} is ignored until the next start, because the cluster is downgraded to {Target}. "
            + "Take the flag away, or the cluster is raised again once all members have restarted")]
    public static partial void DialectSuspended(ILogger logger, Version requested, string target);

    [LoggerMessage(EventId = 6680, Level = LogLevel.Warning,
        Message = "this package stands for etcd {Release}, which could not run in this newer cluster. The member reports {Reported}")]
    public static partial void PackageIsOlder(ILogger logger, Version release, Version reported);

    [LoggerMessage(EventId = 6681, Level = LogLevel.Warning,
        Message = "this package stands for etcd {Release}, which skips no minor version and keeps no v2 data, so the cluster keeps its "
            + "version. To raise it anyway, start all members with --dialect {Version}")]
    public static partial void PackageIsHeldBack(ILogger logger, Version release, string version);

    [LoggerMessage(EventId = 6900, Message = "guard {Guard} is acting ({Count} in all); docs/guards.md says why, and what ends it")]
    public static partial void GuardActed(ILogger logger, LogLevel level, string guard, long count);

    [LoggerMessage(EventId = 3211, Level = LogLevel.Error,
        Message = "member {Member} gets no snapshot: the cluster has v3 users, and it is a netcd that would not enforce them. "
            + "Start it without --allow-v3-keys, or remove it")]
    public static partial void SnapshotWithheld(ILogger logger, MemberId member);
}
