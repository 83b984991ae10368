using System.Net;

namespace Netcd.Server.Time;

/// <summary>What the log says of a slow request. Immutable.</summary>
/// <param name="Method">The gRPC path, or the HTTP method and route.</param>
/// <param name="Content">Its keys and options, as <c>RequestText</c> writes them.</param>
/// <param name="Result">The size of its response or its error, in etcd's words.</param>
public sealed record RequestSummary(string Method, string Content, string Result)
{
    /// <summary>The text of its log entry, if it is a write and that differs from <see cref="Content"/>.</summary>
    public string? Entry { get; init; }

    public bool IsRead { get; init; }

    public EndPoint? Remote { get; init; }

    /// <summary>The verified user, if any.</summary>
    public string? User { get; init; }

    /// <summary>The common name of the client's certificate, if any.</summary>
    public string? CommonName { get; init; }

    /// <summary>The puts or operations that it has; -1 if it is no key request.</summary>
    public long RequestCount { get; init; } = -1;

    public long RequestBytes { get; init; }

    /// <summary>The keys that it has returned or deleted; -1 if they are not counted.</summary>
    public long ResponseCount { get; init; } = -1;

    public long ResponseBytes { get; init; }
}
