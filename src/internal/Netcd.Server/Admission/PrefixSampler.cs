using System.Text;

namespace Netcd.Server.Admission;

/// <summary>Finds the most frequent key prefixes in constant memory, with the space-saving algorithm. Thread-safe.</summary>
internal sealed class PrefixSampler
{
    private const int PrefixesMax = 8;
    private const int ShownMax = 3;
    private const int PrefixBytesMax = 64;
    private const int Levels = 2;

    private readonly Lock _gate = new();
    private readonly List<(byte[] Prefix, long Count)> _counts = [];

    public void Add(ReadOnlySpan<byte> key)
    {
        var prefix = PrefixOf(key);
        lock (_gate)
        {
            var rarest = 0;
            for (var i = 0; i < _counts.Count; i++)
            {
                if (prefix.SequenceEqual(_counts[i].Prefix))
                {
                    _counts[i] = (_counts[i].Prefix, _counts[i].Count + 1);
                    return;
                }

                rarest = _counts[i].Count < _counts[rarest].Count ? i : rarest;
            }

            if (_counts.Count < PrefixesMax)
            {
                _counts.Add((prefix.ToArray(), 1));
            }
            else
            {
                _counts[rarest] = (prefix.ToArray(), _counts[rarest].Count + 1);
            }
        }
    }

    /// <summary>Halves the counts, so that recent requests outweigh old ones.</summary>
    public void Decay()
    {
        lock (_gate)
        {
            for (var i = 0; i < _counts.Count; i++)
            {
                _counts[i] = (_counts[i].Prefix, _counts[i].Count / 2);
            }
        }
    }

    public string[] FindBusiest()
    {
        lock (_gate)
        {
            return [.. _counts.OrderByDescending(static entry => entry.Count).Take(ShownMax)
                .Select(static entry => Encoding.UTF8.GetString(entry.Prefix))];
        }
    }

    /// <summary>Returns up to two directories, such as <c>/registry/pods/</c>, or the key if it is in none.</summary>
    private static ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> key)
    {
        key = key[..Math.Min(key.Length, PrefixBytesMax)];
        var end = key.Length;
        for (int i = 1, levels = 0; i < key.Length && levels < Levels; i++)
        {
            if (key[i] == '/')
            {
                (end, levels) = (i + 1, levels + 1);
            }
        }

        return key[..end];
    }
}
