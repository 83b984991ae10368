extern alias V3Client;

using System.Collections.Immutable;
using System.Globalization;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using V3Client::Netcd.Client.V3;
using V3Client::Netcd.Client.V3.Keys;
using V3Client::Netcd.Client.V3.Messages;

namespace Netcd.Discovery;

/// <summary>
/// Bootstraps a cluster with the discovery protocol of etcd 3.6: each member puts its peer URLs under a prefix in another cluster, and
/// the first ones by create revision are the members.
/// </summary>
internal sealed class V3DiscoveryClient(V3DiscoverySettings settings, TimeProvider time, ILogger logger) : IDisposable
{
    private const int BackoffExponentMax = 5;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly NetcdV3Client _client = new(settings.LoadClientOptions(time));
    private readonly string _prefix = $"/_etcd/registry/{settings.Token.Trim('/')}";

    /// <summary>Registers this member and returns the options with all initial members.</summary>
    /// <exception cref="MemberStartException">The cluster is full, or its registry is missing or invalid.</exception>
    public async Task<MemberOptions> JoinAsync(MemberOptions options, CancellationToken cancellationToken)
    {
        ImmutableArray<string> peerUrls = options.AdvertisePeerUrls ?? [];
        var self = IdentityHash.OfInitialMember(peerUrls, settings.Token).ToString();
        var size = await ReadSizeAsync(cancellationToken);
        ThrowIfFull(await ReadMembersAsync(size, cancellationToken), size, self);
        var registration = new PutRequest
        {
            Key = ByteString.CopyFromUtf8($"{_prefix}/members/{self}"),
            Value = ByteString.CopyFromUtf8(string.Join(',', peerUrls.Select(url => $"{options.Name}={url}"))),
        };
        await RetryAsync(() => _client.Keys.PutAsync(registration, cancellationToken), cancellationToken);
        var members = await WaitForAllAsync(size, self, cancellationToken);
        ThrowIfFull(members, size, self);
        return options with
        {
            InitialCluster = DiscoveredMembers.Parse(FormatCluster(members), size, DiscoveryError),
            InitialClusterToken = settings.Token,
        };
    }

    /// <summary>For a proxy: waits until all members have registered and returns them in the format of <c>--initial-cluster</c>.</summary>
    /// <exception cref="MemberStartException">The registry is missing or invalid.</exception>
    public async Task<string> FindAsync(CancellationToken cancellationToken) =>
        FormatCluster(await WaitForAllAsync(await ReadSizeAsync(cancellationToken), self: null, cancellationToken));

    public void Dispose() => _client.Dispose();

    private static string FormatCluster(V3Registration[] members) => string.Join(',', members.Select(static member => member.Urls));

    private void ThrowIfFull(V3Registration[] members, int size, string self)
    {
        if (members.Length == size && !members.Any(member => member.Id == self))
        {
            throw new MemberStartException(
                $"discovery: cluster is full: {_prefix} has its {size} members already (to add this one, use 'member add' and "
                + "--initial-cluster-state existing)");
        }
    }

    private async Task<int> ReadSizeAsync(CancellationToken cancellationToken)
    {
        var key = $"{_prefix}/_config/size";
        return await GetAsync(new V3KeyRange(ByteString.CopyFromUtf8(key), ByteString.Empty), cancellationToken) is not [var found]
            ? throw new MemberStartException(
                $"discovery: size key not found (put the number of members into {key}, or correct "
                + $"{settings.NameOf(V3DiscoveryFlags.Token)})")
            : int.TryParse(found.Value.Span, CultureInfo.InvariantCulture, out var size) && size > 0
                ? size
                : throw new MemberStartException($"discovery: size key is bad (put the number of members into {key})");
    }

    /// <summary>Returns the first registrations, at most <paramref name="size"/>. Skips values without a name, as etcd does.</summary>
    private async Task<V3Registration[]> ReadMembersAsync(int size, CancellationToken cancellationToken) =>
    [
        .. (await GetAsync(V3KeyRange.Prefix($"{_prefix}/members"), cancellationToken))
            .OrderBy(static pair => pair.CreateRevision)
            .Select(static pair => new V3Registration(pair.Key.ToStringUtf8().Split('/')[^1], pair.Value.ToStringUtf8().Trim()))
            .Where(static member => member.Urls.Contains('=', StringComparison.Ordinal))
            .Take(size),
    ];

    private async Task<V3Registration[]> WaitForAllAsync(int size, string? self, CancellationToken cancellationToken)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var members = await ReadMembersAsync(size, cancellationToken);
            var added = members.Where(member => seen.Add(member.Id)).ToList();
            added.ForEach(
                member => (member.Id == self ? HostLog.FoundSelf : (Action<ILogger, string>)HostLog.FoundPeer)(logger, member.Id));
            if (members.Length == size)
            {
                HostLog.FoundAllPeers(logger, size);
                return members;
            }

            if (added.Count > 0)
            {
                HostLog.WaitsForPeers(logger, members.Length, size - members.Length);
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<KeyValue>> GetAsync(V3KeyRange range, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End };
        return (await RetryAsync(() => _client.Keys.RangeAsync(request, cancellationToken), cancellationToken)).Kvs;
    }

    /// <summary>Repeats a request until the service responds. That is safe: a repeated put keeps its create revision.</summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> send, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                return await send();
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient)
            {
                var seconds = 1 << Math.Min(failures, BackoffExponentMax);
                HostLog.DiscoveryUnreachable(logger, failure.Message, seconds);
                await Task.Delay(TimeSpan.FromSeconds(seconds), time, cancellationToken);
            }
            catch (NetcdV3Exception refused)
            {
                throw new MemberStartException(
                    $"discovery: {refused.Endpoint} refused a request: {refused.Message} (with authentication, {V3DiscoveryFlags.User} "
                    + $"and {V3DiscoveryFlags.Password} must name a user who may read and write {_prefix}/)");
            }
        }
    }

    private MemberStartException DiscoveryError(string problem) => new(
        $"{problem}. Discovery token {settings.Token} was used, but failed to bootstrap the cluster; make a new one and try again");

    /// <param name="Id">The member ID, in hexadecimal.</param>
    /// <param name="Urls">Its part of <c>--initial-cluster</c>.</param>
    private sealed record V3Registration(string Id, string Urls);
}
