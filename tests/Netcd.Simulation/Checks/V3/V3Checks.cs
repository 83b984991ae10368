using Netcd.Server;
using Netcd.Server.State;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Checks.V3;

/// <summary>All invariant checks of the v3 API.</summary>
internal sealed class V3Checks
{
    private readonly RevisionChecks _members;
    private readonly Dictionary<int, ulong> _applied = []; // By host.

    public V3Checks()
    {
        _members = new RevisionChecks(History);
        Responses = new V3ResponseChecks(History);
    }

    public V3ReferenceHistory History { get; } = new();

    public V3ResponseChecks Responses { get; }

    public LeaseChecks Leases { get; } = new();

    public AuthChecks Auth { get; } = new();

    /// <summary>Whether the run has v3 users.</summary>
    public bool ChecksAuth { get; set; }

    public void OnStart(Host host)
    {
        _applied.Remove(host.Number);
        _members.OnStart(host.Number);
        Leases.OnStart(host.Number);
    }

    /// <summary>Checks a member's state before any reader sees it.</summary>
    public void Observe(Host host, Member member, TimeSpan now)
    {
        var applied = host.Process!.Driver!.Node.AppliedIndex; // The member is running.
        if (ChecksAuth)
        {
            Auth.Observe(host.Name, host.Process.Driver.Node, member.V3.Store.Auth);
        }

        if (member.V3.IsServed && _applied.GetValueOrDefault(host.Number) != applied)
        {
            _applied[host.Number] = applied;
            try
            {
                _members.Observe(host.Number, host.Name, member.V3.Store);
            }
            catch (ValueUnavailableException) when (member.IsDamaged)
            {
                // An error is not a wrong response. The check has found the damage as any reader would.
            }

            Leases.Observe(host.Number, member.V3.Store.Leases, now);
        }
    }

    /// <summary>Creates the check for a forced new cluster started from a copy of a directory.</summary>
    public Action<Member> CreateCopyCheck(Host host)
    {
        var check = _members.CreateCopyCheck(host.Number, host.Name);
        return copy => check(copy.V3.Store);
    }

    /// <summary>
    /// Checks that all members end with the same revision, compacted revision and leases. The changes themselves were compared
    /// throughout the run.
    /// </summary>
    public void AtEnd(IReadOnlyCollection<Host> hosts)
    {
        foreach (var states in
            hosts.Select(host => (host.Name, State: StateOf(host.Member!.V3.Store))).GroupBy(host => host.State).Skip(1))
        {
            throw new SimulationFailedException(
                Rule.EqualStores, $"in the end {states.First().Name} is "
                    + $"at {states.Key}, and {hosts.First().Name} at {StateOf(hosts.First().Member!.V3.Store)}");
        }

        Auth.AtEnd(Enumerable.Range(0, (int)History.Last + 1).SelectMany(revision => History.At(revision)));
        Responses.AtEnd(hosts.First().Member!.V3.Store.CurrentRevision);
    }

    private static string StateOf(Mvcc.MvccReader keys) =>
        $"revision {keys.CurrentRevision}, compacted at {keys.CompactedRevision}, with the "
            + $"leases [{string.Join(", ", keys.Leases.List())}]";
}
