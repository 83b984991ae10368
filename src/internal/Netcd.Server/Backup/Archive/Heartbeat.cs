namespace Netcd.Server.Backup.Archive;

/// <summary>A writer's record that its chain had every acknowledged write at a time. Without one, an idle backup looks dead.</summary>
/// <param name="Chain">The chain.</param>
/// <param name="Index">Its last entry then.</param>
/// <param name="TimeMs">The time, in Unix time.</param>
public sealed record Heartbeat(ChainName Chain, ulong Index, long TimeMs)
{
    /// <summary>With its upload, the backup then vouches for all but the last minute.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(45);

    /// <summary>A writer that has been silent for longer is not running. One heartbeat may be late.</summary>
    public static readonly TimeSpan SilenceMax = 2 * Interval;

    internal const string Folder = "heartbeats/";

    private const long RecentMs = 10 * 60_000;

    /// <summary>When the users and roles were last known to be those of the cluster.</summary>
    public long UsersMs { get; init; } = TimeMs;

    /// <summary>Why the last base, or an agent's last snapshot, has failed; empty if it has not.</summary>
    public string Failure { get; init; } = "";

    /// <summary>Whether an agent has found v2 keys in etcd, which it cannot back up.</summary>
    public bool LacksV2Keys { get; init; }

    internal string Name => $"{FolderOf(Chain.Cluster)}{TimeMs:x16}-{Chain.History:x8}";

    /// <summary>Returns the newest of a span's chain; null if there is none, or if the chain has lost what it vouches for.</summary>
    public static Heartbeat? Read(ArchiveStore archive, ArchiveSpan span)
    {
        // The writer deletes each one after the next, so a listed name may be gone.
        for (var attempt = 0; attempt < 2; attempt++)
        {
            if ((FindLast(archive.NowMs - RecentMs) ?? FindLast(span.Last.TimeMs)) is not { } name)
            {
                return null;
            }

            try
            {
                var found = archive.Read(name, input => new Heartbeat(
                    span.Chain with { StartMs = input.ReadInt64() }, input.ReadUInt64(), input.ReadInt64())
                {
                    UsersMs = input.ReadInt64(),
                    Failure = input.ReadString(),
                    LacksV2Keys = input.BaseStream.Position < input.BaseStream.Length && input.ReadBoolean(),
                });
                return found.Chain == span.Chain && found.Index <= span.Last.Id.Index ? found : null;
            }
            catch (ArchiveException)
            {
                // Without it, the backup vouches for less.
            }
        }

        return null;

        string? FindLast(long sinceMs) => List(archive, span.Chain.Cluster, sinceMs).LastOrDefault(name => IsOf(span.Chain, name));
    }

    /// <summary>Returns whether any writer of a cluster has just left one.</summary>
    internal static bool IsFresh(ArchiveStore archive, ulong cluster) => List(archive, cluster, archive.NowMs - RecentMs)
        .Any(name => Math.Abs(archive.NowMs - TimeOf(name)) < 1.5 * Interval.TotalMilliseconds);

    /// <summary>Lists those of a timeline that a newer one has replaced, oldest first.</summary>
    internal static IEnumerable<string> ListReplaced(ArchiveStore archive, ChainName chain, long beforeMs) =>
        List(archive, chain.Cluster, sinceMs: 0).Where(name => IsOf(chain, name)).SkipLast(1).Where(name => TimeOf(name) < beforeMs);

    /// <summary>Lists all of a timeline with their times, which needs no key.</summary>
    internal static IEnumerable<(string Name, long TimeMs)> ListAll(ArchiveStore archive, string timeline) => archive.Objects
        .List(Folder, after: "").Where(name => name.EndsWith($"-{timeline}", StringComparison.Ordinal))
        .Select(static name => (name, TimeOf(name)));

    /// <summary>Stores it, and deletes the one before it if the object store allows that. It blocks.</summary>
    internal void Store(ArchiveStore archive, Heartbeat? previous)
    {
        archive.Objects.TryCreate(Name, archive.Seal(Name, bytesHint: 0, output =>
        {
            output.Write(Chain.StartMs);
            output.Write(Index);
            output.Write(TimeMs);
            output.Write(UsersMs);
            output.Write(Failure);
            output.Write(LacksV2Keys);
        }));
        archive.TryDelete(previous is null || previous.Name == Name ? [] : [previous.Name]);
    }

    private static string FolderOf(ulong cluster) => $"{Folder}{cluster:x16}/";

    private static long TimeOf(string name) => ChainName.ReadNumbers(name) is [_, var timeMs, _] ? (long)timeMs : 0;

    private static bool IsOf(ChainName chain, string name) => name.EndsWith($"-{chain.TimelineId}", StringComparison.Ordinal);

    private static IReadOnlyList<string> List(ArchiveStore archive, ulong cluster, long sinceMs) =>
        archive.Objects.List(FolderOf(cluster), after: $"{FolderOf(cluster)}{Math.Max(sinceMs, 0):x16}");
}
