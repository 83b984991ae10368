using Netcd.Server;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that no member reports a difference or locks its clients out, and that none could.</summary>
internal sealed class ComparisonChecks
{
    private const int IterationsPerCheck = 16;

    private readonly Dictionary<ulong, StateSample> _samples = [];
    private string? _failure;
    private int _iterations;

    public void AfterIteration(Member member)
    {
        if (++_iterations % IterationsPerCheck != 0 || !member.V3.IsKept)
        {
            return;
        }

        foreach (var sample in member.V3.Sampler.Read())
        {
            if (!_samples.TryAdd(sample.Index, sample) && _samples[sample.Index] != sample)
            {
                _failure ??= $"{member.Id} has {sample}, and another member had {_samples[sample.Index]}";
            }
        }

        if (member.Cluster.Members.Keys.Any(peer => member.V3.Corruption.Differs(peer) == true))
        {
            _failure ??= $"{member.Id} has reported a difference";
        }

        if (member.Guards.CountOf(Guard.OtherKeys) > 0)
        {
            _failure ??= $"{member.Id} has locked its clients out";
        }
    }

    /// <summary>Fails only now, since the other checks describe a true difference better.</summary>
    public void AtEnd()
    {
        if (_failure is not null)
        {
            throw new SimulationFailedException(Rule.EqualStores, _failure);
        }
    }
}
