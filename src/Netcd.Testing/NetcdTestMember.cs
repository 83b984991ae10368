using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Embedded;
using Netcd.Host;
using Netcd.Raft;
using Netcd.Testing.Links;
using Netcd.Testing.Ports;

namespace Netcd.Testing;

/// <summary>One member of a cluster in a test. It keeps its data and its ports when it is stopped and started again.</summary>
public sealed class NetcdTestMember
{
    private readonly HeldPort _clientPort = HeldPort.Take();
    private readonly HeldPort _peerPort = HeldPort.Take();
    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly ClusterLinks _links;
    private readonly ILoggerFactory _loggers;
    private EmbeddedMember? _running;

    internal NetcdTestMember(string name, string directory, TimeProvider time, ClusterLinks links, ILoggerFactory loggers)
    {
        (Name, _directory, _time, _links, _loggers) = (name, directory, time, links, loggers);
        Endpoint = new Uri(_clientPort.Url);
    }

    /// <summary>Its name in the cluster: <c>n1</c> for the first.</summary>
    public string Name { get; }

    /// <summary>Where clients reach it.</summary>
    public Uri Endpoint { get; }

    /// <summary>Whether it runs.</summary>
    public bool IsRunning => _running is not null;

    /// <summary>Whether it leads, as far as it knows: one that is cut off from the others learns late that another does.</summary>
    public bool IsLeader => _running is { IsLeader: true };

    internal string PeerUrl => _peerPort.Url;

    /// <summary>What the others know it by; none before it has run.</summary>
    internal MemberId Id { get; private set; }

    /// <summary>All members that founded the cluster.</summary>
    internal string InitialCluster { get; set; } = "";

    /// <summary>Stops it as a program does that ends in order: it hands over first if it leads.</summary>
    public async Task StopAsync()
    {
        if (_running is { } member)
        {
            _running = null;
            await member.DisposeAsync().ConfigureAwait(false);
            _clientPort.Hold();
            _peerPort.Hold();
        }
    }

    /// <summary>Starts it on the data that it had, and waits until it serves.</summary>
    /// <param name="cancellationToken">Ends the wait; without a majority of the members it would take for ever.</param>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await BeginAsync(cancellationToken).ConfigureAwait(false);
        await WaitUntilReadyAsync(cancellationToken).ConfigureAwait(false);
    }

    internal Task WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        (_running?.Ready ?? Task.CompletedTask).WaitAsync(cancellationToken);

    internal async Task BeginAsync(CancellationToken cancellationToken)
    {
        if (_running is not null)
        {
            throw new InvalidOperationException($"{Name} runs already.");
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
        };
        var dependencies = new HostDependencies
        {
            Time = _time,
            Listen = place => ((IPEndPoint)place).Port == _clientPort.Number ? _clientPort.Listen() : _peerPort.Listen(),
            WrapInquiry = inquiry => new FoundersInquiry(inquiry),
            WrapTransport = (id, receiver, transport) => new CuttableTransport(Id = id, _links, receiver, transport),
        };
        _running = await Task.Run(() => EmbeddedMember.StartAsync(options, dependencies, _loggers, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    internal async Task DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _clientPort.Dispose();
        _peerPort.Dispose();
    }
}
