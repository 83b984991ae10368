namespace Netcd.Agent;

/// <summary>One connection to one member, so all its responses are of one history. It only reads. Thread-safe.</summary>
/// <remarks>Every failure is an <see cref="EtcdException"/>, and nothing is retried.</remarks>
public interface IEtcdConnection : IDisposable
{
    /// <summary>The member's URL, for messages.</summary>
    string Endpoint { get; }

    /// <summary>Makes a linearizable read.</summary>
    Task<EtcdHeader> ReadAsync(CancellationToken cancellationToken);

    Task<EtcdStatus> ReadStatusAsync(CancellationToken cancellationToken);

    /// <summary>Returns what changes with the users and roles; null if the member does not report it.</summary>
    /// <param name="last">The previous result, which may spare a request.</param>
    /// <param name="mayUseLog">Whether all members can apply <c>AuthStatus</c>. It is a log entry, at which etcd 3.4 panics.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    Task<UsersVersion?> ReadUsersVersionAsync(UsersVersion? last, bool mayUseLog, CancellationToken cancellationToken);

    /// <summary>Returns whether the member shows a key in its v2 store; null if it does not respond. It never fails.</summary>
    Task<bool?> HasV2KeysAsync(CancellationToken cancellationToken);

    /// <summary>Returns the TTL with which a lease was granted; 0 if the lease has ended.</summary>
    Task<long> ReadGrantedTtlAsync(long lease, CancellationToken cancellationToken);

    /// <summary>Watches all keys from a revision on, and yields each <c>WatchResponse</c> as it is encoded.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> WatchAsync(long revision, CancellationToken cancellationToken);

    /// <summary>Yields the chunks of a snapshot file.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadSnapshotAsync(CancellationToken cancellationToken);
}

/// <summary>The header of a response.</summary>
public readonly record struct EtcdHeader(ulong Cluster, ulong Term, long Revision);

/// <summary>A member's commit index, and the size of its backend database and of the pages in use.</summary>
public readonly record struct EtcdStatus(ulong RaftIndex, long DbBytes, long UsedBytes);

/// <summary>The auth revision, and whether authentication is on. etcd turns it on without raising that revision.</summary>
public readonly record struct UsersVersion(long Revision, bool IsEnabled);

/// <summary>A connection to a member is of no further use.</summary>
public sealed class EtcdException(string message) : IOException(message)
{
    /// <summary>Whether a new watch would fail in the same way, so that only a snapshot has the next revision.</summary>
    public bool NeedsSnapshot { get; init; }

    /// <summary>Whether the member has refused the agent's user, as every member will.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>Whether the member's release lacks the call. Only then is the connection still of use.</summary>
    public bool IsUnimplemented { get; init; }

    /// <summary>The compaction that has ended a watch; 0 for none.</summary>
    internal long CompactedRevision { get; init; }
}
