using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Where the value of a revision is in its leaf, and its CRC-32C.</summary>
internal readonly struct StoredValue(RevisionId id, bool isTombstone, int offset, int bytes, uint crc)
{
    public const int MemoryBytes = 24;

    private readonly long _main = id.Main;
    private readonly int _sub = isTombstone ? ~(int)id.Sub : (int)id.Sub;

    public RevisionId Id => new(_main, IsTombstone ? ~_sub : _sub);

    public bool IsTombstone => _sub < 0;

    public int Offset { get; init; } = offset;

    public int Bytes { get; } = bytes;

    public uint Crc { get; } = crc;

    /// <param name="target">At least <see cref="RevisionKey.BytesMax"/>.</param>
    public ReadOnlySpan<byte> WriteKey(Span<byte> target) => Id.WriteTo(target, IsTombstone);
}
