using System.Collections.Frozen;
using System.Diagnostics.Metrics;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Server.Counters;

/// <summary>
/// Histograms of the time to serve, apply and read v3 requests, under etcd's names. Records nothing until it is registered with a meter.
/// Thread-safe.
/// </summary>
public sealed class RequestHistograms
{
    /// <summary>etcd names a kind of request as its field in a log entry.</summary>
    private static readonly FrozenDictionary<EntryKind, string> Names = Enum.GetValues<EntryKind>().ToFrozenDictionary(
        static kind => kind, static kind => kind is >= EntryKind.UserAdd and <= EntryKind.RoleRevokePermission ? $"Auth{kind}" : $"{kind}");

    private Histogram<double>? _requests;
    private Histogram<double>? _applies;
    private Histogram<double>? _ranges;

    public static string NameOf(EntryKind kind) => Names[kind];

    /// <summary>Records a call from its arrival to its response.</summary>
    public void RecordRequest(string type, bool isSuccess, TimeSpan duration) =>
        _requests?.Record(duration.TotalSeconds, Success(isSuccess), new("type", type));

    /// <summary>Records the reading of a range from the store, without the wait for a read index.</summary>
    public void RecordRange(V3Result result, TimeSpan duration) =>
        _ranges?.Record(duration.TotalSeconds, Success(result is not V3Result.Rejected));

    internal void RecordApply(V3Command command, V3Result result, TimeSpan duration) => _applies?.Record(
        duration.TotalSeconds, new("op", Names[KindOf(command)]), Success(result is not V3Result.Rejected), new("version", "v3"));

    internal void Register(Meter meter)
    {
        var (fine, coarse) = (TimeSpan.FromMicroseconds(100), TimeSpan.FromMilliseconds(1));
        _requests = DurationHistogram.Create(
            meter, "etcd_server_request_duration_seconds", "The latency of v3 requests, by type.", coarse, bucketCount: 14);
        _applies = DurationHistogram.Create(
            meter, "etcd_server_apply_duration_seconds", "The time to apply a v3 entry, by operation.", fine, bucketCount: 20);
        _ranges = DurationHistogram.Create(
            meter, "etcd_server_range_duration_seconds", "The time to read a range from the store.", fine, bucketCount: 20);
    }

    private static KeyValuePair<string, object?> Success(bool isSuccess) => new("success", isSuccess ? "true" : "false");

    private static EntryKind KindOf(V3Command command) => command switch
    {
        V3Command.Keys keys => V3CommandCodec.KindOf(keys.Request),
        V3Command.Compaction => EntryKind.Compaction,
        V3Command.Grant => EntryKind.LeaseGrant,
        V3Command.Revocation => EntryKind.LeaseRevoke,
        V3Command.Checkpoint => EntryKind.LeaseCheckpoint,
        V3Command.AlarmCommand => EntryKind.Alarm,
        V3Command.AuthChange auth => auth.Change.Kind,
        V3Command.Login => EntryKind.Authenticate,
        V3Command.Malformed => EntryKind.None,
    };
}
