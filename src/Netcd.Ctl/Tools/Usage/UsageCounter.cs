using System.Text;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Usage;

/// <summary>Sums up the history of keys by prefix. It keeps the names of the keys, and no values.</summary>
/// <param name="prefix">Other keys are skipped.</param>
/// <param name="depth">How many slashes after the prefix a group's name includes.</param>
internal sealed class UsageCounter(byte[] prefix, int depth)
{
    private readonly Dictionary<string, int> _currentBytes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PrefixUsage> _groups = new(StringComparer.Ordinal);

    public bool IsEmpty => _groups.Count == 0;

    /// <summary>The groups, largest first.</summary>
    public IReadOnlyList<PrefixUsage> Groups =>
        [.. _groups.Values.OrderByDescending(group => group.TotalBytes).ThenBy(group => group.Prefix, StringComparer.Ordinal)];

    /// <summary>Adds the next revision of a key.</summary>
    public void Add(ReadOnlySpan<byte> key, int valueBytes, bool isTombstone)
    {
        if (key.IsEmpty || !key.StartsWith(prefix))
        {
            return;
        }

        var (name, group, bytes) = (Encoding.Latin1.GetString(key), GroupOf(key), key.Length + valueBytes);
        var usage = _groups.GetValueOrDefault(group) ?? new PrefixUsage(group, 0, 0, 0, 0);
        if (_currentBytes.Remove(name, out var old))
        {
            usage = new PrefixUsage(group, usage.Keys - 1, usage.Bytes - old, usage.OldRevisions + 1, usage.OldBytes + old);
        }

        if (isTombstone)
        {
            _groups[group] = usage with { OldRevisions = usage.OldRevisions + 1, OldBytes = usage.OldBytes + bytes };
            return;
        }

        _currentBytes[name] = bytes;
        _groups[group] = usage with { Keys = usage.Keys + 1, Bytes = usage.Bytes + bytes };
    }

    private string GroupOf(ReadOnlySpan<byte> key)
    {
        var end = Math.Min(key.Length, prefix.Length + (key[prefix.Length..] is [(byte)'/', ..] ? 1 : 0));
        for (var level = 0; level < depth && end < key.Length; level++)
        {
            end = key[end..].IndexOf((byte)'/') is >= 0 and var slash ? end + slash + 1 : key.Length;
        }

        return ArgumentBytes.Decode(key[..end]);
    }
}
