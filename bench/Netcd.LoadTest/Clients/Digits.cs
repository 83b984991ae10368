namespace Netcd.LoadTest.Clients;

/// <summary>Overwrites decimal digits in a prebuilt message.</summary>
internal static class Digits
{
    /// <summary>Writes the number, zero-padded to fill <paramref name="target"/>.</summary>
    public static void Write(Span<byte> target, int number)
    {
        for (var i = target.Length - 1; i >= 0; i--, number /= 10)
        {
            target[i] = (byte)('0' + (number % 10));
        }
    }
}
