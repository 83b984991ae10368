using Microsoft.Extensions.Logging;

namespace Netcd.Proxying;

/// <summary>The members' client URLs, excluding those that failed recently. Thread-safe.</summary>
/// <remarks>
/// Requests go to the first available endpoint, so that a client does not see an older state after a newer one. The order is shuffled,
/// so that many proxies do not all choose the same member.
/// </remarks>
/// <param name="failureWait">How long a failed member gets no requests.</param>
/// <param name="time">The clock for that wait.</param>
/// <param name="logger">Logs every change.</param>
internal sealed class ProxyEndpoints(TimeSpan failureWait, TimeProvider time, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Uri, long> _failedAt = [];
    private Uri[] _all = [];

    /// <summary>Returns the available endpoints, in the order to try them.</summary>
    public IReadOnlyList<Uri> Available()
    {
        lock (_gate)
        {
            foreach (var (url, failedAt) in _failedAt)
            {
                if (time.GetElapsedTime(failedAt) >= failureWait)
                {
                    _failedAt.Remove(url);
                    HostLog.EndpointAvailable(logger, url.OriginalString);
                }
            }

            return _failedAt.Count == 0 ? _all : [.. _all.Where(url => !_failedAt.ContainsKey(url))];
        }
    }

    /// <summary>Sets the cluster's current client URLs. Keeps the order if the set is unchanged.</summary>
    public void Replace(IEnumerable<string> clientUrls)
    {
        var urls = new HashSet<Uri>();
        foreach (var text in clientUrls)
        {
            if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            {
                urls.Add(url);
            }
            else
            {
                HostLog.EndpointInvalid(logger, text);
            }
        }

        lock (_gate)
        {
            if (urls.SetEquals(_all))
            {
                return;
            }

            Uri[] shuffled = [.. urls];
            Random.Shared.Shuffle(shuffled);
            _all = shuffled;
            foreach (var gone in _failedAt.Keys.Where(url => !urls.Contains(url)).ToArray())
            {
                _failedAt.Remove(gone);
            }

            var found = Format(shuffled);
            HostLog.EndpointsFound(logger, found);
        }
    }

    /// <summary>Marks a member that was unreachable or dropped the connection.</summary>
    public void MarkFailed(Uri endpoint)
    {
        lock (_gate)
        {
            if (_all.Contains(endpoint) && _failedAt.TryAdd(endpoint, time.GetTimestamp()))
            {
                HostLog.EndpointUnavailable(logger, endpoint.OriginalString);
            }
        }
    }

    /// <summary>Prefers the others to a member that has timed out. It stays available, since the request may be the cause.</summary>
    public void MoveToEnd(Uri endpoint)
    {
        lock (_gate)
        {
            _all = [.. _all.OrderBy(url => url == endpoint)];
        }
    }

    private static string Format(IEnumerable<Uri> urls) =>
        $"[{string.Join(' ', urls.Select(url => $"\"{url.OriginalString}\""))}]";
}
