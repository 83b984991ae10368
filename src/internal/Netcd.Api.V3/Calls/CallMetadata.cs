using System.Collections.Immutable;
using System.Net;
using Netcd.Http.Accepting;

namespace Netcd.Api.V3.Calls;

/// <summary>The metadata of a call: the client's address, credentials, deadline and leader requirement. Immutable.</summary>
internal sealed record CallMetadata
{
    /// <summary>etcd's name for the header that is <c>true</c> if the client requires a leader.</summary>
    public const string LeaderHeader = "hasleader";

    /// <summary>Whether the call should fail instead of waiting when there is no leader.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>Whether a follower passes a move of the leadership on. The console asks for that, since it reaches one member.</summary>
    public bool ForwardsToLeader { get; init; }

    /// <summary>The client's deadline, by <see cref="CallDeadline.Now"/>.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.MaxValue;

    public bool IsPastDeadline => Deadline != TimeSpan.MaxValue && Deadline <= CallDeadline.Now;

    /// <summary>The client's address.</summary>
    public EndPoint? Remote { get; init; }

    /// <summary>Accounts for watches and long lists. Null if nothing does.</summary>
    public IConnectionMemory? ConnectionMemory { get; init; }

    /// <summary>The common names of the verified client certificate and of the CAs in its chain. Some may be empty.</summary>
    public ImmutableArray<string> CommonNames { get; init; } = [];

    /// <summary>The common name of the client certificate itself; null if there is none.</summary>
    public string? CommonName => CommonNames is [{ Length: > 0 } own, ..] ? own : null;

    /// <summary>Whether the certificate is not the caller's, but that of a proxy, or of a browser with another site's page.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>Whether the certificate identifies no v3 user.</summary>
    public bool IgnoresCertificate { get; init; }

    /// <summary>The caller's W3C trace context. Null while tracing is off.</summary>
    public string? TraceParent { get; init; }

    /// <inheritdoc cref="TraceParent"/>
    public string? TraceState { get; init; }

    /// <summary>
    /// Reads the client's credentials: HTTP Basic credentials or a token, or an empty array if there are none. Valid only during the
    /// call. The caller must zero the bytes after use.
    /// </summary>
    public required Func<byte[]> ReadCredentials { get; init; }
}
