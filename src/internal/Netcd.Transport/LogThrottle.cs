namespace Netcd.Transport;

/// <summary>Rate-limits logging: allows a number of lines per kind every 30 s and counts the suppressed ones. Thread-safe.</summary>
public sealed class LogThrottle(TimeProvider time)
{
    /// <summary>Kinds are few and fixed. If this limit is ever reached, all counters are reset.</summary>
    private const int KindsMax = 256;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long BeganAt, int Said, int Held)> _kinds = [];

    /// <summary>Whether the line should be logged now.</summary>
    /// <param name="kind">The key that groups similar lines.</param>
    /// <param name="linesMax">The number of lines of this kind allowed per period.</param>
    /// <param name="suppressed">The number of lines of this kind suppressed since the last one was logged.</param>
    public bool ShouldLog(string kind, int linesMax, out int suppressed)
    {
        lock (_gate)
        {
            suppressed = 0;
            if (!_kinds.TryGetValue(kind, out var line) || time.GetElapsedTime(line.BeganAt) >= Period)
            {
                if (_kinds.Count == KindsMax)
                {
                    _kinds.Clear();
                }

                suppressed = line.Held;
                _kinds[kind] = (time.GetTimestamp(), Said: 1, Held: 0);
                return true;
            }

            var isAllowed = line.Said < linesMax;
            _kinds[kind] = isAllowed ? line with { Said = line.Said + 1 } : line with { Held = line.Held + 1 };
            return isAllowed;
        }
    }
}
