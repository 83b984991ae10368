using System.Buffers.Binary;
using System.Numerics;
using Netcd.Disk.Files;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Bugs;

/// <summary>A mistake in the saved index, which its checksums do not show. Its runs save the index.</summary>
internal abstract class IndexBug : RepairBug
{
    protected const int HeadBytes = 28;

    private const int CrcOffset = 8;
    private const int LengthOffset = 12;

    public override IReadOnlyList<Rule> DetectedBy => [Rule.EqualStores, Rule.SameEvents];

    public override void OnWrite(IFile file, long offset, ReadOnlySpan<byte> data)
    {
        if (file.Path != IndexDamage.Path || offset == 0)
        {
            file.Write(offset, data);
            return;
        }

        var entry = Change(data.ToArray());
        BinaryPrimitives.WriteInt32LittleEndian(entry.AsSpan(LengthOffset), entry.Length);
        var crc = entry.Skip(LengthOffset).Aggregate(uint.MaxValue, static (sum, next) => BitOperations.Crc32C(sum, next));
        BinaryPrimitives.WriteUInt32LittleEndian(entry.AsSpan(CrcOffset), ~crc);
        file.Write(offset, entry);
    }

    protected abstract byte[] Change(byte[] entry);
}

/// <summary>A bit of an entry has flipped, and no checksum detects it.</summary>
internal sealed class UncheckedIndex : IndexBug
{
    protected override byte[] Change(byte[] entry)
    {
        entry[^1] ^= 1;
        return entry;
    }
}

/// <summary>An entry is not tied to its commit: that of an earlier one passes for the present branch.</summary>
internal sealed class StaleIndex : IndexBug
{
    private byte[]? _last;

    protected override byte[] Change(byte[] entry)
    {
        var isSameFile = _last is not null && _last.AsSpan().StartsWith(entry.AsSpan(0, sizeof(ulong))) && _last.Length < entry.Length;
        byte[] stale = isSameFile ? [.. entry.AsSpan(0, HeadBytes), .. _last.AsSpan(HeadBytes)] : entry;
        _last = entry;
        return stale;
    }
}
