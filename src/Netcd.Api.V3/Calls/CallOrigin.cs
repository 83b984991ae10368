using System.Collections.Immutable;
using System.Net;

namespace Netcd.Api.V3.Calls;

/// <summary>Where a call comes from, and what its client said besides the request. Immutable.</summary>
internal sealed record CallOrigin
{
    /// <summary>The header that says <c>true</c> if a client insists on a leader; etcd's name for it.</summary>
    public const string LeaderHeader = "hasleader";

    /// <summary>Whether the client would rather be refused than wait for a leader.</summary>
    public bool NeedsLeader { get; init; }

    /// <summary>When the client gives up (UTC).</summary>
    public DateTime Deadline { get; init; } = DateTime.MaxValue;

    public bool IsPastDeadline => Deadline != DateTime.MaxValue && Deadline <= DateTime.UtcNow;

    /// <summary>The client's address.</summary>
    public EndPoint? Remote { get; init; }

    /// <summary>The common names of its certificate, which was verified, and of the authorities above it; some may be empty.</summary>
    public ImmutableArray<string> CommonNames { get; init; } = [];

    /// <summary>The common name of the certificate itself; null if there is none.</summary>
    public string? CommonName => CommonNames is [{ Length: > 0 } own, ..] ? own : null;

    /// <summary>
    /// Reads the client's credentials: Basic credentials as in HTTP, or a token; empty for nothing. Only while the call runs, and the
    /// caller wipes the bytes.
    /// </summary>
    public required Func<byte[]> ReadCredentials { get; init; }
}
