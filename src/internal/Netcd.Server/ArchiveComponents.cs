using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.V3;

namespace Netcd.Server;

/// <summary>Wires up the continuous backup.</summary>
internal sealed class ArchiveComponents
{
    private readonly SharedComponents _shared;
    private readonly ArchiveStore _archive;
    private readonly AppliedTail _tail;

    public ArchiveComponents(SharedComponents shared, ArchiveStore archive, AppliedTail tail, IFileSystem files)
    {
        (_shared, _archive, _tail) = (shared, archive, tail);
        var options = shared.Options.Archive!; // There is no store without them.
        var threads = shared.Options.Threads;
        var time = shared.Time;
        var logger = shared.Logger;
        var stopping = shared.Lifetime.Stopping;
        var choice = new WriterChoice(
            shared.Membership, shared.Progress, shared.LeaderClock, shared.Mixed.Prober, shared.Settings, shared.Peers);
        var timeline = new ClusterTimeline(
            shared.Directory.BackupTimelines, shared.Membership, shared.PeerStatuses, threads, stopping);
        var judge = new ClaimJudge(
            archive, options, tail, shared.State.V3Store, timeline, shared.Progress, shared.Proposals, threads, logger, stopping);
        var reader = new DirectoryReader(files, shared.Options.ForDirectory(instruments: null)) { AllowsRepair = true };
        var wal = new WalBackfill(tail, reader, threads);
        var notes = new MemberNotes(archive, shared.Options.InitialClusterToken);
        var finder = new ChainFinder(archive, tail, wal, timeline, judge, choice, notes, threads, logger);
        var bases = new BaseWriter(
            archive, shared.State.V3Store, CaptureAsync,
            abandoned => new BaseUpload(archive, shared.Directory.CreateSpool(), threads, time, options.UploadInterval, abandoned),
            shared.Directory.KeepsV3Data ? V3Applier.LeaseTtlSecondsMin(shared.Options.ElectionTimeout) : 0, shared.Pacer, threads, logger);
        var retention = new RetentionChoice(archive, options, () => shared.Settings.Safer.BackupRetention, logger);
        var inspector = new BackupInspector(archive, options, time, logger) { Reading = new DailyReading(archive, options, time, logger) };
        Archiver = new Archiver(
            archive, options, retention, tail, choice, timeline, finder, judge,
            new FollowerWatch(
                options, tail, choice, timeline, finder, judge, () => archive.Probe(shared.Id), threads, time, logger, stopping),
            inspector,
            writer => new ChainUpkeep(writer, archive, options, retention, bases, inspector, threads, time, logger)
            {
                ReadKeepRule = () => shared.Settings.Safer.BackupKeep,
                NoteMembers = chain => notes.Add(chain, timeline.PeerUrls),
            },
            threads, time, logger, shared.Lifetime.Completion, stopping);
    }

    public Archiver Archiver { get; }

    /// <summary>Runs until the member has stopped, and closes the object store.</summary>
    public async Task RunAsync(Task published)
    {
        using (_archive)
        {
            var clock = _tail.Clock.RunAsync(_shared.Proposals, _shared.Lifetime.Stopping);
            await Archiver.RunAsync(published);
            await clock;
        }
    }

    private async Task<BaseImage> CaptureAsync()
    {
        var (node, state) = (_shared.Node, _shared.State);
        BaseImage? image = null;
        _shared.Inbox.Post(() => image = node.AppliedIndex >= state.ConsistentIndex && _tail.Last is { } last
            ? BaseImage.Of(state, new EntryId(node.LastApplied.Term, node.AppliedIndex), last)
            : null);
        await _shared.Lifetime.DrainInboxAsync();
        return image ?? throw new IOException("the member has not caught up with its own files yet.");
    }
}
