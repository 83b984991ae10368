using Netcd.Raft.Tests.Cluster;
using Netcd.Raft.Tests.Scenarios;

namespace Netcd.Raft.Tests.RandomRuns;

/// <summary>
/// Runs a cluster through random steps: messages are delivered, delayed, duplicated or lost; members tick, crash, restart, join and
/// leave; links break; disks stall.
/// </summary>
internal sealed class RandomRun
{
    private readonly SafetyChecks _checks = new();
    private readonly ReadChecks _reads;
    private readonly RandomActions _actions;
    private readonly RaftCluster _cluster;

    public RandomRun(int seed)
    {
        var random = new RandomChoices(seed);
        _cluster = RaftCluster.Of(1 + random.Below(5), OptionsOf(seed), _checks);
        _reads = new ReadChecks(_checks);
        _actions = new RandomActions(_cluster, random, _reads);
    }

    public ulong CommitIndex => _checks.CommitIndex;

    public int LeaderCount => _checks.LeaderCount;

    public int ReadCount => _reads.ServedCount;

    public void Run(int stepCount)
    {
        for (var step = 0; step < stepCount; step++)
        {
            _actions.Next();
            CheckReads();
        }
    }

    /// <summary>Heals all faults and advances time. The cluster must converge and commit a proposal.</summary>
    public void Recover()
    {
        _cluster.Network.Heal();
        foreach (var member in _cluster.Members)
        {
            if (member.IsUp)
            {
                member.ReleaseDisk();
            }
            else
            {
                member.Start();
            }
        }

        _cluster.TickAll(6 * _cluster.Options.ElectionTicks); // Removed members still help the others learn of the removal.
        var isAccepted = false;
        for (var tick = 0; tick < 50 * _cluster.Options.ElectionTicks && !(isAccepted && HasConverged()); tick++)
        {
            StopRemoved();
            _cluster.TickAll(1);
            isAccepted = isAccepted || (Leader is { } leader && _cluster.Propose(leader.Id.Value, "last"));
        }

        CheckReads();
        Assert.True(isAccepted && HasConverged(), "the cluster did not recover:\n"
            + string.Join('\n', _cluster.Members.Select(Describe.Member)));
    }

    private RaftMember? Leader => _cluster.Running.FirstOrDefault(member => member.IsLeader);

    private static RaftClusterOptions OptionsOf(int seed) => new()
    {
        Seed = (ulong)seed,
        ElectionTicks = 5,
        Dialect = seed % 4 == 0 ? Dialect.Etcd23 : Dialect.Etcd34,
        PreVotes = member => seed % 4 == 2 || (seed % 4 == 3 && member.Value % 2 == 0),
        HasBootstrapEntries = seed % 3 == 0,
        AppendBytesMax = seed % 5 == 0 ? 20 : 1024 * 1024,
        InflightMax = seed % 7 == 0 ? 2 : 512,
    };

    /// <summary>
    /// Stops removed members, as a server would, once all remaining voters know of the removal. Until then their votes may be needed.
    /// </summary>
    private void StopRemoved()
    {
        // Not null: at least one member is running.
        var configuration = _cluster.Running.MaxBy(member => member.State.Index)!.Node.Configuration;
        var remaining = _cluster.Running.Where(member => configuration.IsVoter(member.Id));
        if (remaining.All(member => member.Node.Configuration.Voters.SetEquals(configuration.Voters)))
        {
            foreach (var member in _cluster.Running.Where(member => !configuration.Contains(member.Id)).ToList())
            {
                member.Crash();
            }
        }
    }

    private bool HasConverged() =>
        Leader is { } leader
        && leader.State.Index == leader.Node.Last.Index
        && _cluster.Running.All(member => member.State == leader.State || !leader.Node.Configuration.Contains(member.Id));

    private void CheckReads()
    {
        foreach (var member in _cluster.Running)
        {
            _reads.Check(member);
        }
    }
}
