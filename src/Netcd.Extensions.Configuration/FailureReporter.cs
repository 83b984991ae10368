using Microsoft.Extensions.Logging;
using Netcd.Extensions.Configuration.Sources;

namespace Netcd.Extensions.Configuration;

/// <summary>Reports failures to the application's callback and its log. Thread-safe, and never throws.</summary>
/// <remarks>Configuration is loaded before there is a logger. With neither, failures go to standard error.</remarks>
internal sealed class FailureReporter(IKeySource source, Action<Exception>? onError, CancellationToken stopping)
{
    private string? _outage;

    public ILogger? Logger { get; set; }

    /// <summary>Why the settings may be outdated; null if they are not.</summary>
    public string? Outage => Volatile.Read(ref _outage);

    /// <summary>Names the keys and the members, without credentials.</summary>
    public string Subject { get; } = $"{source.Root} at {string.Join(',', source.Endpoints.Select(Describe))}";

    /// <summary>Reports an invalid value, an unusable file or a failed callback.</summary>
    public void Report(Exception failure) => Report(failure, LineOf(failure));

    /// <summary>Reports that the keys cannot be read. The log gets one line for each outage.</summary>
    public void ReportOutage(Exception failure)
    {
        var line = $"netcd configuration {Subject} cannot be read, so settings may be missing or outdated: {failure.Message}";
        Report(failure, Interlocked.Exchange(ref _outage, line) is null ? line : null);
    }

    /// <summary>Reports that the keys or their watch are lost. That gets its own line, also in the middle of an outage.</summary>
    public void ReportLoss(Exception failure)
    {
        Volatile.Write(ref _outage, LineOf(failure));
        Report(failure);
    }

    /// <summary>Records that the keys were read.</summary>
    public void ReportRecovery()
    {
        if (Interlocked.Exchange(ref _outage, null) is not null)
        {
            Report(failure: null, $"netcd configuration {Subject} is up to date again.");
        }
    }

    private static string Describe(Uri url) => url is { IsAbsoluteUri: true, Host.Length: > 0 }
        ? url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)
        : url.OriginalString;

    private string LineOf(Exception failure) => $"netcd configuration {Subject}: {failure.Message}";

    private void Report(Exception? failure, string? line)
    {
        if (stopping.IsCancellationRequested)
        {
            return;
        }

        try
        {
            if (line is not null && Logger is { } logger)
            {
                ConfigurationLog.Report(logger, failure is null ? LogLevel.Information : LogLevel.Warning, line);
            }
            else if (line is not null && onError is null)
            {
                Console.Error.WriteLine(line);
            }

            if (failure is not null)
            {
                onError?.Invoke(failure);
            }
        }
#pragma warning disable CA1031 // The error callback itself failed, and the watch must keep running.
        catch (Exception)
#pragma warning restore CA1031
        {
        }
    }
}
