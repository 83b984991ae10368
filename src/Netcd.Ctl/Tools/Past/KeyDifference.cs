using Google.Protobuf;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A key that differs between two points in time. It is null on the side where it does not exist.</summary>
internal sealed record KeyDifference(ByteString Key, KeyValue? Before, KeyValue? After)
{
    /// <summary>Whether it has got a lease or a TTL, or has lost it. Another lease is no difference: an undo gives one.</summary>
    public bool ChangesExpiry => Before is not null && After is not null && Before.Lease == 0 != (After.Lease == 0);

    /// <summary>Compares keys with their values, and returns the differences in order.</summary>
    public static List<KeyDifference> Between(IEnumerable<KeyValue> before, IEnumerable<KeyValue> after)
    {
        var old = before.ToDictionary(static pair => pair.Key);
        var differences = after.Select(pair => new KeyDifference(pair.Key, old.Remove(pair.Key, out var found) ? found : null, pair))
            .Where(static one => one.Before?.Value != one.After?.Value || one.ChangesExpiry).ToList();
        differences.AddRange(old.Values.Select(static pair => new KeyDifference(pair.Key, pair, After: null)));
        return [.. differences.OrderBy(static one => one.Key, KeySelection.KeyOrder)];
    }
}
