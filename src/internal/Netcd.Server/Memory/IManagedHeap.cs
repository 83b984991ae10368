namespace Netcd.Server.Memory;

/// <summary>The garbage-collected heap, as far as <see cref="HeapTrimmer"/> needs it.</summary>
internal interface IManagedHeap
{
    /// <summary>The bytes of all objects now, including garbage.</summary>
    long UsedBytes { get; }

    /// <summary>The bytes of all objects that were ever allocated.</summary>
    long AllocatedBytes { get; }

    /// <summary>Returns what the last finished full collection found.</summary>
    FullCollection ReadLastCollection();

    /// <summary>Starts a full collection beside the running threads, unless one runs. It moves nothing.</summary>
    void CollectInBackground();

    /// <summary>Stops all threads, moves the live objects together and returns all free memory to the system.</summary>
    void Compact();
}

/// <summary>The heap after a full collection.</summary>
/// <param name="Number">Rises with each collection.</param>
/// <param name="LiveBytes">All surviving objects.</param>
/// <param name="SmallObjectBytes">The part of them in small objects, which determines how long a collection takes.</param>
/// <param name="CommittedBytes">The memory that the heap holds, used or not.</param>
internal readonly record struct FullCollection(long Number, long LiveBytes, long SmallObjectBytes, long CommittedBytes)
{
    public long FreeBytes => CommittedBytes - LiveBytes;
}
