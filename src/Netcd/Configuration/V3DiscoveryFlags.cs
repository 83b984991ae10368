using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The flags of etcd 3.6 with which a new member discovers the others through the v3 API of another cluster.</summary>
internal static class V3DiscoveryFlags
{
    public static readonly Flag<string> Endpoints = Text(
        "endpoints", "Client URLs of a v3 cluster that serves as the discovery service, separated by commas.");

    public static readonly Flag<string> Token = Text("token", "Name of the new cluster at that service, under /_etcd/registry.");

    public static readonly Flag<string> User = Text("user", "User name at that service.");

    public static readonly Flag<string> Password = new("discovery-password", "", FlagReaders.Text, "That user's password.")
    {
        IsSecret = true,
    };

    public static readonly Flag<string> CertFile = Text("cert", "Client certificate for that service.");

    public static readonly Flag<string> KeyFile = Text("key", "Key of that certificate.");

    public static readonly Flag<string> CaFile = Text("cacert", "CA certificates used to verify that service. Default: the system's.");

    public static readonly Flag<bool> InsecureTransport = new(
        "discovery-insecure-transport", "true", FlagReaders.Boolean,
        "Use no TLS for an endpoint without a scheme, unless another discovery flag configures TLS.");

    public static readonly Flag<bool> SkipsVerification = new(
        "discovery-insecure-skip-tls-verify", "false", FlagReaders.Boolean, "Do not verify the certificate of that service.");

    public static readonly Flag<TimeSpan> DialTimeout = Duration("dial-timeout", "2s", "Timeout for connecting to that service.");

    public static readonly Flag<TimeSpan> RequestTimeout = Duration("request-timeout", "5s", "Timeout for a request to that service.");

    public static readonly Flag<TimeSpan> PingInterval = Duration("keepalive-time", "2s", "Idle time after which that service is pinged.");

    public static readonly Flag<TimeSpan> PingTimeout = Duration("keepalive-timeout", "6s", "Time to wait for the response to that ping.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        Endpoints, Token, User, Password, CertFile, KeyFile, CaFile, InsecureTransport, SkipsVerification, DialTimeout, RequestTimeout,
        PingInterval, PingTimeout,
    ];

    public static IEnumerable<string> Problems(FlagValues flags)
    {
        foreach (var (one, other) in new[] { (Endpoints, Token), (CertFile, KeyFile) })
        {
            if (flags.Get(one).Length > 0 != flags.Get(other).Length > 0)
            {
                yield return $"both {flags.NameOf(one)} and {flags.NameOf(other)} must be set (give both, or neither)";
            }
        }

        foreach (var endpoint in SplitEndpoints(flags).Where(endpoint => ParseEndpoint(endpoint, flags) is null))
        {
            yield return $"{flags.NameOf(Endpoints)}: \"{StrayText.Sanitize(endpoint)}\" is not an endpoint "
                + "(give host:port, http://host:port or https://host:port)";
        }
    }

    public static IEnumerable<StartupNote> Notes(FlagValues flags) =>
        from flag in All
        where flags.Get(Endpoints).Length == 0 && UnsupportedEtcdFlags.IsNonDefault(flag, flags)
        select new StartupNote(LogLevel.Warning, $"{flags.NameOf(flag)} has no effect without {flags.NameOf(Endpoints)}");

    /// <summary>Returns the valid endpoints, each with a scheme.</summary>
    public static IReadOnlyList<Uri> ParseEndpoints(FlagValues flags) =>
        [.. SplitEndpoints(flags).Select(endpoint => ParseEndpoint(endpoint, flags)).OfType<Uri>()];

    private static string[] SplitEndpoints(FlagValues flags) =>
        flags.Get(Endpoints) is { Length: > 0 } list ? list.Split(',', StringSplitOptions.TrimEntries) : [];

    private static Uri? ParseEndpoint(string text, FlagValues flags)
    {
        var usesTls = !flags.Get(InsecureTransport) || flags.Get(SkipsVerification)
            || flags.Get(CertFile).Length + flags.Get(CaFile).Length > 0;
        var url = text.Contains("://", StringComparison.Ordinal) ? text : $"{(usesTls ? "https" : "http")}://{text}";
        return Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            && parsed is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" }
                ? parsed
                : null;
    }

    private static Flag<string> Text(string name, string help) => new($"discovery-{name}", "", FlagReaders.Text, help);

    private static Flag<TimeSpan> Duration(string name, string defaultText, string help) =>
        new($"discovery-{name}", defaultText, ReadDuration, help);

    private static bool ReadDuration(string text, out TimeSpan value, [NotNullWhen(false)] out string? problem)
    {
        value = V3FlagReaders.Duration(text) ?? TimeSpan.MinValue;
        var isValid = value >= TimeSpan.Zero && value <= TimeSpan.FromDays(1);
        problem = isValid ? null : "parse error (give a time such as 5s, up to 24h; 0 means no limit)";
        return isValid;
    }
}
