using System.Text;
using Netcd.Http;
using Netcd.Raft;

namespace Netcd.Api;

/// <summary>The <c>X-Etcd-Cluster-Id</c> response header. Its value is constant while the member runs.</summary>
internal sealed class ClusterIdHeader(ClusterId clusterId)
{
    private readonly byte[] _text = Encoding.ASCII.GetBytes(clusterId.ToString());

    public void AddTo(HttpExchange exchange) => exchange.AddHeader("X-Etcd-Cluster-Id"u8, _text);

    /// <summary>Whether the request names another cluster.</summary>
    public bool IsForeign(HttpExchange exchange) =>
        exchange.Header("X-Etcd-Cluster-Id"u8) is { IsEmpty: false } named && !named.SequenceEqual(_text);
}
