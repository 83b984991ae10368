using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Disk.Salvage;
using Netcd.Server.Cluster;
using Netcd.Server.Startup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Implements <c>repair --salvage</c>, the last resort of a member that has no other copy.</summary>
internal static class SalvageCommand
{
    /// <returns>False if no file is damaged.</returns>
    /// <exception cref="IOException">The directory is in use.</exception>
    public static bool Run(Invocation call, DataDirectoryOptions options)
    {
        var hasPeers = false;
        var withoutPeers = call.Flags.Switch("without-peers");
        var endsRepair = withoutPeers && new RepairFiles(SourceDirectory.Files, options).IsUnfinished;
        if (endsRepair)
        {
            var preview = SalvagePreview.Read(SourceDirectory.Files, options, static member => IdentityHash.OfCluster([member]));
            hasPeers = Approve(call, preview.Backend, preview.Log);
            preview.Files.EndRepair();
            call.Console.Errors.WriteLine("The unfinished repair is given up. This member must not meet its former peers.");
        }

        var (repaired, losses) = DirectorySalvage.Run(
            SourceDirectory.FilesFor(call.Console), options, commitsAll: withoutPeers, static member => IdentityHash.OfCluster([member]),
            static log => LogFolding.Fold(log, DateTimeOffset.UtcNow),
            log => hasPeers = Approve(call, new DirectoryReader(SourceDirectory.Files, options).Backend, log));
        if (repaired.Count == 0 && !endsRepair)
        {
            return false;
        }

        foreach (var loss in losses)
        {
            ResultPrinter.Print(call, $"{loss.File}: {loss.Description}.", json =>
            {
                json.WriteString("file", loss.File);
                json.WriteString("loss", loss.Description);
                if (loss.Key is { } key)
                {
                    json.WriteBase64String("key", key);
                }
            });
        }

        var done = $"Repaired {string.Join(" and ", repaired)}{(losses.Count == 0 ? " without a loss" : "")}. "
            + "The old files are kept as *.broken. ";
        var result = $"{(repaired.Count == 0 ? "" : done)}{options.Path} is ready to start{(hasPeers ? " with --force-new-cluster" : "")}."
            + (hasPeers ? " The steps of \"netcdctl recover --from\" need no such start, and bring back all members." : "")
            + (losses.Count == 0 ? "" : " Restart the clients that cache keys.");
        ResultPrinter.Print(call, result, json =>
        {
            json.WriteString("directory", options.Path);
            json.WriteBoolean("repaired", value: true);
            json.WriteTexts("files", repaired);
            json.WriteNumber("losses", losses.Count);
        });
        return true;
    }

    /// <summary>A member that has dropped data must not meet its peers again: it would differ from them.</summary>
    /// <returns>Whether the member has peers.</returns>
    private static bool Approve(Invocation call, string backend, RecoveredState? log)
    {
        var membership = log is null ? null : StoredMembership.Of(log);
        if (membership?.Self is null)
        {
            throw Refusal("the intact part of the log does not contain the member itself. Run \"netcdctl recover\". "
                + "If the backend database is intact, "
                + $"this saves the v3 keys: ETCDCTL_API=3 netcdctl snapshot restore {backend} --skip-hash-check --data-dir NEW");
        }

        var hasPeers = membership.View.Members.Count > 1;
        return hasPeers && !call.Flags.Switch("without-peers")
            ? throw Refusal("this member has peers, and repairs itself from them when it starts. If they are lost for good, add "
                + "--without-peers. \"netcdctl recover\" finds the best member for that")
            : hasPeers;
    }

    private static CommandException Refusal(string reason) => new(ExitCode.ClusterNotHealthy, $"Error:  {reason}\nNothing was changed.");
}
