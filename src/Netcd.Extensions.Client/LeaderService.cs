using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Elections;

namespace Netcd.Extensions.Hosting;

/// <summary>A background service that uses a v2 election to run in only one process at a time.</summary>
/// <remarks>
/// On shutdown, the leader stops its work and then resigns, so the next leader starts at once. If the leader crashes or is partitioned,
/// the next one starts after <see cref="TimeToLive"/>.
/// </remarks>
public abstract class LeaderService : BackgroundService
{
    private readonly NetcdClient _client;
    private readonly string _directory;
    private readonly LeaderLoop _loop;

    /// <summary>Creates a service that joins an election when the application starts.</summary>
    /// <param name="client">A client of the cluster that stores the election.</param>
    /// <param name="directory">A directory reserved for the election, such as <c>/elections/reports</c>.</param>
    /// <param name="logger">Logs leadership changes and failures of the work.</param>
    protected LeaderService(NetcdClient client, string directory, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(directory);
        ArgumentNullException.ThrowIfNull(logger);
        (_client, _directory, _loop) = (client, directory, new LeaderLoop(directory, logger, TimeProvider.System));
    }

    /// <summary>The name that identifies this process in the election. Default: the machine name and process ID.</summary>
    protected virtual string Candidate => LeaderLoop.DefaultCandidate;

    /// <summary>How long this process may be unresponsive before another one becomes leader. At least 1 s. Default 15 s.</summary>
    protected virtual TimeSpan TimeToLive => Election.DefaultTimeToLive;

    /// <summary>Does the leader's work. When it returns or throws, this process resigns and then campaigns again.</summary>
    /// <param name="leadership">Reports whether this process is still the leader, and its term, which increases with each leader.</param>
    /// <param name="stoppingToken">Cancelled on shutdown, and when another process may have become leader. Stop at once when it is.</param>
    protected abstract Task ExecuteAsLeaderAsync(Leadership leadership, CancellationToken stoppingToken);

    /// <summary>Campaigns and runs the leader's work, in a loop until the application stops.</summary>
    /// <param name="stoppingToken">Cancelled on shutdown.</param>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var election = new Election(_client, _directory, TimeToLive);
        await _loop.RunAsync(() => RunTermAsync(election, stoppingToken), stoppingToken).ConfigureAwait(false);
    }

    private async Task RunTermAsync(Election election, CancellationToken stoppingToken)
    {
        await using var leadership = await election.CampaignAsync(Candidate, stoppingToken).ConfigureAwait(false);
        await _loop.LeadAsync(
            token => ExecuteAsLeaderAsync(leadership, token), leadership.Term, () => leadership.IsLeader, leadership.Lost, stoppingToken)
            .ConfigureAwait(false);
    }
}
