namespace Netcd.Disk.Files;

/// <summary>
/// The free space that an optional use of the disk leaves to the WAL and <c>db</c>. The use with the largest reserve is dropped first.
/// </summary>
public readonly record struct DiskReserve(long Bytes)
{
    /// <summary>WAL segments and old values that only a peer needs. It can get a snapshot instead.</summary>
    public static DiskReserve ForPeers => new(512L << 20);

    /// <summary>The saved index, a spool that grows, and a backup that is unpacked for reading. Without them, work is slower.</summary>
    public static DiskReserve ForScratch => new(256L << 20);

    /// <summary>What a spool holds already. Its upload or download fails without it.</summary>
    public static DiskReserve ForSpooled => new(128L << 20);

    /// <summary>Returns how much more this use may take on a directory's disk; negative if it must free space.</summary>
    public long RoomIn(IFileSystem fileSystem, string directory) => fileSystem.FreeBytes(directory) - Bytes;

    /// <summary>Whether this use may stay. False if the disk cannot be measured.</summary>
    public bool IsFreeIn(IFileSystem fileSystem, string directory)
    {
        try
        {
            return RoomIn(fileSystem, directory) >= 0;
        }
        catch (DiskFailedException)
        {
            return false;
        }
    }
}
