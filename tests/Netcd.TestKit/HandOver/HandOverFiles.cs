using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.TestKit.HandOver;

/// <summary>What an etcd would find in a data directory: every WAL record, every snapshot, and the cluster's part of <c>db</c>.</summary>
public sealed record HandOverFiles
{
    /// <summary>Every entry of every segment in the order written, superseded ones included.</summary>
    public required ImmutableList<Entry> Entries { get; init; }

    /// <summary>The records that could not be read, except a torn last write.</summary>
    public required ImmutableList<string> UnreadableRecords { get; init; }

    /// <summary>The index of the WAL's last snapshot marker that is committed.</summary>
    public required ulong MarkerIndex { get; init; }

    /// <summary>The snapshots that the WAL has a committed marker for, oldest first.</summary>
    public required ImmutableList<SnapshotContents> Snapshots { get; init; }

    /// <summary>The index of the last entry that <c>db</c> has.</summary>
    public required ulong BackendIndex { get; init; }

    /// <summary>The bucket <c>members</c>: whether each is a learner.</summary>
    public required ImmutableDictionary<MemberId, bool> Members { get; init; }

    public required ImmutableHashSet<MemberId> Removed { get; init; }

    /// <summary>Raft's configuration in <c>db</c>: whether each member is a learner. Null if it has none.</summary>
    public required ImmutableDictionary<MemberId, bool>? ConfState { get; init; }

    public required Version? ClusterVersion { get; init; }

    public required Version? StorageVersion { get; init; }

    /// <summary>Reads the directory of a stopped member.</summary>
    public static HandOverFiles Read(IFileSystem fileSystem, string dataDirectory)
    {
        var reader = new DirectoryReader(fileSystem, new DataDirectoryOptions { Path = dataDirectory });
        StoredRecord[] records = [.. reader.ReadRecords()];
        var commit = records.Last(static record => record.State is not null).State!.Value.Commit; // Selected for having one.
        ulong[] markers = [.. records.Select(static record => record.Snapshot?.Index ?? 0).Where(index => index > 0 && index <= commit)];
        var received = Path.Combine(reader.Snapshots, $"{markers.LastOrDefault():x16}.snap.db");
        var buckets = ReadBuckets(fileSystem, fileSystem.FileExists(received) ? received : reader.Backend);
        var (meta, cluster) = (buckets["meta"], buckets["cluster"]);
        return new HandOverFiles
        {
            Entries = [.. records.Select(static record => record.Entry).OfType<Entry>()],
            UnreadableRecords =
            [
                .. records.Where(record => record.Problem is not null && (record != records[^1] || !IsTornTail(reader, record)))
                    .Select(static record => $"{record.File} at byte {record.Offset}: {record.Problem}"),
            ],
            MarkerIndex = markers.LastOrDefault(),
            Snapshots =
            [
                .. reader.SnapshotFiles.Select(reader.ReadSnapshot).Where(snapshot => markers.Contains(snapshot.Metadata.Id.Index))
                    .Select(SnapshotContents.Of),
            ],
            BackendIndex = meta.TryGetValue("consistent_index", out var index) ? BinaryPrimitives.ReadUInt64BigEndian(index) : 0,
            Members = buckets["members"].ToImmutableDictionary(static pair => ParseId(pair.Key), static pair => IsLearner(pair.Value)),
            Removed = [.. buckets["members_removed"].Keys.Select(ParseId)],
            ConfState = meta.TryGetValue("confState", out var json) ? ParseConfState(json) : null,
            ClusterVersion = cluster.TryGetValue("clusterVersion", out var version) ? ParseVersion(version) : null,
            StorageVersion = meta.TryGetValue("storageVersion", out var storage) ? ParseVersion(storage) : null,
        };
    }

    internal static MemberId ParseId(string hex) => new(ulong.Parse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture));

    internal static bool IsLearner(ReadOnlySpan<byte> memberJson) => JsonNode.Parse(memberJson)?["isLearner"]?.GetValue<bool>() == true;

    /// <summary>Returns major and minor, by which etcd compares.</summary>
    internal static Version ParseVersion(ReadOnlySpan<byte> text) =>
        Version.Parse(string.Join('.', Encoding.ASCII.GetString(text).Split('.').Take(2)));

    internal static ImmutableDictionary<MemberId, bool> Roles(IEnumerable<MemberId> voters, IEnumerable<MemberId> learners) =>
        voters.ToImmutableDictionary(static id => id, static _ => false)
            .SetItems(learners.Select(static id => KeyValuePair.Create(id, true)));

    private static bool IsTornTail(DirectoryReader reader, StoredRecord record)
    {
        try
        {
            return reader.Read().Torn?.Offset == record.Offset;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static ImmutableDictionary<MemberId, bool> ParseConfState(byte[] json)
    {
        var state = JsonNode.Parse(json);
        return Roles(Ids("voters"), Ids("learners"));

        IEnumerable<MemberId> Ids(string name) => (state?[name]?.AsArray() ?? []).Select(static id => new MemberId((ulong?)id ?? 0));
    }

    private static Dictionary<string, Dictionary<string, byte[]>> ReadBuckets(IFileSystem fileSystem, string path)
    {
        string[] names = ["meta", "cluster", "members", "members_removed"];
        var buckets = names.ToDictionary(static name => name, static _ => new Dictionary<string, byte[]>());
        using var file = fileSystem.Open(path, FileOpenMode.Observe);
        foreach (var bucket in new BoltFile(file).Buckets.Where(bucket => names.Contains(bucket.Name)))
        {
            bucket.Read((key, value) => buckets[bucket.Name][Encoding.Latin1.GetString(key)] = value.ToArray());
        }

        return buckets;
    }
}
