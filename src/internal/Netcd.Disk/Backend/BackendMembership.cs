using System.Buffers.Binary;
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

    /// <summary>The members that do not vote.</summary>
    public IReadOnlyCollection<MemberId> Learners { get; init; } = [];

    /// <summary>The term of the entry at which this membership was read; 0 if unknown.</summary>
    public ulong Term { get; init; }

    /// <summary>Whether the cluster is of version 3.5 or later, whose files also record the term and Raft's configuration.</summary>
    public bool IsEtcd35 => IsAtLeast(minor: 5);

    /// <summary>The names of the buckets that store the membership.</summary>
    internal static readonly IReadOnlyList<string> Buckets = [MembersBucket, RemovedBucket, ClusterBucket];

    internal IReadOnlyList<BackendBucket> ToBuckets() =>
    [
        new(MembersBucket, Sorted(Members.Select(member => (KeyOf(member.Key), member.Value)))),
        new(RemovedBucket, Sorted(Removed.Select(member => (KeyOf(member), "removed"u8.ToArray())))),
        new(ClusterBucket, Version is null ? [] : [("clusterVersion"u8.ToArray(), Encoding.UTF8.GetBytes(Version))]),
    ];

    /// <summary>Whether a key that an etcd left in the bucket <c>meta</c> would be wrong in a new file.</summary>
    internal bool IsStaleMetaKey(ReadOnlySpan<byte> metaKey) =>
        metaKey.SequenceEqual(TermKey) || metaKey.SequenceEqual(ConfStateKey)
        || (metaKey.SequenceEqual("storageVersion"u8) && !IsAtLeast(minor: 6));

    /// <summary>Writes the keys that etcd 3.5 added to the bucket <c>meta</c>. Late releases of 3.4 refuse a file with them.</summary>
    internal void WriteMeta(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
    {
        if (!IsEtcd35 || Term == 0)
        {
            return;
        }

        var voters = string.Join(',', Members.Keys.Except(Learners).Select(static id => id.Value).Order());
        var learners = Learners.Count == 0 ? "" : $",\"learners\":[{string.Join(',', Learners.Select(static id => id.Value).Order())}]";
        visit(ConfStateKey, Encoding.ASCII.GetBytes($"{{\"voters\":[{voters}]{learners},\"auto_leave\":false}}"));
        Span<byte> term = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(term, Term);
        visit(TermKey, term);
    }

    private static ReadOnlySpan<byte> TermKey => "term"u8;

    private static ReadOnlySpan<byte> ConfStateKey => "confState"u8;

    private bool IsAtLeast(int minor) => System.Version.TryParse(Version, out var version) && version >= new Version(3, minor);

    private static byte[] KeyOf(MemberId member) => Encoding.ASCII.GetBytes(member.ToString());

    private static (byte[] Key, byte[] Value)[] Sorted(IEnumerable<(byte[] Key, byte[] Value)> pairs) =>
        [.. pairs.OrderBy(pair => Encoding.ASCII.GetString(pair.Key), StringComparer.Ordinal)];
}
