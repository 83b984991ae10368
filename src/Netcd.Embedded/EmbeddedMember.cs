using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.Metrics;
using Netcd.Embedded.Tls;
using Netcd.Host;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Server.Startup;

namespace Netcd.Embedded;

/// <summary>A member of a cluster that runs in this process, with ports of its own. Thread-safe.</summary>
/// <remarks>It needs no other program, takes no signals and never ends the process. A process can hold several.</remarks>
public sealed class EmbeddedMember : IAsyncDisposable
{
    private static readonly TimeSpan HealthTimeMax = TimeSpan.FromSeconds(1);

    private readonly MemberHost _host;
    private readonly ListenPorts _ports;
    private readonly MeterReader _meters;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lazy<Task> _stopped;
    private readonly Lazy<Task> _disposed;
    private readonly Task _serving;

    private EmbeddedMember(MemberHost host, ListenPorts ports, MeterReader meters, IReadOnlyList<Uri> endpoints, ILoggerFactory loggers)
    {
        (_host, _ports, _meters, Endpoints) = (host, ports, meters, endpoints);

        // On the pool: a caller that blocks while it waits would block these tasks, too, if they went on in its context.
        _stopped = new Lazy<Task>(() => Task.Run(StopOnceAsync));
        _disposed = new Lazy<Task>(() => Task.Run(DisposeOnceAsync));
        var refusals = new RejectedConnectionLog(TimeProvider.System, loggers.CreateLogger<EmbeddedMember>());
        _serving = ServeAsync(new PortServer(ports, PortLimits.Default, refusals, loggers));
    }

    /// <summary>Its ID in the cluster, as hexadecimal digits.</summary>
    public string Id => _host.Member.Id.ToString();

    /// <summary>Where clients in this process reach it.</summary>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>
    /// Ends when clients are served and the cluster knows this member, which takes a majority of the members. Faulted if the
    /// member ends before. Clients need not wait for it: their requests do.
    /// </summary>
    public Task Ready => _ready.Task;

    /// <summary>
    /// Ends when the member has ended: it was stopped, or removed from the cluster. Faulted if it had to, because its disk
    /// failed, for example.
    /// </summary>
    public Task Completion => _host.Member.Completion;

    /// <summary>Whether it leads the cluster, as far as it knows.</summary>
    public bool IsLeader => _host.Member.Progress.Leader == _host.Member.Id;

    /// <summary>Starts a member. When the task ends it takes part in its cluster; see <see cref="Ready"/>.</summary>
    /// <param name="options">How it runs.</param>
    /// <param name="loggers">Where it logs to; null for nowhere.</param>
    /// <param name="cancellationToken">Ends the start.</param>
    /// <exception cref="ArgumentException">The options do not fit together; the message has all that is wrong.</exception>
    /// <exception cref="IOException">A port or the data directory cannot be used; the message says which and why.</exception>
    /// <exception cref="InvalidOperationException">The options do not fit the data directory or the running cluster.</exception>
    public static Task<EmbeddedMember> StartAsync(
        EmbeddedMemberOptions options, ILoggerFactory? loggers = null, CancellationToken cancellationToken = default) =>
        Task.Run(
            () => StartAsync(options, new HostDependencies(), loggers ?? NullLoggerFactory.Instance, cancellationToken), cancellationToken);

    /// <summary>Whether the cluster has a leader, and this member takes writes and gets work done.</summary>
    /// <param name="cancellationToken">Ends the question, which takes a second at most.</param>
    public Task<bool> IsHealthyAsync(CancellationToken cancellationToken = default) =>
        _host.Member.IsHealthyAsync(HealthTimeMax, cancellationToken);

    /// <summary>
    /// Stops it: clients are served no more, what was written is on disk, and a leader hands over to another member first.
    /// </summary>
    public Task StopAsync() => _stopped.Value;

    /// <summary>Stops it, if that was not done, and frees everything.</summary>
    public ValueTask DisposeAsync() => new(_disposed.Value);

    internal static async Task<EmbeddedMember> StartAsync(
        EmbeddedMemberOptions options, HostDependencies dependencies, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.Problems() is { Count: > 0 } problems)
        {
            throw new ArgumentException(string.Join(' ', problems), nameof(options));
        }

        var (clientTls, peerTls) = (InMemoryTlsSource.From(options.ClientTls), InMemoryTlsSource.From(options.PeerTls));
        var ports = new ListenPorts(dependencies.Listen);
        var meters = new MeterReader();
        try
        {
            Listen(ports, PortKind.Client, nameof(options.ListenClientUrls), options.ListenClientUrls, clientTls);
            Listen(ports, PortKind.Peer, nameof(options.ListenPeerUrls), options.ListenPeerUrls, peerTls);
            var hostOptions = HostOptionsMapping.ToHostOptions(options, peerTls, loggers.CreateLogger<EmbeddedMember>());
            var host = await MemberHost.StartAsync(hostOptions, dependencies, meters, loggers, cancellationToken);
            return new EmbeddedMember(host, ports, meters, options.Endpoints(), loggers);
        }
        catch (Exception failure)
        {
            ports.Dispose();
            meters.Dispose();
            if (failure is MemberStartException)
            {
                throw new InvalidOperationException(failure.Message, failure);
            }

            throw;
        }
    }

    private static void Listen(ListenPorts ports, PortKind kind, string option, string urls, ITlsSource? tls)
    {
        try
        {
            ports.Open(kind, UrlList.Read(urls).Select(UrlList.ToHostUrl), option, tls);
        }
        catch (ListenException failure)
        {
            throw new IOException($"{option}: {urls} cannot be listened on: {failure.Message}.", failure);
        }
    }

    private async Task ServeAsync(PortServer server)
    {
        try
        {
            await _host.ServeAsync(server, new ClientHandlers(_host.ClientApi), _ready.SetResult, _stop.Token);
        }
        finally
        {
            if (_ready.TrySetException(Completion.Exception?.InnerException
                ?? new OperationCanceledException("The member was stopped before the cluster knew it.")))
            {
                _ = _ready.Task.Exception; // Marks it as observed: awaiting Ready is optional.
            }
        }
    }

    private async Task StopOnceAsync()
    {
        await _stop.CancelAsync();
        await _serving;
    }

    private async Task DisposeOnceAsync()
    {
        await StopAsync();
        await _host.DisposeAsync();
        _ports.Dispose();
        _meters.Dispose();
        _stop.Dispose();
    }
}
