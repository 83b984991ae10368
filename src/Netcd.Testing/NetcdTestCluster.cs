using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Server;
using Netcd.Server.Time;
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
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("netcd-testing-");
    private readonly OffsetTimeProvider _time = new();
    private readonly NetworkPartition _partition = new();
    private readonly List<IDisposable> _clients = [];
    private readonly NetcdClient _internalClient;

    private NetcdTestCluster(NetcdTestClusterOptions options)
    {
        Members =
        [
            .. Enumerable.Range(1, options.Members).Select(number =>
                new NetcdTestMember($"n{number}", Path.Combine(_directory.FullName, $"n{number}"), _time, _partition, options)),
        ];
        foreach (var member in Members)
        {
            member.InitialCluster = string.Join(',', Members.Select(initialMember => $"{initialMember.Name}={initialMember.PeerUrl}"));
        }

        Client = CreateClient();
        V3Client = CreateV3Client();
        _internalClient = new NetcdClient(Endpoints);
    }

    /// <summary>All members, running or stopped.</summary>
    public IReadOnlyList<NetcdTestMember> Members { get; }

    /// <summary>The client URLs of all members.</summary>
    public IReadOnlyList<Uri> Endpoints => [.. Members.Select(member => member.Endpoint)];

    /// <summary>The client URLs of all members, separated by commas: a connection string for netcd's packages and dotnet-etcd.</summary>
    public string ConnectionString => string.Join(',', Endpoints.Select(url => url.GetLeftPart(UriPartial.Authority)));

    /// <summary>A v2 client that uses all members.</summary>
    public NetcdClient Client { get; }

    /// <summary>A v3 client that uses all members. It does not log in.</summary>
    public NetcdV3Client V3Client { get; }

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
        return await StartAsync(new NetcdTestClusterOptions { Members = members, Loggers = loggers }, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Starts a cluster with a retention or a quota, and waits until all members are ready.</summary>
    /// <param name="options">The number of members and their settings.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static async Task<NetcdTestCluster> StartAsync(NetcdTestClusterOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Members, 1);
        var cluster = new NetcdTestCluster(options);
        try
        {
            await Task.WhenAll(cluster.Members.Select(member => member.StartAsync(cancellationToken))).ConfigureAwait(false);

            // A member adopts the time of its first heartbeat, which would undo an advance of the clock since that was sent.
            await Task.WhenAll(cluster.Members.Select(member => member.Server?.ClockSynchronized ?? Task.CompletedTask))
                .WaitAsync(cancellationToken).ConfigureAwait(false);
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
        return Own(new NetcdClient(configure(new NetcdClientOptions { Endpoints = Endpoints, Time = _time })));
    }

    /// <summary>Creates another v3 client that uses all members and the cluster's clock. It is disposed with the cluster.</summary>
    public NetcdV3Client CreateV3Client() => CreateV3Client(static options => options);

    /// <summary>Creates another v3 client with custom options, such as a user.</summary>
    /// <param name="configure">Receives the default options and returns the options to use.</param>
    public NetcdV3Client CreateV3Client(Func<NetcdV3ClientOptions, NetcdV3ClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return Own(new NetcdV3Client(configure(new NetcdV3ClientOptions { Endpoints = Endpoints, Time = _time })));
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

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Partitions members from the others. All members keep running and serve clients as far as they can.</summary>
    /// <param name="members">The members on one side. They can still reach each other.</param>
    public void Partition(params IEnumerable<NetcdTestMember> members) => _partition.Isolate(members.Select(member => member.Id));

    /// <summary>Heals the partition, so that all members can reach each other again.</summary>
    public void Heal() => _partition.Heal();

    /// <summary>
    /// Advances the clock of the members and their clients, and waits until the expired v2 keys are deleted. v3 leases expire shortly
    /// afterwards. A request in flight may time out.
    /// </summary>
    /// <param name="time">How far to advance the clock.</param>
    /// <param name="cancellationToken">Cancels the wait, which never completes without a quorum.</param>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        _time.Advance(time);
        if (time < TimeSpan.FromSeconds(1))
        {
            return;
        }

        // Ask the members directly: authentication may reject a client, and a v2 write changes what v3 authentication protects.
        var nowNs = _time.NowNs();
        await Task.Run(() => WaitForExpiryAsync(nowNs, cancellationToken), cancellationToken).ConfigureAwait(false);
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

    /// <summary>Waits until a leader with a quorum and its followers have deleted the v2 keys that were due.</summary>
    private async Task WaitForExpiryAsync(long timeNs, CancellationToken cancellationToken)
    {
        Member? leader;
        while ((leader = Running().FirstOrDefault(LeadsQuorum)) is null || await leader.HasKeysDueAsync(timeNs))
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        var applied = leader.Progress.AppliedIndex;
        while (ConnectedTo(leader).Any(member => member.Progress.AppliedIndex < applied))
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        bool LeadsQuorum(Member member) =>
            member.Progress.Leader == member.Id && member.Cluster.IsQuorum(voter => ConnectedTo(member).Any(other => other.Id == voter));

        IEnumerable<Member> ConnectedTo(Member one) => Running().Where(other => !_partition.AreSeparated(one.Id, other.Id));

        IEnumerable<Member> Running() =>
            Members.Select(member => member.Server).OfType<Member>().Where(member => !member.Completion.IsCompleted);
    }

    private T Own<T>(T client)
        where T : IDisposable
    {
        lock (_clients)
        {
            _clients.Add(client);
        }

        return client;
    }
}
