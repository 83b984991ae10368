using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Embedded;
using Netcd.Host;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Testing.Links;
using Netcd.Testing.Ports;

namespace Netcd.Testing;

/// <summary>A member of a test cluster. It keeps its data and ports across restarts.</summary>
public sealed class NetcdTestMember
{
    private readonly ReservedPort _clientPort = ReservedPort.Reserve();
    private readonly ReservedPort _peerPort = ReservedPort.Reserve();
    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly NetworkPartition _partition;
    private readonly NetcdTestClusterOptions _cluster;
    private EmbeddedMember? _running;

    internal NetcdTestMember(string name, string directory, TimeProvider time, NetworkPartition partition, NetcdTestClusterOptions cluster)
    {
        (Name, _directory, _time, _partition, _cluster) = (name, directory, time, partition, cluster);
        Endpoint = new Uri(_clientPort.Url);
    }

    /// <summary>The member's name: <c>n1</c> for the first member.</summary>
    public string Name { get; }

    /// <summary>The member's client URL.</summary>
    public Uri Endpoint { get; }

    /// <summary>Whether the member is running.</summary>
    public bool IsRunning => _running is not null;

    /// <summary>Whether the member considers itself the leader. A partitioned member learns of a new leader only after a delay.</summary>
    public bool IsLeader => _running is { IsLeader: true };

    /// <summary>The running member; null while it is stopped.</summary>
    internal Member? Server => _running?.Member;

    internal string DataDirectory => _directory;

    internal string PeerUrl => _peerPort.Url;

    /// <summary>The member ID; none before the first start.</summary>
    internal MemberId Id { get; private set; }

    /// <summary>The names and peer URLs of all initial members.</summary>
    internal string InitialCluster { get; set; } = "";

    /// <summary>Stops the member gracefully. A leader transfers leadership first.</summary>
    public Task StopAsync() => StopAsync(static member => member.StopAsync());

    /// <summary>
    /// Stops the member as a crash would: its connections are reset, a leader does not transfer leadership, and its log is not closed.
    /// <see cref="StartAsync"/> recovers it.
    /// </summary>
    public Task KillAsync() => StopAsync(static member => member.KillAsync());

    /// <summary>Starts the member with its existing data and waits until it is ready.</summary>
    /// <param name="cancellationToken">Cancels the wait, which never completes without a quorum.</param>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await LaunchAsync(cancellationToken).ConfigureAwait(false);
        await WaitUntilReadyAsync(cancellationToken).ConfigureAwait(false);
    }

    internal Task WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        (_running?.Ready ?? Task.CompletedTask).WaitAsync(cancellationToken);

    internal async Task LaunchAsync(CancellationToken cancellationToken)
    {
        if (_running is not null)
        {
            throw new InvalidOperationException($"{Name} is already running.");
        }

        var options = new EmbeddedMemberOptions
        {
            Name = Name,
            DataDirectory = _directory,
            ListenClientUrls = _clientPort.Url,
            ListenPeerUrls = _peerPort.Url,
            InitialCluster = InitialCluster,
            HeartbeatInterval = TimeSpan.FromMilliseconds(20),
            ElectionTimeout = TimeSpan.FromMilliseconds(200),
            RetentionPeriod = _cluster.RetentionPeriod,
            RetentionRevisions = _cluster.RetentionRevisions,
            QuotaBytes = _cluster.QuotaBytes,
        };
        var dependencies = new HostDependencies
        {
            Time = _time,
            Listen = endPoint => ((IPEndPoint)endPoint).Port == _clientPort.Number ? _clientPort.Listen() : _peerPort.Listen(),
            WrapInquiry = inquiry => new SkipBootstrapCheckInquiry(inquiry),
            WrapTransport = (id, receiver, transport) => new PartitionedTransport(Id = id, _partition, receiver, transport),
        };
        var loggers = _cluster.Loggers ?? NullLoggerFactory.Instance;
        _running = await Task.Run(() => EmbeddedMember.StartAsync(options, dependencies, loggers, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    internal async Task DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _clientPort.Dispose();
        _peerPort.Dispose();
    }

    private async Task StopAsync(Func<EmbeddedMember, Task> stop)
    {
        if (Interlocked.Exchange(ref _running, null) is { } member)
        {
            await stop(member).ConfigureAwait(false);
            await member.DisposeAsync().ConfigureAwait(false);
            _clientPort.Reclaim();
            _peerPort.Reclaim();
        }
    }
}
