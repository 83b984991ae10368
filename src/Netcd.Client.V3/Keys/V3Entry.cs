using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Keys;

/// <summary>A key with its value and revisions.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty if only keys were requested.</param>
public sealed record V3Entry(V3Bytes Key, V3Bytes Value)
{
    /// <summary>The revision that created the key.</summary>
    public long CreateRevision { get; init; }

    /// <summary>The revision of the last change.</summary>
    public long ModRevision { get; init; }

    /// <summary>The number of writes since the key was created.</summary>
    public long Version { get; init; }

    /// <summary>The lease that the key is attached to; zero for none.</summary>
    public long LeaseId { get; init; }

    internal static V3Entry Of(KeyValue stored) => new(stored.Key, stored.Value)
    {
        CreateRevision = stored.CreateRevision,
        ModRevision = stored.ModRevision,
        Version = stored.Version,
        LeaseId = stored.Lease,
    };
}
