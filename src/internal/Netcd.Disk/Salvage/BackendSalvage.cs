using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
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

    /// <summary>Stands for a file whose data is all in the log.</summary>
    public static readonly BackendSalvage Empty = new([], Index: 0, []);

    /// <summary>Prefers an earlier commit that is whole, if the log has the rest. Otherwise drops what is damaged in the last.</summary>
    /// <param name="file">The file, which must stay open while the buckets are read.</param>
    /// <param name="logStart">The entry after which the log begins.</param>
    /// <param name="isLogWhole">Whether the log has every entry after that.</param>
    /// <exception cref="DataDirectoryException">No commit has a sound root.</exception>
    public static BackendSalvage Read(IFile file, ulong logStart, bool isLogWhole)
    {
        var commits = FindCommits(file);
        var whole = commits.Take(CommitsMax).FirstOrDefault(commit => isLogWhole && commit.Index >= logStart && IsWhole(commit.Reader));
        var (reader, index) = whole.Reader is not null ? whole
            : commits is [var last, ..] ? last
            : throw new DataDirectoryException(
                file.Path, "has no sound root, which alone tells its users and its place in the log", "Restore a backup.");

        var losses = new List<SalvageLoss>();
        var small = reader.Buckets.Except([BackendSchema.KeyBucket]).Select(name => Copy(reader, name, losses)).ToList();
        var meta = reader.ReadBucket(BackendSchema.MetaBucket).Pairs
            .ToDictionary(static pair => Encoding.Latin1.GetString(pair.Key), static pair => pair.Value);
        var compacted = BinaryPrimitives.TryReadInt64BigEndian(meta.GetValueOrDefault(BackendSchema.CompactionKey), out var at) ? at : -1;
        var keys = new KeySalvage(reader);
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
            var revision = new RevisionKey(reached, Sub: 0, IsTombstone: false).WriteTo(new byte[RevisionKey.BytesMax]).ToArray();
            meta[BackendSchema.CompactionKey] = meta[BackendSchema.FinishedCompactionKey] = revision;
            losses.Add(new SalvageLoss(file.Path, $"the history is compacted at revision {reached}, so that no revision is used twice"));
        }

        index = Math.Max(index, logStart);
        var hasUsers = small.Exists(static bucket => bucket is { Name: "authUsers", Pairs.Count: > 0 });
        SetMarker(meta, index, hasUsersOfEtcd: hasUsers && !reader.IsFromNetcd);
        small.RemoveAll(static bucket => bucket.Name == BackendSchema.MetaBucket);
        small.Add(new BackendBucket(BackendSchema.MetaBucket, [.. meta.Select(pair => (Encoding.Latin1.GetBytes(pair.Key), pair.Value))]));
        return new BackendSalvage([.. small.Select(BucketSource.Of), new BucketSource(BackendSchema.KeyBucket, keys.Read)], index, losses);
    }

    /// <summary>Lists the commit of the meta page, and then those whose roots are still in the file, newest first.</summary>
    private static List<(BoltReader Reader, ulong Index)> FindCommits(IFile file)
    {
        var meta = new BoltMeta(BoltLayout.PageBytes, RootPage: 0, (ulong)(file.Length / BoltLayout.PageBytes), Transaction: 0);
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
                // Another root may be sound.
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

    /// <summary>Reads the sound pairs of a small bucket.</summary>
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
                if (leaf.IsSound(i))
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
