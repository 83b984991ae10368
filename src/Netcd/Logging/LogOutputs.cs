namespace Netcd.Logging;

/// <summary>All log destinations. Thread-safe. A slow destination blocks neither the server nor the others.</summary>
/// <param name="isZap">Whether lines are JSON, as with --logger=zap.</param>
/// <param name="outputs">The destinations, disposed with this object.</param>
internal sealed class LogOutputs(bool isZap, params IReadOnlyList<LogOutput> outputs) : IDisposable
{
    private const string Default = "default";
    private const string Journal = "systemd/journal";
    private const string FileScheme = "file://"; // etcd's logger accepts this prefix too.

    /// <summary>Opens the comma-separated destinations of --log-outputs: default, stderr, stdout, systemd/journal or files.</summary>
    /// <param name="targets">The list; empty means default.</param>
    /// <param name="flag">The name of the flag or variable, for messages.</param>
    /// <param name="isZap">Whether lines are JSON, as with --logger=zap.</param>
    /// <exception cref="IOException">A destination cannot be opened. The message says what to do.</exception>
    public static LogOutputs Open(string targets, string flag, bool isZap)
    {
        Func<LogEntry, string> format = isZap ? new ZapLine().Format : LogLine.Format;
        Func<LogEntry, string> journalText = isZap ? format : static entry => entry.Text;
        var open = new List<LogOutput>();
        try
        {
            foreach (var target in ParseTargets(targets, defaultTarget: !isZap && JournalStream.IsStderrConnected ? Journal : "stderr"))
            {
                open.Add(target switch
                {
                    "stderr" => new LogOutput(target, RawStandardStream.Error(), format),
                    "stdout" => new LogOutput(target, RawStandardStream.Output(), format),
                    Journal => new LogOutput(
                        target, JournalStream.Open(), entry => JournalStream.FormatEntry(entry, journalText(entry))),
                    _ => OpenFile(target, flag, format),
                });
            }

            return new LogOutputs(isZap, open);
        }
        catch
        {
            open.ForEach(output => output.Dispose());
            throw;
        }
    }

    public void Write(in LogEntry entry)
    {
        if (!ZapEvents.IsShown(entry.EventId.Id, isZap))
        {
            return;
        }

        foreach (var output in outputs)
        {
            output.Write(entry);
        }
    }

    /// <summary>Waits until all queued lines are written, for at most two seconds per destination.</summary>
    public void Flush()
    {
        foreach (var output in outputs)
        {
            output.Flush();
        }
    }

    /// <summary>Reopens all files after log rotation.</summary>
    /// <exception cref="IOException">Some files cannot be opened. Logging continues to the old ones.</exception>
    public void Reopen()
    {
        var problems = new List<string>();
        foreach (var output in outputs)
        {
            try
            {
                output.Reopen();
            }
            catch (IOException failure)
            {
                problems.Add(failure.Message);
            }
        }

        if (problems.Count > 0)
        {
            throw new IOException(string.Join("; ", problems));
        }
    }

    public void Dispose()
    {
        foreach (var output in outputs)
        {
            output.Dispose();
        }
    }

    private static IEnumerable<string> ParseTargets(string targets, string defaultTarget) =>
        targets.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .DefaultIfEmpty(Default)
            .Select(target => target == Default ? defaultTarget : target)
            .Distinct(StringComparer.Ordinal);

    private static LogOutput OpenFile(string target, string flag, Func<LogEntry, string> format)
    {
        var path = target.StartsWith(FileScheme, StringComparison.Ordinal) ? target[FileScheme.Length..] : target;
        return new LogOutput(
            path, new LogFile(path, $"log file of {flag}", isPrivate: false), format, failure => ReportWriteFailure(path, failure));
    }

    /// <summary>Reports on stderr, because the failing file may be the only log destination.</summary>
    private static void ReportWriteFailure(string file, IOException failure)
    {
        using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
        stderr.Write(LogLine.Format(
            TimeProvider.System.GetLocalNow(), EtcdLevel.Error, "etcdmain",
            $"cannot write the log file {file}: {failure.Message}; lines are missing there until it can be written again"));
    }
}
