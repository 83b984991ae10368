using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Transport.Inquiry;

namespace Netcd.Proxying;

/// <summary>
/// Periodically refreshes the proxy's member list, so that it still finds the cluster after all members it once knew have been
/// replaced. Runs as one task.
/// </summary>
/// <param name="peerUrls">The peer URLs to query first.</param>
/// <param name="inquiry">Fetches the member list.</param>
/// <param name="endpoints">Receives the client URLs.</param>
/// <param name="file">Stores the peer URLs for the next start.</param>
/// <param name="interval">The refresh interval while an endpoint is available.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs changes and failures.</param>
internal sealed class EndpointRefresher(
    IReadOnlyList<string> peerUrls, IClusterInquiry inquiry, ProxyEndpoints endpoints, ProxyClusterFile file, TimeSpan interval,
    TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The refresh interval while no endpoint is available.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private ImmutableArray<string> _peerUrls = [.. peerUrls];
    private ImmutableArray<string> _written = [];
    private bool _isUnreachable;
    private volatile RemoteCluster? _cluster;
    private volatile bool _isWanted;

    /// <summary>Returns the last list, and hurries the next refresh, so that a console soon sees a new member. Thread-safe.</summary>
    public IEnumerable<RemoteMember> ReadMembers()
    {
        _isWanted = true;
        return _cluster?.Members ?? [];
    }

    /// <summary>Refreshes periodically until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await WaitAsync(cancellationToken);
            await RefreshAsync(cancellationToken);
        }
    }

    /// <summary>Queries the members in order until one responds. Changes nothing if none does.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        _isWanted = false;
        foreach (var url in _peerUrls)
        {
            if (await inquiry.GetMembersAsync(url, QueryTimeout, cancellationToken) is { Members.IsEmpty: false } cluster)
            {
                (_cluster, _isUnreachable) = (cluster, false);
                endpoints.Replace(cluster.Members.SelectMany(member => member.ClientUrls));
                SavePeerUrls([.. cluster.Members.SelectMany(member => member.PeerUrls).Order(StringComparer.Ordinal)], responder: url);
                return;
            }
        }

        if (!_isUnreachable && !cancellationToken.IsCancellationRequested)
        {
            _isUnreachable = true;
            var urlList = string.Join(',', _peerUrls);
            HostLog.ClusterSilent(logger, urlList);
        }
    }

    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        var remaining = interval;
        do
        {
            var step = remaining < RetryInterval ? remaining : RetryInterval;
            await Task.Delay(step, time, cancellationToken);
            remaining -= step;
        }
        while (endpoints.Available().Count > 0 && remaining > TimeSpan.Zero && !_isWanted);
    }

    private void SavePeerUrls(ImmutableArray<string> peerUrls, string responder)
    {
        // Try the responding member first next time, so that dead ones cost no time.
        _peerUrls = peerUrls.Contains(responder) ? [responder, .. peerUrls.Remove(responder)] : peerUrls;
        if (peerUrls.SequenceEqual(_written))
        {
            return;
        }

        try
        {
            file.Write(peerUrls);
            _written = peerUrls;
            var urlList = string.Join(' ', peerUrls);
            HostLog.ClusterRemembered(logger, urlList, file.FilePath);
        }
        catch (DiskFailedException failure)
        {
            HostLog.ClusterNotRemembered(logger, failure.Message);
        }
    }
}
