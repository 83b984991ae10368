using System.Globalization;
using System.Net;

namespace Netcd.Client.Connections;

/// <summary>A member's complete HTTP response.</summary>
internal sealed class ClusterResponse(Uri endpoint, HttpStatusCode status, IReadOnlyDictionary<string, string> headers, byte[] body)
{
    public Uri Endpoint { get; } = endpoint;

    public HttpStatusCode Status { get; } = status;

    public byte[] Body { get; } = body;

    /// <summary>The length of the body that a HEAD request has left out. Null if the response does not say.</summary>
    public long? ContentLength { get; init; }

    public bool IsSuccess => (int)Status is >= 200 and < 300;

    /// <summary>The store index; 0 if the response has none.</summary>
    public ulong StoreIndex => Number("X-Etcd-Index");

    public bool HasStoreIndex => headers.ContainsKey("X-Etcd-Index");

    public ulong RaftIndex => Number("X-Raft-Index");

    public ulong RaftTerm => Number("X-Raft-Term");

    /// <summary>The cluster ID in hexadecimal; empty if the response has none.</summary>
    public string ClusterId => headers.GetValueOrDefault("X-Etcd-Cluster-Id", "");

    private ulong Number(string header) =>
        ulong.TryParse(headers.GetValueOrDefault(header), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
}
