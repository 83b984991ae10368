using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Tells how a member is doing, and looks after its alarms. Thread-safe.</summary>
internal sealed class MaintenanceCalls(Member member, AnswerHeaders headers, KeyCalls keys)
{
    /// <summary>The etcd whose answers these are; clients decide by it what they ask for.</summary>
    private const string Version = "3.4.23";

    public ValueTask<StatusResponse> StatusAsync(StatusRequest request, CancellationToken cancellationToken)
    {
        var progress = member.Progress;
        var size = member.V3.Revisions.ReadSize();
        var answer = new StatusResponse
        {
            Header = HeaderOfNow(),
            Version = Version,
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

    public async ValueTask<HashKVResponse> HashKeysAsync(HashKVRequest request, CancellationToken cancellationToken)
    {
        await KeyWork.ToReadAll(member.V3.Revisions);
        cancellationToken.ThrowIfCancellationRequested();
        var startedAt = member.Clock.GetTimestamp();
        if (member.V3.Revisions.Hash(request.Revision, out var error) is not { } hash)
        {
            throw Refusals.Of(error);
        }

        member.V3.KeyCounts.Times.HashedKeys(member.Clock.GetElapsedTime(startedAt));
        var answer = new HashKVResponse
        {
            Header = new ResponseHeader { Revision = hash.Revision },
            Hash = hash.Hash,
            CompactRevision = hash.Compacted,
        };
        headers.Complete(answer.Header);
        return answer;
    }

    /// <summary>Sums up all that this member stores. Other members have the same sum at the same revision.</summary>
    public async ValueTask<HashResponse> HashAsync(HashRequest request, CancellationToken cancellationToken)
    {
        var startedAt = member.Clock.GetTimestamp();
        var image = await member.V3.FreezeBackendAsync();
        await KeyWork.ToReadAll(member.V3.Revisions);
        cancellationToken.ThrowIfCancellationRequested();
        var hash = image.Hash();
        member.V3.KeyCounts.Times.Hashed(member.Clock.GetElapsedTime(startedAt));
        return new HashResponse { Header = HeaderOfNow(), Hash = hash };
    }

    /// <summary>Has no header, as in etcd.</summary>
    public async ValueTask<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken)
    {
        IEnumerable<Alarm> alarms;
        if (request.Action == AlarmRequest.Types.AlarmAction.Get)
        {
            // Not through the log, as in etcd: health checks ask for it, and members of older versions would stop there.
            await keys.MissNoWriteAsync(cancellationToken);
            alarms = member.V3.Revisions.Alarms.List((AlarmKind)request.Alarm);
        }
        else if (!Enum.IsDefined(request.Action))
        {
            throw Refusals.InvalidAlarmAction(); // In the log it would end each etcd that applies it.
        }
        else
        {
            alarms = (await keys.ProposeAsync<KeyResult.Alarms>(RequestField.Alarm, request, cancellationToken)).List;
        }

        var answer = new AlarmResponse();
        answer.Alarms.AddRange(
            alarms.Select(static alarm => new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }));
        return answer;
    }

    /// <summary>Has another member lead. The answer has no header, as in etcd.</summary>
    public async ValueTask<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, CancellationToken cancellationToken)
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
    public static ValueTask<DefragmentResponse> DefragmentAsync(DefragmentRequest request, CancellationToken cancellationToken) =>
        new(new DefragmentResponse());

    private ResponseHeader HeaderOfNow()
    {
        var header = new ResponseHeader { Revision = member.V3.Revisions.CurrentRevision };
        headers.Complete(header);
        return header;
    }
}
