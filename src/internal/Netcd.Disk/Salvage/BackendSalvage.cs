using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Salvage;

/// <summary>What can be saved of a <c>db</c>: the buckets of a new file, and what they lack.</summary>
/// <param name="Buckets">The content.</param>
/// <param name="Index">The last entry that it includes.</param>
/// <param name="Losses">What was dropped.</param>
internal sealed record BackendSalvage(IReadOnlyList<BucketSource> Buckets, ulong Index, IReadOnlyList<SalvageLoss> Losses)
{
    /// <summary>Only the last few commits can still have all their pages.</summary>
    private const int CommitsMax = 3;

    private const string MembersBucket = "members";

    /// <summary>Stands for a file whose data is all in the log.</summary>
    public static readonly BackendSalvage Empty = new([], Index: 0, []);

    /// <summary>Prefers an earlier commit that is whole, if the log has the rest. Otherwise drops what is damaged in the last.</summary>
    /// <param name="file">The file, which must stay open while the buckets are read.</param>
    /// <param name="logStart">The entry after which the log begins.</param>
    /// <param name="isLogWhole">Whether the log has every entry after that.</param>
    /// <param name="puts">Repairs damaged records.</param>
    public static BackendSalvage Read(IFile file, ulong logStart, bool isLogWhole, LoggedPuts puts)
    {
        var commits = FindCommits(file);
        if (commits.Count == 0)
        {
            return ReadWithoutRoot(file, Math.Max(logStart, 1), puts); // No log leads to these keys, so they need a snapshot.
        }

        var (reader, index) = commits.Take(CommitsMax)
            .FirstOrDefault(commit => isLogWhole && commit.Index >= logStart && IsWhole(commit.Reader), commits[0]);
        var losses = new List<SalvageLoss>();
        var small = reader.Buckets.Except([BackendSchema.KeyBucket]).Select(name => Copy(reader, name, losses)).ToList();
        var meta = reader.ReadBucket(BackendSchema.MetaBucket).Pairs
            .ToDictionary(static pair => Encoding.Latin1.GetString(pair.Key), static pair => pair.Value);
        var compacted = BinaryPrimitives.TryReadInt64BigEndian(meta.GetValueOrDefault(BackendSchema.CompactionKey), out var at) ? at : -1;
        var keys = new KeySalvage(reader, hasRoot: reader.FindBucket(BackendSchema.KeyBucket) is not null, puts);
        losses.AddRange(keys.ListLosses(compacted));
        if (index < logStart)
        {
            losses.Add(new SalvageLoss(file.Path, $"the v3 writes of the entries {index + 1} to {logStart} are lost"));
        }

        // Each entry adds at most one revision.
        var known = Math.Max(keys.LastSaved, compacted);
        var reached = keys.HasOpenEnd || index < logStart ? Math.Max(known, 1) + (long)Math.Max(index, logStart) : keys.LastDropped;
        if (reached > known)
        {
            losses.Add(Compact(file.Path, meta, reached));
        }

        index = Math.Max(index, logStart);
        var hasUsers = small.Exists(static bucket => bucket is { Name: "authUsers", Pairs.Count: > 0 });
        SetMarker(meta, index, hasUsersOfEtcd: hasUsers && !reader.IsFromNetcd);
        small.RemoveAll(static bucket => bucket.Name == BackendSchema.MetaBucket);
        small.Add(MetaBucketOf(meta));
        return new BackendSalvage([.. small.Select(BucketSource.Of), new BucketSource(BackendSchema.KeyBucket, keys.Read)], index, losses);
    }

    /// <summary>Stands for a file that is gone. The log still has the writes after its start.</summary>
    public static BackendSalvage Missing(string path, ulong logStart) =>
        OfKeysAlone(path, static _ => { }, lastRevision: 1, logStart, [new(path, $"the v3 keys up to entry {logStart} are lost")]);

