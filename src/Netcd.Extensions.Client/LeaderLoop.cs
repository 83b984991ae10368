using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting;

/// <summary>Campaigns, runs the leader's work and resigns, in a loop. Serves both APIs.</summary>
internal sealed class LeaderLoop(string election, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    public static string DefaultCandidate => $"{Environment.MachineName}/{Environment.ProcessId}";

    /// <summary>Repeats a term until the application stops.</summary>
    /// <param name="runTerm">Campaigns, calls <see cref="LeadAsync"/> and resigns.</param>
    /// <param name="stoppingToken">Canceled on shutdown.</param>
    public async Task RunAsync(Func<Task> runTerm, CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await runTerm().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (NetcdV3Exception outage) when (outage.IsTransient)
            {
                ServiceLog.CampaignInterrupted(logger, election, outage.Message);
            }
            catch (Exception error) when (error is NetcdException or NetcdV3Exception)
            {
                ServiceLog.CannotStandForElection(logger, election, error.Message);
            }

            // Lets other candidates lead, and keeps work that fails at once from flooding the log. Jitter spreads the retries.
            var delay = RetryDelay * (1 - (Random.Shared.NextDouble() / 2));
            await Task.Delay(delay, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Runs the work until it completes, leadership is lost or the application stops. Logs its failure.</summary>
    public async Task LeadAsync(
        Func<CancellationToken, Task> work, ulong term, Func<bool> isLeader, CancellationToken lost, CancellationToken stoppingToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lost);
        var tag = KeyValuePair.Create<string, object?>("netcd.election", election);
        NetcdTelemetry.Leaderships.Add(1, tag);
        ServiceLog.Leads(logger, election, term);
        try
        {
            await work(linked.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (linked.IsCancellationRequested)
        {
        }
#pragma warning disable CA1031 // The work can throw anything, and may succeed in another process.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            ServiceLog.WorkFailed(logger, election, failure);
        }
        finally
        {
            NetcdTelemetry.Leaderships.Add(-1, tag);
            var reason = isLeader() ? "resigned" : "timed out or was replaced";
            ServiceLog.LeadsNoMore(logger, election, reason);
        }
    }
}
