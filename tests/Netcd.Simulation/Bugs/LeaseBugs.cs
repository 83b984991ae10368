using Netcd.Server.V3.Leases;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Faults;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Bugs;

/// <summary>The leader confirms a renewal from its own store, without a read index.</summary>
internal sealed class StaleRenewal : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.RevokedLeasesStayGone];

    /// <summary>Followers apply what a leader with a full disk cannot.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.FullDisk];

    public override ValueTask<LeaseTtl[]?> OnRenewal(Member leader, RenewRequest request)
    {
        var renewal = base.OnRenewal(leader, request);
        return leader.V3.LeaseClocks.IsRunning && request.Leases.All(lease => leader.V3.Store.Leases.TryFind(lease, out _))
            ? new(ReadFromStore(leader, request.Leases))
            : renewal;
    }
}

/// <summary>The leader drops renewals that it cannot confirm, and lets their leases expire.</summary>
internal sealed class RefusedRenewal : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.RenewalsCountOnArrival];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.FullDisk];

    public override ValueTask<LeaseTtl[]?> OnRenewal(Member leader, RenewRequest request) =>
        leader.Disk.RejectsWrites ? default : base.OnRenewal(leader, request);
}
