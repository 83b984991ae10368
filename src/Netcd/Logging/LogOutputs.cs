namespace Netcd.Logging;

/// <summary>All log destinations. Thread-safe. A slow destination blocks neither the server nor the others.</summary>
/// <param name="isZap">Whether lines have the messages and fields of the structured log.</param>
/// <param name="outputs">The destinations, disposed with this object.</param>
internal sealed class LogOutputs(bool isZap, params IReadOnlyList<LogOutput> outputs) : IDisposable
{
    private const string Default = "default";
    private const string Journal = "systemd/journal";
    private const string FileScheme = "file://"; // etcd's logger accepts this prefix too.

    /// <summary>Opens the comma-separated destinations of --log-outputs: default, stderr, stdout, systemd/journal or files.</summary>
    /// <param name="targets">The list; empty means default.</param>
    /// <param name="flag">The name of the flag or variable, for messages.</param>
    /// <param name="lines">The format of the lines.</param>
    /// <param name="rotation">How to rotate files; null for never.</param>
    /// <exception cref="IOException">A destination cannot be opened. The message says what to do.</exception>
    public static LogOutputs Open(string targets, string flag, LogFormat lines, LogRotation? rotation = null)
    {
        var isZap = lines != LogFormat.Capnslog;
        Func<LogEntry, string> format = lines switch
        {
            LogFormat.Json => new ZapLine().Format,
            LogFormat.Console => new ZapLine().FormatConsole,
            _ => LogLine.Format,
        };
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
                    _ => OpenFile(target, flag, format, rotation),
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

    /// <summary>Whether any of the destinations is a file that can be rotated.</summary>
    public static bool HasRotatableFile(string targets) =>
        ParseTargets(targets, "stderr").Any(target => target is not ("stderr" or "stdout" or Journal) && IsRotatable(PathOf(target)));

    public void Write(in LogEntry entry)
    {
        if (!ZapEvents.IsShown(entry.EventId.Id, isZap))
        {
            return;
        }

        var marker = ScriptMarkers.After(entry, isZap);
        foreach (var output in outputs)
        {
            output.Write(entry);
            if (marker is { } line)
            {
                output.Write(line);
            }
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

    private static string PathOf(string target) =>
        target.StartsWith(FileScheme, StringComparison.Ordinal) ? target[FileScheme.Length..] : target;

    /// <summary>Excludes names such as /dev/stderr, which may lead to a file but must never be renamed.</summary>
    private static bool IsRotatable(string path) =>
        Path.GetDirectoryName(path) is not ("/dev" or "/dev/fd") && !path.StartsWith("/proc/", StringComparison.Ordinal);

    private static LogOutput OpenFile(string target, string flag, Func<LogEntry, string> format, LogRotation? rotation)
    {
        var path = PathOf(target);
        var file = new LogFile(path, $"log file of {flag}", isPrivate: false);
        Stream stream = rotation is null || !IsRotatable(path) ? file : new RotatingLogFile(
            file, path, rotation, TimeProvider.System,
            reason => Report($"cannot rotate the log file {path}: {reason}; it grows until netcd may create and delete files beside it"));
        return new LogOutput(
            path, stream, format, failure => Report(
                $"cannot write the log file {path}: {failure.Message}; lines are missing there until it can be written again"));
    }

    /// <summary>Reports on stderr, because the failing file may be the only log destination.</summary>
    private static void Report(string problem)
    {
        using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
        stderr.Write(LogLine.Format(TimeProvider.System.GetLocalNow(), EtcdLevel.Error, "etcdmain", problem));
    }
}
