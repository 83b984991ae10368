using System.Net.Sockets;

namespace Netcd.SharedSource;

/// <summary>Runs a blocking resolver off the thread pool, and outlasts a name server that is silent. Thread-safe.</summary>
/// <remarks>
/// On Unix, .NET's asynchronous lookups block a pool thread each, for as long as the resolver retries. Here one lookup of a name runs at a
/// time, on its own thread. While it is late or failing, callers get the last result (RFC 8767).
/// </remarks>
/// <param name="lookUp">Throws a <see cref="SocketException"/> as <see cref="System.Net.Dns"/> does.</param>
/// <param name="time">The clock.</param>
internal sealed class NameLookups<T>(Func<string, T> lookUp, TimeProvider time)
{
    /// <summary>The most names that are kept, and so the most threads.</summary>
    internal const int NamesMax = 256;

    /// <summary>How long callers wait for a lookup before they take the last result.</summary>
    internal static readonly TimeSpan StaleAfter = TimeSpan.FromMilliseconds(250);

    internal static readonly TimeSpan StaleAgeMax = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Name> _names = new(StringComparer.OrdinalIgnoreCase);

    /// <exception cref="SocketException">The name does not exist, or no name server responded and there is no earlier result.</exception>
    public async Task<T> FindAsync(string name, CancellationToken cancellationToken)
    {
        var (lookup, stale, wait) = Start(name);
        if (stale is null)
        {
            return await lookup.WaitAsync(cancellationToken);
        }

        await ((Task)lookup).WaitAsync(wait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return await (IsFinal(lookup) ? lookup : stale);
    }

    private static bool IsFinal(Task<T> lookup) => lookup.IsCompletedSuccessfully
        || lookup.Exception?.InnerException is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };

    private (Task<T> Lookup, Task<T>? Stale, TimeSpan Wait) Start(string name)
    {
        lock (_gate)
        {
            if (!_names.TryGetValue(name, out var known))
            {
                MakeRoom();
            }

            if (known is null || known.Lookup.IsCompleted)
            {
                var lookup = Task.Factory.StartNew(
                    () => lookUp(name), CancellationToken.None,
                    TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);
                var last = known is not null && IsFinal(known.Lookup) ? known with { Last = null } : known?.Last;
                _names[name] = known = new Name(lookup, time.GetTimestamp(), last);
            }

            var wait = StaleAfter - time.GetElapsedTime(known.StartedAt);
            var stale = known.Last is { } earlier && time.GetElapsedTime(earlier.StartedAt) < StaleAgeMax ? earlier.Lookup : null;
            return (known.Lookup, stale, wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
        }
    }

    private void MakeRoom()
    {
        if (_names.Count >= NamesMax)
        {
            var oldest = _names.Where(static name => name.Value.Lookup.IsCompleted).OrderBy(static name => name.Value.StartedAt);
            _names.Remove(oldest.FirstOrDefault().Key ?? throw new SocketException((int)SocketError.TryAgain));
        }
    }

    /// <param name="Lookup">The newest lookup.</param>
    /// <param name="StartedAt">Its timestamp.</param>
    /// <param name="Last">The last one before it that a name server responded to.</param>
    private sealed record Name(Task<T> Lookup, long StartedAt, Name? Last);
}
