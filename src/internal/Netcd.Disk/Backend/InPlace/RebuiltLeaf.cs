using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The pages of a damaged leaf as they were. Only damaged bytes change, so a crash during the write does no harm.</summary>
internal sealed record RebuiltLeaf(long Offset, byte[] Pages)
{
    /// <summary>Returns null unless the node has the sum that its parent has stored.</summary>
    public static RebuiltLeaf? Of(BoltNode node, long offset, uint? sum, int pageBytes)
    {
        var pages = new byte[node.Pages * pageBytes];
        return node.WriteTo(pages, (ulong)(offset / pageBytes)).Sum == sum ? new RebuiltLeaf(offset, pages) : null;
    }

    /// <summary>Hands the offset and the old bytes to <paramref name="keep"/>, and then overwrites them. Durable on return.</summary>
    public void Write(IFile file, Action<long, byte[]> keep)
    {
        keep(Offset, TolerantFile.ReadPart(file, Offset, Pages.Length));
        file.Write(Offset, Pages);
        file.Sync();
    }
}
