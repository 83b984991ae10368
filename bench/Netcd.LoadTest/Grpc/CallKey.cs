namespace Netcd.LoadTest.Grpc;

/// <summary>The variable part of a call template: the last seven digits of a key, or a lease ID.</summary>
internal static class CallKey
{
    private const int DigitCount = 7;
    private const int FirstLease = 1 << 28; // All IDs from this one up are five-byte varints.
    private const byte ContinuationBit = 0x80;

    /// <summary>The placeholder for the digits in a template.</summary>
    public static ReadOnlySpan<byte> Digits => "#000000"u8;

    /// <summary>Returns the lease ID for a key. That of key 0 is the placeholder in a template.</summary>
    public static long Lease(int key) => FirstLease + key;

    /// <summary>Returns the offsets of all placeholders.</summary>
    public static IEnumerable<int> FindAll(byte[] message)
    {
        var lease = ProtoField.Varint(FirstLease);
        return Enumerable.Range(start: 0, message.Length)
            .Where(at => message.AsSpan(at).StartsWith(Digits) || message.AsSpan(at).StartsWith(lease));
    }

    /// <summary>
    /// Overwrites the digits or lease ID at the start of <paramref name="target"/>. The first byte tells which: digits are ASCII, and a
    /// lease ID has the continuation bit set.
    /// </summary>
    public static void Write(Span<byte> target, int key)
    {
        if (target[0] < ContinuationBit)
        {
            Clients.Digits.Write(target[..DigitCount], key);
            return;
        }

        var id = Lease(key);
        for (var i = 0; i < sizeof(int); i++, id >>= 7)
        {
            target[i] = (byte)(id | ContinuationBit);
        }

        target[sizeof(int)] = (byte)id;
    }
}
