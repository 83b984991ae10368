using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Server.Admission;

namespace Netcd.Hosting;

/// <summary>Reads <c>--client-limits-file</c> at the start, and again when it changes. A bad file leaves the limits as they are.</summary>
/// <remarks>It compares the content, since a mounted ConfigMap changes by a symbolic link, which neither times nor events show.</remarks>
internal sealed class LimitsFileReloader : IDisposable
{
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The log repeats the error of a bad file after this many intervals.</summary>
    internal const int ReminderPolls = 600;

    private readonly string _flag;
    private readonly string _path;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private Action<LimitsFile>? _apply;
    private LimitsFileContent _handled;
    private LimitsFileContent _lastRead;
    private volatile string? _problem;
    private volatile int _idleRules;
    private int _pollsSinceError;

    /// <exception cref="IOException">A new member's file is unreadable or bad. A member with data starts without limits.</exception>
    public LimitsFileReloader(string flag, string path, bool isNewMember, TimeProvider time, ILogger logger)
    {
        (_flag, _path, _logger) = (flag, path, logger);
        _lastRead = _handled = LimitsFileContent.Read(path);
        First = _handled.Parse(out var problem) ?? (isNewMember ? throw new IOException(Locate(problem)) : LimitsFile.Parse(""));
        _problem = problem;
        _timer = time.CreateTimer(_ => Poll(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The limits at the start.</summary>
    public LimitsFile First { get; }

    /// <summary>Whether clients are asked for certificates.</summary>
    public bool HasCertificates { get; init; }

    /// <summary>Passes the limits to <paramref name="apply"/>, now and after each change.</summary>
    public void Start(Action<LimitsFile> apply)
    {
        _apply = apply;
        Apply(First);
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    public void AddMetrics(Meter meter)
    {
        meter.CreateObservableGauge(
            "netcd_client_limits_file_valid", () => _problem is null ? 1L : 0,
            unit: null, "0 while the limits file has an error.");
        meter.CreateObservableGauge(
            "netcd_client_limits_idle_rules", () => (long)_idleRules, unit: null, "The rules in force that probably limit nobody.");
    }

    public void Dispose() => _timer.Dispose();

    private void Poll()
    {
        // Two equal reads in a row, so that a file that is being written is not taken.
        var read = LimitsFileContent.Read(_path);
        if (read == _lastRead && read != _handled)
        {
            _handled = read;
            _pollsSinceError = 0;
            var limits = read.Parse(out var problem);
            _problem = problem;
            if (limits is not null)
            {
                Apply(limits);
            }
        }

        if (_problem is not null && _pollsSinceError++ % ReminderPolls == 0)
        {
            HostLog.LimitsRefused(_logger, Locate(_problem));
        }

        _lastRead = read;
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    private void Apply(LimitsFile limits)
    {
        _apply?.Invoke(limits);
        HostLog.LimitsApplied(_logger, _path, limits.RuleCount, limits.OnlyLogs ? "only logged" : "enforced");
        string[] warnings = [.. limits.FindIdleRules(HasCertificates).Select(Locate)];
        _idleRules = warnings.Length;
        foreach (var warning in warnings)
        {
            HostLog.IdleLimit(_logger, warning);
        }
    }

    private string Locate(string? text) => StrayText.Sanitize($"{_flag}: {_path}: {text}");
}
