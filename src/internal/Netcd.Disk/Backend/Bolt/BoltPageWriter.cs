using System.Buffers;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Appends nodes after the header pages of a new bbolt file. Without an output, it only counts their pages.</summary>
internal sealed class BoltPageWriter(IBufferWriter<byte>? output) : IBoltPages
{
    /// <summary>The number of pages so far, including the header pages.</summary>
    public ulong Count { get; private set; } = BoltLayout.HeaderPages;

    public int PageBytes => BoltLayout.PageBytes;

    public bool IsMeasuring => output is null;

    public BoltPointer Add(BoltNode node)
    {
        var page = Count;
        Count += (ulong)node.Pages;
        if (output is null)
        {
            return new BoltPointer(page, Sum: 0);
        }

        var bytes = node.Pages * PageBytes;
        var written = node.WriteTo(output.GetSpan(bytes)[..bytes], page);
        output.Advance(bytes);
        return written;
    }
}
