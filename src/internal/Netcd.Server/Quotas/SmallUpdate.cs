using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>The updates that pass a full prefix, because Kubernetes updates an object in order to delete it.</summary>
/// <remarks>Each adds a whole value to the history. So there are only a few for each key, or a loop of them would fill the store.</remarks>
/// <param name="GrowthBytesMax">By how much the value may grow.</param>
/// <param name="CountMax">How many a key may have since the prefix became full, until they are compacted.</param>
/// <param name="Overdraft">The multiple of the quota at which they end.</param>
internal sealed record SmallUpdate(int GrowthBytesMax, int CountMax, int Overdraft)
{
    private const int RawField = 2; // Of runtime.Unknown.
    private const int MetadataField = 1;
    private const int DeletionTimestampField = 9;

    /// <summary>Enough to delete an encrypted object, which cannot be recognized.</summary>
    private static readonly SmallUpdate Any = new(GrowthBytesMax: 512, CountMax: 3, Overdraft: 2);

    /// <summary>Controllers report the status of such an object, and a client that ran away may have used up the others.</summary>
    private static readonly SmallUpdate Terminating = new(GrowthBytesMax: 4096, CountMax: 16, Overdraft: 4);

    /// <summary>Returns what a put of this value is allowed.</summary>
    public static SmallUpdate For(ReadOnlySpan<byte> value) => HasDeletionTimestamp(value) ? Terminating : Any;

    private static bool HasDeletionTimestamp(ReadOnlySpan<byte> value)
    {
        var magic = "k8s\0"u8;
        if (!value.StartsWith(magic))
        {
            return value.IndexOf("deletionTimestamp"u8) >= 0; // Custom resources are JSON or CBOR.
        }

        try
        {
            return !Find(Find(Find(value[magic.Length..], RawField), MetadataField), DeletionTimestampField).IsEmpty;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return reader.Bytes();
            }

            reader.Skip();
        }

        return [];
    }
}
