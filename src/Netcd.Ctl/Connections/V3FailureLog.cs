using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>Reports why attempts failed, since etcdctl's error says only that the deadline was exceeded.</summary>
/// <remarks>A successful failover stays silent, as in etcdctl. A failure is reported when it persists or ends in a timeout.</remarks>
internal sealed class V3FailureLog(Invocation call)
{
    public const string MayHaveBeenApplied = "the write may have been applied";

    private const int FailuresMax = 100;

    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(5);

    /// <summary>The time at which each failure first occurred; null once it is reported.</summary>
    private readonly Dictionary<string, long?> _failures = [];

    /// <summary>Says why the endpoints that have failed cannot be reached; null if one has failed for another reason.</summary>
    public static string? DescribeUnreachable(Invocation call) =>
        ConnectionFailure.Describe(call, [.. call.LastFailures.Select(static last => (last.Key, last.Value))]);

    public void Add(NetcdV3Exception failure)
    {
        var reason = failure.InnerException is { } cause ? TlsErrorMessages.ToGoMessage(cause) : null;
        var text = $"{failure.Endpoint?.OriginalString}: {reason ?? failure.Message}";
        lock (_failures)
        {
            // The end of a request repeats its last attempt's failure, unless the member was there and did not respond.
            if (failure.Endpoint is { } endpoint && failure is not { Status: StatusCode.DeadlineExceeded, InnerException: not null })
            {
                call.LastFailures[endpoint] = failure;
            }

            if (failure.MayHaveBeenApplied)
            {
                if (_failures.Count < FailuresMax && _failures.TryAdd($"write to {text}", null))
                {
                    V3Session.Warn(call, MayHaveBeenApplied, "error", text);
                }
            }
            else if (failure.Status == StatusCode.DeadlineExceeded)
            {
                _failures.Where(known => known.Value is not null).Select(known => known.Key).ToList().ForEach(Report);
            }
            else if (_failures.TryGetValue(text, out var first))
            {
                if (first is not null && call.Clock.GetElapsedTime(first.Value) >= QuietPeriod)
                {
                    Report(text);
                }
            }
            else if (_failures.Count < FailuresMax)
            {
                _failures[text] = call.Clock.GetTimestamp();
            }
        }
    }

    private void Report(string text)
    {
        _failures[text] = null;
        V3Session.Warn(call, "request failed", "error", text);
    }
}
