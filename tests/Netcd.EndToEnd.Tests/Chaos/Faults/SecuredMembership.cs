using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Load;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>Changes members over v3, as root if there are users. etcd then rejects that over v2, and 3.6 has no v2.</summary>
internal sealed class SecuredMembership(ProcessCluster cluster, bool hasUsers, TimeSpan timeout)
{
    private readonly ChaosLogin _root = new(hasUsers ? "root" : null);

    public async Task RemoveAsync(ProcessMember member)
    {
        await CallAsync(member, "remove", new JsonObject { ["ID"] = $"{member.V3Id()}" }, alreadyDone: "member not found");
        cluster.Forget(member);
    }

    public async Task AddAgainAsync(ProcessMember member)
    {
        var url = member.Options.AdvertisedPeerUrl ?? member.Options.PeerUrl;
        cluster.TrackAgain(member);
        await CallAsync(member, "add", new JsonObject { ["peerURLs"] = new JsonArray(url) }, alreadyDone: "Peer URLs already exists");
        var list = await CallAsync(member, "list", new JsonObject { ["linearizable"] = true }, alreadyDone: null);
        var id = V3Json.Number(list["members"]?.AsArray().Single(other => $"{other?["peerURLs"]?[0]}" == url)?["ID"]);
        member.Id = id.ToString("x", CultureInfo.InvariantCulture);
        cluster.Join(member);
    }

    /// <summary>Retries until the call succeeds, or fails because an earlier attempt has succeeded.</summary>
    private async Task<JsonNode> CallAsync(ProcessMember subject, string method, JsonObject message, string? alreadyDone)
    {
        using var connections = new ClientConnections(cluster, new Random(0));
        var (request, body) = (V3Json.Request($"cluster/member/{method}", message), "");
        return await Poll.UntilAsync(
            $"member {method} of {subject.Name} succeeds",
            async () =>
            {
                var (_, response) = await _root.TryExchangeAsync(connections, cluster.Reachable.First(other => other != subject), request);
                body = response?.Body ?? "";
                return response?.Status == 200 || (alreadyDone is not null && body.Contains(alreadyDone, StringComparison.Ordinal))
                    ? V3Json.Parse(body)
                    : null;
            },
            explain: () => $"{body}\n{cluster.LogTails()}",
            timeout);
    }
}
