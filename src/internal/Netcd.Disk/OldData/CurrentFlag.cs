using System.Text;

namespace Netcd.Disk.OldData;

/// <summary>
/// The key in which netcd 0.1.0 recorded whether its <c>db</c> had all v3 writes. All zeros means that the log may have had many more.
/// </summary>
internal static class CurrentFlag
{
    public const string Name = "netcd_current";

    public static readonly byte[] Key = Encoding.ASCII.GetBytes(Name);

    /// <summary>
    /// The value in every new file, without which a file that etcd has continued would count as a lagging copy. 0.1.0 cleared it in
    /// place. It is the CRC-32C polynomial, so that left all checksums valid.
    /// </summary>
    public static ReadOnlySpan<byte> Set => [0xF1, 0x76, 0xEC, 0x05, 0x01, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Returns null if the value is no flag.</summary>
    public static bool? Decode(byte[]? value) => value?.Length == Set.Length ? value.AsSpan().ContainsAnyExcept((byte)0) : null;
}