    /// <summary>Returns the only member that a file lists, with its JSON; null if it lists none or several, or cannot tell.</summary>
    public static (MemberId Id, byte[] Json)? FindSoleMember(IFile file)
    {
        var members = FindCommits(file) is [var (last, _), ..] && last.FindBucket(MembersBucket) is not null
            ? Copy(last, MembersBucket, losses: []).Pairs
            : [];
        return members is [var (key, json)] && ulong.TryParse(key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? (new MemberId(id), json)
            : null;
    }

    /// <summary>Only a root records the users, the leases, the last compaction and the place in the log.</summary>
    private static BackendSalvage ReadWithoutRoot(IFile file, ulong logStart, LoggedPuts puts)
    {
        var keys = new KeySalvage(new BoltReader(file, GuessMeta(file)), hasRoot: false, puts);
        var losses = keys.ListLosses(compacted: -1);
        losses.Add(new SalvageLoss(
            file.Path, $"it has no sound root, so deleted keys may be back, and the entries after {logStart} may be applied twice"));
        return OfKeysAlone(file.Path, keys.Read, Math.Max(keys.LastSaved, 1), logStart, losses);
    }

    private static BackendSalvage OfKeysAlone(
        string path, Action<PairVisitor> readKeys, long lastRevision, ulong logStart, List<SalvageLoss> losses)
    {
        var meta = new Dictionary<string, byte[]>();
        losses.Add(new SalvageLoss(path, $"the leases, users and roles up to entry {logStart} are lost: v3 AUTHENTICATION MAY BE OFF"));
        losses.Add(Compact(path, meta, lastRevision + (long)logStart));
        SetMarker(meta, logStart, hasUsersOfEtcd: false);
        return new([BucketSource.Of(MetaBucketOf(meta)), new BucketSource(BackendSchema.KeyBucket, readKeys)], logStart, losses);
    }

    private static SalvageLoss Compact(string path, Dictionary<string, byte[]> meta, long revision)
    {
        var key = new RevisionKey(revision, Sub: 0, IsTombstone: false).WriteTo(new byte[RevisionKey.BytesMax]).ToArray();
        meta[BackendSchema.CompactionKey] = meta[BackendSchema.FinishedCompactionKey] = key;
        return new SalvageLoss(path, $"the history is compacted at revision {revision}, so that no revision is used twice");
    }

    private static BackendBucket MetaBucketOf(Dictionary<string, byte[]> meta) =>
        new(BackendSchema.MetaBucket, [.. meta.Select(static pair => (Encoding.Latin1.GetBytes(pair.Key), pair.Value))]);

    private static BoltMeta GuessMeta(IFile file) =>
        new(BoltLayout.PageBytes, RootPage: 0, (ulong)(file.Length / BoltLayout.PageBytes), Transaction: 0);

    /// <summary>Lists the commit of the meta page, and then those whose roots are still in the file, newest first.</summary>
    private static List<(BoltReader Reader, ulong Index)> FindCommits(IFile file)
    {
        var meta = GuessMeta(file);
        var commits = new List<(BoltReader Reader, ulong Index)>();
        TryAdd(() =>
        {
            meta = new BoltReader(file).Meta;
            return meta;
        });

        var current = commits.Count;
        foreach (var leaf in PageSearch.FindLeaves(new BoltReader(file, meta)).Where(static leaf => leaf.IsIntact && leaf.HasBuckets))
        {
            var page = (ulong)(leaf.Offset / meta.PageBytes);
            if (current == 0 || page != meta.RootPage)
            {
                TryAdd(() => meta with { RootPage = page, RootSum = null, IsSigned = true, HasSums = meta.HasSums || meta.RootPage == 0 });
            }
        }

        return [.. commits.Take(current), .. commits.Skip(current).OrderByDescending(static commit => commit.Index)];

        void TryAdd(Func<BoltMeta> find)
        {
            try
            {
                var reader = new BoltReader(file, find());
                _ = reader.ReadBucket("auth"); // Without it, authentication would be off.
                if (reader.ReadValue(BackendSchema.MetaBucket, BackendSchema.ConsistentIndexKey) is { Length: sizeof(ulong) } index)
                {
                    commits.Add((reader, BinaryPrimitives.ReadUInt64BigEndian(index)));
                }
            }
            catch (IOException failure) when (Damage.Of(failure) is not null)
            {
                // Another root may be intact.
            }
        }
    }

    private static bool IsWhole(BoltReader commit)
    {
        var found = new List<Damage>();
        return commit.Buckets.All(bucket =>
        {
            BackendCheck.CheckSlice(commit, bucket, after: [], long.MaxValue, found);
            return found.Count == 0;
        });
    }

    /// <summary>Reads the intact pairs of a small bucket.</summary>
    private static BackendBucket Copy(BoltReader reader, string name, List<SalvageLoss> losses)
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        new BoltTreeWalker(reader, (key, value) => pairs.Add((key.ToArray(), value.ToArray()))) { OnDamage = (gap, _) => CopyFrom(gap) }
            .Read(reader.FindBucket(name)!.Value); // The name is that of a bucket.
        return new BackendBucket(name, pairs);

        void CopyFrom(BoltSubtree gap)
        {
            var leaf = new NodeReader(reader);
            if (!leaf.TryParse(gap.Root) || !leaf.IsLeaf || leaf.IsIntact) // An intact one is outdated.
            {
                var from = gap.FirstKey is [] ? "" : $" from {Damage.Quote(gap.FirstKey)}";
                var to = gap.NextKey is null ? "" : $" before {Damage.Quote(gap.NextKey)}";
                losses.Add(new SalvageLoss(reader.File.Path, $"the entries of the bucket \"{name}\"{from}{to} are dropped"));
                return;
            }

            for (var i = 0; i < leaf.Count; i++)
            {
                var key = leaf.KeyAt(i).ToArray();
                if (leaf.IsIntactAt(i))
                {
                    pairs.Add((key, leaf.ValueAt(i).ToArray()));
                }
                else
                {
                    losses.Add(new SalvageLoss(reader.File.Path, $"the entry {Damage.Quote(key)} of the bucket \"{name}\" is dropped"));
                }
            }
        }
    }

    /// <summary>Sets the checkpoint marker, under the name that keeps the users enforced if they were.</summary>
    private static void SetMarker(Dictionary<string, byte[]> meta, ulong index, bool hasUsersOfEtcd)
    {
        var hadPlainMarker = meta.Remove(BackendSchema.CheckpointKey);
        var hadUsersMarker = meta.Remove(UsersMarker.Name);
        var marker = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(marker, index);
        meta[hasUsersOfEtcd || (hadUsersMarker && !hadPlainMarker) ? UsersMarker.Name : BackendSchema.CheckpointKey] = marker;
    }
}
