using System.Globalization;
using Netcd.GoText;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Describes a v3 request from the Raft log, using the names of the v3 API. Omits all secrets.</summary>
internal static class V3RequestFormatter
{
    public static string Format(EntryEnvelope entry) => FormatBody(entry)
        + (entry.Header.UserName.IsEmpty
            ? ""
            : $"  by {GoQuote.Quote(entry.Header.UserName.Span)} at auth revision {entry.Header.AuthRevision}");

    public static string Format(KeyRange keys) => GoQuote.Quote(keys.Key.Span)
        + (keys.IsOneKey ? "" : keys.IsOpen ? " and all behind it" : $" to {GoQuote.Quote(keys.End.Span)}");

    private static string FormatBody(EntryEnvelope entry) => V3CommandCodec.Decode(entry) switch
    {
        V3Command.Keys keys => Format(keys.Request),
        V3Command.Compaction compaction => $"Compact revision={compaction.Revision}",
        V3Command.Grant grant => $"LeaseGrant {LeaseId(grant.Lease)} ttl={grant.TtlSeconds}s",
        V3Command.Revocation revocation => $"LeaseRevoke {LeaseId(revocation.Lease)}",
        V3Command.Checkpoint checkpoint => string.Join(
            ' ', checkpoint.Leases.Select(static lease => $"{LeaseId(lease.Lease)} left={lease.RemainingTtlSeconds}s").Prepend(
                "LeaseCheckpoint")),
        V3Command.AlarmCommand alarm => $"Alarm {NameOf(alarm.Action)} {NameOf(alarm.Alarm.Kind)} member={alarm.Alarm.Member:x}",
        V3Command.Malformed malformed => $"{malformed.Field}, malformed and skipped: {malformed.Reason}",
        V3Command.AuthChange auth => V3AuthFormatter.Format(auth.Change),
        V3Command.Login login => V3AuthFormatter.Format(entry, login),
        null => V3AuthFormatter.Format(entry, login: null),
    };

    private static string Format(MvccRequest request) => request switch
    {
        PutRequest put => $"Put {GoQuote.Quote(put.Key.Span)}"
            + (put.IgnoreValue ? " keeps its value" : $" = {GoQuote.Quote(put.Value.Span)}")
            + (put.IgnoreLease ? " keeps its lease" : put.Lease == 0 ? "" : $" lease={LeaseId(put.Lease)}"),
        DeleteRangeRequest delete => $"DeleteRange {Format(delete.Keys)}",
        RangeRequest range => $"Range {Format(range.Keys)}" + (range.Revision > 0 ? $" revision={range.Revision}" : ""),
        TxnRequest txn => "Txn" + ListOf(" if ", txn.Compares.Select(Format)) + ListOf(" then ", txn.Success.Select(Format))
            + ListOf(" else ", txn.Failure.Select(Format)),
        EmptyRequest => "nothing",
    };

    private static string ListOf(string start, IEnumerable<string> parts) =>
        string.Join(", ", parts) is { Length: > 0 } all ? $"{start}({all})" : "";

    private static string Format(Compare compare) =>
        $"{NameOf(compare.Target)}({Format(compare.Keys)}) {OperatorOf(compare.Result)} "
        + (compare.Target switch
        {
            CompareTarget.Value => GoQuote.Quote(compare.Value.Span),
            CompareTarget.Lease => LeaseId(compare.Number),
            _ => compare.Number.ToString(CultureInfo.InvariantCulture),
        });

    /// <summary>Returns etcdctl's name for a compare target.</summary>
    private static string NameOf(CompareTarget target) => target switch
    {
        CompareTarget.Version => "ver",
        CompareTarget.CreateRevision => "create",
        CompareTarget.ModRevision => "mod",
        CompareTarget.Value => "val",
        CompareTarget.Lease => "lease",
        _ => $"{target}",
    };

    private static string OperatorOf(CompareResult result) => result switch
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
        AlarmAction.Activate => "ACTIVATE",
        AlarmAction.Deactivate => "DEACTIVATE",
        _ => $"{action}",
    };

    private static string NameOf(AlarmKind kind) => kind switch
    {
        AlarmKind.None => "NONE",
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        _ => $"{kind}",
    };

    /// <summary>Formats a lease ID as etcdctl does.</summary>
    private static string LeaseId(long lease) => lease.ToString("x16", CultureInfo.InvariantCulture);
}
