using System.Text;
using Netcd.Mvcc.Usage;

namespace Netcd.Server.Quotas;

/// <summary>Finds the largest folders among keys that arrive in order. Its memory does not grow with their number.</summary>
/// <param name="totalBytes">About the size of all keys.</param>
internal sealed class PrefixRanking(long totalBytes)
{
    public const int DepthMax = 8;

    private const int CountMax = 10;
    private const int NameBytesMax = 128;

    /// <summary>A folder with a subfolder of this share is left out, since that says more.</summary>
    private const double DominantShare = 0.9;

    private readonly List<MeasuredPrefix> _found = [];
    private readonly byte[] _path = new byte[NameBytesMax];
    private readonly (int Length, KeyUsage Usage, long LargestChildBytes)[] _open = new (int, KeyUsage, long)[DepthMax];
    private int _depth;

    /// <summary>What a prefix must have to be named.</summary>
    public long BytesMin { get; } = Math.Max(totalBytes / 100, 1024);

    /// <summary>Adds a key to its folders, which end with '/' or ':'. A key in no folder competes by itself.</summary>
    public void Add(ReadOnlySpan<byte> key, KeyUsage usage)
    {
        var head = key[..Math.Min(key.Length, NameBytesMax)];
        CloseFolders(longerThan: _depth == 0 ? 0 : head.CommonPrefixLength(_path));
        head.CopyTo(_path);
        var end = _depth == 0 ? Math.Min(1, head.Length) : _open[_depth - 1].Length; // A leading slash makes no folder of all keys.
        while (_depth < DepthMax && head[end..].IndexOfAny("/:"u8) is >= 0 and var separator)
        {
            end += separator + 1;
            _open[_depth++] = (end, default, 0);
        }

        if (_depth == 0)
        {
            Offer(head, usage, largestChildBytes: 0);
        }
        else
        {
            _open[_depth - 1].Usage = _open[_depth - 1].Usage.Add(usage);
        }
    }

    /// <summary>Adds a whole folder.</summary>
    public void Offer(ReadOnlySpan<byte> name, KeyUsage usage, long largestChildBytes)
    {
        if (usage.Bytes >= BytesMin && largestChildBytes < Math.Max(DominantShare * usage.Bytes, BytesMin))
        {
            var text = Encoding.UTF8.GetString(name[..Math.Min(name.Length, NameBytesMax)]);
            var printable = string.Concat(text.Select(static letter => char.IsControl(letter) ? '\uFFFD' : letter));
            _found.Add(new(printable, usage.Keys, usage.Bytes, usage.HistoryBytes));
        }
    }

    /// <summary>Returns the largest first.</summary>
    public IReadOnlyList<MeasuredPrefix> Finish()
    {
        CloseFolders(longerThan: 0);
        return [.. _found.OrderByDescending(static found => found.Bytes).Take(CountMax)];
    }

    private void CloseFolders(int longerThan)
    {
        while (_depth > 0 && _open[_depth - 1].Length > longerThan)
        {
            var (length, usage, largestChildBytes) = _open[--_depth];
            Offer(_path.AsSpan(0, length), usage, largestChildBytes);
            if (_depth > 0)
            {
                ref var parent = ref _open[_depth - 1];
                parent.Usage = parent.Usage.Add(usage);
                parent.LargestChildBytes = Math.Max(parent.LargestChildBytes, usage.Bytes);
            }
        }
    }
}
