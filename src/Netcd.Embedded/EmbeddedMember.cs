using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.Metrics;
using Netcd.Disk;
using Netcd.Embedded.Tls;
using Netcd.Host;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Platform;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Repair;

namespace Netcd.Embedded;

/// <summary>A cluster member that runs in this process and listens on its own ports. Thread-safe.</summary>
/// <remarks>It needs no other program, handles no signals and never exits the process. A process can host several members.</remarks>
public sealed class EmbeddedMember : IAsyncDisposable
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(1);

    private readonly MemberHost _host;
    private readonly ListenPorts _ports;
    private readonly MeterReader _meters;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _kill = new();
    private readonly Lazy<Task> _stopped;
    private readonly Lazy<Task> _disposed;
    private readonly Task _serving;

    private EmbeddedMember(MemberHost host, ListenPorts ports, MeterReader meters, IReadOnlyList<Uri> endpoints, ILoggerFactory loggers)
    {
        (_host, _ports, _meters, Endpoints) = (host, ports, meters, endpoints);

        // Run these on the thread pool. In the caller's synchronization context, a caller that blocks on them would deadlock.
        _stopped = new Lazy<Task>(() => Task.Run(StopOnceAsync));
        _disposed = new Lazy<Task>(() => Task.Run(DisposeOnceAsync));
        _serving = ServeAsync(CreateServer(ports, host.Member.Guards, loggers, _kill.Token));
    }

    /// <summary>The member ID in hexadecimal.</summary>
    public string Id => _host.Member.Id.ToString();

    /// <summary>The URLs at which clients in this process can reach the member.</summary>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>
    /// Completes when the member serves clients and has published itself to the cluster, which requires a quorum. Faults if the member
    /// stops before that. Clients need not await it, because their requests wait.
    /// </summary>
    public Task Ready => _ready.Task;

    /// <summary>
    /// Completes when the member has stopped or was removed from the cluster. Faults if it stopped because of an error, such as a disk
    /// failure.
    /// </summary>
    public Task Completion => _host.Member.Completion;

    /// <summary>Whether this member believes that it is the leader.</summary>
    public bool IsLeader => _host.Member.Progress.Leader == _host.Member.Id;

    internal Member Member => _host.Member;

    /// <summary>Starts a member. When the task completes, the member takes part in its cluster; see <see cref="Ready"/>.</summary>
    /// <param name="options">The member's configuration.</param>
    /// <param name="loggers">The logger factory; null to disable logging.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all problems.</exception>
    /// <exception cref="IOException">A port or the data directory is unusable. The message says which and why.</exception>
    /// <exception cref="InvalidOperationException">
    /// The options do not match the data directory or the running cluster, or a damaged member does not reach the peers that it needs.
    /// </exception>
    public static Task<EmbeddedMember> StartAsync(
        EmbeddedMemberOptions options, ILoggerFactory? loggers = null, CancellationToken cancellationToken = default) =>
        Task.Run(
            () => StartAsync(options, new HostDependencies(), loggers ?? NullLoggerFactory.Instance, cancellationToken), cancellationToken);

    /// <summary>Returns whether the cluster has a leader, and this member accepts writes and makes progress.</summary>
    /// <param name="cancellationToken">Cancels the check, which takes at most a second.</param>
    public Task<bool> IsHealthyAsync(CancellationToken cancellationToken = default) =>
        _host.Member.IsHealthyAsync(HealthTimeout, cancellationToken);

    /// <summary>
    /// Stops the member gracefully: stops serving clients, transfers leadership if it is the leader, and flushes its writes to disk.
    /// </summary>
    public Task StopAsync() => _stopped.Value;

    /// <summary>Stops the member if it is still running, and releases all resources.</summary>
    public ValueTask DisposeAsync() => new(_disposed.Value);

    /// <summary>Resets all connections and stops the member as a crash would. The caller still disposes of it.</summary>
    internal Task KillAsync() => Task.Run(async () =>
    {
        await _kill.CancelAsync(); // First, so that no client gets a response that the stop causes.
        await _host.Member.KillAsync();
    });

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
            var hostOptions = HostOptionsMapping.ToHostOptions(options, peerTls, dependencies.Time, loggers.CreateLogger<EmbeddedMember>());
            var guards = new GuardCounters(TimeProvider.System, loggers.CreateLogger<EmbeddedMember>());
            guards.AddTo(meters.Meter);
            var server = CreateServer(ports, guards, loggers, CancellationToken.None);
            var host = await MemberHost.StartAsync(hostOptions, dependencies, server, meters, loggers, cancellationToken);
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

            if (Damage.Of(failure) is { } damage)
            {
                var member = HostOptionsMapping.ToMemberOptions(options);
                throw new IOException(DamageAdvice.Describe(failure, damage, member, dependencies.Files), failure);
            }

            throw;
        }
    }

    private static PortServer CreateServer(ListenPorts ports, GuardCounters guards, ILoggerFactory loggers, CancellationToken abort)
    {
        var refusals = new RejectedConnectionLog(TimeProvider.System, loggers.CreateLogger<EmbeddedMember>());
        return new PortServer(ports, PortLimits.BesideAnApplication(SystemProcess.Current.OpenFilesMax), refusals, guards, loggers)
        {
            Abort = abort,
        };
    }

    private static void Listen(ListenPorts ports, PortKind kind, string option, string urls, ITlsSource? tls)
    {
        try
        {
            ports.Open(kind, UrlList.Parse(urls).Select(UrlList.ToHostUrl), option, tls);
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
        _kill.Dispose();
    }
}
