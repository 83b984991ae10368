using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Testing.Links;
using Netcd.Testing.Time;

namespace Netcd.Testing;

/// <summary>A cluster of real members that runs in the test process, on free loopback ports.</summary>
/// <example>
/// <code>
/// await using var cluster = await NetcdTestCluster.StartAsync(3);
/// await cluster.Client.Keys.SetAsync("/colour", "blue");
/// </code>
/// </example>
public sealed class NetcdTestCluster : IAsyncDisposable
{
    private const string ClockKey = "/_netcd/clock"; // Hidden, so listings and watches of parent directories do not show it.

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("netcd-testing-");
    private readonly OffsetTimeProvider _time = new();
    private readonly NetworkPartition _partition = new();
    private readonly List<NetcdClient> _clients = [];
    private readonly NetcdClient _internalClient;

    private NetcdTestCluster(int count, ILoggerFactory loggers)
    {
        Members =
        [
            .. Enumerable.Range(1, count).Select(number =>
                new NetcdTestMember($"n{number}", Path.Combine(_directory.FullName, $"n{number}"), _time, _partition, loggers)),
        ];
        foreach (var member in Members)
        {
            member.InitialCluster = string.Join(',', Members.Select(founder => $"{founder.Name}={founder.PeerUrl}"));
        }

        Client = CreateClient();
        _internalClient = new NetcdClient(Endpoints);
    }

    /// <summary>All members, running or stopped.</summary>
    public IReadOnlyList<NetcdTestMember> Members { get; }

    /// <summary>The client URLs of all members.</summary>
    public IReadOnlyList<Uri> Endpoints => [.. Members.Select(member => member.Endpoint)];

    /// <summary>A client that uses all members.</summary>
    public NetcdClient Client { get; }

    /// <summary>The clock of the members and of the clients created here. <see cref="AdvanceAsync"/> advances it.</summary>
    public TimeProvider Time => _time;

    /// <summary>Starts a cluster and waits until all members are ready.</summary>
    /// <param name="members">The number of members. The cluster is available while a majority of them are running and connected.</param>
    /// <param name="loggers">The members' logger factory; null for no logging.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<NetcdTestCluster> StartAsync(
        int members = 1, ILoggerFactory? loggers = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        var cluster = new NetcdTestCluster(members, loggers ?? NullLoggerFactory.Instance);
        try
        {
            await Task.WhenAll(cluster.Members.Select(member => member.StartAsync(cancellationToken))).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates another client that uses all members and the cluster's clock. It is disposed with the cluster.</summary>
    public NetcdClient CreateClient() => CreateClient(static options => options);

    /// <summary>Creates another client with custom options.</summary>
    /// <param name="configure">Receives the default options and returns the options to use.</param>
    public NetcdClient CreateClient(Func<NetcdClientOptions, NetcdClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var client = new NetcdClient(configure(new NetcdClientOptions { Endpoints = Endpoints, Time = _time }));
        lock (_clients)
        {
            _clients.Add(client);
        }

        return client;
    }

    /// <summary>Waits until there is a leader and returns it.</summary>
    /// <param name="cancellationToken">Cancels the wait, which never completes without a quorum.</param>
    public async Task<NetcdTestMember> FindLeaderAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            try
            {
                var leader = await _internalClient.Members.GetLeaderAsync(cancellationToken).ConfigureAwait(false);
                if (Members.FirstOrDefault(member => member.Name == leader.Name && member.IsLeader) is { } found)
                {
                    return found;
                }
            }
            catch (ClusterUnavailableException)
            {
                // An election is in progress.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Partitions members from the others. All members keep running and serve clients as far as they can.</summary>
    /// <param name="members">The members on one side. They can still reach each other.</param>
    public void Partition(params IEnumerable<NetcdTestMember> members) => _partition.Isolate(members.Select(member => member.Id));

    /// <summary>Heals the partition, so that all members can reach each other again.</summary>
    public void Heal() => _partition.Heal();

    /// <summary>
    /// Advances the clock of the members and their clients, and waits until the expired keys are deleted. A request in flight may time
    /// out.
    /// </summary>
    /// <param name="time">How far to advance the clock.</param>
    /// <param name="cancellationToken">Cancels the wait, which never completes without a quorum.</param>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var wholeSeconds = TimeSpan.FromSeconds(Math.Floor(time.TotalSeconds));
        if (wholeSeconds == TimeSpan.Zero)
        {
            _time.Advance(time);
            return;
        }

        // Keys are deleted in expiration order, and this sentinel key expires last.
        var sentinel = await _internalClient.Keys.SetAsync(ClockKey, "", new WriteOptions { TimeToLive = wholeSeconds }, cancellationToken)
            .ConfigureAwait(false);
        _time.Advance(time);
        var changes = _internalClient.Keys.WatchAsync(
            ClockKey, new WatchOptions { AfterIndex = sentinel.Node.ModifiedIndex }, cancellationToken);
        await foreach (var change in changes.ConfigureAwait(false))
        {
            if (change is KeyResync { Node: null } or KeyChanged { Event.Action: KeyAction.Expire })
            {
                return;
            }
        }
    }

    /// <summary>Stops all members and removes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        _internalClient.Dispose();
        lock (_clients)
        {
            _clients.ForEach(client => client.Dispose());
        }

        _partition.Heal();
        await Task.WhenAll(Members.Select(member => member.DisposeAsync())).ConfigureAwait(false);
        if (Directory.Exists(_directory.FullName)) // Already deleted if this is a second dispose.
        {
            _directory.Delete(recursive: true);
        }
    }
}
