using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Implements etcdutl's <c>snapshot restore</c>, which creates the directory of one member of a new cluster.</summary>
/// <remarks>The IDs and the log position are etcdutl's, so the members of one cluster may be restored with either program.</remarks>
internal static class SnapshotRestore
{
    /// <exception cref="CommandException">A flag is invalid, the file is corrupt, or the directory cannot be written.</exception>
    public static async Task RunAsync(SnapshotRestoreOptions options, Terminal console)
    {
        if (options.MarkCompacted != options.BumpRevision > 0)
        {
            throw V3Exit.Usage("--mark-compacted required if --revision-bump > 0");
        }

        var members = await RestoredCluster.ParseAsync(options);
        var identity = new WalMetadata(
            members.Single(member => member.Name == options.Name).Id, IdentityHash.OfCluster(members.Select(member => member.Id)));
        var isRaised = options.RaisesSoleMember && members.Count == 1;
        try
        {
            var target = TargetOf(options);
            using var snapshot = Path.Exists(options.File)
                ? SavedSnapshot.Open(options.File, SourceDirectory.FilesFor(console))
                : throw V3Exit.Fail($"open {options.File}: no such file or directory");
            snapshot.ReadWhileChecking(options.SkipHashCheck ? null : RequireValidHash, check =>
                snapshot.DataToRestore().UseRaised(isRaised ? RestoreBump.Margin : options.BumpRevision, target.Path, v3 =>
                {
                    var log = SavedSnapshot.LogFor(members.Count);
                    using var step = console.Progress.Begin("writing the member");
                    var contents = V3Contents.CountDuring(v3.Buckets, buckets =>
                        new DataCopy(log, members, Dialect.Etcd34, v3 with { Buckets = buckets }, v2Bump: 0)
                        {
                            RestoredFrom = [snapshot.DeriveClusterId()],
                            RequireValidSource = check,
                        }.WriteTo([(target, identity)], static _ => { }));
                    WarnIfStale(snapshot, options, console);
                    console.Errors.WriteLine(
                        $"restored snapshot {options.File} to {target.Path}, as member {identity.Member} of cluster {identity.Cluster}: "
                        + $"{contents}. A snapshot has no v2 keys."
                        + (isRaised ? " The revision is raised, so that clients notice the restore; --bump-revision 0 keeps it." : ""));
                }));
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw V3Exit.Fail(problem.Message);
        }
    }

    private static DataDirectoryOptions TargetOf(SnapshotRestoreOptions options)
    {
        var path = options.DataDir.Length > 0 ? options.DataDir : $"{options.Name}.etcd";
        if (File.Exists(path) || (Directory.Exists(path) && !SourceDirectory.Files.List(path).All(OfflineDataDirectory.AllowsRestore)))
        {
            throw V3Exit.Fail($"data-dir {GoQuote.Quote(Encoding.UTF8.GetBytes(path))} not empty or could not be read");
        }

        var wal = options.WalDir.Length > 0 ? options.WalDir : null;
        return Path.Exists(wal)
            ? throw V3Exit.Fail($"wal-dir {GoQuote.Quote(Encoding.UTF8.GetBytes(options.WalDir))} exists")
            : new DataDirectoryOptions { Path = path, WalPath = wal, Dialect = Dialect.Etcd34 };
    }

    private static void RequireValidHash(SavedSnapshot snapshot)
    {
        if (!snapshot.HasHash)
        {
            throw V3Exit.Fail("snapshot missing hash but --skip-hash-check=false");
        }

        if (snapshot.FindHashMismatch() is var (stored, computed))
        {
            throw V3Exit.Fail($"expected sha256 [{string.Join(' ', stored)}], got [{string.Join(' ', computed)}]");
        }
    }

    private static void WarnIfStale(SavedSnapshot snapshot, SnapshotRestoreOptions options, Terminal console)
    {
        if (snapshot.Database is { IsFromNetcd: true, IsCurrent: false })
        {
            console.Errors.WriteLine(
                $"Warning: {options.File} may lack the last v3 writes, which are in the log beside it. To keep them, run "
                + "\"netcdctl restore --data-dir\" on the whole data directory or backup.");
        }
    }
}
