using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.V3;

namespace Netcd.Server;

/// <summary>Wires up the continuous backup.</summary>
internal static class ArchiveComponents
{
    public static Archiver Create(SharedComponents shared, ArchiveStore archive, AppliedTail tail, IFileSystem files)
    {
        var (options, wanted) = (shared.Options, shared.Options.Archive!); // There is no store without them.
        var wal = new DirectoryReader(files, options.ForDirectory(instruments: null));
        var bases = new BaseWriter(
            archive, shared.State, shared.Node, tail, shared.Inbox, shared.Lifetime,
            abandoned => new BaseUpload(archive, shared.Directory.CreateSpool(), shared.Clock, wanted.UploadInterval, abandoned),
            shared.Directory.KeepsV3Data ? V3Applier.LeaseTtlSecondsMin(options.ElectionTimeout) : 0, shared.Logger);
        return new Archiver(
            archive,
            wanted,
            tail,
            new WriterChoice(shared.Membership, shared.Progress, shared.Mixed.Prober, shared.Peers),
            new ChainFinder(
                archive, tail, wal, shared.Directory.BackupHistories, shared.Membership.ClusterId, shared.Progress, shared.Proposals,
                shared.Logger),
            bases,
            shared.State.V3Store,
            shared.Clock,
            shared.Logger,
            shared.Lifetime.Stopping);
    }
}
