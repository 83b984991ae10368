using System.Text;

namespace Netcd.Disk.Backend.Schema;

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
}
