namespace Netcd.Server.Memory;

public enum CollectionKind
{
    Youngest,

    /// <summary>All but the oldest generation.</summary>
    Young,

    /// <summary>Does nothing while one runs.</summary>
    Background,

    /// <summary>Blocks, and returns all unused pages.</summary>
    Compacting,
}

/// <summary>What a collection of the whole heap has found.</summary>
/// <param name="Number">Its place among the <see cref="IHeap.Collections"/>.</param>
/// <param name="LiveBytes">The objects that were left.</param>
/// <param name="FreeBytes">The memory that the heap holds and does not use.</param>
/// <param name="SmallObjectBytes">The live small objects, which determine how long a collection takes.</param>
public readonly record struct CollectionResult(long Number, long LiveBytes, long FreeBytes, long SmallObjectBytes);

/// <summary>The garbage-collected heap. Only <see cref="HeapMonitor"/> uses it. Thread-safe.</summary>
public interface IHeap
{
    /// <summary>All objects that were ever allocated.</summary>
    long AllocatedBytes { get; }

    /// <summary>The objects that are on it now, live or not.</summary>
    long UsedBytes { get; }

    /// <summary>Its pages, as of the last collection.</summary>
    long CommittedBytes { get; }

    /// <summary>Those of its pages that lie in no used region, and so can be returned without moving an object.</summary>
    long EmptyBytes { get; }

    /// <summary>The collections of any kind so far.</summary>
    int Collections { get; }

    CollectionResult LastFull { get; }

    /// <summary>Returns the heap limit, or what native memory leaves of the container or machine if that is less.</summary>
    long MeasureLimit();

    void Collect(CollectionKind kind);
}
