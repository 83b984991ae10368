using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The <c>backup</c> command. It says what it saved, unless it is invoked as etcdctl, which prints nothing.</summary>
internal static class BackupCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var options = new BackupOptions(call.Flags.Text("data-dir"), call.Flags.Text("backup-dir"))
        {
            WalDir = call.Flags.Text("wal-dir"),
            BackupWalDir = call.Flags.Text("backup-wal-dir"),
            WithV3 = call.Flags.Switch("with-v3"),
            WithoutV3 = call.Flags.Switch("without-v3"),
            IsEtcdctl = call.IsEtcdctl,
            Dialect = SourceDirectory.DialectOf(call),
        };
        var saved = await DirectoryBackup.RunAsync(options, call.Console);
        if (!call.IsEtcdctl)
        {
            ResultPrinter.Print(call, saved.ToString(), saved.Write);
        }

        return ExitCode.Success;
    }
}
