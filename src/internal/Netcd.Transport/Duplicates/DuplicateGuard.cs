using System.Net;
using System.Text;
using Netcd.Http;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Duplicates;

/// <summary>Keeps out a second process with a peer's ID, such as a cloned machine. Thread-safe.</summary>
/// <remarks>
/// The peer is the process that responds at its peer URL. A sender is a duplicate only if another process responds there after the
/// sender's request has arrived, which a restart or a move cannot cause. If nothing responds, the sender is admitted.
/// </remarks>
internal sealed class DuplicateGuard(PeerContext contact, CancellationToken stopped)
{
    /// <summary>The body of the 412 response to a duplicate.</summary>
    public const string Refusal = "duplicate member";

    /// <summary>Beyond this, the oldest is forgotten.</summary>
    private const int DuplicatesMax = 16;

    /// <summary>Delays a restarted peer, once, if its peer URL does not respond.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A sender is reported only if it keeps trying. The last requests of a process may arrive after its successor's.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly string _prefix = ProcessIdentity.PrefixOf(contact.Local.Options.ClusterId, contact.Member);

    /// <summary>When each was first refused. They stay out while the peer is down, until they respond at its URL themselves.</summary>
    private readonly Dictionary<string, long> _duplicates = [];

    private volatile string? _admitted;

    private LocalMember Local => contact.Local;

    /// <summary>Whether a request in the peer's name may be served. etcd members send no identity, and always may.</summary>
    public ValueTask<bool> AdmitsAsync(HttpExchange exchange)
    {
        var sender = Encoding.ASCII.GetString(exchange.Header(ProcessIdentity.HeaderUtf8));
        return sender == _admitted || !ProcessIdentity.HasPrefix(sender, _prefix)
            ? ValueTask.FromResult(true)
            : new ValueTask<bool>(CheckAsync(sender, exchange.RemoteEndPoint));
    }

    private async Task<bool> CheckAsync(string sender, EndPoint? from)
    {
        var url = contact.Urls.Current;
        var owner = await FindOwnerAsync(url);
        if (Decide(sender, owner) is not { } refusedAt)
        {
            return true;
        }

        if (Local.Time.GetElapsedTime(refusedAt) >= ReportDelay)
        {
            var address = from is IPEndPoint remote ? remote.Address.ToString() : "this machine";
            contact.Traffic.RecordDuplicate();
            contact.LogThrottled(Refusal, suppressed => TransportLog.DuplicateRefused(
                Local.Logger, address, contact.Member, url.OriginalString, suppressed));
        }

        return false;
    }

    /// <summary>Returns when the sender was first refused; null if it is admitted.</summary>
    private long? Decide(string sender, string? owner)
    {
        lock (_gate)
        {
            if (sender == owner || (owner is null && !_duplicates.ContainsKey(sender)))
            {
                _duplicates.Remove(sender);
                _admitted = sender;
                return null;
            }

            if (!_duplicates.ContainsKey(sender) && _duplicates.Count == DuplicatesMax)
            {
                _duplicates.Remove(_duplicates.MinBy(static duplicate => duplicate.Value).Key);
            }

            _admitted = owner ?? _admitted;
            _duplicates.TryAdd(sender, Local.Time.GetTimestamp());
            return _duplicates[sender];
        }
    }

    /// <summary>Returns the peer's process that responds at the URL now; null if there is none, or it does not identify itself.</summary>
    private async Task<string?> FindOwnerAsync(Uri url)
    {
        using var deadline = new CancellationTokenSource(Local.Options.Extend(ProbeTimeout), Local.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopped);
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, "/raft/probing");
        request.Headers.TryAddWithoutValidation(ProcessIdentity.Header, Local.Identity);
        try
        {
            using var response = await Local.Http.SendAsync(request, linked.Token);
            return PeerHeaders.Value(response, ProcessIdentity.Header) is { } owner && ProcessIdentity.HasPrefix(owner, _prefix)
                ? owner
                : null;
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException
            || PeerFailures.IsPeerError(failure))
        {
            return null;
        }
    }
}
