using Netcd.Api.V3.Messages;
using Netcd.Server.V3.Leases;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.Store.V2.Events;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Bugs;

/// <summary>A watcher occasionally receives an event twice.</summary>
internal sealed class RepeatedEvent(SimulationRandom random) : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.WatchedInOrder];

    public override int DeliveryCount(StoreEvent watched) => random.Percent(2) ? 2 : 1;
}

/// <summary>A watcher stops receiving events at some point, and its watch is not closed.</summary>
internal sealed class LostWatch(SimulationRandom random) : PlantedBug
{
    private readonly ulong _last = (ulong)(20 + random.Below(100));

    public override IReadOnlyList<Rule> DetectedBy => [Rule.WatchedToTheEnd];

    public override int DeliveryCount(StoreEvent watched) => watched.Index > _last ? 0 : 1;
}

/// <summary>The clock of a new leader jumps ahead, so keys expire early.</summary>
internal sealed class EarlyExpiry : PlantedBug
{
    private static readonly TimeSpan Jump = TimeSpan.FromSeconds(20);

    public override IReadOnlyList<Rule> DetectedBy => [Rule.NoEarlyExpiry];

    public override void OnElected(HostClock clock) => clock.Jump(Jump);
}

/// <summary>The leader acknowledges a v3 lease renewal forwarded by a follower, but does not renew the lease.</summary>
internal sealed class LostRenewal : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.LeasesLast];

    public override ValueTask<LeaseTtl[]?> OnRenewal(Member leader, RenewRequest request) => new(ReadFromStore(leader, request.Leases));
}

/// <summary>A v3 watcher receives the events of one transaction in separate responses.</summary>
internal sealed class SplitTransaction : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.WholeRevisions];

    public override IEnumerable<WatchResponse> OnWatch(WatchResponse response) => response.Events.Count < 2
        ? [response]
        : response.Events.Select(one => new WatchResponse { Header = response.Header, Events = { one } });
}

/// <summary>A new leader counts the time before its election toward the expiry grace period.</summary>
internal sealed class LostGrace : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.GraceOfNewLeaders];

    public override void OnElected(HostClock clock) => clock.Jump(Simulation.ElectionTimeout);
}

/// <summary>The snapshot data is silently truncated in transit.</summary>
internal sealed class LostSnapshotTail : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.Recovery];

    public override byte[] OnSnapshot(byte[] data) => data[..(data.Length / 2)];
}
