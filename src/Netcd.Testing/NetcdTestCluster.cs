using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Testing.Links;
using Netcd.Testing.Time;

namespace Netcd.Testing;

/// <summary>A cluster of real members in the process of a test, on free ports of the loopback address.</summary>
/// <example>
/// <code>
/// await using var cluster = await NetcdTestCluster.StartAsync(3);
/// await cluster.Client.Keys.SetAsync("/colour", "blue");
/// </code>
/// </example>
public sealed class NetcdTestCluster : IAsyncDisposable
{
    private const string ClockKey = "/_netcd/clock"; // Hidden: no listing and no watch of a directory above shows it.

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("netcd-testing-");
    private readonly MovableTime _time = new();
    private readonly ClusterLinks _links = new();
    private readonly List<NetcdClient> _clients = [];
    private readonly NetcdClient _own;

    private NetcdTestCluster(int count, ILoggerFactory loggers)
    {
        Members =
        [
            .. Enumerable.Range(1, count).Select(number =>
                new NetcdTestMember($"n{number}", Path.Combine(_directory.FullName, $"n{number}"), _time, _links, loggers)),
        ];
        foreach (var member in Members)
        {
            member.InitialCluster = string.Join(',', Members.Select(founder => $"{founder.Name}={founder.PeerUrl}"));
        }

        Client = CreateClient();
        _own = new NetcdClient(Endpoints);
    }

    /// <summary>The members, running or not.</summary>
    public IReadOnlyList<NetcdTestMember> Members { get; }

    /// <summary>The client URLs of all members.</summary>
    public IReadOnlyList<Uri> Endpoints => [.. Members.Select(member => member.Endpoint)];

    /// <summary>A client of all members.</summary>
    public NetcdClient Client { get; }

    /// <summary>The clock of the members and of the clients made here. <see cref="AdvanceAsync"/> moves it.</summary>
    public TimeProvider Time => _time;

    /// <summary>Starts a cluster and waits until all members serve.</summary>
    /// <param name="members">How many; a cluster goes on as long as more than half of them run and reach each other.</param>
    /// <param name="loggers">Where they log to; null for nowhere.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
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

    /// <summary>One more client of all members, by the clock of the cluster. It ends with the cluster.</summary>
    public NetcdClient CreateClient() => CreateClient(static options => options);

    /// <summary>One more client, with options of the test's own.</summary>
    /// <param name="configure">Gets those with which it would be made otherwise.</param>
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

    /// <summary>Waits until there is a leader, and gives it.</summary>
    /// <param name="cancellationToken">Ends the wait; without a majority of the members it would take for ever.</param>
    public async Task<NetcdTestMember> FindLeaderAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            try
            {
                var leader = await _own.Members.GetLeaderAsync(cancellationToken).ConfigureAwait(false);
                if (Members.FirstOrDefault(member => member.Name == leader.Name && member.IsLeader) is { } found)
                {
                    return found;
                }
            }
            catch (ClusterUnavailableException)
            {
                // The members are just electing a leader.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Cuts members off from the others. All go on to run and to answer clients, as far as they can.</summary>
    /// <param name="members">Those on one side; they reach each other.</param>
    public void Partition(params IEnumerable<NetcdTestMember> members) => _links.Part(members.Select(member => member.Id));

    /// <summary>Has all members reach each other again.</summary>
    public void Heal() => _links.Mend();

    /// <summary>
    /// Lets time pass for the members and their clients, and waits until keys are gone whose time to live is over. A request that
    /// is under way at that moment may time out.
    /// </summary>
    /// <param name="time">How far the clock moves ahead.</param>
    /// <param name="cancellationToken">Ends the wait; without a majority of the members it would take for ever.</param>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var wholeSeconds = TimeSpan.FromSeconds(Math.Floor(time.TotalSeconds));
        if (wholeSeconds == TimeSpan.Zero)
        {
            _time.Advance(time);
            return;
        }

        // Keys go in the order in which they are due, and this one is due last.
        var last = await _own.Keys.SetAsync(ClockKey, "", new WriteOptions { TimeToLive = wholeSeconds }, cancellationToken).ConfigureAwait(false);
        _time.Advance(time);
        var changes = _own.Keys.WatchAsync(ClockKey, new WatchOptions { AfterIndex = last.Node.ModifiedIndex }, cancellationToken);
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
        _own.Dispose();
        lock (_clients)
        {
            _clients.ForEach(client => client.Dispose());
        }

        _links.Mend();
        await Task.WhenAll(Members.Select(member => member.DisposeAsync())).ConfigureAwait(false);
        if (Directory.Exists(_directory.FullName)) // Not if it was done before.
        {
            _directory.Delete(recursive: true);
        }
    }
}
