using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Disk.Backend.Bolt;
using Netcd.Raft;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Schema;

/// <summary>
/// The membership that etcd stores in <c>db</c> in addition to its v2 store. etcd 3.6 reads it only from there. Immutable.
/// </summary>
/// <param name="Members">The JSON of each member, as in the configuration change that added it.</param>
/// <param name="Removed">The removed members, whose IDs can never be reused.</param>
/// <param name="Version">The cluster version; null until it is decided.</param>
public sealed record BackendMembership(
    IReadOnlyDictionary<MemberId, byte[]> Members, IReadOnlyCollection<MemberId> Removed, string? Version)
{
    public const string MembersBucket = "members";
    public const string RemovedBucket = "members_removed";
    public const string ClusterBucket = "cluster";

    public static readonly BackendMembership Empty = new(new Dictionary<MemberId, byte[]>(), [], Version: null);

    public static ReadOnlySpan<byte> VersionKey => "clusterVersion"u8;

    public static ReadOnlySpan<byte> DowngradeKey => "downgrade"u8;

    /// <summary>The members that do not vote.</summary>
    public IReadOnlyCollection<MemberId> Learners { get; init; } = [];

    /// <summary>The term of the entry at which this membership was read; 0 if unknown.</summary>
    public ulong Term { get; init; }

    /// <summary>The JSON of the last downgrade job; null if there never was one.</summary>
    public byte[]? Downgrade { get; init; }

    /// <summary>What the files of this cluster version have.</summary>
    public EtcdFeatures Features => EtcdFeatures.Of(System.Version.TryParse(Version, out var version) ? version : null);

    /// <summary>The names of the buckets that store the membership.</summary>
    internal static readonly IReadOnlyList<string> Buckets = [MembersBucket, RemovedBucket, ClusterBucket];

    /// <exception cref="DataDirectoryException">The file is corrupt, or a member in it is malformed.</exception>
    internal static BackendMembership Read(BoltReader reader)
    {
        var members = reader.ReadBucket(MembersBucket).Pairs.ToDictionary(pair => IdOf(pair.Key), static pair => pair.Value);
        var version = reader.ReadValue(ClusterBucket, BackendSchema.ClusterVersionKey);
        var term = reader.ReadValue(BackendSchema.MetaBucket, Encoding.ASCII.GetString(TermKey));
        return new BackendMembership(
            members,
            [.. reader.ReadBucket(RemovedBucket).Pairs.Select(pair => IdOf(pair.Key))],
            version is null ? null : Encoding.UTF8.GetString(version))
        {
            Learners = [.. members.Keys.Where(IsLearner).Order()],
            Term = BinaryPrimitives.TryReadUInt64BigEndian(term, out var number) ? number : 0,
            Downgrade = reader.ReadValue(ClusterBucket, Encoding.ASCII.GetString(DowngradeKey)),
        };

        MemberId IdOf(byte[] key) => ulong.TryParse(key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? new MemberId(id)
            : throw reader.Malformed(offset: null, "a member's key is no ID");

        bool IsLearner(MemberId id)
        {
            try
            {
                using var json = JsonDocument.Parse(members[id]);
                return json.RootElement.TryGetProperty("isLearner", out var flag) && flag.GetBoolean();
            }
            catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
            {
                throw reader.Malformed(offset: null, $"member {id} has invalid JSON");
            }
        }
    }

    internal IReadOnlyList<BackendBucket> ToBuckets() =>
    [
        new(MembersBucket, Sorted(Members.Select(member => (KeyOf(member.Key), member.Value)))),
        new(RemovedBucket, Sorted(Removed.Select(member => (KeyOf(member), "removed"u8.ToArray())))),
        new(ClusterBucket, [.. ClusterPairs()]),
    ];

    /// <summary>Whether a key that an etcd left in the bucket <c>meta</c> would be wrong in a new file.</summary>
    internal static bool IsStaleMetaKey(ReadOnlySpan<byte> metaKey) =>
        metaKey.SequenceEqual(TermKey) || metaKey.SequenceEqual(ConfStateKey) || metaKey.SequenceEqual(StorageVersionKey);

    /// <summary>Writes the keys that etcd 3.5 and 3.6 added to <c>meta</c>. Late releases of 3.4 refuse a file with them.</summary>
    internal void WriteMeta(PairVisitor visit)
    {
        if (Features.HasStorageVersion)
        {
            visit(StorageVersionKey, Encoding.ASCII.GetBytes(Version!)); // Only a version has features.
        }

        if (!Features.StoresRaftState || Term == 0)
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

    private static ReadOnlySpan<byte> StorageVersionKey => "storageVersion"u8;

    private IEnumerable<(byte[] Key, byte[] Value)> ClusterPairs()
    {
        if (Version is not null)
        {
            yield return (VersionKey.ToArray(), Encoding.UTF8.GetBytes(Version));
        }

        if (Downgrade is not null)
        {
            yield return (DowngradeKey.ToArray(), Downgrade);
        }
    }

    private static byte[] KeyOf(MemberId member) => Encoding.ASCII.GetBytes(member.ToString());

    private static (byte[] Key, byte[] Value)[] Sorted(IEnumerable<(byte[] Key, byte[] Value)> pairs) =>
        [.. pairs.OrderBy(pair => Encoding.ASCII.GetString(pair.Key), StringComparer.Ordinal)];
}
