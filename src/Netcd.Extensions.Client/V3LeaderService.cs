using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;

namespace Netcd.Extensions.Hosting;

/// <summary>A background service that uses a v3 election to run in only one process at a time.</summary>
/// <remarks>
/// On shutdown, the leader stops its work and then resigns, so the next leader starts at once. If the leader crashes or is partitioned,
/// the next one starts after <see cref="TimeToLive"/>. Programs in Go and <c>etcdctl elect</c> can join the same election.
/// </remarks>
public abstract class V3LeaderService : BackgroundService
{
    private readonly string _election;
    private readonly LeaderLoop _loop;

    /// <summary>Creates a service that joins an election when the application starts.</summary>
    /// <param name="client">A client of the cluster that stores the election.</param>
    /// <param name="election">The name of the election, such as <c>/elections/reports</c>. Its keys are below that name.</param>
    /// <param name="logger">Logs leadership changes and failures of the work.</param>
    protected V3LeaderService(INetcdV3Client client, string election, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(election);
        ArgumentNullException.ThrowIfNull(logger);
        (Client, Logger, _election) = (client, logger, election);
        _loop = new LeaderLoop(election, logger, (client as NetcdV3Client)?.Options.Time ?? TimeProvider.System);
    }

    /// <summary>The constructor's client. A subclass that uses it need not capture its parameter, of which the compiler warns.</summary>
    protected INetcdV3Client Client { get; }

    /// <summary>The constructor's logger.</summary>
    protected ILogger Logger { get; }

    /// <inheritdoc cref="LeaderService.Candidate"/>
    protected virtual string Candidate => LeaderLoop.DefaultCandidate;

    /// <summary>How long this process may be unresponsive before another one becomes leader. Whole seconds; default 15 s.</summary>
    protected virtual TimeSpan TimeToLive => new V3LockOptions().Ttl;

    /// <summary>Does the leader's work. When it returns or throws, this process resigns and then campaigns again.</summary>
    /// <param name="leadership">Has the fencing token, and a condition that lets a transaction succeed only for this leader.</param>
    /// <param name="stoppingToken">Canceled on shutdown, and before another process can become leader. Stop at once when it is.</param>
    protected abstract Task ExecuteAsLeaderAsync(IV3Leadership leadership, CancellationToken stoppingToken);

    /// <summary>Campaigns and runs the leader's work, in a loop until the application stops.</summary>
    /// <param name="stoppingToken">Canceled on shutdown.</param>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _loop.RunAsync(() => RunTermAsync(stoppingToken), stoppingToken);

    private async Task RunTermAsync(CancellationToken stoppingToken)
    {
        var leadership = await Client.CampaignAsync(_election, Candidate, new V3LockOptions { Ttl = TimeToLive }, stoppingToken)
            .ConfigureAwait(false);
        await using (leadership.ConfigureAwait(false))
        {
            await _loop.LeadAsync(
                token => ExecuteAsLeaderAsync(leadership, token), (ulong)leadership.FencingToken, () => leadership.IsHeld, leadership.Lost,
                stoppingToken).ConfigureAwait(false);
        }
    }
}
