using System.Net;
using System.Text.Json;
using Netcd.Client.Connections;

namespace Netcd.Client.Members;

/// <summary>Lists and changes the members of the cluster. Thread-safe.</summary>
/// <remarks>
/// All methods throw <see cref="NetcdException"/> if a member rejects the request, and <see cref="ClusterUnavailableException"/> if no
/// member responds.
/// </remarks>
public sealed class MembersClient
{
    private const string Path = "/v2/members";

    private readonly ClusterConnection _cluster;

    internal MembersClient(ClusterConnection cluster) => _cluster = cluster;

    /// <summary>Lists all members.</summary>
    public async Task<IReadOnlyList<ClusterMember>> ListAsync(CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, Path), cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => root.GetProperty("members").EnumerateArray().Select(Read).ToArray());
    }

    /// <summary>
    /// Lists the IDs of learners: non-voting members that are still catching up. Empty if an etcd member responds, because etcd does
    /// not report them.
    /// </summary>
    public async Task<IReadOnlyList<string>> ListLearnersAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, "/netcd/members"), cancellationToken).ConfigureAwait(false);
            return JsonRequests.Read(json, root => root.GetProperty("members").EnumerateArray()
                .Where(member => JsonRequests.Text(member, "role") == "learner")
                .Select(member => JsonRequests.Text(member, "id")).ToArray());
        }
        catch (NetcdException error) when (error.StatusCode == HttpStatusCode.NotFound)
        {
            return [];
        }
    }

    /// <summary>Gets the leader.</summary>
    /// <exception cref="ClusterUnavailableException">No member knows of a leader.</exception>
    public async Task<ClusterMember> GetLeaderAsync(CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, $"{Path}/leader"), cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, Read);
    }

    /// <summary>Adds a member to the cluster. The new member must be started afterwards.</summary>
    public async Task<ClusterMember> AddAsync(IReadOnlyList<string> peerUrls, CancellationToken cancellationToken = default)
    {
        var request = new ClusterRequest(HttpMethod.Post, Path) { Content = UrlsJson(peerUrls), ContentType = ClusterRequest.Json };
        using var json = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, Read);
    }

    /// <summary>Changes the peer URLs of a member.</summary>
    public async Task UpdateAsync(string id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken = default)
    {
        var request = new ClusterRequest(HttpMethod.Put, $"{Path}/{Uri.EscapeDataString(id)}")
        {
            Content = UrlsJson(peerUrls),
            ContentType = ClusterRequest.Json,
        };
        using var ignored = await SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes a member permanently. Its process exits.</summary>
    public async Task RemoveAsync(string id, CancellationToken cancellationToken = default)
    {
        var request = new ClusterRequest(HttpMethod.Delete, $"{Path}/{Uri.EscapeDataString(id)}");
        using var ignored = await SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static ClusterMember Read(JsonElement json) => new(
        JsonRequests.Text(json, "id"), JsonRequests.Text(json, "name"), JsonRequests.Texts(json, "peerURLs"),
        JsonRequests.Texts(json, "clientURLs"));

    private static ReadOnlyMemory<byte> UrlsJson(IReadOnlyList<string> peerUrls) => JsonRequests.Write(json =>
    {
        json.WriteStartArray("peerURLs");
        foreach (var url in peerUrls)
        {
            json.WriteStringValue(url);
        }

        json.WriteEndArray();
    });

    private Task<JsonDocument?> SendAsync(ClusterRequest request, CancellationToken cancellationToken) =>
        JsonRequests.SendAsync(_cluster, request, cancellationToken);
}
