using System.Text;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc.Records;

namespace Netcd.Simulation.Checks.V3;

/// <summary>The state of a v3 key after a change. A tombstone has no value, and its only non-zero number is its own revision.</summary>
internal sealed record V3KeyState(string Key, string? Value, long Created, long Modified, long Version, long Lease)
{
    public bool IsDeletion => Value is null;

    public static V3KeyState Deletion(string key, long revision) => new(key, Value: null, Created: 0, revision, Version: 0, Lease: 0);

    public static V3KeyState Of(KeyRecord record)
    {
        var fields = record.ReadFields();
        var key = Encoding.UTF8.GetString(fields.Key);
        return record.IsTombstone ? Deletion(key, record.Revision.Main) : new V3KeyState(
            key, Encoding.UTF8.GetString(fields.Value), fields.CreateRevision, fields.ModRevision, fields.Version, fields.Lease);
    }

    public static V3KeyState Of(KeyValue watchEvent) => new(
        watchEvent.Key.ToStringUtf8(), watchEvent.Value.ToStringUtf8(), watchEvent.CreateRevision, watchEvent.ModRevision,
        watchEvent.Version, watchEvent.Lease);

    public static V3KeyState Of(Event watchEvent) => watchEvent.Type == Event.Types.EventType.Delete
        ? Deletion(watchEvent.Kv.Key.ToStringUtf8(), watchEvent.Kv.ModRevision)
        : Of(watchEvent.Kv);
}
