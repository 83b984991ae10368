using System.Text;
using Netcd.Raft;

namespace Netcd.Disk.Backend;

/// <summary>
/// The membership that etcd stores in <c>db</c> in addition to its v2 store. etcd 3.6 reads it only from there. Immutable.
/// </summary>
/// <param name="Members">The JSON of each member, as in the configuration change that added it.</param>
/// <param name="Removed">The removed members, whose IDs can never be reused.</param>
/// <param name="Version">The cluster version; null until it is decided.</param>
public sealed record BackendMembership(
    IReadOnlyDictionary<MemberId, byte[]> Members, IReadOnlyCollection<MemberId> Removed, string? Version)
{
    private const string MembersBucket = "members";
    private const string RemovedBucket = "members_removed";
    private const string ClusterBucket = "cluster";

    public static readonly BackendMembership Empty = new(new Dictionary<MemberId, byte[]>(), [], Version: null);

    /// <summary>The names of the buckets that store the membership.</summary>
    internal static readonly IReadOnlyList<string> Buckets = [MembersBucket, RemovedBucket, ClusterBucket];

    internal IReadOnlyList<BackendBucket> ToBuckets() =>
    [
        new(MembersBucket, Sorted(Members.Select(member => (KeyOf(member.Key), member.Value)))),
        new(RemovedBucket, Sorted(Removed.Select(member => (KeyOf(member), "removed"u8.ToArray())))),
        new(ClusterBucket, Version is null ? [] : [("clusterVersion"u8.ToArray(), Encoding.UTF8.GetBytes(Version))]),
    ];

    private static byte[] KeyOf(MemberId member) => Encoding.ASCII.GetBytes(member.ToString());

    private static (byte[] Key, byte[] Value)[] Sorted(IEnumerable<(byte[] Key, byte[] Value)> pairs) =>
        [.. pairs.OrderBy(pair => Encoding.ASCII.GetString(pair.Key), StringComparer.Ordinal)];
}
