namespace Netcd.Disk.Objects.Reading;

/// <summary>Repeats the reads of a store that is unavailable for a while, so that a restore need not begin anew. Thread-safe.</summary>
/// <remarks>It does not wait for a store that has never responded: that is a wrong address.</remarks>
/// <param name="store">The store, which it owns.</param>
/// <param name="patience">How long the pauses of one request may be in all.</param>
/// <param name="pause">Blocks for a time after a failure.</param>
public sealed class PatientObjectStore(IObjectStore store, TimeSpan patience, Action<IOException, TimeSpan> pause) : IObjectStore
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    private volatile bool _hasResponded;
    private volatile bool _isDisposed;

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => store.TryCreate(name, content);

    public byte[]? Read(string name) => Repeat(() => store.Read(name));

    public IReadOnlyList<string> List(string folder, string after) => ParallelListing.Of(start => Scan(folder, start), after);

    /// <summary>After a failure, it continues where it was.</summary>
    public IEnumerable<ListedObject> Scan(string folder, string after)
    {
        IEnumerator<ListedObject>? listing = null;
        try
        {
            while (Repeat(Next) is { } found)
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

    public void Delete(string name) => store.Delete(name);

    public void Dispose()
    {
        _isDisposed = true;
        store.Dispose();
    }

    private T Repeat<T>(Func<T> request)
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
            catch (StoreUnavailableException failure) when ((failure.HasResponded || _hasResponded) && waited < patience && !_isDisposed)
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
