using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>The name that the checkpoint marker has in a <c>db</c> whose v3 users and roles netcd enforces.</summary>
/// <remarks>
/// An older netcd ignored the users of an etcd, and accepted writes that they forbid. So in a file that netcd wrote, users without this
/// marker stay inactive. An older netcd does not find its own marker here, and so refuses the keys that it would serve to everybody.
/// </remarks>
public static class UsersMarker
{
    internal const string Name = "netcd_checkpoint_users";

    private static readonly byte[] KeyBytes = Encoding.ASCII.GetBytes(Name);

    /// <summary>The key in the bucket <c>meta</c>. The writer of a checkpoint sets its value.</summary>
    public static ReadOnlySpan<byte> Key => KeyBytes;

    /// <summary>An older netcd copies this marker like any other key, and adds its own.</summary>
    internal static bool IsSet(BoltReader reader) =>
        reader.Find(BoltLayout.MetaBucket, Name) is not null && reader.Find(BoltLayout.MetaBucket, BoltLayout.CheckpointKey) is null;

    /// <summary>Returns whether a file has users or roles, or has had some.</summary>
    internal static bool HasAuthState(IFile file, BoltReader reader)
    {
        Span<byte> revision = stackalloc byte[sizeof(ulong)];
        return BoltLayout.UsersAndRoles.Any(bucket => reader.HasKeys(bucket) == true)
            || (reader.Find("auth", "authRevision") is { Bytes: sizeof(ulong) } location
                && file.Read(location.Offset, revision) == revision.Length && BinaryPrimitives.ReadUInt64BigEndian(revision) > 1);
    }
}
