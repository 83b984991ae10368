using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Simulation.Checks.V3;

/// <summary>A simple model that executes requests in order within one revision and computes their responses.</summary>
/// <param name="before">The keys before the requests.</param>
/// <param name="revision">The revision of the changes.</param>
internal sealed class V3TxnModel(IEnumerable<V3KeyState> before, long revision)
{
    private readonly SortedDictionary<string, V3KeyState> _keys = new(before.ToDictionary(key => key.Key), StringComparer.Ordinal);

    /// <summary>The changes so far.</summary>
    public List<V3KeyState> Changes { get; } = [];

    /// <summary>Evaluates whether a key's mod revision is equal, or its value is greater.</summary>
    public bool Evaluate(Compare compare)
    {
        var key = _keys.GetValueOrDefault(compare.Key.ToStringUtf8());
        return compare.Target == Compare.Types.CompareTarget.Value
            ? key is not null && string.CompareOrdinal(key.Value, compare.Value.ToStringUtf8()) > 0
            : (key?.Modified ?? 0) == compare.ModRevision;
    }

    /// <summary>Executes a request and returns the keys that its response must contain.</summary>
    public IReadOnlyList<V3KeyState> Execute(RequestOp request)
    {
        switch (request.RequestCase)
        {
            case RequestOp.RequestOneofCase.RequestPut:
                return Put(request.RequestPut);
            case RequestOp.RequestOneofCase.RequestDeleteRange:
                var deleted = Find(request.RequestDeleteRange.Key, request.RequestDeleteRange.RangeEnd);
                foreach (var key in deleted)
                {
                    _keys.Remove(key.Key);
                    Changes.Add(V3KeyState.Deletion(key.Key, revision));
                }

                return deleted;
            default:
                return Find(request.RequestRange.Key, request.RequestRange.RangeEnd);
        }
    }

    private V3KeyState[] Put(PutRequest put)
    {
        var key = put.Key.ToStringUtf8();
        var old = _keys.GetValueOrDefault(key);
        var value = put.IgnoreValue ? old!.Value : put.Value.ToStringUtf8(); // Otherwise the request fails.
        var updated = new V3KeyState(key, value, old?.Created ?? revision, revision, (old?.Version ?? 0) + 1, put.Lease);
        _keys[key] = updated;
        Changes.Add(updated);
        return old is null ? [] : [old];
    }

    private V3KeyState[] Find(ByteString first, ByteString end)
    {
        var (from, to) = (first.ToStringUtf8(), end.ToStringUtf8());
        return
        [
            .. _keys.Values.Where(key => to.Length == 0
                ? key.Key == from
                : string.CompareOrdinal(key.Key, from) >= 0 && string.CompareOrdinal(key.Key, to) < 0),
        ];
    }
}
