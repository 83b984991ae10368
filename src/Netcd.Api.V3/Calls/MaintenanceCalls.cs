using Google.Protobuf;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Raft;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Tells how a member is doing, and looks after its alarms. Thread-safe.</summary>
internal sealed class MaintenanceCalls(Member member, ResponseHeaders headers, RaftRequests raft)
{
    private const int AlarmsMax = 1024; // A client may name any member ID.

    public ValueTask<IMessage> StatusAsync(StatusRequest request, V3Call call)
    {
        var progress = member.Progress;
        var size = member.V3.Revisions.ReadSize();
        var answer = new StatusResponse
        {
            Header = headers.AtCurrentRevision(),
            Version = member.Version.Server.ToString(),
            DbSize = size.Bytes,
            DbSizeInUse = size.Bytes,
            Leader = progress.Leader.Value,
            RaftIndex = progress.CommitIndex,
            RaftTerm = progress.Term,
            RaftAppliedIndex = progress.AppliedIndex,
            IsLearner = member.IsLearner,
        };
        if (progress.Leader == MemberId.None)
        {
            answer.Errors.Add("etcdserver: no leader");
        }

        answer.Errors.AddRange(member.V3.Revisions.Alarms.List(AlarmKind.None).Select(
            static alarm => $"memberID:{alarm.Member} alarm:{alarm.Name} "));
        return new(answer);
    }

    public async ValueTask<IMessage> HashKeysAsync(HashKVRequest request, V3Call call)
    {
        await KeyWork.ToReadAll(member.V3.Revisions);
        call.CancellationToken.ThrowIfCancellationRequested();
        var startedAt = member.Clock.GetTimestamp();
        if (member.V3.Revisions.Hash(request.Revision, out var error) is not { } hash)
        {
            throw Refusals.Of(error);
        }

        member.V3.KeyCounts.Times.HashedKeys(member.Clock.GetElapsedTime(startedAt));
        var answer = new HashKVResponse
        {
            Header = headers.At(hash.Revision),
            Hash = hash.Hash,
            CompactRevision = hash.Compacted,
        };
        return answer;
    }

    /// <summary>Sums up all that this member stores. Other members have the same sum at the same revision.</summary>
    public async ValueTask<IMessage> HashAsync(HashRequest request, V3Call call)
    {
        var startedAt = member.Clock.GetTimestamp();
        var image = await member.V3.FreezeBackendAsync();
        await KeyWork.ToReadAll(member.V3.Revisions);
        call.CancellationToken.ThrowIfCancellationRequested();
        var hash = image.Hash();
        member.V3.KeyCounts.Times.Hashed(member.Clock.GetElapsedTime(startedAt));
        return new HashResponse { Header = headers.AtCurrentRevision(), Hash = hash };
    }

    /// <summary>Has no header, as in etcd.</summary>
    public async ValueTask<IMessage> AlarmAsync(AlarmRequest request, V3Call call)
    {
        IEnumerable<Alarm> alarms;
        if (request.Action == AlarmRequest.Types.AlarmAction.Get)
        {
            // Not through the log, as in etcd: health checks ask for it, and members of older versions would stop there.
            await raft.WaitForReadIndexAsync(call);
            alarms = member.V3.Revisions.Alarms.List((AlarmKind)request.Alarm);
        }
        else if (!Enum.IsDefined(request.Action))
        {
            throw Refusals.InvalidAlarmAction(); // In the log it would end each etcd that applies it.
        }
        else if (request is { Action: AlarmRequest.Types.AlarmAction.Activate, Alarm: not (AlarmType.Nospace or AlarmType.Corrupt) })
        {
            alarms = []; // Ignored, and not proposed: older members would store it.
        }
        else if (request.Action == AlarmRequest.Types.AlarmAction.Activate && member.V3.AlarmNames.Count() >= AlarmsMax)
        {
            throw Refusals.TooManyAlarms();
        }
        else
        {
            alarms = (await raft.ProposeAsync<KeyResult.Alarms>(EntryKind.Alarm, request, call)).List;
        }

        var answer = new AlarmResponse();
        answer.Alarms.AddRange(
            alarms.Select(static alarm => new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }));
        return answer;
    }

    /// <summary>Has another member lead. The answer has no header, as in etcd.</summary>
    public async ValueTask<IMessage> MoveLeaderAsync(MoveLeaderRequest request, V3Call call)
    {
        var successor = new MemberId(request.TargetID);
        if (member.Progress.Leader != member.Id)
        {
            throw Refusals.NotTheLeader();
        }

        if (!member.Cluster.Members.TryGetValue(successor, out var known) || known.IsLearner)
        {
            throw Refusals.BadSuccessor();
        }

        return successor == member.Id || await member.HandOverToAsync(successor) ? new MoveLeaderResponse() : throw Refusals.HandOverLate();
    }

    /// <summary>There is nothing to do: what is deleted and compacted gives its place back by itself.</summary>
    public static ValueTask<IMessage> DefragmentAsync(DefragmentRequest request, V3Call call) =>
        new(new DefragmentResponse());
}
