using Netcd.Disk.Backend;

namespace Netcd.Server.State;

/// <summary>A part of the applied state that is stored in buckets of the <c>db</c> file. Owners share only <c>meta</c>.</summary>
internal interface IBucketOwner
{
    /// <summary>Its buckets, in the order in which they must be loaded.</summary>
    IReadOnlyList<string> Buckets { get; }

    /// <summary>Whether the log alone determines its content, so that members can compare hashes of it.</summary>
    bool IsReplicated { get; }

    /// <summary>Loads a key into a new owner. Returns false if the key belongs to another.</summary>
    bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>Completes the load after the last key.</summary>
    void FinishLoad();

    /// <summary>Returns its buckets as they are now, for any thread to write later.</summary>
    IEnumerable<BucketSource> Freeze();

    /// <summary>Replaces its content with that of a loaded owner of the same type.</summary>
    void Restore(IBucketOwner loaded);
}
