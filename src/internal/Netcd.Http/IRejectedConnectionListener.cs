using System.Net;

namespace Netcd.Http;

/// <summary>Is notified of connections that are rejected before their first request. Thread-safe.</summary>
public interface IRejectedConnectionListener
{
    void OnRejected(RejectedConnection connection);
}

/// <summary>A rejected connection and the reason. Strings from the peer are not sanitized. Immutable.</summary>
/// <param name="From">The remote endpoint, or null if the connection has no address.</param>
/// <param name="Reason">The reason, in Go's wording where Go has one.</param>
public sealed record RejectedConnection(EndPoint? From, string Reason)
{
    public bool IsOnPeerPort { get; init; }

    /// <summary>The server name (SNI) that the client requested, or empty.</summary>
    public string ServerName { get; init; } = "";

    /// <summary>The subject of the client's certificate, or empty if it presented none.</summary>
    public string Subject { get; init; } = "";

    /// <summary>The issuer of the client's certificate, or empty if it presented none.</summary>
    public string Issuer { get; init; } = "";
}
