using System.Collections.Immutable;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.TestKit.HandOver;

/// <summary>Finds what would make etcd 3.6 or 3.7 panic on a data directory, refuse it, lose keys or miscount its voters.</summary>
/// <param name="minor">6 or 7.</param>
public sealed class HandOverChecker(int minor)
{
    private const int ReportedMax = 10;

    private static readonly Version FirstWithoutV2 = new(3, 6);

    private readonly Version _etcd = minor is 6 or 7 ? new(3, minor) : throw new ArgumentOutOfRangeException(nameof(minor));

    /// <summary>The etcd's <c>--max-learners</c>.</summary>
    public int LearnersMax { get; init; } = 1;

    /// <summary>
    /// Whether only what the next start reads counts: for a cluster of netcds that has used v2 at version 3.6 or later, and then unblocked
    /// a rollback. Otherwise so does everything that was written at such a version, since an etcd may have been sent it.
    /// </summary>
    public bool IgnoresHistory { get; init; }

    /// <summary>Checks the directory of a stopped member.</summary>
    /// <exception cref="InvalidDataException">It has a fault. The message lists the first ones.</exception>
    public void Verify(IFileSystem fileSystem, string dataDirectory)
    {
        if (Check(HandOverFiles.Read(fileSystem, dataDirectory)) is { Count: > 0 } faults)
        {
            throw new InvalidDataException(
                $"etcd {_etcd} cannot take {dataDirectory}, for {faults.Count} reasons:\n{string.Join('\n', faults.Take(ReportedMax))}");
        }
    }

    /// <summary>Returns one sentence for each fault.</summary>
    public IReadOnlyList<string> Check(HandOverFiles files) =>
        [.. files.UnreadableRecords, .. CheckEntries(files), .. CheckSnapshots(files), .. CheckBackend(files)];

    /// <summary>3.6 starts at the newest snapshot file, and 3.7 at the WAL's last marker.</summary>
    private ulong StartOf(HandOverFiles files) => minor == 6 ? files.Snapshots.LastOrDefault()?.Index ?? 0 : files.MarkerIndex;

    private IEnumerable<string> CheckEntries(HandOverFiles files)
    {
        var (rules, start) = (new EntryRules(_etcd, files.Members.Keys.Concat(files.Removed)), StartOf(files));
        var versionsAt = files.Snapshots.ToDictionary(static snapshot => snapshot.Index + 1, static snapshot => snapshot.ClusterVersion);
        Version? version = null;
        foreach (var entry in files.Entries)
        {
            version = versionsAt.GetValueOrDefault(entry.Index) ?? version;
            var isReplayed = entry.Index > start; // Also those that db has already.
            if (rules.Examine(entry) is { } fault && (isReplayed || (!IgnoresHistory && version >= FirstWithoutV2)))
            {
                yield return $"entry {entry.Index} {fault}";
            }

            if (isReplayed && rules.VersionSet > _etcd)
            {
                yield return $"entry {entry.Index} sets the cluster version {rules.VersionSet}";
            }

            version = rules.VersionSet ?? version;
        }
    }

    private IEnumerable<string> CheckSnapshots(HandOverFiles files)
    {
        foreach (var snapshot in files.Snapshots.Where(
            snapshot => snapshot == files.Snapshots[^1] || (!IgnoresHistory && snapshot.ClusterVersion >= FirstWithoutV2)))
        {
            if (snapshot.V2Paths is [var first, ..])
            {
                yield return $"snapshot {snapshot.Index} has v2 data, such as {first}";
            }

            if (Compare(snapshot.Members, snapshot.ConfState) is { } difference)
            {
                yield return $"the v2 store of snapshot {snapshot.Index} and its Raft configuration differ: {difference}";
            }
        }

        if (files.Snapshots is [.., var last]
            && files.BackendIndex >= last.Index
            && !files.Entries.Any(
                entry => entry.Type == EntryType.ConfChange && entry.Index > last.Index && entry.Index <= files.BackendIndex)
            && Compare(last.Members, files.Members) is { } drift)
        {
            yield return $"the members of snapshot {last.Index} and of db differ: {drift}";
        }
    }

    private IEnumerable<string> CheckBackend(HandOverFiles files)
    {
        if (files.BackendIndex < StartOf(files))
        {
            yield return $"db ends at entry {files.BackendIndex}, before the snapshot at {StartOf(files)}";
        }

        if (files.ClusterVersion > _etcd)
        {
            yield return $"db has the cluster version {files.ClusterVersion}";
        }

        if (files.StorageVersion > _etcd)
        {
            yield return $"db has the storage version {files.StorageVersion}";
        }

        if (files.Members.Count(static member => member.Value) is var learners && learners > LearnersMax)
        {
            yield return $"db has {learners} learners, and --max-learners is {LearnersMax}";
        }

        // A restore by etcdutl leaves the old cluster's configuration, which does no harm.
        if (files.ConfState is { } confState
            && confState.Keys.Any(files.Members.ContainsKey)
            && Compare(files.Members, confState) is { } difference)
        {
            yield return $"the members of db and its Raft configuration differ: {difference}";
        }
    }

    private static string? Compare(ImmutableDictionary<MemberId, bool> one, ImmutableDictionary<MemberId, bool> other) =>
        Describe(one) == Describe(other) ? null : $"{Describe(one)} against {Describe(other)}";

    private static string Describe(ImmutableDictionary<MemberId, bool> members) => string.Join(
        ", ", members.Select(static member => member.Value ? $"learner {member.Key}" : $"{member.Key}").Order(StringComparer.Ordinal));
}
