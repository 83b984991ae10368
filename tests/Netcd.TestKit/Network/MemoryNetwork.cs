using System.Collections.Concurrent;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.TestKit.Network;

/// <summary>An in-memory network between the members of one test. Messages arrive immediately unless the test cuts links.</summary>
/// <remarks>Thread-safe. Members are found by their peer URLs, as in production.</remarks>
public sealed class MemoryNetwork(TimeProvider time) : IClusterInquiry
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, MemoryTransport> _listening = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (Func<RemoteCluster> Members, Func<RemoteVersion> Version)> _responders =
        new(StringComparer.Ordinal);
    private int _statusRequests;

    private readonly HashSet<MemberId> _isolated = [];
    private int _snapshotCount;
    private int _snapshotBytesMax = int.MaxValue;
    private Func<Message, bool> _shouldDrop = static _ => false;
    private Func<Message, Message> _transform = static message => message;

    /// <summary>The number of snapshots sent so far, including those that did not arrive.</summary>
    public int SnapshotCount => Volatile.Read(ref _snapshotCount);

    /// <summary>The number of data bytes after which a snapshot transfer is aborted. Default: no limit.</summary>
    public int SnapshotBytesMax
    {
        get => Volatile.Read(ref _snapshotBytesMax);
        set => Volatile.Write(ref _snapshotBytesMax, value);
    }

    /// <summary>Takes the content of each snapshot in place of its recipient. The transfer then never ends. Default: null.</summary>
    public Action<ISnapshotContent>? InterceptSnapshot { get; set; }

    /// <summary>Whether snapshots arrive without their v2 store, as those of etcd 3.8 do.</summary>
    public bool OmitsV2Data { get; set; }

    /// <summary>Selects the messages to drop silently. Default: none.</summary>
    public Func<Message, bool> ShouldDrop
    {
        get => Volatile.Read(ref _shouldDrop);
        set => Volatile.Write(ref _shouldDrop, value);
    }

    /// <summary>Transforms messages in transit, so that a member can imitate another implementation. Default: no change.</summary>
    public Func<Message, Message> Transform
    {
        get => Volatile.Read(ref _transform);
        set => Volatile.Write(ref _transform, value);
    }

    /// <summary>The least that a netcd member reports if it keeps v3 data.</summary>
    public static byte[] NetcdStatus => """{"v3Revision":1,"historyId":"0-0"}"""u8.ToArray();

    /// <summary>The same with <c>--allow-v3-keys</c>.</summary>
    public static byte[] StatusWithoutV3 => """{"historyId":"0-0"}"""u8.ToArray();

    /// <summary>The cluster status that every peer reports, as JSON. Empty, the default, as from an etcd; null for a timeout.</summary>
    public byte[]? Status { get; set; } = [];

    /// <summary>Selects the peer URLs that report no status whatever <see cref="Status"/> is, as an etcd. Default: none.</summary>
    public Func<string, bool> IsEtcd { get; set; } = static _ => false;

    /// <summary>What single peer URLs report instead of <see cref="Status"/>.</summary>
    public ConcurrentDictionary<string, byte[]?> StatusAt { get; } = new(StringComparer.Ordinal);

    /// <summary>The peer URL of each connection that a follower has opened ahead of its renewals.</summary>
    public ConcurrentQueue<string> RenewalConnections { get; } = [];

    /// <summary>Serves every status request instead, in its own time.</summary>
    public Func<Task<byte[]?>>? ServeStatus { get; set; }

    /// <summary>Returns the present status at a peer URL, in place of a fixed one.</summary>
    public Func<string, byte[]?>? ReadStatus { get; set; }

    /// <summary>How often <see cref="Status"/> was requested.</summary>
    public int StatusRequests => Volatile.Read(ref _statusRequests);

    /// <summary>Creates a member's transport and makes the member reachable.</summary>
    public IPeerTransport Connect(TransportOptions options, IPeerReceiver receiver)
    {
        var transport = new MemoryTransport(this, options, receiver, time);
        lock (_gate)
        {
            foreach (var url in options.PeerUrls)
            {
                _listening[url] = transport;
            }
        }

        return transport;
    }

    /// <summary>Sets the responses to membership and version queries at a peer URL.</summary>
    public void SetResponses(string peerUrl, Func<RemoteCluster> members, Func<RemoteVersion> version)
    {
        lock (_gate)
        {
            _responders[peerUrl] = (members, version);
        }
    }

    /// <summary>Stops responding to queries at a peer URL.</summary>
    public void ClearResponses(string peerUrl)
    {
        lock (_gate)
        {
            _responders.Remove(peerUrl);
        }
    }

    /// <summary>Serves a lease request at a peer URL. By default nobody responds, since only the API layer does.</summary>
    public Func<string, ReadOnlyMemory<byte>, Task<byte[]?>> ServeLeaseRequest { get; set; } =
        static (_, _) => Task.FromResult<byte[]?>(null);

    /// <summary>Serves the hash of a revision at a peer URL. By default nobody responds.</summary>
    public Func<string, long, Task<RemoteHash?>> ServeHashRequest { get; set; } = static (_, _) => Task.FromResult<RemoteHash?>(null);

    /// <summary>Serves a request for pieces at a peer URL. By default nobody responds.</summary>
    public Func<string, ReadOnlyMemory<byte>, Task<byte[]?>> ServePieces { get; set; } = static (_, _) => Task.FromResult<byte[]?>(null);

    /// <summary>The leader's response to a request for a promotion. Default: false, since a netcd leader needs none.</summary>
    public bool? PromotionVerdict { get; set; } = false;

    /// <summary>Cuts all links of a member.</summary>
    public void Isolate(MemberId member)
    {
        lock (_gate)
        {
            _isolated.Add(member);
        }
    }

    /// <summary>Hands a message to its recipient, such as one that was held up on its way.</summary>
    public void Deliver(Message message) => TransportOf(message.To).Receiver.TryReceive(message);

    /// <summary>Tells a member that the port of another has refused its connection.</summary>
    public void Refuse(MemberId dialer, MemberId target) => TransportOf(dialer).Receiver.ReportConnectionRefused(target);

    /// <summary>Restores the links that <see cref="Isolate"/> cut.</summary>
    public void Reconnect(MemberId member)
    {
        lock (_gate)
        {
            _isolated.Remove(member);
        }
    }

    public Task<RemoteCluster?> GetMembersAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult(ResponderAt(peerUrl)?.Members());

    public Task<RemoteVersion?> GetVersionAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult(ResponderAt(peerUrl)?.Version());

    public Task<RemoteHash?> GetHashAsync(
        string peerUrl, ClusterId cluster, long revision, TimeSpan timeout, CancellationToken cancellationToken) =>
        ServeHashRequest(peerUrl, revision);

    public Task<byte[]?> GetStatusAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _statusRequests);
        var status = ReadStatus?.Invoke(peerUrl) ?? StatusAt.GetValueOrDefault(peerUrl, Status); // Only the API layer has a real one.
        return ServeStatus?.Invoke() ?? Task.FromResult(ResponderAt(peerUrl) is null ? null : IsEtcd(peerUrl) ? [] : status);
    }

    public Task<byte[]?> GetPiecesAsync(
        string peerUrl, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        ServePieces(peerUrl, request);

    public Task<RemoteVersion?> ConnectForRenewalsAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken)
    {
        RenewalConnections.Enqueue(peerUrl);
        return Task.FromResult<RemoteVersion?>(null);
    }

    public Task<byte[]?> SendLeaseRequestAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        ServeLeaseRequest(peerUrl, request).WaitAsync(cancellationToken);

    public Task<bool?> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) => Task.FromResult(PromotionVerdict);

    /// <summary>Resolves all names except those under <c>invalid</c> (RFC 2606). <c>other-name-of-b</c> is an alias of <c>b</c>.</summary>
    public Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>(new Uri(peerUrl).Host.EndsWith(".invalid", StringComparison.Ordinal)
            ? []
            : [new Uri(peerUrl).Authority.Replace("other-name-of-", "", StringComparison.Ordinal)]);

    /// <summary>Returns the transport at one of the URLs, if the link between the two members is up.</summary>
    internal MemoryTransport? Find(MemberId from, MemberId to, IReadOnlyList<string> peerUrls)
    {
        lock (_gate)
        {
            if (_isolated.Contains(from) || _isolated.Contains(to))
            {
                return null;
            }

            foreach (var url in peerUrls)
            {
                if (_listening.TryGetValue(url, out var transport) && transport.Options.Id == to)
                {
                    return transport;
                }
            }

            return null;
        }
    }

    internal void CountSnapshot() => Interlocked.Increment(ref _snapshotCount);

    internal void Unregister(MemoryTransport transport)
    {
        lock (_gate)
        {
            foreach (var url in transport.Options.PeerUrls)
            {
                if (_listening.GetValueOrDefault(url) == transport)
                {
                    _listening.Remove(url);
                }
            }
        }
    }

    private MemoryTransport TransportOf(MemberId member)
    {
        lock (_gate)
        {
            return _listening.Values.First(transport => transport.Options.Id == member);
        }
    }

    private (Func<RemoteCluster> Members, Func<RemoteVersion> Version)? ResponderAt(string peerUrl)
    {
        lock (_gate)
        {
            return _responders.TryGetValue(peerUrl, out var responder) ? responder : null;
        }
    }
}
