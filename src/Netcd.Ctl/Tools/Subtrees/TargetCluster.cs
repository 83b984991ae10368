using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The flags that name the cluster to which <c>copy</c> and <c>migrate</c> write.</summary>
internal static class TargetCluster
{
    public static IReadOnlyList<CommandFlag> Flags { get; } =
    [
        new(FlagKind.Text, "to", "comma-separated client URLs of the target cluster"),
        new(FlagKind.Text, "to-username", "name[:password] there") { AlsoCalled = "to-user" },
        new(FlagKind.Text, "to-password-file", "read the target cluster's password from this `file`"),
        new(FlagKind.Text, "to-ca-file", "the CA bundle for the target cluster, if it differs") { AlsoCalled = "to-cacert" },
        new(FlagKind.Text, "to-cert-file", "the client certificate for the target cluster, if it differs") { AlsoCalled = "to-cert" },
        new(FlagKind.Text, "to-key-file", "the key of --to-cert-file"),
    ];

    /// <summary>Builds the target's options. Another cluster gets the source's certificates by default, but never its password.</summary>
    /// <param name="call">The command's flags.</param>
    /// <param name="sameCluster">The options of the source, which is the target without <c>--to</c>.</param>
    public static NetcdClientOptions OptionsOf(Invocation call, NetcdClientOptions sameCluster)
    {
        var options = CertificateFlags.Load(
            sameCluster, call.Flags.Text("to-ca-file"), call.Flags.Text("to-cert-file"), call.Flags.Text("to-key-file"));
        if (call.Flags.Text("to") is { Length: > 0 } urls)
        {
            var endpoints = EndpointList.Parse(urls, hasCertificates: options.Authorities is not null || options.Certificate is not null);
            options = options with { Endpoints = endpoints, UserName = null, Password = null, Wrap = null };
        }

        if (call.Flags.Text("to-username") is not { Length: > 0 } user)
        {
            return options;
        }

        var (name, password) = Credentials.Of(call, user, call.Flags.Text("to-password-file"), "NETCDCTL_TO_PASSWORD", "Password there: ");
        return options with { UserName = name, Password = password };
    }
}
