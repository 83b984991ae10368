using Netcd.Disk.Files;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Bugs;

/// <summary>
/// Treats a snapshot as applied as soon as it has replaced the log. Quorum reads that are waiting for their read index then proceed
/// against the old store.
/// </summary>
internal sealed class EarlyRead : PlantedBug
{
    private readonly List<Reader> _readers = [];

    public override IReadOnlyList<Rule> DetectedBy => [Rule.TrueReads];

    /// <summary>Needs a reader on a member that can catch up only through a snapshot.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeftBehind];

    public override async Task<ProposalResult.Failed?> OnRead(SimulatedProcess process, Task<ProposalResult.Failed?> confirmed)
    {
        var reader = new Reader(process);
        _readers.Add(reader);
        var first = await Task.WhenAny(confirmed, reader.Released.Task);
        _readers.Remove(reader);
        return await first;
    }

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message)
    {
        if (message.Type == MessageType.ReadIndexResponse)
        {
            ReadersOf(at.Process).ForEach(reader => reader.KnowsIndex = true);
        }

        return [message];
    }

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        file.Sync();
        if (disk.Process.Driver is { Node: var node } && node.AppliedIndex < node.Compacted.Index)
        {
            ReadersOf(disk.Process).FindAll(reader => reader.KnowsIndex).ForEach(reader => reader.Released.TrySetResult(null));
        }
    }

    private List<Reader> ReadersOf(SimulatedProcess process) => _readers.FindAll(reader => reader.Process == process);

    private sealed class Reader(SimulatedProcess process)
    {
        public SimulatedProcess Process => process;

        public bool KnowsIndex { get; set; }

        public TaskCompletionSource<ProposalResult.Failed?> Released { get; } = new();
    }
}
