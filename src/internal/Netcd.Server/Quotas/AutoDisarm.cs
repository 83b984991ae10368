using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>Disarms the NOSPACE alarms that netcds have raised, once all members have had free space for a while.</summary>
/// <remarks>Every member does, since the leader may be an etcd. A second deactivation changes nothing.</remarks>
internal sealed class AutoDisarm(
    bool isEnabled,
    ClusterMembership membership,
    MvccReader store,
    StorageQuota quota,
    PeerStatusReader statuses,
    Proposer proposals,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping)
{
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Longer than the peers' hold times differ.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(30);

    private readonly BackgroundJob _attempt = new("ending NOSPACE", JobFailure.IsLogged, time, logger) { RetryDelay = PollInterval };
    private long? _roomSince;
    private volatile bool _hasHadRoom;
    private volatile bool _hasWarned;

    /// <summary>What this member reports to its peers: null without a NOSPACE alarm. Any thread.</summary>
    public bool? HasHadRoom => quota.IsAlarmActive ? _hasHadRoom : null;

    /// <summary>Driver thread.</summary>
    public void Tick()
    {
        if (!quota.IsAlarmActive && quota.Margin.WasAlarmJustActive)
        {
            return;
        }

        if (!quota.IsAlarmActive || !quota.HasRoom)
        {
            _roomSince = null;
            _hasHadRoom = false;
            _hasWarned = false;
            quota.Margin.IsAlarmEnding = false;
            return;
        }

        _roomSince ??= time.GetTimestamp();
        var roomTime = time.GetElapsedTime(_roomSince.Value);
        _hasHadRoom = roomTime >= HoldTime;
        if (isEnabled && _hasHadRoom && _attempt.CanStart() && store.Alarms.ListShortages() is [_, ..] alarms)
        {
            _attempt.RetryLater();
            _attempt.Start(() => AttemptAsync(alarms, isOverdue: roomTime >= WarningDelay));
        }
    }

    private async Task AttemptAsync(IReadOnlyList<(Alarm Alarm, SpaceShortage Shortage)> alarms, bool isOverdue)
    {
        var peers = membership.Current.Members.Remove(membership.Id).Values.ToArray();
        var reports = await Task.WhenAll(peers.Select(AskAsync));
        MemberId[] full = [.. peers.Where((peer, number) => !(reports[number] ?? MayHaveRoom(peer.Id))).Select(static peer => peer.Id)];
        if (full is [var first, ..])
        {
            quota.Margin.IsAlarmEnding = false;
            if (isOverdue && !_hasWarned)
            {
                _hasWarned = true;
                MemberLog.NoSpaceStays(logger, first);
            }
        }
        else if (await proposals.ConfirmLeadershipAsync(stopping) is null // This member may have missed an operator's alarm.
            && _hasHadRoom && store.Alarms.ListShortages().SequenceEqual(alarms))
        {
            quota.Margin.IsAlarmEnding = true;
            await Task.WhenAll(alarms.Select(raised => DisarmAsync(raised.Alarm)));
        }

        // A peer that does not report is judged by the quota in its alarm. Stopping a member that lacks memory ends its alarm.
        bool MayHaveRoom(MemberId peer) => alarms.All(raised =>
            raised.Alarm.Member != peer.Value || quota.HasRoomAfter(raised.Shortage with { MemoryBytesMax = long.MaxValue }));
    }

    /// <summary>Returns null for a peer that is absent, has not applied the alarm, or is an etcd member.</summary>
    private async Task<bool?> AskAsync(MemberRecord peer) =>
        (await statuses.ReadAsync(peer, ageMax: PollInterval, PeerTimeout))?.Netcd?.HasHadRoom;

    private async Task DisarmAsync(Alarm alarm)
    {
        var result = await proposals.ProposeRequestAsync(EntryKind.Alarm, V3CommandCodec.EncodeDeactivation(alarm), int.MaxValue, stopping);
        if (result is ProposalResult.V3Applied { Result: V3Result.Alarms { List: [_] } })
        {
            var member = new MemberId(alarm.Member);
            MemberLog.NoSpaceDisarmed(logger, member, HoldTime.Seconds);
        }
    }
}
