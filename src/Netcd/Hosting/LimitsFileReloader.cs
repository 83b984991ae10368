using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.Server.Admission;

namespace Netcd.Hosting;

/// <summary>Reads <c>--client-limits-file</c> at the start, and again when it changes. A bad file leaves the limits as they are.</summary>
/// <remarks>It compares the content, since a mounted ConfigMap changes by a symbolic link, which neither times nor events show.</remarks>
internal sealed class LimitsFileReloader : IDisposable
{
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private const int BytesMax = 1 << 20;

    private readonly string _flag;
    private readonly string _path;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly LimitsFile _first;
    private Action<LimitsFile>? _apply;
    private (string? Text, string? Problem) _handled;
    private (string? Text, string? Problem) _lastRead;

    /// <exception cref="IOException">The file cannot be read, or has a bad line.</exception>
    public LimitsFileReloader(string flag, string path, TimeProvider time, ILogger logger)
    {
        (_flag, _path, _logger) = (flag, path, logger);
        _lastRead = _handled = Read();
        _first = Parse(_handled, out var problem) ?? throw new IOException(problem);
        _timer = time.CreateTimer(_ => Poll(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Passes the limits to <paramref name="apply"/>, now and after each change.</summary>
    public void Start(Action<LimitsFile> apply)
    {
        _apply = apply;
        Apply(_first);
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => _timer.Dispose();

    private void Poll()
    {
        // Two equal reads in a row, so that a file that is being written is not taken.
        var read = Read();
        if (read == _lastRead && read != _handled)
        {
            _handled = read;
            if (Parse(read, out var problem) is { } limits)
            {
                Apply(limits);
            }
            else
            {
                HostLog.LimitsRefused(_logger, problem);
            }
        }

        _lastRead = read;
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    private void Apply(LimitsFile limits)
    {
        _apply?.Invoke(limits);
        HostLog.LimitsApplied(_logger, _path, limits.RuleCount, limits.OnlyLogs ? "only logged" : "enforced");
    }

    private LimitsFile? Parse((string? Text, string? Problem) read, out string problem)
    {
        problem = StrayText.Sanitize($"{_flag}: {_path}: {read.Problem}");
        try
        {
            return read.Text is null ? null : LimitsFile.Parse(read.Text);
        }
        catch (FormatException fault)
        {
            problem = StrayText.Sanitize($"{_flag}: {_path}: {fault.Message}");
            return null;
        }
    }

    private (string? Text, string? Problem) Read()
    {
        try
        {
            using var file = new FileStream(_path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            if (!file.CanSeek || file.Length > BytesMax)
            {
                return (null, "it must be a regular file of at most 1 MiB");
            }

            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            return (Encoding.UTF8.GetString(TextEncoding.ToUtf8(bytes)), null);
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return (null, "no such file or directory");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return (null, Directory.Exists(_path) ? "is a directory" : failure.Message.TrimEnd('.'));
        }
    }
}
