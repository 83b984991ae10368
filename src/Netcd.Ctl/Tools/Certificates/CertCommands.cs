using System.Security.Cryptography;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>The <c>cert</c> commands, which create and renew the files for mutual TLS. They need no server.</summary>
internal static class CertCommands
{
    private const int DaysMax = 36_500;

    private static readonly CommandFlag Directory = new(FlagKind.Text, "dir", "the `directory` of the CAs and all certificates", "certs");
    private static readonly CommandFlag Days =
        new(FlagKind.Number, "days", "how long the certificates are valid", "365") { Unit = TimeSpan.FromDays(1) };


    private static readonly CommandFlag[] Hosts =
    [
        new(FlagKind.List, "hosts", "further `names` or addresses that clients use, such as a load balancer's; member=name for one member"),
        new(FlagKind.List, "peer-hosts", "further `addresses` that members connect from, as behind NAT; member=address for one member"),
    ];

    private static readonly CommandFlag[] Members =
    [
        new(FlagKind.Text, "initial-cluster", "all `members`, each as name=peer-URL"),
        new(FlagKind.List, "client-urls", "client `URLs`, each as member=URL; by default the peer URL's host, and the port below its port"),
        .. Hosts,
        new(FlagKind.Text, "install-root", "the `directory` that gets a member's folder on its machine; by default /etc/netcd"),
        new(FlagKind.Text, "data-root", "the `directory` of a member's data directory on its machine; by default /var/lib/etcd"),
    ];

    public static Command Group { get; } = new("cert", "create and renew the certificates and settings for mutual TLS")
    {
        IsEtcdctlCommand = false,
        Subcommands =
        [
            new("init", "create two CAs, and for each member its certificates and settings")
            {
                Arguments = " ",
                Description = "If all members are on localhost, the files are used in place, with the data in the working directory.",
                IsEtcdctlCommand = false,
                Flags =
                [
                    Directory, .. Members, Days,
                    new(FlagKind.Number, "ca-days", "how long the CAs are valid", "3650") { Unit = Days.Unit },
                ],
                Run = static call => Run(call, IssueCommands.Init),
            },
            new("add-member", "create the certificates and settings of a member that joins the cluster")
            {
                Arguments = "<name>",
                Description = "--initial-cluster lists the cluster's members and the new one, as \"member add\" prints it.",
                IsEtcdctlCommand = false,
                Flags = [Directory, .. Members, Days],
                Run = static call => Run(call, IssueCommands.AddMember),
            },
            new("add-client", "create the certificate of a client")
            {
                Arguments = "<name>",
                Description = "With authentication on, the client is the user of this name.",
                IsEtcdctlCommand = false,
                Flags = [Directory, Days],
                Run = static call => Run(call, IssueCommands.AddClient),
            },
            new("renew", "replace the certificates of all members and clients, or of those named")
            {
                Arguments = "[name...]",
                Description = "Keys and settings stay as they are. Running members load the new certificates by themselves.",
                IsEtcdctlCommand = false,
                Flags = [Directory, .. Hosts, Days],
                Run = static call => Run(call, RenewCommand.Run),
            },
        ],
    };

    /// <summary>Returns the time at which the lifetime in a flag ends.</summary>
    public static DateTimeOffset EndOf(Invocation call, string flag)
    {
        var days = call.Flags.Number(flag);
        return days is >= 1 and <= DaysMax
            ? call.Clock.GetUtcNow().AddDays(days)
            : throw CommandException.Usage($"--{flag} is {days}; it must be from 1 to {DaysMax}");
    }

    private static Task<int> Run(Invocation call, Action<Invocation, CertDirectory> run)
    {
        var path = call.Flags.Text("dir") is { Length: > 0 } given ? given : throw CommandException.Usage("--dir is empty");
        if (path.StartsWith('~'))
        {
            throw CommandException.Usage($"--dir {path} begins with ~, which only a shell would replace; give the full path");
        }

        try
        {
            using var directory = new CertDirectory(path);
            run(call, directory);
            return Task.FromResult(ExitCode.Success);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw CommandException.Usage($"--dir {path}: {failure.Message.TrimEnd('.')}");
        }
    }
}
