using Netcd.TestKit.RawHttp;

namespace Netcd.Transport.Tests;

/// <summary>Dials a stream as a member does, and exposes the raw bytes.</summary>
internal static class RawDialer
{
    /// <param name="host">The host to dial.</param>
    /// <param name="kind">The path segment: message or msgapp.</param>
    /// <param name="from">The dialer's ID.</param>
    public static async Task<RawConnection> DialAsync(PeerHost host, string kind, string from)
    {
        var connection = await RawConnection.OpenAsync(host.Port);
        await connection.SendAsync(RawRequest.Create("GET", $"/raft/stream/{kind}/{from}",
            [
                ("X-Server-From", from),
                ("X-Server-Version", host.Options.Version.Server.ToString()),
                ("X-Min-Cluster-Version", host.Options.Version.MinCluster.ToString()),
                ("X-Etcd-Cluster-Id", host.Options.ClusterId.ToString()),
                ("X-Raft-To", host.Options.Id.ToString()),
            ],
            body: null).Bytes);
        var head = await connection.ReadHeadAsync();
        return head.Status == 200 ? connection : throw new IOException(head.StatusLine);
    }
}
