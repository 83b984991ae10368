using Netcd.Api.V3.Messages;
using Netcd.Disk.Files;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.Server.V3.Leases;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.Store.V2.Events;
using Netcd.TestKit.Files;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Bugs;

/// <summary>
/// A bug that a member could have, injected from outside through the network, the disk, the clock or the responses to clients. This
/// base class injects nothing. Each simulation gets a new instance.
/// </summary>
internal class PlantedBug
{
    /// <summary>The invariants that the bug violates, and through which it must be detected. Empty for no bug.</summary>
    public virtual IReadOnlyList<Rule> DetectedBy => [];

    /// <summary>The fault kinds that expose the bug. Runs with this bug inject no others.</summary>
    public virtual IReadOnlyList<FaultKind> Faults => Enum.GetValues<FaultKind>();

    /// <summary>Returns the messages to transmit when a member sends <paramref name="message"/>.</summary>
    public virtual IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) => [message];

    /// <summary>Returns the messages to deliver when <paramref name="message"/> arrives.</summary>
    public virtual IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) => [message];

    /// <summary>Returns the snapshot data to deliver.</summary>
    public virtual byte[] OnSnapshot(byte[] data) => data;

    /// <summary>Returns the result of a snapshot transfer that the sender acts on.</summary>
    public virtual bool OnSnapshotReport(bool isReceived) => isReceived;

    /// <summary>Writes to a file.</summary>
    public virtual void OnWrite(IFile file, long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

    /// <summary>Syncs a file.</summary>
    /// <param name="disk">The disk of the file.</param>
    /// <param name="file">The file.</param>
    /// <param name="writtenBytes">The bytes written to it since the last sync.</param>
    public virtual void OnSync(SimulatedDisk disk, IFile file, int writtenBytes) => file.Sync();

    /// <summary>Returns the task on which a quorum read waits until the member's store is up to date.</summary>
    /// <param name="process">The member's process.</param>
    /// <param name="confirmed">The task that it waits on without the bug.</param>
    public virtual Task<ProposalResult.Failed?> OnRead(SimulatedProcess process, Task<ProposalResult.Failed?> confirmed) => confirmed;

    /// <summary>Returns how many times an event is delivered to a watcher.</summary>
    public virtual int DeliveryCount(StoreEvent watched) => 1;

    /// <summary>Handles lease renewals forwarded by a follower. Returns null if the member is not the leader.</summary>
    public virtual ValueTask<LeaseTtl[]?> OnRenewal(Member leader, RenewRequest request) =>
        leader.V3.LeaseTimes.RenewLocalAsync(request, CancellationToken.None);

    /// <summary>Returns the responses to deliver to a v3 watcher in place of a response.</summary>
    public virtual IEnumerable<WatchResponse> OnWatch(WatchResponse response) => [response];

    /// <summary>Returns what a start finds of a WAL segment that is damaged at an offset.</summary>
    public virtual byte[] OnDamagedLog(byte[] segment, int offset) => segment;

    /// <summary>Called before a member starts on these files.</summary>
    public virtual void OnBoot(MemoryFileSystem files)
    {
    }

    /// <summary>Called when a member becomes leader.</summary>
    public virtual void OnElected(HostClock clock)
    {
    }

    /// <summary>Returns the response to renewals without renewing anything.</summary>
    protected static LeaseTtl[] ReadFromStore(Member leader, long[] leases) =>
        Array.ConvertAll(leases, lease => LeaseTtl.Renewed(leader.V3.Store.Leases.TryFind(lease, out var found) ? found.TtlSeconds : 0));
}
