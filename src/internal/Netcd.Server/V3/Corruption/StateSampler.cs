using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.State;

namespace Netcd.Server.V3.Corruption;

/// <summary>Keeps samples of the state at indexes that the other members sample too. The driver writes, and any thread reads.</summary>
/// <remarks>
/// Idle members are at one index, which each samples at its tick. Busy ones never are, so each also keeps its sample of the last multiple
/// of a few strides. Whatever the rate of writes, one of those changes seldom enough to be the same at both.
/// </remarks>
internal sealed class StateSampler(RaftNode node, AppliedState state)
{
    private const ulong TermWithoutLeader = 1;

    private static readonly ulong[] Strides = [1, 1 << 5, 1 << 10, 1 << 15];

    private readonly Lock _gate = new();
    private readonly StateSample[] _samples = new StateSample[Strides.Length];

    /// <summary>Returns the samples, newest first.</summary>
    public List<StateSample> Read()
    {
        using var scope = _gate.EnterScope();
        return [.. _samples.Where(static sample => sample.Index > 0)];
    }

    public void OnApplied(EntryId entry)
    {
        if (entry.Index % Strides[1] == 0)
        {
            Sample(entry);
        }
    }

    public void Tick()
    {
        if (!node.IsRestoring && node.AppliedIndex != _samples[0].Index)
        {
            Sample(node.LastApplied);
        }
    }

    /// <summary>Call it when a snapshot has replaced the state, which may have repaired it.</summary>
    public void Clear()
    {
        using var scope = _gate.EnterScope();
        Array.Clear(_samples);
    }

    private void Sample(EntryId entry)
    {
        // After a restart, db is ahead of the replay. And each member writes the entries of a bootstrap or a restore by itself.
        if (entry.Index < state.ConsistentIndex || entry.Term <= TermWithoutLeader)
        {
            return;
        }

        var sample = StateSample.Of(entry.Index, state);
        using var scope = _gate.EnterScope();
        for (var i = 0; i < Strides.Length && entry.Index % Strides[i] == 0; i++)
        {
            _samples[i] = sample;
        }
    }
}
