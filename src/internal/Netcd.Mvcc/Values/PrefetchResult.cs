namespace Netcd.Mvcc.Values;

/// <summary>The outcome of reading the values that decide a request.</summary>
public enum PrefetchResult
{
    Done,

    /// <summary>It would have to wait for the disk, or take long.</summary>
    WouldBlock,

    /// <summary>They are more than the driver may read for one request.</summary>
    TooLarge,
}
