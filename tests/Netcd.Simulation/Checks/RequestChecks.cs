using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that no request is committed twice, and that a repeated one is not committed after a later one of its member.</summary>
internal sealed class RequestChecks
{
    private const int CounterBits = 48; // A request ID begins with its member's ID.

    private readonly Dictionary<EntryId, Entry> _uncommitted = [];
    private readonly Dictionary<string, Request> _requests = new(StringComparer.Ordinal); // By their data, which has the request ID.
    private readonly List<Request> _committed = [];
    private ulong _lastCommitted;
    private long _sendings;

    /// <summary>Records a proposal that a member sends. The term is 0 if the proposal is bound to none.</summary>
    public void OnProposal(Entry entry, ulong term)
    {
        if (RequestIdOf(entry) is not (> 0 and var requestId))
        {
            return;
        }

        var data = DataOf(entry);
        if (!_requests.TryGetValue(data, out var request))
        {
            _requests.Add(data, new Request(requestId, FirstSent: ++_sendings) { LastSent = _sendings, Term = term });
        }
        else if (request.Term > 0 && (term == 0 || request.Term < term)) // A repeat is unbound if the new leader is an etcd.
        {
            (request.LastSent, request.Term) = (++_sendings, term);
        }
    }

    /// <summary>Records an entry that a leader sends.</summary>
    public void OnEntry(Entry entry)
    {
        if (entry.Index > _lastCommitted && _uncommitted.TryAdd(entry.Id, entry))
        {
            OnProposal(entry, entry.Term); // It may be the leader's own.
        }
    }

    public void OnCommitted(EntryId id)
    {
        _lastCommitted = Math.Max(_lastCommitted, id.Index);
        if (!_uncommitted.Remove(id, out var entry) || !_requests.TryGetValue(DataOf(entry), out var request))
        {
            return;
        }

        if (request.CommittedAs is { } first)
        {
            throw new SimulationFailedException(
                Rule.RequestsApplyOnce, $"request {request.Id:x} is committed as entry {first} and as entry {id}");
        }

        if (request.LastSent > request.FirstSent && _committed.Find(other => HasOvertaken(other, request)) is { } later)
        {
            throw new SimulationFailedException(
                Rule.RepeatsKeepTheirPlace,
                $"request {request.Id:x} was repeated as entry {id}, after the later request {later.Id:x} in entry {later.CommittedAs}");
        }

        request.CommittedAs = id;
        if (WritesKeys(entry))
        {
            _committed.Add(request);
        }
    }

    /// <summary>A leader's own duties, such as expiries, and reads through the log have no place among the writes.</summary>
    private static bool WritesKeys(Entry entry) => entry.Type == EntryType.Normal && DecodedEntry.Of(entry) is var (envelope, v2, _)
        && (v2?.Method is V2Method.Put or V2Method.Post or V2Method.Delete
            || envelope.Kind is EntryKind.Put or EntryKind.DeleteRange or EntryKind.Txn);

    /// <summary>The network may reorder any two messages. So only a request counts that was sent before the repeat.</summary>
    private static bool HasOvertaken(Request other, Request repeated) =>
        other.Id >> CounterBits == repeated.Id >> CounterBits && other.Id > repeated.Id
        && other.FirstSent > repeated.FirstSent && other.LastSent < repeated.LastSent;

    private static string DataOf(Entry entry) => Convert.ToBase64String(entry.Data.Span);

    private static ulong RequestIdOf(Entry entry)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            return ConfChangeCodec.Decode(entry.Data.Span).RequestId;
        }

        var (envelope, v2, _) = DecodedEntry.Of(entry);
        return v2?.RequestId ?? envelope.Header.RequestId;
    }

    private sealed record Request(ulong Id, long FirstSent)
    {
        public long LastSent { get; set; }

        public ulong Term { get; set; }

        public EntryId? CommittedAs { get; set; }
    }
}
