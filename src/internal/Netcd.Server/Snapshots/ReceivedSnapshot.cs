using Netcd.Disk.Backend;
using Netcd.Disk.Snapshots;
using Netcd.Raft.Messages;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>A snapshot received from the leader, ready to install: durable in the snapshot directory, and loaded.</summary>
/// <param name="Message">The Raft message that carried it.</param>
/// <param name="File">The snapshot file, not yet adopted.</param>
/// <param name="Backend">The file with the v3 keys; null if this member keeps none.</param>
/// <param name="State">The state loaded from the snapshot file and the backend.</param>
internal sealed record ReceivedSnapshot(Message Message, IncomingSnapshot File, IncomingBackend? Backend, AppliedState State) : IDisposable
{
    /// <summary>Deletes the files that were not adopted.</summary>
    public void Dispose()
    {
        File.Dispose();
        Backend?.Dispose();
    }
}
