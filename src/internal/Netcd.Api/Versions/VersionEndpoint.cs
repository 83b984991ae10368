using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Versions;

/// <summary>Serves <c>/version</c>: the etcd version that this member reports, and the cluster version.</summary>
/// <param name="member">The member.</param>
/// <param name="isForPeers">Whether it is on the peer port.</param>
internal sealed class VersionEndpoint(Member member, bool isForPeers)
{
    public void Handle(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var json = new GoJsonWriter(exchange.Body);
        json.Raw("{\"etcdserver\":"u8);
        json.Text((isForPeers ? member.Version.Server : member.Version.ForClients).ToString());
        json.Raw(",\"etcdcluster\":"u8);
        json.Text(member.Cluster.Version ?? "not_decided");
        if (member.StorageVersion is { } storage)
        {
            json.Raw(",\"storage\":"u8);
            json.Text(storage.ToString());
        }

        json.Raw("}"u8);
        json.Flush();
    }
}
