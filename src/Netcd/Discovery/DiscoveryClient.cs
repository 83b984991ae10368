using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Configuration;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;

namespace Netcd.Discovery;

/// <summary>
/// Bootstraps a cluster through a discovery service: each member registers its peer URLs in a directory and waits until the configured
/// number has registered. Any v2 keys API can be the service.
/// </summary>
/// <remarks>Uses etcd's discovery protocol, so etcd and netcd members can bootstrap a cluster together.</remarks>
internal sealed class DiscoveryClient : IDisposable
{
    private const int MaxBackoffExponent = 8;

    private readonly string _url;
    private readonly string _directory;
    private readonly NetcdClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HashSet<string> _found = new(StringComparer.Ordinal);
    private int _failures;

    /// <param name="settings">The service's URL and proxy.</param>
    /// <param name="time">The clock for backoff.</param>
    /// <param name="logger">Logs the members found.</param>
    public DiscoveryClient(DiscoverySettings settings, TimeProvider time, ILogger logger)
    {
        (_url, _time, _logger) = (settings.Url, time, logger);
        var url = new Uri(settings.Url);
        _directory = url.AbsolutePath.TrimEnd('/');
        _client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri(url.GetLeftPart(UriPartial.Authority))],
            KeysPath = "", // The URL already contains the full path, whatever the service's layout.
            Proxy = settings.Proxy.Length > 0 ? new WebProxy(DiscoveryFlags.ParseProxyUrl(settings.Proxy)) : null,
            Time = time,
        });
    }

    /// <summary>Registers this member and returns the options with all initial members.</summary>
    /// <exception cref="ClusterFullException">The cluster is full without this member.</exception>
    /// <exception cref="MemberStartException">The discovery directory is missing or invalid.</exception>
    public async Task<MemberOptions> JoinAsync(MemberOptions options, CancellationToken cancellationToken)
    {
        ImmutableArray<string> peerUrls = options.AdvertisePeerUrls ?? [];
        var self = IdentityHash.OfInitialMember(peerUrls, _url).ToString();
        ThrowIfFull(self, await ReadAsync(cancellationToken));
        await RegisterAsync(self, string.Join(',', peerUrls.Select(url => $"{options.Name}={url}")), options, cancellationToken);
        var members = await WaitForAllAsync(self, cancellationToken);
        var cluster = DiscoveredMembers.Parse(FormatCluster(members), members.Count, DiscoveryError);
        return options with { InitialCluster = cluster, InitialClusterToken = _url };
    }

    /// <summary>For a proxy: waits until all members have registered and returns them in the format of <c>--initial-cluster</c>.</summary>
    /// <exception cref="MemberStartException">The discovery directory is missing or invalid.</exception>
    public async Task<string> FindAsync(CancellationToken cancellationToken) =>
        FormatCluster(await WaitForAllAsync(self: null, cancellationToken));

    public void Dispose() => _client.Dispose();

    private static string FormatCluster(IEnumerable<KeyNode> members) => string.Join(',', members.Select(member => member.Value));

    private void ThrowIfFull(string self, Registrations registered)
    {
        if (registered.IsComplete && !registered.Members.Any(member => HasId(member, self)))
        {
            throw new ClusterFullException(
                $"discovery: cluster is full: {_url} has its {registered.Size} members already", FormatCluster(registered.Members));
        }
    }

    private async Task<IReadOnlyList<KeyNode>> WaitForAllAsync(string? self, CancellationToken cancellationToken)
    {
        while (true)
        {
            var registered = await ReadAsync(cancellationToken);
            if (self is not null)
            {
                ThrowIfFull(self, registered);
            }

            LogProgress(registered, self);
            if (registered.IsComplete)
            {
                return registered.Members;
            }

            await WaitForChangeAsync(registered.Index, cancellationToken);
        }
    }

    private async Task<Registrations> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var size = await _client.Keys.GetAsync($"{_directory}/_config/size", cancellationToken);
                if (!int.TryParse(size.Node.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count < 1)
                {
                    throw DiscoveryError($"discovery: size key is bad: {size.Node.Value}");
                }

                var all = await _client.Keys.GetAsync(_directory, cancellationToken);
                var members = all.Node.Nodes.Where(node => !node.Key.EndsWith("/_config", StringComparison.Ordinal));
                return new Registrations([.. members.OrderBy(node => node.CreatedIndex).Take(count)], count, all.StoreIndex);
            }
            catch (ClusterUnavailableException unreachable)
            {
                await BackOffAsync(unreachable, cancellationToken);
            }
            catch (NetcdException error)
            {
                throw DiscoveryError(error.ErrorCode == NetcdErrorCode.KeyNotFound
                    ? "discovery: size key not found"
                    : $"discovery: bad discovery endpoint: {error.Message}");
            }
        }
    }

    private async Task RegisterAsync(string self, string value, MemberOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await _client.Keys.SetAsync(
                $"{_directory}/{self}", value, new WriteOptions { PreviousExists = false }, cancellationToken);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyExists)
        {
            throw new MemberStartException(
                $"member \"{options.Name}\" has previously registered with discovery service token ({_url}), but {options.DataDirectory} "
                + "holds no member. If the cluster runs, start with the data directory that it first used; if not, create a new token");
        }
        catch (NetcdException failure)
        {
            throw DiscoveryError($"this member could not be registered: {failure.Message}");
        }
    }

    private async Task WaitForChangeAsync(ulong after, CancellationToken cancellationToken)
    {
        var options = new WatchOptions { Recursive = true, AfterIndex = after };
        await foreach (var _ in _client.Keys.WatchAsync(_directory, options, cancellationToken))
        {
            return;
        }
    }

    private void LogProgress(Registrations registered, string? self)
    {
        var (members, size, _) = registered;
        foreach (var member in members.Where(member => _found.Add(member.Key)))
        {
            if (self is not null && HasId(member, self))
            {
                HostLog.FoundSelf(_logger, self);
            }
            else
            {
                HostLog.FoundPeer(_logger, member.Key[(member.Key.LastIndexOf('/') + 1)..]);
            }
        }

        if (registered.IsComplete)
        {
            HostLog.FoundAllPeers(_logger, size);
        }
        else
        {
            HostLog.WaitsForPeers(_logger, members.Count, size - members.Count);
        }
    }

    private async Task BackOffAsync(ClusterUnavailableException unreachable, CancellationToken cancellationToken)
    {
        _failures = Math.Min(_failures + 1, MaxBackoffExponent);
        var delay = TimeSpan.FromSeconds(1 << _failures);
        HostLog.DiscoveryUnreachable(_logger, unreachable.Message, delay.TotalSeconds);
        await Task.Delay(delay, _time, cancellationToken);
    }

    private static bool HasId(KeyNode member, string id) => member.Key.EndsWith($"/{id}", StringComparison.Ordinal);

    private MemberStartException DiscoveryError(string problem) => new(
        $"{problem}. Discovery token {_url} was used, but failed to bootstrap the cluster; make a new one and try again");

    /// <summary>The content of the discovery directory at one index.</summary>
    /// <param name="Members">The first members to register, in order, up to the cluster size.</param>
    /// <param name="Size">The expected cluster size.</param>
    /// <param name="Index">The store index of the read.</param>
    private sealed record Registrations(IReadOnlyList<KeyNode> Members, int Size, ulong Index)
    {
        public bool IsComplete => Members.Count == Size;
    }
}
