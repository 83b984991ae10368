using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.Connections;

/// <summary>The global flags of the v3 commands. Each has a variable: <c>ETCDCTL_DIAL_TIMEOUT</c> for <c>--dial-timeout</c>.</summary>
internal static class V3GlobalFlags
{
    public static IReadOnlyList<CommandFlag> All { get; } =
    [
        new(FlagKind.List, "endpoints", "gRPC endpoints", "127.0.0.1:2379"),
        new(FlagKind.Switch, "debug", "enable client-side debug logging"),
        V3Output.WriteOut,
        new(FlagKind.Switch, "hex", "print byte strings as hex encoded strings"),
        new(FlagKind.Duration, "dial-timeout", "dial timeout for client connections", "2s"),
        new(FlagKind.Duration, "command-timeout", "timeout for short running command (excluding dial timeout)", "5s"),
        new(FlagKind.Duration, "keepalive-time", "keepalive time for client connections", "2s"),
        new(FlagKind.Duration, "keepalive-timeout", "keepalive timeout for client connections", "6s"),
        new(FlagKind.Switch, "insecure-transport", "disable transport security for client connections", "true"),
        new(FlagKind.Switch, "insecure-discovery", "accept insecure SRV records describing cluster endpoints", "true"),
        new(
            FlagKind.Switch,
            "insecure-skip-tls-verify",
            "skip server certificate verification (CAUTION: this option should be enabled only for testing purposes)"),
        new(FlagKind.Text, "cert", "identify secure client using this TLS certificate file"),
        new(FlagKind.Text, "key", "identify secure client using this TLS key file"),
        new(FlagKind.Text, "cacert", "verify certificates of TLS-enabled secure servers using this CA bundle"),
        new(FlagKind.Text, "user", "username[:password] for authentication (prompt if password is not supplied)"),
        new(FlagKind.Text, "password", "password for authentication (if this option is used, --user option shouldn't include password)"),
        new(FlagKind.Text, "auth-jwt-token", "token for authentication, instead of --user and --password") { IsOfEtcd36 = true },
        new(FlagKind.Text, "discovery-srv, d", "domain name to query for SRV records describing cluster endpoints"),
        new(FlagKind.Text, "discovery-srv-name", "service name to query when using DNS discovery"),
        new(FlagKind.Number, "max-request-bytes", "largest request to send, in bytes (0: no limit)") { IsOfEtcd36 = true },
        new(FlagKind.Number, "max-recv-bytes", "largest response to accept, in bytes (0: no limit)") { IsOfEtcd36 = true },
    ];

    /// <summary>The flags that etcdctl does not have, and that the help does not list.</summary>
    public static IReadOnlyList<CommandFlag> Extra { get; } = [new(FlagKind.Text, "password-file", "read the password from this file")];
}
