using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>The <c>trial</c> commands, which run netcd as a learner in a cluster of etcd members.</summary>
internal static class TrialCommands
{
    /// <summary>Longer than the default of <c>--timeout</c>, so that a busy member does not count as down.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly CommandFlag Name = new(FlagKind.Text, "name", "the member name of the learner", "netcd-trial");
    private static readonly CommandFlag DryRun = new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing");

    public static Command Group { get; } = new("trial", "try netcd as a learner of an etcd cluster, without a vote or clients")
    {
        IsEtcdctlCommand = false,
        Subcommands =
        [
            new("begin", "check the cluster, write the learner's configuration file, and add the learner")
            {
                Arguments = " ",
                Description = "Run it on the machine of the learner. By default, the learner uses the certificates of this command.",
                IsEtcdctlCommand = false,
                Flags =
                [
                    new(FlagKind.Text, "backup-url", "the directory, s3://bucket/prefix or azblob://container/prefix of the backup"),
                    new(FlagKind.Text, "backup-key-file", "the `file` with the key that encrypts the backup"),
                    Name,
                    new(FlagKind.Text, "config-file", "the configuration `file` to write", "netcd-trial.yml"),
                    new(FlagKind.Text, "data-dir", "the learner's data `directory`", "netcd-trial.etcd"),
                    new(FlagKind.Text, "peer-url", "the learner's peer `URL`; by default this machine's address with port 2480"),
                    new(FlagKind.Text, "client-url", "its client `URL`; by default with the port below that of the peer URL"),
                    new(FlagKind.Text, "server-cert-file", "the certificate `file` for its client URL"),
                    new(FlagKind.Text, "server-key-file", "the key `file` of that certificate"),
                    new(FlagKind.Text, "peer-cert-file", "the certificate `file` for its peer URL"),
                    new(FlagKind.Text, "peer-key-file", "the key `file` of that certificate"),
                    new(FlagKind.Text, "peer-ca-file", "the `file` with the CA of the peers"),
                    DryRun,
                ],
                Activity = "adding the learner",
                Run = static call => RunAsync(call, BeginCommand.RunAsync),
            },
            new("report", "compare the learner with the etcd members, and report any obstacles to a swap")
            {
                Arguments = " ",
                Description = "It exits with 0 if nothing does, with 5 if something does, and with 4 if that is not known yet.",
                IsEtcdctlCommand = false,
                Flags = [Name],
                Activity = "examining the members",
                Run = static call => RunAsync(call, ReportCommand.RunAsync),
            },
            new("end", "remove the learner from the cluster; its backup and its files stay")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = [Name, new(FlagKind.Text, "peer-url", "the peer `URL` of a learner that never started"), DryRun],
                Activity = "removing the learner",
                Run = static call => RunAsync(call, EndCommand.RunAsync),
            },
        ],
    };

    /// <summary>For a flag or a file that cannot be used.</summary>
    public static CommandException Error(string reason) => new(ExitCode.BadArguments, SingleLine.Escape($"Error:  {reason}."));

    /// <summary>For a cluster whose state does not allow the command.</summary>
    public static CommandException Refusal(string reason, Exception? cause = null) =>
        new(ExitCode.ServerError, SingleLine.Escape($"Error:  {reason}."), cause);

    private static async Task<int> RunAsync(Invocation call, Func<Invocation, TrialCluster, Task<int>> run)
    {
        var options = V2Session.OptionsOf(call);
        options = call.Global.IsGiven("timeout") ? options : options with { ConnectTimeout = Timeout, RequestTimeout = Timeout };
        try
        {
            using var cluster = await TrialCluster.OpenAsync(options);
            await V3Probe.RefuseWrongPasswordAsync(options);
            return await run(call, cluster);
        }
        catch (NetcdV3Exception problem) when (problem.Message == V3Errors.Learner)
        {
            throw Refusal("--endpoints names a learner, which refuses this command's requests. Give the client URL of a voter");
        }
        catch (NetcdV3Exception problem) when (V3Probe.IsDenied(problem))
        {
            throw V3Clients.ErrorOf(problem, "This command needs --user with the role root.\n");
        }
    }
}
