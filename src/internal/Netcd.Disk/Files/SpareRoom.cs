namespace Netcd.Disk.Files;

/// <summary>Decides whether a member may keep data on a disk that only a peer needs.</summary>
internal static class SpareRoom
{
    private const long FreeBytesMin = 512L << 20;

    public static bool IsIn(IFileSystem fileSystem, string directory)
    {
        try
        {
            return fileSystem.FreeBytes(directory) >= FreeBytesMin;
        }
        catch (DiskFailedException)
        {
            return false;
        }
    }
}
