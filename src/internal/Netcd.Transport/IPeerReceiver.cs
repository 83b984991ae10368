using Netcd.Raft;
using Netcd.Raft.Messages;

namespace Netcd.Transport;

/// <summary>The local member as the transport sees it: receives what peers send. All methods are thread-safe.</summary>
public interface IPeerReceiver
{
    /// <summary>Enqueues a message without blocking. Returns false if it was dropped because the queue is full.</summary>
    bool TryReceive(Message message);

    /// <summary>Receives a snapshot. Completes when it is on disk and has been passed to Raft.</summary>
    /// <param name="data">The v2 store's JSON, forward-only. May be left partly unread if this method throws.</param>
    /// <param name="readMessage">Returns the message once <paramref name="data"/> has been read to the end.</param>
    /// <param name="readBackend">
    /// Reads the next chunk of the <c>db</c> file that follows the message and returns its length, or 0 at the end. Need not be called.
    /// </param>
    /// <param name="cancellationToken">Canceled when the sender disconnects or this member stops.</param>
    /// <exception cref="IOException">The snapshot could not be saved. The exception's message is returned to the sender.</exception>
    Task ReceiveSnapshotAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken);

    /// <summary>Reports that a message to <paramref name="member"/> was lost.</summary>
    void ReportUnreachable(MemberId member);

    /// <summary>Reports that a stream from <paramref name="member"/> broke and the redial was refused, as when a process exits.</summary>
    void ReportConnectionRefused(MemberId member);

    /// <summary>Reports whether a snapshot was delivered.</summary>
    void ReportSnapshot(MemberId member, bool isReceived);

    /// <summary>Whether the member was removed from the cluster. A removed ID is never reused.</summary>
    bool IsRemoved(MemberId member);

    /// <summary>Reports that a peer says this member was removed (status 410 or 403). The member must stop.</summary>
    void ReportOwnRemoval();
}
