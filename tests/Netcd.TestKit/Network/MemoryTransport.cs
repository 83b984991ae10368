using System.Buffers;
using System.Collections.Concurrent;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport;
using Netcd.Transport.Statistics;

namespace Netcd.TestKit.Network;

/// <summary>One member's transport in a <see cref="MemoryNetwork"/>.</summary>
internal sealed class MemoryTransport(
    MemoryNetwork network, TransportOptions options, IPeerReceiver receiver, TimeProvider time) : IPeerTransport
{
    private readonly ConcurrentDictionary<MemberId, (IReadOnlyList<string> Urls, ConnectionStart Since)> _peers = new();
    private readonly ConnectionStart _startedAt = ConnectionStart.Now(time);
    private volatile bool _isClosed;

    public TransportOptions Options => options;

    public IPeerReceiver Receiver => receiver;

    public PeerStatistics Statistics { get; } = new(time);

    public void AddPeer(MemberId member, IReadOnlyList<string> peerUrls) =>
        _peers.TryAdd(member, (peerUrls, ConnectionStart.Now(time)));

    public void UpdatePeer(MemberId member, IReadOnlyList<string> peerUrls)
    {
        if (_peers.TryGetValue(member, out var known))
        {
            _peers[member] = known with { Urls = peerUrls };
        }
    }

    public void RemovePeer(MemberId member) => _peers.TryRemove(member, out _);

    public void Send(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            if (!_peers.TryGetValue(message.To, out var peer) || network.ShouldDrop(message))
            {
                continue;
            }

            if (FindReachable(message.To, peer.Urls) is not { } other || !other.TryDeliver(network.Transform(message)))
            {
                receiver.ReportUnreachable(message.To);
            }
        }
    }

    public void SendSnapshot(Message message, ISnapshotContent content)
    {
        if (network.InterceptSnapshot is { } intercept)
        {
            intercept(content);
            return;
        }

        network.CountSnapshot();
        _ = TransferSnapshotAsync(message, content);
    }

    public ConnectionStart? ActiveSince(MemberId member) =>
        _peers.TryGetValue(member, out var peer) && FindReachable(member, peer.Urls) is { } other
            ? (other._startedAt.Timestamp > peer.Since.Timestamp ? other._startedAt : peer.Since)
            : null;

    public ValueTask DisposeAsync()
    {
        _isClosed = true;
        network.Unregister(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns false if the message is dropped.</summary>
    private bool TryDeliver(Message message) => !_isClosed && receiver.TryReceive(message);

    private MemoryTransport? FindReachable(MemberId member, IReadOnlyList<string> urls)
    {
        var other = _isClosed ? null : network.Find(options.Id, member, urls);
        if (other is null || other._isClosed || other.Options.ClusterId != options.ClusterId)
        {
            return null;
        }

        if (other.ConsidersRemoved(options.Id))
        {
            receiver.ReportOwnRemoval();
            return null;
        }

        return other;
    }

    private bool ConsidersRemoved(MemberId member) => receiver.IsRemoved(member);

    private async Task TransferSnapshotAsync(Message message, ISnapshotContent content)
    {
        await Task.Yield();
        var isReceived = false;
        if (_peers.TryGetValue(message.To, out var peer) && FindReachable(message.To, peer.Urls) is { } other)
        {
            isReceived = await other.ReceiveSnapshotAsync(message, content);
        }

        receiver.ReportSnapshot(message.To, isReceived);
    }

    private async Task<bool> ReceiveSnapshotAsync(Message message, ISnapshotContent content)
    {
        var data = new ArrayBufferWriter<byte>();
        content.Write(data);
        if (data.WrittenCount != content.LengthBytes)
        {
            throw new InvalidOperationException($"{data.WrittenCount} bytes of a snapshot instead of {content.LengthBytes}.");
        }

        if (network.OmitsV2Data)
        {
            data.Clear();
        }

        var isComplete = data.WrittenCount <= network.SnapshotBytesMax;
        using var stream = new MemoryStream((isComplete ? data.WrittenSpan : data.WrittenSpan[..network.SnapshotBytesMax]).ToArray());
        var file = new ArrayBufferWriter<byte>();
        content.WriteBackend(file);
        using var backend = new MemoryStream(file.WrittenSpan.ToArray());
        try
        {
            await receiver.ReceiveSnapshotAsync(
                stream,
                () => !isComplete ? throw new IOException("the connection broke off")
                    : stream.Position == stream.Length ? message
                    : throw new InvalidOperationException("The snapshot's message was read before the end of its data."),
                buffer => backend.ReadAsync(buffer),
                CancellationToken.None);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
