using Netcd.Disk.Backend;
using Netcd.Disk.Snapshots;
using Netcd.Raft.Messages;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>A snapshot from a leader that lies ready: durable beside the others, and loaded.</summary>
/// <param name="Message">With which it came.</param>
/// <param name="File">Its file, which nobody knows yet.</param>
/// <param name="Backend">The file with the keys of the v3 API; null if this member keeps none.</param>
/// <param name="State">The state that was loaded from the snapshot's file and the backend.</param>
internal sealed record ReceivedSnapshot(Message Message, IncomingSnapshot File, IncomingBackend? Backend, AppliedState State) : IDisposable
{
    /// <summary>Deletes the files that were not adopted.</summary>
    public void Dispose()
    {
        File.Dispose();
        Backend?.Dispose();
    }
}
