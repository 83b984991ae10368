using Google.Protobuf;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Tools.Undo.Sources;

/// <summary>A key whose value differs between two points in time. It is null on the side where it does not exist.</summary>
internal sealed record KeyDifference(ByteString Key, KeyValue? Before, KeyValue? After)
{
    /// <summary>The values of so many keys must be equal, besides their revisions, to show that two sides share their history.</summary>
    private const int Witnesses = 100;

    /// <summary>Compares keys with their values, and returns the differences in order.</summary>
    public static List<KeyDifference> Between(IEnumerable<KeyValue> before, IEnumerable<KeyValue> after)
    {
        var old = before.ToDictionary(static pair => pair.Key);
        var differences = after.Select(pair => new KeyDifference(pair.Key, old.Remove(pair.Key, out var found) ? found : null, pair))
            .Where(static one => one.Before?.Value != one.After?.Value).ToList();
        differences.AddRange(old.Values.Select(static pair => new KeyDifference(pair.Key, pair, After: null)));
        return [.. differences.OrderBy(static one => one.Key, KeySelection.KeyOrder)];
    }

    /// <summary>Compares two sides by the revisions of their keys, and reads only the values that have changed.</summary>
    /// <remarks>Another cluster, or a restored one, uses the same revisions for other writes. Then all values are read.</remarks>
    /// <param name="keys">The keys to compare.</param>
    /// <param name="revision">The revision of the first side.</param>
    /// <param name="readBefore">Reads the first side.</param>
    /// <param name="readAfter">Reads the second side.</param>
    public static async Task<List<KeyDifference>> FindAsync(
        KeySelection keys, long revision, Func<KeySelection, Task<IEnumerable<KeyValue>>> readBefore,
        Func<KeySelection, Task<IEnumerable<KeyValue>>> readAfter)
    {
        var listed = (await readAfter(keys with { NeedsValue = static _ => false })).ToDictionary(static pair => pair.Key);
        var unchanged = listed.Values.Where(pair => pair.ModRevision <= revision).ToList();
        var witnesses = unchanged.OrderByDescending(static pair => pair.ModRevision).Take(Witnesses).Select(static pair => pair.Key)
            .ToHashSet();
        var old = (await readBefore(keys with { NeedsValue = NeedsValue })).ToDictionary(static pair => pair.Key);
        if (unchanged.TrueForAll(pair => old.GetValueOrDefault(pair.Key)?.ModRevision == pair.ModRevision))
        {
            var newer = listed.Values.Where(pair => pair.ModRevision > revision).Select(static pair => pair.Key);
            var differences = Between(old.Values.Where(NeedsValue), await readAfter(KeySelection.Of(newer.Concat(witnesses))));
            if (!differences.Exists(one => witnesses.Contains(one.Key)))
            {
                return differences;
            }
        }

        return Between([.. await readBefore(keys)], await readAfter(keys));

        bool NeedsValue(KeyValue pair) =>
            listed.GetValueOrDefault(pair.Key)?.ModRevision != pair.ModRevision || witnesses.Contains(pair.Key);
    }
}
