using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc.Commands;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// Refuses what would need more room than the keys may take, and raises the alarm by which all members refuse it from then on, until
/// an operator ends it. Thread-safe.
/// </summary>
/// <remarks>What is compacted gives its room back, so the answer is to compact, and then to end the alarm.</remarks>
internal sealed class Quota(Member member, V3Options options)
{
    /// <summary>What etcd reckons with for a put besides key and value.</summary>
    public const long PutBytes = 256;

    private const long LeaseBytes = 64;
    private const long MeasureIntervalMs = 100;

    private long _measuredAtMs = long.MinValue / 2;
    private long _bytes;

    public static long BytesOf(PutRequest put) => PutBytes + put.Key.Length + put.Value.Length;

    /// <summary>The bytes of the branch that needs more. As in etcd, nested transactions are free.</summary>
    public static long BytesOf(TxnRequest txn) => Math.Max(BytesOf(txn.Success), BytesOf(txn.Failure));

    /// <summary>Whether there is room for a lease.</summary>
    public ValueTask RequireForLeaseAsync(CancellationToken cancellationToken) => RequireAsync(LeaseBytes, cancellationToken);

    /// <exception cref="Grpc.Core.RpcException">There is no room.</exception>
    public async ValueTask RequireAsync(long bytes, CancellationToken cancellationToken)
    {
        if (member.V3.QuotaBytes <= 0 || bytes == 0 || HasRoom(bytes))
        {
            return;
        }

        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = member.Id.Value,
            Alarm = AlarmType.Nospace,
        };
        await member.Proposals.ProposeRequestAsync(RequestField.Alarm, alarm.ToByteArray(), options.RequestBytesMax, cancellationToken);
        throw Refusals.Of(Mvcc.KeyError.NoSpace);
    }

    private static long BytesOf(RepeatedField<RequestOp> operations) =>
        operations.Sum(static operation => operation.RequestPut is { } put ? BytesOf(put) : 0);

    /// <summary>
    /// To look at the whole store for each request would take longer than the request, so requests are added to its last size. That sum
    /// may admit a request but never refuse one: it counts requests that wrote nothing, and knows of no compaction.
    /// </summary>
    private bool HasRoom(long bytes)
    {
        var nowMs = Environment.TickCount64;
        if (nowMs - Volatile.Read(ref _measuredAtMs) < MeasureIntervalMs && Interlocked.Add(ref _bytes, bytes) < member.V3.QuotaBytes)
        {
            return true;
        }

        Volatile.Write(ref _measuredAtMs, nowMs);
        var needed = member.V3.Revisions.ReadSize().Bytes + bytes;
        Volatile.Write(ref _bytes, needed);
        return needed < member.V3.QuotaBytes;
    }
}
