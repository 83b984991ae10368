using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Netcd.Http;
using Netcd.Raft;
using Netcd.Transport.Inbound;
using Netcd.Transport.Outbound;

namespace Netcd.Transport;

/// <summary>The peers that this member is connected to. Thread-safe.</summary>
internal sealed class PeerSet(LocalMember local, MessageIntake intake)
{
    /// <summary>The limit on unknown senders that get replies. No real cluster has more members.</summary>
    private const int RemotesMax = 64;

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<MemberId, Peer> _peers = new();
    private readonly ConcurrentDictionary<MemberId, RemotePeer> _remotes = new();
    private readonly List<Task> _stopping = [];
    private bool _isStopped;

    public Peer? Find(MemberId member) => _peers.GetValueOrDefault(member);

    public RemotePeer? FindRemote(MemberId member) => _remotes.GetValueOrDefault(member);

    public void Add(MemberId member, IReadOnlyList<string> peerUrls)
    {
        lock (_gate)
        {
            if (_isStopped || member == local.Options.Id || _peers.ContainsKey(member)
                || !TryCreateContext(member, peerUrls, out var contact))
            {
                return;
            }

            local.Statistics.Follower(member); // List it in the statistics from now on.
            _peers[member] = new Peer(contact, intake);
            TransportLog.PeerAdded(local.Logger, member);
        }
    }

    public void Update(MemberId member, IReadOnlyList<string> peerUrls)
    {
        if (Find(member) is not { } peer)
        {
            return;
        }

        var urlList = string.Join(',', peerUrls);
        try
        {
            peer.Update(peerUrls);
            TransportLog.PeerUpdated(local.Logger, member, urlList);
        }
        catch (UriFormatException)
        {
            TransportLog.BadUrls(local.Logger, member, urlList);
        }
    }

    public void Remove(MemberId member)
    {
        lock (_gate)
        {
            if (_peers.TryRemove(member, out var peer))
            {
                _stopping.RemoveAll(task => task.IsCompleted);
                _stopping.Add(peer.DisposeAsync().AsTask());
                local.Statistics.Remove(member);
                TransportLog.PeerRemoved(local.Logger, member);
            }
        }
    }

    /// <summary>Registers the request's sender as a remote, so that it gets replies even if it is not a known member.</summary>
    public void AddSenderAsRemote(HttpExchange exchange)
    {
        if (HexId.TryParse(exchange.Header("X-Server-From"u8), out var from))
        {
            AddRemote(from, exchange);
        }
    }

    /// <summary>Registers a remote at the peer URLs given in its request.</summary>
    public void AddRemote(MemberId from, HttpExchange exchange)
    {
        var urls = exchange.Header("X-PeerURLs"u8);
        if (urls.IsEmpty || from == local.Options.Id || _peers.ContainsKey(from) || _remotes.ContainsKey(from)
            || local.Receiver.IsRemoved(from))
        {
            return;
        }

        lock (_gate)
        {
            if (!_isStopped && _remotes.Count < RemotesMax && !_remotes.ContainsKey(from)
                && TryCreateContext(from, Encoding.ASCII.GetString(urls).Split(','), out var contact))
            {
                _remotes[from] = new RemotePeer(contact);
            }
        }
    }

    public async Task StopAsync()
    {
        Task[] stopping;
        lock (_gate)
        {
            _isStopped = true;
            stopping =
            [
                .. _stopping,
                .. _peers.Values.Select(peer => peer.DisposeAsync().AsTask()),
                .. _remotes.Values.Select(remote => remote.DisposeAsync().AsTask()),
            ];
            _peers.Clear();
            _remotes.Clear();
        }

        await Task.WhenAll(stopping);
    }

    private bool TryCreateContext(
        MemberId member, IReadOnlyList<string> peerUrls, [NotNullWhen(true)] out PeerContext? contact)
    {
        try
        {
            contact = new PeerContext(member, new UrlPicker(peerUrls), local);
            return true;
        }
        catch (UriFormatException)
        {
            TransportLog.BadUrls(local.Logger, member, PeerAdmission.Sanitize(string.Join(',', peerUrls)));
            contact = null;
            return false;
        }
    }
}
