using System.Net;
using System.Text;
using System.Text.Json;
using Netcd.Client.Connections;

namespace Netcd.Client.Statistics;

/// <summary>Reads health, versions and statistics. Thread-safe.</summary>
public sealed class StatisticsClient
{
    private readonly ClusterConnection _cluster;

    internal StatisticsClient(ClusterConnection cluster) => _cluster = cluster;

    /// <summary>
    /// Returns whether a member reports that it is healthy, which requires a leader. Ignores the NOSPACE alarm, which concerns v3 keys
    /// and does not block this client's writes.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">No member responded.</exception>
    public Task<bool> IsHealthyAsync(CancellationToken cancellationToken = default) =>
        CheckHealthAsync("/health?exclude=NOSPACE", cancellationToken);

    /// <summary>
    /// Returns whether a member reports that it is healthy and has no alarm, which is what <c>etcdctl cluster-health</c> checks.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">No member responded.</exception>
    public Task<bool> IsHealthyAndAlarmFreeAsync(CancellationToken cancellationToken = default) =>
        CheckHealthAsync("/health", cancellationToken);

    /// <summary>Gets the versions of a member and of its cluster.</summary>
    public async Task<VersionAnswer> GetVersionAsync(CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync("/version", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(
            json, root => new VersionAnswer(JsonRequests.Text(root, "etcdserver"), JsonRequests.Text(root, "etcdcluster")));
    }

    /// <summary>Which netcd the responding member is; null for an etcd.</summary>
    public async Task<NetcdInfo?> GetNetcdInfoAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            using var json = await GetJsonAsync("/netcd/members", cancellationToken).ConfigureAwait(false);
            return JsonRequests.Read(json, root => root.TryGetProperty("self", out var self)
                ? new NetcdInfo(
                    JsonRequests.Text(self, "netcdVersion"), JsonRequests.Text(self, "commit"), self.GetProperty("servesV3").GetBoolean(),
                    self.TryGetProperty("v3Auth", out var v3Auth) && v3Auth.GetBoolean())
                {
                    IsWayBackClosed = root.TryGetProperty("wayBackClosed", out var isClosed) && isClosed.GetBoolean(),
                    V2Refusal = root.TryGetProperty("v2Refusal", out var refusal) ? refusal.GetString() : null,
                    BackupHistory = root.TryGetProperty("backup", out var backup) && $"{backup}".Split('-') is [var id, _, ..] ? id : null,
                    Lag = FindLag(root, self),
                    ReachableMembers = [.. ListReachable(root)],
                    Settings = self.TryGetProperty("settings", out var settings)
                        ? settings.EnumerateObject().ToDictionary(setting => setting.Name, setting => $"{setting.Value}")
                        : [],
                }
                : new NetcdInfo(version: "", commit: "", servesV3: root.TryGetProperty("v3Revision", out _), isV3AuthEnabled: false));
        }
        catch (NetcdException missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Gets the identity of the member that responds.</summary>
    public async Task<MemberSelf> GetSelfAsync(CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync("/v2/stats/self", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(
            json,
            root => new MemberSelf(JsonRequests.Text(root, "id"), JsonRequests.Text(root, "name"), JsonRequests.Text(root, "startTime")));
    }

    /// <summary>
    /// Gets a member's counts of successful and failed requests by kind, under etcd's names such as <c>getsSuccess</c>. <c>watchers</c>
    /// is the current number of watchers.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, ulong>> GetStoreCountersAsync(CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync("/v2/stats/store", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(
            json, root => root.EnumerateObject().ToDictionary(counter => counter.Name, counter => counter.Value.GetUInt64()));
    }

    /// <summary>Gets the clients of the netcd that responds. With authentication on, only root may. An etcd responds with 404.</summary>
    public async Task<IReadOnlyList<ClientActivity>> GetClientsAsync(CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync("/netcd/clients", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => root.GetProperty("clients").EnumerateArray().Select(client => new ClientActivity(
            JsonRequests.Text(client, "name"), [.. client.GetProperty("prefixes").EnumerateArray().Select(prefix => prefix.ToString())])
        {
            Requests = client.GetProperty("requests").GetInt64(),
            Bytes = client.GetProperty("bytes").GetInt64(),
            Time = TimeSpan.FromMilliseconds(client.GetProperty("timeMs").GetDouble()),
            Watches = client.GetProperty("watches").GetInt64(),
            Held = client.GetProperty("held").GetInt64(),
            OverLimit = client.GetProperty("overLimit").GetInt64(),
        }).ToArray());
    }

    /// <summary>
    /// Gets up to ten prefixes of each API that fill the netcd that responds, the largest first. With authentication on, only root may.
    /// An etcd member responds with 404.
    /// </summary>
    public async Task<IReadOnlyList<PrefixSize>> GetLargestPrefixesAsync(CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync("/netcd/usage", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => ReadSizes(root, "v3", api: 3).Concat(ReadSizes(root, "v2", api: 2)).ToArray());
    }

