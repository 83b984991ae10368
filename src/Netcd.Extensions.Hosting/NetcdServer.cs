using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Embedded;

namespace Netcd.Extensions.Hosting;

/// <summary>Hosts a member for the application's lifetime. It starts before other services and stops after them.</summary>
/// <remarks>
/// A single-member cluster is ready when the other services start. A larger cluster may need members that start later, so startup does
/// not wait for it, but client requests do. If the member fails, the application keeps running and the member's health check reports
/// the failure.
/// </remarks>
public sealed class NetcdServer : IHostedLifecycleService, IAsyncDisposable
{
    private readonly EmbeddedMemberOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private volatile bool _isStopping;
    private EmbeddedMember? _member;
    private Task _exitLogging = Task.CompletedTask;

    internal NetcdServer(EmbeddedMemberOptions options, ILoggerFactory loggers)
    {
        (_options, _loggers) = (options, loggers);
        _logger = loggers.CreateLogger<NetcdServer>();
    }

    /// <summary>The hosted member.</summary>
    /// <exception cref="InvalidOperationException">The application has not started yet.</exception>
    public EmbeddedMember Member => _member
        ?? throw new InvalidOperationException($"The member {_options.Name} starts with the program, which has not started yet.");

    /// <summary>Starts the member.</summary>
    /// <param name="cancellationToken">Cancels the start.</param>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        _member = await EmbeddedMember.StartAsync(_options, _loggers, cancellationToken).ConfigureAwait(false);
        _exitLogging = LogExitAsync(_member);
        if (!_options.InitialCluster.Contains(',', StringComparison.Ordinal))
        {
            await Task.WhenAny(_member.Ready, Task.Delay(_options.ElectionTimeout * 2, cancellationToken)).ConfigureAwait(false);
        }
    }

    /// <summary>Transfers leadership and stops the member.</summary>
    /// <param name="cancellationToken">Cancels the wait for the member to stop.</param>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        if (_member is not null)
        {
            await _member.StopAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Releases the member and its resources.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true; // The host does not stop its services if startup fails.
        if (_member is not null)
        {
            await _member.DisposeAsync().ConfigureAwait(false);
        }

        await _exitLogging.ConfigureAwait(false);
    }

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task LogExitAsync(EmbeddedMember member)
    {
        await member.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (member.Completion.Exception?.InnerException is { } failure)
        {
            HostingLog.MemberFailed(_logger, _options.Name, failure.Message);
        }
        else if (!_isStopping)
        {
            HostingLog.MemberRemoved(_logger, _options.Name);
        }
    }
}
