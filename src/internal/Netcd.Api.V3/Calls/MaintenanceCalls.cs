using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements the Maintenance service: status, hashes, alarms and leadership transfer. Thread-safe.</summary>
internal sealed class MaintenanceCalls(Member member, ResponseHeaders headers, RaftRequests raft)
{
    private const int AlarmsMax = 1024; // A client may name any member ID.

    public ValueTask<IMessage> StatusAsync(StatusRequest request, V3Call call)
    {
        var progress = member.Progress;
        var size = member.V3.ReadFileSize();
        var response = new StatusResponse
        {
            Header = headers.AtCurrentRevision(),
            Version = member.Version.ForClients.ToString(),
            DbSize = size.Bytes,
            DbSizeInUse = size.UsedBytes,
            Leader = progress.Leader.Value,
            RaftIndex = progress.CommitIndex,
            RaftTerm = progress.Term,
            RaftAppliedIndex = progress.AppliedIndex,
            IsLearner = member.IsLearner,
        };
        if (member.StorageVersion is { } storage) // Also in a downgrade to 3.5, which an operator follows here.
        {
            var downgrade = member.Cluster.Downgrade;
            response.StorageVersion = storage.ToString();
            response.DbSizeQuota = member.V3.Quota.Bytes;
            response.DowngradeInfo = new() { Enabled = downgrade is { IsEnabled: true }, TargetVersion = downgrade?.TargetVersion ?? "" };
        }

        if (progress.Leader == MemberId.None)
        {
            response.Errors.Add("etcdserver: no leader");
        }

        response.Errors.AddRange(member.V3.Store.Alarms.List(AlarmKind.None).Select(
            static alarm => $"memberID:{alarm.Member} alarm:{alarm.Name} "));
        return new(response);
    }

    public async ValueTask<IMessage> HashKeysAsync(HashKVRequest request, V3Call call)
    {
        await member.Threads.SwitchFor(KvWorkEstimate.ForFullScan(member.V3.Store), call.CancellationToken);
        var startedAt = member.Clock.GetTimestamp();
        if (member.V3.Store.Hash(request.Revision, out var error, call.CancellationToken) is not { } hash)
        {
            throw RpcErrors.Of(error);
        }

        member.V3.MvccCounters.Times.RecordKeyHash(member.Clock.GetElapsedTime(startedAt));
        var response = new HashKVResponse
        {
            Header = headers.At(hash.Revision),
            Hash = hash.Hash,
            CompactRevision = hash.Compacted,
            HashRevision = !member.Version.Features.HasHashRevision ? 0 : request.Revision == 0 ? hash.Revision : request.Revision,
        };
        return response;
    }

    /// <summary>Hashes everything that this member stores. Other members have the same hash at the same revision.</summary>
    public async ValueTask<IMessage> HashAsync(HashRequest request, V3Call call)
    {
        var startedAt = member.Clock.GetTimestamp();
        using var values = member.V3.Store.PinValues();
        var image = await member.V3.FreezeBackendAsync();
        await member.Threads.SwitchFor(KvWorkEstimate.ForFullScan(member.V3.Store), call.CancellationToken);
        var hash = image.Hash(call.CancellationToken);
        member.V3.MvccCounters.Times.RecordHash(member.Clock.GetElapsedTime(startedAt));
        return new HashResponse { Header = headers.AtCurrentRevision(), Hash = hash };
    }

    /// <summary>Lists, raises or clears alarms. As in etcd, the response has a header from cluster version 3.5 on.</summary>
    public async ValueTask<IMessage> AlarmAsync(AlarmRequest request, V3Call call)
    {
        IEnumerable<Alarm> alarms;
        if (request.Action == AlarmRequest.Types.AlarmAction.Get)
        {
            // Unlike etcd, do not go through the log: health checks call this often.
            await raft.WaitForReadIndexAsync(call);
            alarms = member.V3.Store.Alarms.List((AlarmKind)request.Alarm);
        }
        else if (!Enum.IsDefined(request.Action))
        {
            throw RpcErrors.InvalidAlarmAction(); // In the log, this request would crash every etcd member that applies it.
        }
        else if (request is { Action: AlarmRequest.Types.AlarmAction.Activate, Alarm: not (AlarmType.Nospace or AlarmType.Corrupt) })
        {
            alarms = []; // Ignored, and not proposed: older members would store it.
        }
        else if (request.Action == AlarmRequest.Types.AlarmAction.Activate && member.V3.AlarmNames.Count() >= AlarmsMax)
        {
            throw member.Guards.Report(Guard.FixedLimit, RpcErrors.TooManyAlarms());
        }
        else if (request is { Action: AlarmRequest.Types.AlarmAction.Deactivate, MemberID: 0 })
        {
            alarms = await DisarmAllAsync((AlarmKind)request.Alarm, call);
        }
        else
        {
            alarms = (await raft.ProposeAsync<V3Result.Alarms>(EntryKind.Alarm, request, call)).List;
        }

        var response = new AlarmResponse { Header = member.Version.Features.HasAlarmHeader ? headers.AtCurrentRevision() : null };
        response.Alarms.AddRange(
            alarms.Select(static alarm => new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }));
        return response;
    }

    /// <summary>Transfers leadership to another member. As in etcd, the response has no header.</summary>
    public async ValueTask<IMessage> MoveLeaderAsync(MoveLeaderRequest request, V3Call call)
    {
        var transferee = new MemberId(request.TargetID);
        var leader = member.Progress.Leader;
        if (leader != member.Id && !(call.Origin.ForwardsToLeader && leader != MemberId.None))
        {
            throw RpcErrors.NotLeader();
        }

        if (!member.Cluster.Members.TryGetValue(transferee, out var known) || known.IsLearner)
        {
            throw RpcErrors.BadLeaderTransferee();
        }

        return transferee == leader || await member.TransferLeadershipAsync(transferee)
            ? new MoveLeaderResponse()
            : throw RpcErrors.LeaderTransferTimedOut();
    }

    /// <summary>Only hurries the file, which shrinks by itself. It waits briefly, so that the caller sees the result.</summary>
    public async ValueTask<IMessage> DefragmentAsync(DefragmentRequest request, V3Call call)
    {
        var startedAt = member.Clock.GetTimestamp();
        member.V3.MvccCounters.Times.BeginDefragmentation();
        try
        {
            await member.V3.WaitForShrinkAsync(call.CancellationToken);
            return new DefragmentResponse();
        }
        finally
        {
            member.V3.MvccCounters.Times.EndDefragmentation(member.Clock.GetElapsedTime(startedAt));
        }
    }

    /// <summary>In a request, member 0 stands for all members. In the log it does not, so each alarm gets an entry.</summary>
    private async Task<List<Alarm>> DisarmAllAsync(AlarmKind kind, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call);
        List<Alarm> disarmed = [];
        foreach (var alarm in member.V3.Store.Alarms.List(kind))
        {
            var request = V3CommandCodec.EncodeDeactivation(alarm).ToArray();
            disarmed.AddRange((await raft.ProposeAsync<V3Result.Alarms>(EntryKind.Alarm, request, call)).List);
        }

        return disarmed;
    }
}
