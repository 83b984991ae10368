namespace Netcd.Extensions.Configuration.Sources;

/// <summary>The keys that one provider loads, through the v2 or the v3 API.</summary>
internal interface IKeySource : IDisposable
{
    /// <summary>The directory or prefix of the keys.</summary>
    string Root { get; }

    /// <summary>The members that it reads from.</summary>
    IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>Tells a deletion of all keys from a cluster that has lost them.</summary>
    KeyLossDetector Losses { get; }

    /// <summary>Reads the keys once. Reports a failure or a timeout in the result.</summary>
    Task<KeySnapshot> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Reports the keys now and after each change, and each failure. Retries until it is canceled.</summary>
    Task WatchAsync(Action<IReadOnlyDictionary<string, string>> onKeys, Action<Exception> onFailure, CancellationToken cancellationToken);
}

/// <summary>The result of a read.</summary>
/// <param name="Values">The values by key; null if the read failed.</param>
/// <param name="Failure">Why there are no values. A missing v2 directory has a failure and empty values.</param>
internal readonly record struct KeySnapshot(IReadOnlyDictionary<string, string>? Values, Exception? Failure = null);
