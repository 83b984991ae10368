using Netcd.Ctl.CommandLine;
using Netcd.S3;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The continuous backup that a command reads. It shows the progress on a terminal.</summary>
internal sealed class ArchiveSession : IDisposable
{
    private const long ProgressStepBytes = 4 * 1024 * 1024;

    private readonly Invocation _call;
    private long _readBytes;
    private long _shownBytes;

    private ArchiveSession(Invocation call, ArchiveStore store) => (_call, Store) = (call, store);

    public ArchiveStore Store { get; }

    /// <summary>Where a command without an output keeps its scratch file.</summary>
    public static string ScratchFolder => Path.GetTempPath();

    /// <summary>The bases of every history, oldest history first.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> AllHistories => field ??=
        [.. Store.ListBases().GroupBy(static name => name.Chain.HistoryId)];

    /// <summary>Those that <c>--history</c> selects; at least one.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> Histories => AllHistories.Count == 0
        ? throw ArchiveFlags.Error($"there is no backup at {_call.Flags.Text("backup-url")}")
        : _call.Flags.Text("history") is not { Length: > 0 } wanted ? AllHistories
        : AllHistories.Where(history => history.Key.Equals(wanted, StringComparison.OrdinalIgnoreCase)).ToList() is [_] found ? found
        : throw ArchiveFlags.Error(
            $"the backup has no history {wanted}, but {string.Join(", ", AllHistories.Select(static one => one.Key))}");

    /// <summary>Runs a command on the backup that the flags name, and reports what cannot be read as its error.</summary>
    public static async Task<int> RunAsync(Invocation call, Func<ArchiveSession, Task<int>> run)
    {
        var url = call.Flags.Text("backup-url") is { Length: > 0 } text
            ? text
            : throw ArchiveFlags.Error("--backup-url is missing: the value that the members have");
        try
        {
            var options = new ArchiveOptions(url)
            {
                KeyFile = call.Flags.Text("backup-key-file"),
                OpenBucket = (bucket, prefix) => new S3ObjectStore(bucket, prefix, call.Variable),
            };
            using var session = new ArchiveSession(call, ArchiveStore.Open(options));
            return await run(session);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(ExitCode.BadArguments, $"Error:  {problem.Message}");
        }
    }

    /// <summary>Reads the spans of the one history that is meant. The newest may be that of a cluster that has lost its data.</summary>
    public IReadOnlyList<ArchiveSpan> ReadHistory() => Histories is [var only]
        ? ArchiveSpan.Read(Store, only)
        : throw ArchiveFlags.Error(
            $"several clusters have written there. Choose with --history {string.Join(" or ", Histories.Select(static one => one.Key))}; "
            + "\"netcdctl archive list\" shows their times");

    public ArchiveReplay Replay(ArchiveSpan span, ArchiveMoment moment, string near)
    {
        var replay = ArchiveReplay.Open(Store, span, moment, near, ShowProgress);
        EndProgress();
        return replay;
    }

    public void ShowProgress(long bytes)
    {
        if ((_readBytes += bytes) - _shownBytes >= ProgressStepBytes && _call.Console.IsErrorTerminal)
        {
            _shownBytes = _readBytes;
            _call.Console.Errors.Write($"\r{_readBytes / 1_000_000} MB of the backup read");
            _call.Console.Errors.Flush();
        }
    }

    /// <summary>Erases the progress line.</summary>
    public void EndProgress()
    {
        if (_shownBytes > 0)
        {
            _shownBytes = 0;
            _call.Console.Errors.Write("\r\u001b[K");
            _call.Console.Errors.Flush();
        }
    }

    public void Dispose()
    {
        EndProgress();
        Store.Dispose();
    }
}
