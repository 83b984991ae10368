using System.Buffers;

namespace Netcd.Disk.Backend;

/// <summary>Appends nodes after the header pages of a bbolt file. Without an output, it only counts their pages.</summary>
internal sealed class BoltPageWriter(IBufferWriter<byte>? output)
{
    /// <summary>The number of pages so far, including the header pages.</summary>
    public ulong Count { get; private set; } = BoltLayout.HeaderPages;

    /// <returns>The ID of the node's first page.</returns>
    public ulong Add(BoltNode node)
    {
        var page = Count;
        var pages = (node.Bytes + BoltLayout.PageBytes - 1) / BoltLayout.PageBytes;
        Count += (ulong)pages;
        if (output is not null)
        {
            var bytes = pages * BoltLayout.PageBytes;
            var target = output.GetSpan(bytes)[..bytes];
            node.WriteTo(target, page, overflow: pages - 1);
            target[node.Bytes..].Clear();
            output.Advance(bytes);
        }

        return page;
    }
}
