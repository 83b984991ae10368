using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Receives messages from other members and queues them for the driver. Thread-safe.</summary>
internal sealed class PeerReceiver(MemberId self, ClusterMembership membership, DriverInbox inbox) : IPeerReceiver
{
    private MemberDriver? _driver;
    private SnapshotReceiver? _snapshots;
    private LeaderFailureDetector? _failures;

    /// <summary>Returns whether the driver gets a message.</summary>
    public Func<Message, bool> Admits { get; init; } = static _ => true;

    public bool IsReceivingSnapshot => _snapshots is { IsReceiving: true };

    /// <inheritdoc cref="SnapshotReceiver.Progress"/>
    public SnapshotProgress? SnapshotProgress => _snapshots?.Progress;

    /// <summary>Call it before any message can arrive.</summary>
    public void Connect(MemberDriver driver, SnapshotReceiver snapshots, LeaderFailureDetector failures)
    {
        _driver = driver;
        _snapshots = snapshots;
        _failures = failures;
    }

    /// <summary>
    /// Drops messages addressed to a former member at the same URL, whose removal others have yet to learn of. They assume entries on
    /// disk that this member lacks. etcd accepts such messages and panics.
    /// </summary>
    public bool TryReceive(Message message)
    {
        if ((message.To != self && message.To != MemberId.None) || IsMalformed(message) || !Admits(message))
        {
            return true;
        }

        return inbox.TryReceive(message);
    }

    public Task ReceiveSnapshotAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken) =>
        _snapshots is { } snapshots
            ? snapshots.ReceiveAsync(data, () => RequireAdmitted(readMessage()), readBackend, cancellationToken)
            : throw new IOException("the member is just starting");

    public void ReportUnreachable(MemberId member) => inbox.Post(() => _driver?.ReportUnreachable(member));

    public void ReportConnectionRefused(MemberId member) => inbox.Post(() => _failures?.OnConnectionRefused(member));

    public void ReportSnapshot(MemberId member, bool isReceived) =>
        inbox.Post(() => _driver?.ReportSnapshot(member, isReceived));

    public bool IsRemoved(MemberId member) => membership.Current.Removed.Contains(member);

    public void ReportOwnRemoval() => inbox.Post(() => _driver?.StopAsRemoved());

    private Message RequireAdmitted(Message snapshot) =>
        Admits(snapshot) ? snapshot : throw new IOException("this member refuses the sender's messages, and its log says why");

    /// <summary>Finds a snapshot message without its data, and an empty configuration change, which the log cannot store.</summary>
    private static bool IsMalformed(Message message) => message.Type == MessageType.Snapshot
        || (message.Entries.Count > 0 && message.Entries.Any(static entry => entry.Type != EntryType.Normal && entry.Data.IsEmpty));
}
