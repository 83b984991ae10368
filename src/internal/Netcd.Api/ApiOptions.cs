using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Http;

namespace Netcd.Api;

/// <summary>Options of the client API. Immutable.</summary>
public sealed record ApiOptions
{
    /// <summary>The origins of the web pages that are served (<c>--cors</c>), matched exactly. <c>*</c> matches any origin.</summary>
    public ImmutableArray<string> CorsOrigins { get; init; } = [];

    /// <summary>The host names of this server, under which a browser may reach it without TLS.</summary>
    public ImmutableArray<string> HostNames { get; init; } = [];

    /// <summary>The command line of the process, shown at <c>/debug/vars</c>.</summary>
    public ImmutableArray<string> CommandLine { get; init; } = [];

    /// <summary>Sets the minimum log level when a client requests it at <c>/config/local/log</c>.</summary>
    public required Action<LogLevel> SetLogLevel { get; init; }

    /// <summary>
    /// Whether the common name of a verified client certificate identifies the user of a request without credentials
    /// (<c>--client-cert-auth</c>).
    /// </summary>
    public bool ClientCertAuth { get; init; }

    /// <summary>Writes a line, including its line feed, to the audit log. Must not block. Null, the default, disables auditing.</summary>
    public Action<string>? WriteAudit { get; init; }

    /// <summary>Handles requests under <c>/v3/</c> and <c>/v3beta/</c>; null if the v3 API is disabled.</summary>
    public IHttpHandler? V3 { get; init; }

    /// <summary>Whether <c>/v2/</c> and <c>/new</c> are served (<c>--enable-v2</c>). Default true.</summary>
    public bool ServesV2 { get; init; } = true;

    /// <summary>Whether the operator asked for the v2 API. If not, v3 authentication makes it need a login too.</summary>
    public bool IsV2Requested { get; init; }

    /// <summary>Returns the v3 user of the token in an Authorization header, or null. Null if the v3 API is disabled.</summary>
    public Func<byte[], string?>? FindV3TokenUser { get; init; }

    /// <summary>The v3 roles besides root that may see and start the scrub (<c>--auth-call-roles</c>).</summary>
    public IReadOnlyList<string> ScrubRoles { get; init; } = [];

    /// <summary>Whether <c>/new</c> creates discovery tokens for new clusters.</summary>
    public bool IsDiscoveryService { get; init; }

    /// <summary>The time zone of the times in <c>/v2/stats/self</c>. Default: the local time zone.</summary>
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Local;
}
