using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Entries;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that no request is committed twice, and so applied twice.</summary>
internal sealed class RequestChecks
{
    private readonly Dictionary<EntryId, Entry> _uncommitted = [];
    private readonly Dictionary<string, EntryId> _committed = new(StringComparer.Ordinal); // By their data, which has the request ID.
    private ulong _lastCommitted;

    /// <summary>Records an entry that a leader sends.</summary>
    public void OnEntry(Entry entry)
    {
        if (entry.Index > _lastCommitted)
        {
            _uncommitted.TryAdd(entry.Id, entry);
        }
    }

    public void OnCommitted(EntryId id)
    {
        _lastCommitted = Math.Max(_lastCommitted, id.Index);
        if (!_uncommitted.Remove(id, out var entry) || RequestIdOf(entry) is not (> 0 and var requestId))
        {
            return;
        }

        var data = Convert.ToBase64String(entry.Data.Span);
        if (!_committed.TryAdd(data, id))
        {
            throw new SimulationFailedException(
                Rule.RequestsApplyOnce, $"request {requestId:x} is committed as entry {_committed[data]} and as entry {id}");
        }
    }

    private static ulong RequestIdOf(Entry entry)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            return ConfChangeCodec.Decode(entry.Data.Span).RequestId;
        }

        var (envelope, v2, _) = DecodedEntry.Of(entry);
        return v2?.RequestId ?? envelope.Header.RequestId;
    }
}
