using Netcd.Extensions.Configuration.Sources;

namespace Netcd.Extensions.Configuration;

/// <summary>Reports failures to the application's callback, or else on standard error. Thread-safe, and never throws.</summary>
/// <remarks>Configuration is loaded before there is a logger.</remarks>
internal sealed class FailureReporter(IKeySource source, Action<Exception>? onError, CancellationToken stopping)
{
    private int _isFailing;

    /// <summary>Names the keys and the members, without credentials.</summary>
    public string Subject { get; } = $"{source.Root} at {string.Join(',', source.Endpoints.Select(Describe))}";

    /// <summary>Reports an invalid value, an unusable file or a failed callback.</summary>
    public void Report(Exception failure) => Report(failure, $"netcd configuration {Subject}: {failure.Message}");

    /// <summary>Reports that the keys cannot be read. Standard error gets one line for each outage.</summary>
    public void ReportOutage(Exception failure) => Report(
        failure,
        Interlocked.Exchange(ref _isFailing, 1) == 0
            ? $"netcd configuration {Subject} cannot be read, so settings may be missing or outdated: {failure.Message}"
            : null);

    /// <summary>Reports that the cluster has lost the keys. That gets its own line, also in the middle of an outage.</summary>
    public void ReportLoss(Exception failure)
    {
        Volatile.Write(ref _isFailing, 1);
        Report(failure);
    }

    /// <summary>Records that the keys were read.</summary>
    public void ReportRecovery()
    {
        if (Interlocked.Exchange(ref _isFailing, 0) == 1)
        {
            Report(failure: null, $"netcd configuration {Subject} is up to date again.");
        }
    }

    private static string Describe(Uri url) => url is { IsAbsoluteUri: true, Host.Length: > 0 }
        ? url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)
        : url.OriginalString;

    private void Report(Exception? failure, string? line)
    {
        if (stopping.IsCancellationRequested)
        {
            return;
        }

        try
        {
            if (onError is null && line is not null)
            {
                Console.Error.WriteLine(line);
            }
            else if (failure is not null)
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
