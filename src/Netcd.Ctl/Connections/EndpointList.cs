using System.Text.RegularExpressions;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Resolves the client URLs from three flags and three environment variables, in etcdctl's order of precedence.</summary>
internal static partial class EndpointList
{
    private static readonly (string Flag, string Variable)[] Sources =
    [
        ("endpoints", "ETCDCTL_ENDPOINTS"),
        ("endpoint", "ETCDCTL_ENDPOINT"),
        ("peers", "ETCDCTL_PEERS"),
    ];

    /// <exception cref="CommandException">An endpoint is not a URL.</exception>
    public static Uri[] Of(Invocation call) =>
        SrvEndpoints.Find(call, SrvEndpoints.Resolver) is { Length: > 0 } found
            ? found
            : Parse(GivenIn(call) ?? DefaultOf(call), HasCertificates(call));

    /// <summary>Returns whether the user specified any endpoint.</summary>
    public static bool IsGiven(Invocation call) => GivenIn(call) is not null || SrvEndpoints.DomainOf(call).Length > 0;

    /// <summary>Returns the endpoints as the user specified them, for messages.</summary>
    public static string Describe(Invocation call) => SrvEndpoints.DomainOf(call) is { Length: > 0 } domain
        ? $"those of the domain {domain}"
        : GivenIn(call) ?? DefaultOf(call);

    /// <summary>Parses a comma-separated list of client URLs. A trailing comma is allowed.</summary>
    /// <exception cref="CommandException">An endpoint is not a URL.</exception>
    public static Uri[] Parse(string urls, bool hasCertificates)
    {
        var endpoints = urls.TrimEnd(' ', ',').Split(',');
        return [.. endpoints.Select(endpoint => ParseOne(endpoint, PrefersTls(endpoints, hasCertificates)))];
    }

    /// <summary>Returns whether an endpoint without a scheme uses TLS: beside a CA, a client certificate or an https endpoint.</summary>
    public static bool PrefersTls(IEnumerable<string> endpoints, bool hasCertificates) =>
        hasCertificates || endpoints.Any(static endpoint => endpoint.TrimStart().StartsWith("https://", StringComparison.Ordinal));

    private static bool HasCertificates(Invocation call) => CertificateFlags.FilesOf(call) is not ("", "", _);

    /// <summary>As in etcdctl, the default of v2's commands names its scheme. That of all others has none, as v3's.</summary>
    private static string DefaultOf(Invocation call) =>
        call.IsEtcdctlCommand || !HasCertificates(call) ? GlobalFlags.DefaultEndpoints : "127.0.0.1:2379";

    private static string? GivenIn(Invocation call) => Sources
        .SelectMany(source => new[] { call.Global.Text(source.Flag), call.Variable(source.Variable) })
        .FirstOrDefault(text => text.Length > 0);

    /// <summary>Parses a URL leniently: the scheme is optional, and surrounding spaces, quotes and a trailing slash are ignored.</summary>
    private static Uri ParseOne(string text, bool prefersTls)
    {
        var trimmed = text.Trim().Trim('"', '\'').TrimEnd('/');
        var scheme = trimmed.Contains(":/", StringComparison.Ordinal) || trimmed.EndsWith(':') ? "" : prefersTls ? "https://" : "http://";
        var url = AddressInBrackets().Replace(scheme + trimmed, "$1");
        return Uri.TryCreate(url, UriKind.Absolute, out var endpoint)
            && (endpoint is { Scheme: "http" or "https", Host.Length: > 0 } || UnixSocketUrl().IsMatch(url))
            ? endpoint
            : throw new CommandException(
                ExitCode.BadArguments,
                $"\"{text}\" is not an endpoint; give comma-separated client URLs such as http://10.0.0.1:2379.");
    }

    [GeneratedRegex("^unixs?://.")]
    private static partial Regex UnixSocketUrl();

    /// <summary>Matches a bracketed IPv4 address, as Kubernetes writes it: <c>https://[127.0.0.1]:2379</c>.</summary>
    [GeneratedRegex(@"\[([\d.]+)\]")]
    private static partial Regex AddressInBrackets();
}
