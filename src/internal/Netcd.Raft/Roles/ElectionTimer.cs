using Netcd.Wire;

namespace Netcd.Raft.Roles;

/// <summary>Counts ticks without a leader, up to the randomized election timeout (Raft §5.2).</summary>
internal sealed class ElectionTimer(int electionTicks, int avoidanceTicks, ulong seed, Dialect dialect)
{
    private RaftRandom _random = new(seed);
    private int _timeoutTicks = int.MaxValue; // Idle until the first Restart.
    private int? _overrideTicks;

    /// <summary>Ticks since this member last heard from a leader, changed its role or voted.</summary>
    public int ElapsedTicks { get; private set; }

    /// <summary>Whether the leader's process seems to have exited since it was last heard from.</summary>
    public bool SuspectsLeader { get; private set; }

    /// <summary>Whether a leader was heard from within the last election timeout, and is not suspected.</summary>
    public bool IsWithinLease => ElapsedTicks < electionTicks && !SuspectsLeader;

    /// <summary>Counts one tick. Returns true when the timeout has elapsed.</summary>
    public bool Tick()
    {
        ElapsedTicks++;
        var waitedTicks = ElapsedTicks - avoidanceTicks;
        return dialect switch
        {
            _ when _overrideTicks is { } ticks => ElapsedTicks >= ticks,
            // Uniformly distributed from one to just under two election timeouts.
            Dialect.Etcd34 => waitedTicks >= _timeoutTicks,
            // Draws again on each tick after the first election timeout, which favors short timeouts.
            Dialect.Etcd23 => waitedTicks > electionTicks && waitedTicks - electionTicks > NextRandomTicks(),
            _ => throw new InvariantViolatedException($"peer dialect {dialect}"),
        };
    }

    /// <summary>Restarts the count with the same timeout.</summary>
    public void Reset() => (ElapsedTicks, _overrideTicks, SuspectsLeader) = (0, null, false);

    /// <summary>
    /// Overrides the randomized timeout with a fixed number of ticks, until the next reset. An earlier, shorter override wins.
    /// </summary>
    public void OverrideTimeout(int ticks) => _overrideTicks = Math.Min(_overrideTicks ?? ticks, ticks);

    /// <summary>Ends the leader's lease now, and times out after <paramref name="ticks"/> more, unless the timer is reset.</summary>
    public void SuspectLeader(int ticks)
    {
        SuspectsLeader = true;
        OverrideTimeout(ElapsedTicks + ticks);
    }

    /// <summary>Restarts the count with a new randomized timeout.</summary>
    public void Restart()
    {
        Reset();
        _timeoutTicks = electionTicks + NextRandomTicks();
    }

    private int NextRandomTicks() => (int)(_random.Next() % (ulong)electionTicks);
}
