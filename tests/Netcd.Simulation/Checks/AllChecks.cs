using Netcd.Server;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Checks;

/// <summary>All invariant checks of a simulation.</summary>
internal sealed class AllChecks
{
    private readonly Simulation _simulation;
    private readonly RepairChecks? _repairs;

    public AllChecks(Simulation simulation, TimeSpan electionTimeout, TimeSpan clockDifferenceMax)
    {
        _simulation = simulation;
        Members = new MemberChecks(simulation, History, new GracePeriodChecks(electionTimeout));
        Clients = new V2ResponseChecks(History, clockDifferenceMax);
        Members.NewEvent = storeEvent => Clients.OnEvent(storeEvent, simulation.Timeline.Now);
        simulation.Network.Sent = Members.OnSend;
        if (simulation.Damage is { } damage)
        {
            _repairs = new RepairChecks(damage.CountHarms);
            simulation.Network.Sent += _repairs.OnSend;
        }
    }

    public V2ReferenceHistory History { get; } = new();

    public MemberChecks Members { get; }

    public V2ResponseChecks Clients { get; }

    public V3Checks V3 { get; } = new();

    public ComparisonChecks Comparisons { get; } = new();

    public void OnStart(Host host)
    {
        _repairs?.OnStart(host);
        Members.OnStart(host);
        V3.OnStart(host);
        V3.Observe(host, host.Member!, _simulation.Timeline.Now); // It has just started.
        PollWatchers(host);
    }

    public void AfterIteration(Host host, Member member)
    {
        _repairs?.AfterIteration(host, member);
        Members.AfterIteration(host, member);
        Comparisons.AfterIteration(member);
        V3.Observe(host, member, _simulation.Timeline.Now);
        PollWatchers(host);
    }

    /// <summary>
    /// Creates the check for a forced new cluster started from a copy of this host's directory: it must have everything that the
    /// original had applied.
    /// </summary>
    public Action<Member> CreateCopyCheck(Host host) => Members.CreateCopyCheck(host) + V3.CreateCopyCheck(host);

    private void PollWatchers(Host host)
    {
        foreach (var watcher in _simulation.Watchers)
        {
            watcher.AfterIteration(host);
        }
    }
}
