using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>The global flags: how to reach the cluster and how to format the output.</summary>
internal static class GlobalFlags
{
    public const string DefaultEndpoints = "http://127.0.0.1:2379,http://127.0.0.1:4001";

    private const string DeprecatedUsage = "DEPRECATED - \"--endpoints\" should be used instead";

    public static CommandFlag Output { get; } =
        new(FlagKind.Text, "output, o", "output response in the given format (`simple`, `extended` or `json`)", "simple")
        {
            Choices = ["simple", "extended", "json"],
        };

    public static IReadOnlyList<CommandFlag> All { get; } =
    [
        new(FlagKind.Switch, "debug", "output cURL commands which can be used to reproduce the request"),
        new(FlagKind.Switch, "no-sync", "don't synchronize cluster information before sending request"),
        Output,
        new(FlagKind.Text, "discovery-srv, D", "domain name to query for SRV records describing cluster endpoints"),
        new(FlagKind.Switch, "insecure-discovery", "accept insecure SRV records describing cluster endpoints"),
        new(FlagKind.Text, "peers, C", DeprecatedUsage),
        new(FlagKind.Text, "endpoint", DeprecatedUsage),
        new(FlagKind.Text, "endpoints", $"a comma-delimited list of machine addresses in the cluster (default: \"{DefaultEndpoints}\")"),
        new(FlagKind.Text, "cert-file", "identify HTTPS client using this SSL certificate file"),
        new(FlagKind.Text, "key-file", "identify HTTPS client using this SSL key file"),
        new(FlagKind.Text, "ca-file", "verify certificates of HTTPS-enabled servers using this CA bundle"),
        new(FlagKind.Text, "username, u", "provide username[:password] and prompt if password is not supplied."),
        new(FlagKind.Duration, "timeout", "connection timeout per request", "2s"),
        new(FlagKind.Duration, "total-timeout", "timeout for the command execution (except watch)", "5s"),
    ];

    /// <summary>The flags that etcdctl does not have.</summary>
    public static IReadOnlyList<CommandFlag> Extra { get; } =
    [
        new(FlagKind.Text, "password-file", "read the password of --username from this `file`"),
        new(FlagKind.Text, "password", "the password of --username, which may then contain a colon"),
        new(FlagKind.Text, "cacert", "--ca-file, as etcdctl's v3 commands call it"),
        new(FlagKind.Text, "cert", "--cert-file, as etcdctl's v3 commands call it"),
        new(FlagKind.Text, "key", "--key-file, as etcdctl's v3 commands call it"),
    ];
}
