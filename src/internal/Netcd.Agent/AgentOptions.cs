using Netcd.Disk.Files;
using Netcd.Server.Backup;
using Netcd.Server.Options;

namespace Netcd.Agent;

/// <summary>The settings of a backup agent.</summary>
/// <param name="Archive">Where the backup goes.</param>
/// <param name="DataDirectory">The folder for the agent's working files (<c>--data-dir</c>).</param>
/// <param name="Members">For each endpoint, a function that returns a new connection to it.</param>
public sealed record AgentOptions(ArchiveOptions Archive, string DataDirectory, IReadOnlyList<Func<IEtcdConnection>> Members)
{
    /// <summary>The time between two snapshots that check the keys and the users (<c>--snapshot-interval</c>).</summary>
    public TimeSpan SnapshotInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The time between two restores that are compared with a snapshot; null for none.</summary>
    internal TimeSpan? VerificationInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Whether the connections name a user, who may lack the right to take a snapshot.</summary>
    public bool HasCredentials { get; init; }

    /// <summary>The most revisions that a new watch may have to catch up on. The cost to etcd grows with their square.</summary>
    internal long WatchedRevisionsMax { get; init; } = 20_000;

    /// <summary>The most revisions that a new watch repeats, to show that the member has the backup's history.</summary>
    internal int OverlapRevisions { get; init; } = 1000;

    /// <summary>The agent compacts its own keys after so many changes.</summary>
    internal long ChangesPerCompaction { get; init; } = 50_000;

    /// <summary>Whether the agent loads its backup as a restore does: with retries, and several objects at a time.</summary>
    internal bool ReadsAhead { get; init; } = true;

    internal IFileSystem Files { get; init; } = DataCopy.Files;
}
