using Netcd.AzureBlobs;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk.Backend;
using Netcd.Disk.Objects;
using Netcd.S3;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Reading;
using Netcd.Server.Options;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The continuous backup that a command reads. It shows the progress on a terminal.</summary>
internal sealed class ArchiveSession : IDisposable
{
    /// <summary>How long a request waits for an object store that is unavailable.</summary>
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(10);

    private readonly Invocation _call;
    private readonly ArchiveWaiter _waiter;
    private readonly TimelineList _timelines;

    private ArchiveSession(Invocation call, ArchiveStore store, ArchiveWaiter waiter) =>
        (_call, _waiter, _timelines) = (call, waiter, new TimelineList(store));

    public ArchiveStore Store => _timelines.Archive;

    /// <summary>The kept points that <c>--history</c> and <c>--kept</c> select, oldest first.</summary>
    public IReadOnlyList<BaseName> KeptPoints => field ??=
    [
        .. Store.ListKept().Where(point => (ArchiveFlags.KeptOf(_call) ?? point.KeptAs) == point.KeptAs
            && (!NamesTimeline || point.Chain.TimelineId.Equals(_call.Flags.Text("history"), StringComparison.OrdinalIgnoreCase))),
    ];

    public bool NamesTimeline => _call.Flags.Text("history").Length > 0;

    /// <summary>Where a command without an output keeps its scratch file.</summary>
    public static string ScratchFolder => Path.GetTempPath();

    /// <summary>The bases of every timeline, oldest timeline first.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> AllTimelines => _timelines.All;

    /// <summary>Those that <c>--history</c> selects; at least one.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> Timelines => AllTimelines.Count == 0 ? throw CommandException.Usage(DescribeAbsence())
        : NamesTimeline ? [_timelines.Find(_call.Flags.Text("history"))]
        : AllTimelines;

    /// <summary>Those of them that nobody has dismissed, unless that leaves none.</summary>
    private IReadOnlyList<IGrouping<string, BaseName>> Candidates => Timelines is [_] only ? only : _timelines.Candidates;

    /// <summary>Runs a command on the backup that the flags name, and reports what cannot be read as its error.</summary>
    public static async Task<int> RunAsync(Invocation call, Func<ArchiveSession, Task<int>> run)
    {
        ArchiveFlags.ApplyVariables(call);
        var url = call.Flags.Text("backup-url") is { Length: > 0 } text
            ? text
            : throw CommandException.Usage("--backup-url is missing: the value that the members have. Give it, or set NETCDCTL_BACKUP_URL");
        if (IncludesDeleted(call) && !ObjectStores.IsBucket(url))
        {
            throw CommandException.Usage("--include-deleted needs an s3:// or azblob:// URL: a directory keeps no versions");
        }

        try
        {
            var options = IncludesDeleted(call) ? OptionsOf(call).WithDeleted() : OptionsOf(call);
            var waiter = new ArchiveWaiter(call.Console, call.Clock);
            var store = ArchiveStore.Open(options.ForReading(RetryTimeout, waiter.Pause), call.Clock);
            using var session = new ArchiveSession(call, store, waiter);
            return await run(session);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            var hint = !IncludesDeleted(call) && OptionsOf(call).MayBeCuredByDeleted(problem)
                ? " The bucket keeps deleted objects. Add --include-deleted to read them too."
                : "";
            throw CommandException.Error(ExitCode.BadArguments, $"{problem.Message}{hint}");
        }
    }

    /// <summary>Returns a reader of the kept point or the timeline that the flags name.</summary>
    /// <param name="ownTimeline">The one that is meant among several: that of the command's cluster. Null if unknown.</param>
    /// <param name="scratch">A path on a disk with space for the v3 data.</param>
    public PastReader OpenReader(string? ownTimeline, ScratchPlace scratch)
    {
        var named = NamesTimeline ? _call.Flags.Text("history") : null;
        TimelineChoice choice = ArchiveFlags.KeptOf(_call) is { } kept
            ? new TimelineChoice.Kept(kept, named, ArchiveFlags.PointInTimeOf(_call))
            : Timelines is [var only] ? new TimelineChoice.Named(only.Key) : new TimelineChoice.TheOnlyOne(ownTimeline);
        return new(_timelines, choice, scratch) { CountReads = () => CountReads(), Pause = _waiter.Pause };
    }

    /// <summary>Reads each timeline that may be meant. Only the newest must be readable: the others may have a former key.</summary>
    public IEnumerable<IReadOnlyList<ArchiveSpan>> ReadCandidates() => Candidates.SkipLast(1)
        .Select(bases => ArchiveSpan.TryRead(Store, bases)).Append(ArchiveSpan.Read(Store, Candidates[^1]))
        .Where(static spans => spans.Count > 0);

    /// <summary>Stores the result of a verification, unless this reader's key is not the writer's, or it may only read.</summary>
    public void Record(IGrouping<string, BaseName> timeline, Verification verification)
    {
        try
        {
            if (!IncludesDeleted(_call) && ArchiveSpan.TryRead(Store, [timeline.Last()]).Count > 0)
            {
                using var store = ArchiveStore.Open(OptionsOf(_call)); // It does not wait for a store that refuses.
                verification.Store(store, timeline.Key);
            }
        }
        catch (IOException failure)
        {
            _call.Console.Errors.WriteLine($"Warning: \"archive status\" will not show this result: {failure.Message}");
        }
    }

    public string DescribeAbsence() => $"there is no backup at {_call.Flags.Text("backup-url")}{DescribeDeleted()}"
        + (Store.ListKept().Count > 0 ? ". It has only kept points, which \"netcdctl archive list\" shows" : "");

    /// <summary>Restores each base of a span and every write after it, and returns the number of writes.</summary>
    public long Verify(ArchiveSpan span)
    {
        var (onRead, onBase) = CountReads();
        return ArchiveReplay.Verify(Store, span, ScratchFolder, onRead, onBase);
    }

    public void Dispose() => Store.Dispose();

    private static bool IncludesDeleted(Invocation call) => call.Flags.Switch("include-deleted");

    private static ArchiveOptions OptionsOf(Invocation call) => new(call.Flags.Text("backup-url"))
    {
        KeyFile = call.Flags.Text("backup-key-file"),
        OpenBucket = bucket => bucket.IsAzure ? new AzureObjectStore(bucket, call.Variable) : new S3ObjectStore(bucket, call.Variable),
    };

    /// <summary>The time left is that of the base. A replay does not say how many writes it will need after that.</summary>
    private (Action<long> OnRead, Action<long> OnBase) CountReads()
    {
        var meter = _call.Console.Progress.Current?.BeginPart("reading the backup", bytes: null);
        return (bytes => meter?.Add(bytes), bytes => meter?.Total = meter.Done + bytes);
    }

    private string DescribeDeleted() => IncludesDeleted(_call) ? "" : OptionsOf(_call).KeepsDeletedBases() switch
    {
        true => ", but the bucket keeps the deleted versions of one. Add --include-deleted",
        false => "",
        null => ". Its deleted versions cannot be listed. If the bucket keeps any, allow that, and add --include-deleted",
    };
}
