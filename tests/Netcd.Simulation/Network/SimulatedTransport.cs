using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.Transport;
using Netcd.Transport.Statistics;

namespace Netcd.Simulation.Network;

/// <summary>The peer transport of one simulated process.</summary>
internal sealed class SimulatedTransport(
    HostNetwork network,
    int host,
    SimulatedProcess process,
    HostClock clock,
    PlantedBug bug,
    TransportOptions options,
    IPeerReceiver receiver,
    TimeProvider time) : IPeerTransport
{
    private static readonly TimeSpan DisconnectPollInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<MemberId, (IReadOnlyList<string> Urls, TimeSpan Since)> _peers = [];
    private readonly Dictionary<MemberId, IReadOnlyList<string>> _remotes = [];
    private readonly TimeSpan _openedAt = network.Timeline.Now;
    private bool _isClosed;

    public int Host => host;

    public SimulatedProcess Process => process;

    public IPeerReceiver Receiver => receiver;

    public TransportOptions Options => options;

    public bool IsOpen => !_isClosed && !process.IsDead;

    public PeerStatistics Statistics { get; } = new(time);

    public SnapshotChecks Snapshots { get; } = new();

    /// <summary>Whether this is the member that <paramref name="from"/> addresses, and in the same cluster.</summary>
    public bool IsRecipient(SimulatedTransport from, MemberId recipient) =>
        recipient == options.Id && from.Options.ClusterId == options.ClusterId;

    /// <summary>Whether a message that the member sends now has entries that have left its memory.</summary>
    public bool IsFromWal(Message message) =>
        message is { Type: MessageType.Append, Entries: [var first, ..] } && first.Index <= process.Driver?.Node.Compacted.Index;

    public bool HasRemoved(SimulatedTransport from) => receiver.IsRemoved(from.Options.Id);

    public void AddPeer(MemberId member, IReadOnlyList<string> peerUrls) =>
        _peers.TryAdd(member, (peerUrls, network.Timeline.Now));

    public void UpdatePeer(MemberId member, IReadOnlyList<string> peerUrls)
    {
        if (_peers.TryGetValue(member, out var known))
        {
            _peers[member] = known with { Urls = peerUrls };
        }
    }

    public void RemovePeer(MemberId member) => _peers.Remove(member);

    /// <summary>Records a sender's URLs. A lagging member must be able to respond to members that it does not know yet.</summary>
    public void AddRemote(SimulatedTransport from) => _remotes.TryAdd(from.Options.Id, from.Options.PeerUrls);

    public void Send(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            if (IsOpen && HostOf(message.To) is { } to)
            {
                if (IsFromWal(message))
                {
                    network.Counters.AppendsFromWal++;
                }

                network.Send(this, to, message);
            }
        }
    }

    public void SendSnapshot(Message message, ISnapshotContent content)
    {
        if (!IsOpen || HostOf(message.To) is not { } to)
        {
            return;
        }

        network.Counters.Snapshots++;
        var sender = process.Driver!.Node; // Only the driver sends.
        try
        {
            Snapshots.OnSent(message, sender);
        }
        catch (SimulationFailedException failure)
        {
            network.Timeline.After(TimeSpan.Zero, () => throw failure); // The driver would take it for a failure of its own.
        }

        var written = new ArrayBufferWriter<byte>();
        content.Write(written);
        var data = bug.OnSnapshot(written.WrittenSpan.ToArray());
        var arrival = network.Delay(network[host, to]) + network.SnapshotTime();
        network.Timeline.After(arrival, () => ArriveAt(to, message, new InFlightSnapshot(network, data, content.WriteBackend)));
    }

    public ConnectionStart? ActiveSince(MemberId member)
    {
        if (!_peers.TryGetValue(member, out var peer) || network.FindHost(peer.Urls) is not { } to
            || network.FindReachable(host, to) is not { } other || other.Options.Id != member)
        {
            return null;
        }

        var since = new[] { peer.Since, other._openedAt, network[host, to].UpSince, network[to, host].UpSince }.Max();
        return new ConnectionStart(clock.TimestampAt(since), clock.UtcAt(since));
    }

    public ValueTask DisposeAsync()
    {
        _isClosed = true;
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the host of a member, or null if it is unknown.</summary>
    public int? HostOf(MemberId member) =>
        _peers.TryGetValue(member, out var peer) ? network.FindHost(peer.Urls)
        : _remotes.TryGetValue(member, out var urls) ? network.FindHost(urls)
        : null;

    private void ArriveAt(int to, Message message, InFlightSnapshot snapshot)
    {
        var other = network.FindReachable(host, to);
        if (other is null || !other.IsRecipient(this, message.To))
        {
            Report(message, isReceived: false);
            return;
        }

        var isReported = false;
        other.Process.Spawn(() => other.ReceiveSnapshotAsync(message, snapshot, isReceived =>
        {
            isReported = true;
            Report(message, isReceived);
        }));
        PollForDisconnect();

        // A process that dies during a snapshot transfer sends no response, but the connection breaks.
        void PollForDisconnect()
        {
            if (!isReported && other.IsOpen)
            {
                network.Timeline.After(DisconnectPollInterval, PollForDisconnect);
            }
            else if (!isReported)
            {
                Report(message, isReceived: false);
            }
        }
    }

    private void Report(Message snapshot, bool isReceived) => network.Timeline.After(
        TimeSpan.FromMilliseconds(1),
        () => process.Execute(() =>
        {
            Snapshots.OnReported(snapshot, isReceived);
            receiver.ReportSnapshot(snapshot.To, bug.OnSnapshotReport(isReceived));
        }));

    private async Task ReceiveSnapshotAsync(Message message, InFlightSnapshot snapshot, Action<bool> report)
    {
        try
        {
            using var data = snapshot.OpenData();
            await receiver.ReceiveSnapshotAsync(
                data, () => snapshot.FinishData(message), snapshot.ReadBackend, CancellationToken.None);
        }
        catch (IOException)
        {
            report(false);
            return;
        }

        report(true);
    }
}
