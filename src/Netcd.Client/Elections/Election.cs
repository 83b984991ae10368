using System.Runtime.CompilerServices;
using Netcd.Client.Contents;
using Netcd.Client.Keeping;

namespace Netcd.Client.Elections;

/// <summary>Elects one leader among many processes. Thread-safe.</summary>
/// <remarks>
/// The first candidate leads until it resigns, exits, or fails to refresh its key within the TTL. Then the next one leads. As with a
/// lock, a paused leader may keep running briefly after another has been elected; <see cref="Leadership.Term"/> distinguishes them.
/// </remarks>
public sealed class Election
{
    /// <summary>The default TTL: how long a leader may go without a refresh before another candidate takes over.</summary>
    public static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(15);

    private readonly NetcdClient _client;
    private readonly string _directory;
    private readonly WaiterQueue _queue;

    /// <summary>Creates an election that is stored in a directory.</summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="directory">A directory used only by this election, such as <c>/elections/reports</c>.</param>
    /// <param name="timeToLive">
    /// How long a leader may go without a refresh before another takes over, at least 1 s; null for the default.
    /// </param>
    public Election(NetcdClient client, string directory, TimeSpan? timeToLive = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(directory);
        (_client, _directory) = (client, directory);
        _queue = new WaiterQueue(client, directory, TtlValidator.Validate(timeToLive ?? DefaultTimeToLive));
    }

    /// <summary>Waits until this process is the leader. Keeps waiting while the cluster is unreachable.</summary>
    /// <param name="candidate">The value that others see for this candidate, such as its address.</param>
    /// <param name="cancellationToken">Cancels the campaign.</param>
    /// <exception cref="NetcdException">The cluster rejected the request, for example because the user lacks write permission.</exception>
    public async Task<Leadership> CampaignAsync(string candidate, CancellationToken cancellationToken = default) =>
        new(await _queue.AcquireAsync(candidate, cancellationToken).ConfigureAwait(false));

    /// <summary>Gets the current leader with a quorum read; null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public async Task<Leader?> FindLeaderAsync(CancellationToken cancellationToken = default) =>
        Leader.Of(await _queue.FindFirstAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>Yields the current leader and each later one, until the enumeration stops. Yields null when there is no leader.</summary>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="NetcdException">The cluster rejected the request.</exception>
    public async IAsyncEnumerable<Leader?> WatchLeaderAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        Leader? previous = null;
        var isFirst = true;
        await foreach (var content in DirectoryContent.WatchAsync(_client, _directory, cancellationToken).ConfigureAwait(false))
        {
            var leader = Leader.Of(WaiterQueue.First(content.Keys.Values));
            if (isFirst || leader != previous)
            {
                (isFirst, previous) = (false, leader);
                yield return leader;
            }
        }
    }
}
