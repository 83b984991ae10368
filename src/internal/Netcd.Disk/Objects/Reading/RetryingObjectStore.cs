namespace Netcd.Disk.Objects.Reading;

/// <summary>Retries the reads of a store that is unavailable for a while, so that a restore need not begin anew. Thread-safe.</summary>
/// <remarks>It does not wait for a store that has never responded: that is a wrong address.</remarks>
/// <param name="store">The store, which it owns.</param>
/// <param name="timeout">How long the pauses of one request may be in all.</param>
/// <param name="pause">Blocks for a time after a failure.</param>
public sealed class RetryingObjectStore(IObjectStore store, TimeSpan timeout, Action<IOException, TimeSpan> pause) : IObjectStore
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    private volatile bool _hasResponded;
    private volatile bool _isDisposed;

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => store.TryCreate(name, content);

    public byte[]? Read(string name) => Retry(() => store.Read(name));

    public IReadOnlyList<string> List(string folder, string after) => [.. Scan(folder, after).Select(static found => found.Name)];

    public IEnumerable<ListedObject> Scan(string folder, string after) => ParallelListing.Of(start => ScanRange(folder, start), after);

    public void Delete(string name) => store.Delete(name);

    public void Dispose()
    {
        _isDisposed = true;
        store.Dispose();
    }

    /// <summary>After a failure, it continues where it was.</summary>
    private IEnumerable<ListedObject> ScanRange(string folder, string after)
    {
        IEnumerator<ListedObject>? listing = null;
        try
        {
            while (Retry(Next) is { } found)
            {
                after = found.Name;
                yield return found;
            }
        }
        finally
        {
            listing?.Dispose();
        }

        ListedObject? Next()
        {
            try
            {
                listing ??= store.Scan(folder, after).GetEnumerator();
                return listing.MoveNext() ? listing.Current : null;
            }
            catch (StoreUnavailableException)
            {
                listing?.Dispose();
                listing = null;
                throw;
            }
        }
    }

    private T Retry<T>(Func<T> request)
    {
        var waited = TimeSpan.Zero;
        while (true)
        {
            try
            {
                var result = request();
                _hasResponded = true;
                return result;
            }
            catch (StoreUnavailableException failure) when ((failure.HasResponded || _hasResponded) && waited < timeout && !_isDisposed)
            {
                // The jitter keeps parallel requests from returning all at once.
                var longest = TimeSpan.FromTicks(Math.Clamp(waited.Ticks, PauseMin.Ticks, PauseMax.Ticks));
                var time = longest * (1 - (Random.Shared.NextDouble() / 2));
                pause(failure, time);
                waited += time;
            }
        }
    }
}
