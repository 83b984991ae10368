using System.Globalization;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Repair;

/// <summary>Looks things up in a <c>db</c> that may be damaged anywhere, or missing. It changes nothing.</summary>
internal sealed class DamagedBackend(IFileSystem fileSystem, string path)
{
    /// <summary>Returns none if they are not readable.</summary>
    public IReadOnlyList<MemberId> ListMembers() => Read<List<MemberId>>(static reader =>
    [
        .. from pair in reader.ReadBucket(BackendMembership.MembersBucket).Pairs
           select ulong.TryParse(pair.Key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id : 0 into id
           where id != 0
           select new MemberId(id),
    ]) ?? [];

    /// <summary>Returns the value of a revision, even from a leaf in which others are damaged. Null if it is absent or damaged.</summary>
    public byte[]? Copy(RevisionId id) => Read(reader =>
    {
        var wanted = id.WriteTo(new byte[RevisionKey.BytesMax], isTombstone: true).ToArray(); // The greater of its two forms.
        var node = new NodeReader(reader);
        var next = reader.FindBucket(BackendSchema.KeyBucket);
        for (var depth = 0; depth < BoltReader.DepthMax && next is { } place && node.TryParse(place) && node.Count > 0; depth++)
        {
            var found = Enumerable.Range(0, node.Count).LastOrDefault(element => node.KeyAt(element).SequenceCompareTo(wanted) <= 0);
            if (node.IsLeaf)
            {
                var isUsable = RevisionId.Read(node.KeyAt(found), out _) == id && (!node.HasChecksum || node.IsSound(found));
                return isUsable ? node.ValueAt(found).ToArray() : null;
            }

            next = node.ChildAt(found);
        }

        return null;
    });

    private T? Read<T>(Func<BoltReader, T?> read)
        where T : class
    {
        try
        {
            using var file = fileSystem.FileExists(path) ? fileSystem.Open(path, FileOpenMode.Observe) : null;
            return file is null ? null : read(new BoltReader(file));
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            return null;
        }
    }
}
