using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport.Duplicates;
using Netcd.Transport.Framing;
using Netcd.Transport.Inbound;
using Netcd.Transport.Outbound;
using Netcd.Transport.Statistics;

namespace Netcd.Transport;

/// <summary>The peer transport over HTTP, compatible with etcd's rafthttp. Thread-safe.</summary>
public sealed class PeerTransport : IPeerTransport
{
    /// <summary>The caller's thread sends so many entries by itself. For more, it pays to wake the writers, which batch them.</summary>
    private const int DirectEntriesMax = 8;

    private const int DirectEntryBytesMax = 8 * 1024;

    private readonly PeerHttp _http;
    private readonly PeerSet _peers;

    /// <remarks>Without <paramref name="tls"/>, https peers are validated against the system's trust store.</remarks>
    public PeerTransport(
        TransportOptions options,
        IPeerReceiver receiver,
        TimeProvider time,
        ILoggerFactory loggers,
        IPeerTls? tls = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _http = new PeerHttp(options.DialTimeout, time, tls) { CompletesInline = true, ElectionTimeout = options.ElectionTimeout };
        Statistics = new PeerStatistics(time);
        var local = new LocalMember
        {
            Options = options,
            Identity = ProcessIdentity.Create(options.ClusterId, options.Id),
            Receiver = receiver,
            Time = time,
            Logger = loggers.CreateLogger<PeerTransport>(),
            Statistics = Statistics,
            Http = _http,
        };
        var intake = new MessageIntake(receiver, Statistics);
        _peers = new PeerSet(local, intake);
        Endpoints = new PeerEndpoints(local, _peers, intake);
    }

    /// <summary>The endpoints to serve on the peer port.</summary>
    public PeerEndpoints Endpoints { get; }

    public PeerStatistics Statistics { get; }

    public void AddPeer(MemberId member, IReadOnlyList<string> peerUrls) => _peers.Add(member, peerUrls);

    public void UpdatePeer(MemberId member, IReadOnlyList<string> peerUrls) => _peers.Update(member, peerUrls);

    public void RemovePeer(MemberId member) => _peers.Remove(member);

    public void Send(IReadOnlyList<Message> messages)
    {
        ArgumentNullException.ThrowIfNull(messages);
        var hasFewEntries = HasFewEntries(messages);
        foreach (var message in messages)
        {
            if (_peers.Find(message.To) is { } peer)
            {
                if (message.Type == MessageType.Append)
                {
                    Statistics.Sent.Record(MessageSize.BytesOf(message));
                }

                peer.Send(message, isDirect: hasFewEntries || message.Entries.Count == 0);
            }
            else
            {
                _peers.FindRemote(message.To)?.Send(message);
            }
        }
    }

    public void SendSnapshot(Message message, ISnapshotContent content)
    {
        ArgumentNullException.ThrowIfNull(message);
        _peers.Find(message.To)?.SendSnapshot(message, content);
    }

    public ConnectionStart? ActiveSince(MemberId member) => _peers.Find(member)?.ActiveSince;

    public bool IsDialedBy(MemberId member) => _peers.Find(member)?.Slot(StreamKind.Message).IsAttached == true;

    public async ValueTask DisposeAsync()
    {
        await _peers.StopAsync();
        _http.Dispose();
    }

    private static bool HasFewEntries(IReadOnlyList<Message> messages)
    {
        var count = 0;
        for (var i = 0; i < messages.Count; i++)
        {
            var entries = messages[i].Entries;
            for (var j = 0; j < entries.Count; j++)
            {
                if (++count > DirectEntriesMax || entries[j].Data.Length > DirectEntryBytesMax)
                {
                    return false;
                }
            }
        }

        return true;
    }
}
