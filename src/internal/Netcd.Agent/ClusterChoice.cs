using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>Chooses the endpoint, and keeps the agent with its own cluster whatever else the endpoints lead to.</summary>
/// <remarks>
/// If only another cluster is there, as after a restore with new IDs, the agent backs that up. The own cluster's timeline then counts as
/// left behind, and the agent returns to it if it can, until a person dismisses it.
/// </remarks>
internal sealed class ClusterChoice(AgentContext agent)
{
    private const string Note = "cluster";

    /// <summary>For so long, an endpoint that is silent may be the own cluster's.</summary>
    private static readonly TimeSpan AbsenceMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ReturnInterval = TimeSpan.FromSeconds(20);

    private ulong _own = (ulong)agent.Folder.ReadNote(Note);
    private long? _absentSince;
    private int _member;

    /// <summary>The own cluster's timeline while the agent is at another cluster; otherwise null.</summary>
    public string? LeftTimeline { get; private set; }

    public IEtcdConnection Connect() => agent.Options.Members[_member]();

    public void MoveOn() => _member = (_member + 1) % agent.Options.Members.Count;

    /// <summary>Finds the own cluster at a first start, or after the loss of the folder.</summary>
    /// <exception cref="IOException">The endpoints disagree, and the backup does not decide.</exception>
    public async Task FindOwnAsync(CancellationToken cancellationToken)
    {
        if (_own != 0)
        {
            return;
        }

        var running = (await AskAllAsync(cancellationToken)).OfType<ulong>().Distinct().ToList();
        var stored = await agent.Threads.CallAsync(() => ListTimelines().ConvertAll(static chain => chain.Cluster));
        SetOwn(stored.Intersect(running).Concat(Enumerable.Reverse(stored)).FirstOrDefault() is not 0 and var known ? known
            : running.Count <= 1 ? running.FirstOrDefault()
            : throw new IOException(
                $"--endpoints lead to several clusters: {string.Join(" and ", running.Select(static id => $"{id:x}"))}. Give only the "
                + "members of one; \"etcdctl endpoint status -w json\" shows the ID at each."));
    }

    /// <summary>Returns if the agent is to back up the cluster that has responded.</summary>
    /// <exception cref="EtcdException">It is another cluster, and the own one may be there.</exception>
    public async Task AcceptAsync(ulong cluster, string endpoint, CancellationToken cancellationToken)
    {
        await FindOwnAsync(cancellationToken);
        LeftTimeline = null;
        if (cluster != _own && _own != 0)
        {
            var clusters = await AskAllAsync(cancellationToken);
            _absentSince = clusters.Contains(_own) ? null : _absentSince ?? agent.Time.GetTimestamp();
            if (_absentSince is not { } since || (clusters.Contains(null) && agent.Time.GetElapsedTime(since) < AbsenceMax))
            {
                throw new EtcdException($"{endpoint} belongs to cluster {cluster:x}, and the agent backs up cluster {_own:x}");
            }

            LeftTimeline = await agent.Threads.CallAsync(FindOwnTimeline);
        }

        if (LeftTimeline is null)
        {
            SetOwn(cluster);
        }
    }

    /// <summary>Completes when the own cluster is back, and never once the agent is at its own.</summary>
    public async Task WaitForOwnAsync(ulong current, CancellationToken cancellationToken)
    {
        while (LeftTimeline is not null)
        {
            await Task.Delay(ReturnInterval, agent.Time, cancellationToken);
            if (Array.IndexOf(await AskAllAsync(cancellationToken), _own) is >= 0 and var member)
            {
                _member = member;
                return;
            }

            try
            {
                LeftTimeline = await agent.Threads.CallAsync(FindOwnTimeline);
                if (LeftTimeline is null)
                {
                    SetOwn(current);
                }
            }
            catch (IOException)
            {
                // The follower reports an object store that fails.
            }
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, agent.Time, cancellationToken);
    }

    private void SetOwn(ulong cluster)
    {
        _absentSince = null;
        if (_own != cluster)
        {
            agent.Folder.WriteNote(Note, (long)cluster);
            _own = cluster;
        }
    }

    private string? FindOwnTimeline() => ListTimelines().FindLast(chain => chain.Cluster == _own) is { Cluster: not 0 } found
        ? found.TimelineId
        : null;

    /// <summary>Lists the chains of agents that nobody has dismissed, oldest first.</summary>
    private List<ChainName> ListTimelines()
    {
        var dismissed = new LeftTimelines(agent.Archive).ListDismissed();
        return
        [
            .. from name in agent.Archive.ListAllBases()
               where name.IsByAgent && !dismissed.Contains(name.Chain.TimelineId)
               select name.Chain,
        ];
    }

    /// <summary>Returns the cluster at each endpoint; null where none responds.</summary>
    private Task<ulong?[]> AskAllAsync(CancellationToken cancellationToken) => Task.WhenAll(agent.Options.Members.Select(async connect =>
    {
        try
        {
            using var etcd = connect();
            return (await etcd.ReadAsync(cancellationToken)).Cluster;
        }
        catch (EtcdException)
        {
            return (ulong?)null;
        }
    }));
}
