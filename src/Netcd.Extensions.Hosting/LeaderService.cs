using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Elections;

namespace Netcd.Extensions.Hosting;

/// <summary>A background service that uses leader election to run in only one process at a time.</summary>
/// <remarks>
/// On shutdown, the leader stops its work and then resigns, so the next leader starts at once. If the leader crashes or is partitioned,
/// the next one starts after <see cref="TimeToLive"/>.
/// </remarks>
public abstract class LeaderService : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly NetcdClient _client;
    private readonly string _directory;
    private readonly ILogger _logger;

    /// <summary>Creates a service that joins an election when the application starts.</summary>
    /// <param name="client">A client of the cluster that stores the election.</param>
    /// <param name="directory">A directory reserved for the election, such as <c>/elections/reports</c>.</param>
    /// <param name="logger">Logs leadership changes and failures of the work.</param>
    protected LeaderService(NetcdClient client, string directory, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(directory);
        ArgumentNullException.ThrowIfNull(logger);
        (_client, _directory, _logger) = (client, directory, logger);
    }

    /// <summary>The name that identifies this process in the election. Default: the machine name and process ID.</summary>
    protected virtual string Candidate => $"{Environment.MachineName}/{Environment.ProcessId}";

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
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using var leadership = await election.CampaignAsync(Candidate, stoppingToken).ConfigureAwait(false);
                await LeadAsync(leadership, stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (NetcdException error)
            {
                HostingLog.CannotStandForElection(_logger, _directory, error.Message);
            }

            // Gives other candidates a turn, and keeps work that fails at once from flooding the log.
            await Task.Delay(RetryDelay, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LeadAsync(Leadership leadership, CancellationToken stoppingToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, leadership.Lost);
        var tag = KeyValuePair.Create<string, object?>("netcd.election", _directory);
        NetcdTelemetry.Leaderships.Add(1, tag);
        HostingLog.Leads(_logger, _directory, leadership.Term);
        try
        {
            await ExecuteAsLeaderAsync(leadership, linked.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (linked.IsCancellationRequested)
        {
        }
#pragma warning disable CA1031 // The work can throw anything, and may succeed in another process.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            HostingLog.WorkFailed(_logger, _directory, failure);
        }
        finally
        {
            NetcdTelemetry.Leaderships.Add(-1, tag);
            HostingLog.LeadsNoMore(_logger, _directory, leadership.IsLeader ? "resigned" : "timed out or was replaced");
        }
    }
}
