using System.Globalization;
using Netcd.GoText;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Ctl.Recovery;

/// <summary>What a request of the v3 API in the log does, by the names that it has in that API. Passwords are left out.</summary>
internal static class V3Description
{
    public static string Of(EntryEnvelope entry) => LogCommandCodec.Decode(entry) switch
    {
        LogCommand.Keys keys => Of(keys.Request),
        LogCommand.Compaction compaction => $"Compact revision={compaction.Revision}",
        LogCommand.Grant grant => $"LeaseGrant {Id(grant.Lease)} ttl={grant.TtlSeconds}s",
        LogCommand.Revocation revocation => $"LeaseRevoke {Id(revocation.Lease)}",
        LogCommand.Checkpoint checkpoint => string.Join(
            ' ', checkpoint.Leases.Select(static lease => $"{Id(lease.Lease)} left={lease.RemainingTtlSeconds}s").Prepend("LeaseCheckpoint")),
        LogCommand.OfAlarm alarm => $"Alarm {NameOf(alarm.Action)} {NameOf(alarm.Alarm.Kind)} member={alarm.Alarm.Member:x}",
        LogCommand.Malformed malformed => $"{malformed.Field}, malformed and skipped: {malformed.Reason}",
        _ => entry.Kind.ToString(),
    };

    private static string Of(KeyRequest request) => request switch
    {
        PutRequest put => $"Put {GoQuote.Quote(put.Key.Span)}"
            + (put.KeepsValue ? " keeps its value" : $" = {GoQuote.Quote(put.Value.Span)}")
            + (put.KeepsLease ? " keeps its lease" : put.Lease == 0 ? "" : $" lease={Id(put.Lease)}"),
        DeleteRangeRequest delete => $"DeleteRange {Of(delete.Keys)}",
        RangeRequest range => $"Range {Of(range.Keys)}" + (range.Revision > 0 ? $" revision={range.Revision}" : ""),
        TxnRequest txn => "Txn" + ListOf(" if ", txn.Compares.Select(Of)) + ListOf(" then ", txn.Success.Select(Of)) + ListOf(" else ", txn.Failure.Select(Of)),
        EmptyRequest => "nothing",
        _ => throw new ArgumentException($"{request.GetType().Name} has no description.", nameof(request)),
    };

    private static string ListOf(string start, IEnumerable<string> parts) =>
        string.Join(", ", parts) is { Length: > 0 } all ? $"{start}({all})" : "";

    private static string Of(KeyRange keys) => GoQuote.Quote(keys.Key.Span)
        + (keys.IsOneKey ? "" : keys.IsOpen ? " and all behind it" : $" to {GoQuote.Quote(keys.End.Span)}");

    private static string Of(Compare compare) =>
        $"{NameOf(compare.Target)}({Of(compare.Keys)}) {SignOf(compare.Result)} "
        + (compare.Target switch
        {
            CompareTarget.Value => GoQuote.Quote(compare.Value.Span),
            CompareTarget.Lease => Id(compare.Number),
            _ => compare.Number.ToString(CultureInfo.InvariantCulture),
        });

    /// <summary>As etcdctl has them.</summary>
    private static string NameOf(CompareTarget target) => target switch
    {
        CompareTarget.Version => "ver",
        CompareTarget.CreateRevision => "create",
        CompareTarget.ModRevision => "mod",
        CompareTarget.Value => "val",
        CompareTarget.Lease => "lease",
        _ => $"{target}",
    };

    private static string SignOf(CompareResult result) => result switch
    {
        CompareResult.Equal => "=",
        CompareResult.Greater => ">",
        CompareResult.Less => "<",
        CompareResult.NotEqual => "!=",
        _ => $"{result}",
    };

    private static string NameOf(AlarmAction action) => action switch
    {
        AlarmAction.Get => "GET",
        AlarmAction.Raise => "ACTIVATE",
        AlarmAction.End => "DEACTIVATE",
        _ => $"{action}",
    };

    private static string NameOf(AlarmKind kind) => kind switch
    {
        AlarmKind.None => "NONE",
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        _ => $"{kind}",
    };

    /// <summary>A lease as etcdctl names it.</summary>
    private static string Id(long lease) => lease.ToString("x16", CultureInfo.InvariantCulture);
}
