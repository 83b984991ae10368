using System.Text;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests;

/// <summary>Builds requests from short strings and formats results as short strings.</summary>
internal static class Text
{
    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static string Of(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    /// <param name="key">The key, or the start of the range.</param>
    /// <param name="end">Empty: only this key. <c>\0</c>: all keys from it on.</param>
    public static KeyRange Range(string key, string end = "") => new(Bytes(key), Bytes(end));

    public static PutRequest Put(string key, string value, long lease = 0) =>
        new() { Key = Bytes(key), Value = Bytes(value), Lease = lease };

    public static DeleteRangeRequest Delete(string key, string end = "") => new(Range(key, end), WithPrevious: true);

    /// <summary>Formats a record such as <c>a=1 (2 3 v2 lease 7)</c>: create revision 2, mod revision 3, version 2.</summary>
    public static string Of(KeyRecord record)
    {
        var fields = record.ReadFields();
        return record.IsTombstone
            ? $"{Of(fields.Key)} deleted"
            : Row(Of(fields.Key), Of(fields.Value), fields.CreateRevision, fields.ModRevision, fields.Version, fields.Lease);
    }

    public static string Row(string key, string value, long created, long modified, long version, long lease) =>
        $"{key}={value} ({created} {modified} v{version}{(lease == 0 ? "" : $" lease {lease}")})";

    /// <summary>Formats a top-level result. Includes the revision, which only the outermost transaction reports.</summary>
    public static string OfTopLevel(V3Result result) => result is V3Result.Txn txn ? $"{txn.Revision} {Of(txn)}" : Of(result);

    public static string Of(V3Result result) => result switch
    {
        V3Result.Found found => Found(
            found.Revision, found.Keys.Select(record => found.KeysOnly ? Of(record.Key) : Of(record)), found.Count, found.HasMore),
        V3Result.Put put => $"put {put.Revision} [{(put.Previous is { } previous ? Of(previous) : "")}]",
        V3Result.Deleted deleted => $"deleted {deleted.Revision} {deleted.Count} [{string.Join(", ", deleted.Previous.Select(Of))}]",
        V3Result.Txn txn => $"txn {txn.Succeeded} <{string.Join("; ", txn.Results.Select(Of))}>",
        V3Result.Granted granted => $"granted {granted.Revision} {granted.Lease.Id}",
        V3Result.Done done => $"done {done.Revision}",
        V3Result.Compacted compacted => $"done {compacted.Revision}",
        V3Result.Rejected refused => $"{refused.Error}",
        _ => throw new ArgumentException(result.GetType().Name, nameof(result)),
    };

    public static string Found(long revision, IEnumerable<string> keys, long count, bool hasMore) =>
        $"found {revision} {count}{(hasMore ? "+" : "")} [{string.Join(", ", keys)}]";

    public static string Of(MvccChange change) =>
        $"{change.Record.Revision.Main}.{change.Record.Revision.Sub} {Of(change.Record)}"
            + $"{(change.Previous is { } previous ? $" was {Of(previous)}" : "")}";
}
