using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Netcd.Raft;
using Org.BouncyCastle.Crypto.Digests;

namespace Netcd.Server.Cluster;

/// <summary>Computes member and cluster IDs as etcd does: the first 8 bytes of a SHA-1.</summary>
public static class IdentityHash
{
    /// <summary>The ID of an initial member. All members compute the same one independently.</summary>
    public static MemberId OfInitialMember(IEnumerable<string> peerUrls, string clusterToken) =>
        new(Compute(Encoding.UTF8.GetBytes(string.Concat(peerUrls.Order(StringComparer.Ordinal)) + clusterToken)));

    /// <summary>The ID of a member added later. It depends on the time, since a removed ID cannot be used again.</summary>
    public static MemberId OfAddedMember(IEnumerable<string> peerUrls, DateTimeOffset now) =>
        OfInitialMember(peerUrls, now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture));

    public static ClusterId OfCluster(IEnumerable<MemberId> initialMembers)
    {
        ulong[] members = [.. initialMembers.Select(member => member.Value)];
        Array.Sort(members);
        var bytes = new byte[members.Length * sizeof(ulong)];
        for (var i = 0; i < members.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(i * sizeof(ulong)), members[i]);
        }

        return new ClusterId(Compute(bytes));
    }

    /// <summary>The framework's SHA-1 would load OpenSSL, for which a member without TLS or passwords has no other use.</summary>
    internal static ulong Compute(ReadOnlySpan<byte> bytes)
    {
        var sha1 = new Sha1Digest();
        Span<byte> hash = stackalloc byte[sha1.GetDigestSize()];
        sha1.BlockUpdate(bytes);
        sha1.DoFinal(hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }
}
