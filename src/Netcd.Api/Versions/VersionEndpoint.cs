using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Versions;

/// <summary>Serves <c>/version</c>: the etcd version that this member reports, and the cluster version.</summary>
internal sealed class VersionEndpoint(Member member)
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
        json.Text(member.Version.Server.ToString());
        json.Raw(",\"etcdcluster\":"u8);
        json.Text(member.Cluster.Version ?? "not_decided");
        json.Raw("}"u8);
        json.Flush();
    }
}