    /// <summary>
    /// Gets the quotas that the responding netcd enforces on keys with a prefix, for a user who may read those. <c>*</c> is all keys,
    /// and an empty prefix the v3 store. An etcd member responds with 404.
    /// </summary>
    public async Task<IReadOnlyList<PrefixSize>> GetPrefixQuotasAsync(string prefix, CancellationToken cancellationToken = default)
    {
        using var json = await GetJsonAsync($"/netcd/usage?prefix={Uri.EscapeDataString(prefix)}", cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => root.TryGetProperty("onlyLogs", out _) ? [] : ReadSizes(root, "quotas", api: 0).ToArray());
    }

    /// <summary>Gets the scrub of the netcd that responds. With authentication on, only root may. An etcd responds with 404.</summary>
    public Task<ScrubReport> GetScrubAsync(CancellationToken cancellationToken = default) => ScrubAsync(HttpMethod.Get, cancellationToken);

    /// <summary>Starts a pass of the scrub on the netcd that responds. <see cref="GetScrubAsync"/> reports when it has ended.</summary>
    public Task<ScrubReport> StartScrubAsync(CancellationToken cancellationToken = default) =>
        ScrubAsync(HttpMethod.Put, cancellationToken);

    /// <summary>Gets a member's metrics in the Prometheus text format.</summary>
    public async Task<string> GetMetricsAsync(CancellationToken cancellationToken = default)
    {
        var request = new ClusterRequest(HttpMethod.Get, "/metrics");
        var response = await _cluster.SendAsync(request, cancellationToken).ConfigureAwait(false);
        ResponseErrors.ThrowIfError(response, request);
        return Encoding.UTF8.GetString(response.Body);
    }

    private async Task<ScrubReport> ScrubAsync(HttpMethod method, CancellationToken cancellationToken)
    {
        var request = new ClusterRequest(method, "/config/local/scrub");
        using var json = await JsonRequests.SendAsync(_cluster, request, cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => new ScrubReport
        {
            IsRunning = root.GetProperty("running").GetBoolean(),
            ReadBytes = root.GetProperty("readBytes").GetInt64(),
            LastEnd = root.TryGetProperty("lastEnd", out var end) ? end.GetDateTimeOffset() : null,
            Damage = JsonRequests.Texts(root, "damage"),
            Failure = root.TryGetProperty("failure", out var failure) ? failure.GetString() : null,
        });
    }

    private async Task<bool> CheckHealthAsync(string target, CancellationToken cancellationToken)
    {
        try
        {
            using var json = await GetJsonAsync(target, cancellationToken).ConfigureAwait(false);
            return JsonRequests.Read(json, root => JsonRequests.Text(root, "health") == "true");
        }
        catch (ClusterUnavailableException unhealthy) when (unhealthy.Failures.All(HasHttpStatus))
        {
            return false;
        }
    }

    private static IEnumerable<PrefixSize> ReadSizes(JsonElement root, string name, int api) =>
        root.GetProperty(name).EnumerateArray().Select(size => new PrefixSize(api, JsonRequests.Text(size, "prefix"))
        {
            Keys = size.GetProperty("keys").GetInt64(),
            Bytes = size.GetProperty("bytes").GetInt64(),
            HistoryBytes = size.GetProperty("historyBytes").GetInt64(),
            ReclaimableBytes = size.TryGetProperty("reclaimableBytes", out var freed) ? freed.GetInt64() : 0,
            BytesMax = size.TryGetProperty("limitBytes", out var bytes) ? bytes.GetInt64() : null,
            KeysMax = size.TryGetProperty("limitKeys", out var keys) ? keys.GetInt64() : null,
        });

    private static ulong? FindLag(JsonElement status, JsonElement self) =>
        (from member in status.GetProperty("members").EnumerateArray()
         where JsonRequests.Text(member, "id") == JsonRequests.Text(self, "id")
         select member.TryGetProperty("lag", out var lag) && lag.ValueKind == JsonValueKind.Number ? lag.GetUInt64() : (ulong?)null)
        .FirstOrDefault();

    private static IEnumerable<string> ListReachable(JsonElement status) =>
        from member in status.GetProperty("members").EnumerateArray()
        where member.TryGetProperty("reachableSince", out var since) && since.ValueKind == JsonValueKind.String
        select JsonRequests.Text(member, "id");

    private static bool HasHttpStatus(EndpointFailure failure) => failure.Exception is HttpRequestException { StatusCode: not null };

    private Task<JsonDocument?> GetJsonAsync(string path, CancellationToken cancellationToken) =>
        JsonRequests.SendAsync(_cluster, new ClusterRequest(HttpMethod.Get, path), cancellationToken);
}
