using System.Diagnostics;
using System.Globalization;

namespace Netcd.Conformance.V2.Tests.Comparison;

/// <summary>Finds the differences between two responses to the same request, allowing for clock readings.</summary>
/// <param name="raftIndexDrifts">
/// Set when there are keys with a TTL. Raft indexes then only have to be non-decreasing instead of equal.
/// </param>
internal sealed class ResponseComparer(bool raftIndexDrifts)
{
    private static readonly DateTime RunStart = Process.GetCurrentProcess().StartTime.ToUniversalTime().AddSeconds(-1);

    private ulong _raftIndex;

    /// <summary>How far apart in time the servers may have handled the same request: the duration of the slowest so far.</summary>
    public TimeSpan Skew { get; set; }

    /// <summary>Returns one description per difference. If <paramref name="sorted"/> is set, the order of listed nodes matters.</summary>
    public IEnumerable<string> Differences(ObservedResponse reference, ObservedResponse subject, bool sorted)
    {
        if (reference.Outcome != subject.Outcome)
        {
            yield return "outcome";
        }

        if (!Names(reference).SequenceEqual(Names(subject)))
        {
            yield return Names(reference).Order().SequenceEqual(Names(subject).Order()) ? "order of headers" : "headers";
        }

        foreach (var (name, value) in subject.Headers)
        {
            var expected = reference.Headers.FirstOrDefault(header => header.Name == name).Value;
            if (expected is not null && !AreEqual(name, expected, value, reference))
            {
                yield return name;
            }
        }

        if (reference.Framing != subject.Framing)
        {
            yield return "ending";
        }

        // netcd tells clients that it is a late 3.5.
        const string Release = "{\"etcdserver\":\"";
        subject = subject with { Body = subject.Body.Replace($"{Release}3.5.33", $"{Release}3.4.23", StringComparison.Ordinal) };
        var body = sorted
            ? TimeTolerantComparer.Difference(reference.Body, subject.Body, Skew)
            : TimeTolerantComparer.Difference(NodeOrder.Sort(reference.Body), NodeOrder.Sort(subject.Body), Skew);
        if (body is not null)
        {
            yield return $"body ({body})";
        }
    }

    private static IEnumerable<string> Names(ObservedResponse response) => response.Headers.Select(header => header.Name);

    private bool AreEqual(string name, string reference, string subject, ObservedResponse response) => name switch
    {
        "Date" => IsDateOfThisRun(subject),
        "Content-Length" => reference == subject || MayContainTimes(response),
        "X-Raft-Index" when raftIndexDrifts => IsNonDecreasing(subject),
        _ => reference == subject,
    };

    // Fractional seconds vary in length. A HEAD response does not show whether its body would contain any.
    private bool MayContainTimes(ObservedResponse response) =>
        TimeTolerantComparer.ContainsTimes(response.Body) || (raftIndexDrifts && response.Body.Length == 0);

    private static bool IsDateOfThisRun(string subject) =>
        DateTime.TryParseExact(subject, "R", CultureInfo.InvariantCulture, DateTimeStyles.None, out var actual) &&
        actual >= RunStart && actual <= DateTime.UtcNow;

    private bool IsNonDecreasing(string index)
    {
        var now = ulong.Parse(index, CultureInfo.InvariantCulture);
        var holds = now >= _raftIndex;
        _raftIndex = now;
        return holds;
    }
}
