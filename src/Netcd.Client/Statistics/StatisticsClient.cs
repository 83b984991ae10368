using System.Net;
using System.Text;
using System.Text.Json;
using Netcd.Client.Connections;

namespace Netcd.Client.Statistics;

/// <summary>Health, versions and counters. Thread-safe.</summary>
public sealed class StatisticsClient
{
    private readonly ClusterConnection _cluster;

    internal StatisticsClient(ClusterConnection cluster) => _cluster = cluster;

    /// <summary>
    /// Whether a member answers that it is healthy, which takes a leader. The alarm NOSPACE does not count: it is about the keys of the
    /// v3 API, and writes of this client go on.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">None answers.</exception>
    public Task<bool> IsHealthyAsync(CancellationToken cancellationToken = default) =>
        AskHealthAsync("/health?exclude=NOSPACE", cancellationToken);

    /// <summary>Whether a member answers that it is healthy and has no alarm at all, which is what <c>etcdctl cluster-health</c> asks.</summary>
    /// <exception cref="ClusterUnavailableException">None answers.</exception>
    public Task<bool> IsHealthyAndAlarmFreeAsync(CancellationToken cancellationToken = default) =>
        AskHealthAsync("/health", cancellationToken);

    /// <summary>The versions of a member and of its cluster.</summary>
    public async Task<VersionAnswer> GetVersionAsync(CancellationToken cancellationToken = default)
    {
        using var json = await AskAsync("/version", cancellationToken).ConfigureAwait(false);
        return AnswerJson.Read(
            json, root => new VersionAnswer(AnswerJson.Text(root, "etcdserver"), AnswerJson.Text(root, "etcdcluster")));
    }

    /// <summary>Which netcd the responding member is; null for an etcd.</summary>
    public async Task<NetcdInfo?> GetNetcdInfoAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            using var json = await AskAsync("/netcd/members", cancellationToken).ConfigureAwait(false);
            return AnswerJson.Read(json, root => root.TryGetProperty("self", out var self)
                ? new NetcdInfo(
                    AnswerJson.Text(self, "netcdVersion"), AnswerJson.Text(self, "commit"), self.GetProperty("servesV3").GetBoolean())
                : new NetcdInfo(version: "", commit: "", servesV3: root.TryGetProperty("v3Revision", out _)));
        }
        catch (NetcdException missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Which member answers.</summary>
    public async Task<MemberSelf> GetSelfAsync(CancellationToken cancellationToken = default)
    {
        using var json = await AskAsync("/v2/stats/self", cancellationToken).ConfigureAwait(false);
        return AnswerJson.Read(
            json, root => new MemberSelf(AnswerJson.Text(root, "id"), AnswerJson.Text(root, "name"), AnswerJson.Text(root, "startTime")));
    }

    /// <summary>
    /// How often each kind of request was done and refused at a member, by etcd's names such as <c>getsSuccess</c>; and
    /// <c>watchers</c>, how many there are now.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, ulong>> GetStoreCountersAsync(CancellationToken cancellationToken = default)
    {
        using var json = await AskAsync("/v2/stats/store", cancellationToken).ConfigureAwait(false);
        return AnswerJson.Read(
            json, root => root.EnumerateObject().ToDictionary(counter => counter.Name, counter => counter.Value.GetUInt64()));
    }

    /// <summary>All that a member counts and measures, as text in the format of Prometheus.</summary>
    public async Task<string> GetMetricsAsync(CancellationToken cancellationToken = default)
    {
        var question = new Question(HttpMethod.Get, "/metrics");
        var answer = await _cluster.SendAsync(question, cancellationToken).ConfigureAwait(false);
        Refusal.ThrowIfRefused(answer, question);
        return Encoding.UTF8.GetString(answer.Body);
    }

    private async Task<bool> AskHealthAsync(string target, CancellationToken cancellationToken)
    {
        try
        {
            using var json = await AskAsync(target, cancellationToken).ConfigureAwait(false);
            return AnswerJson.Read(json, root => AnswerJson.Text(root, "health") == "true");
        }
        catch (ClusterUnavailableException unhealthy) when (unhealthy.Failures.All(IsAnswer))
        {
            return false;
        }
    }

    private static bool IsAnswer(EndpointFailure failure) => failure.Exception is HttpRequestException { StatusCode: not null };

    private Task<JsonDocument?> AskAsync(string path, CancellationToken cancellationToken) =>
        AnswerJson.AskAsync(_cluster, new Question(HttpMethod.Get, path), cancellationToken);
}
