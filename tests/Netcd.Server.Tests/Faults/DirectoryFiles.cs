using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

/// <summary>Lists a member's files on an in-memory disk.</summary>
internal static class DirectoryFiles
{
    private static readonly string[] Folders = ["/data/member/wal", "/data/member/snap"];

    public static IEnumerable<string> All(MemoryFileSystem disk) =>
        from folder in Folders
        where disk.DirectoryExists(folder)
        from name in disk.List(folder)
        select $"{folder}/{name}";

    public static long TotalBytes(MemoryFileSystem disk) => All(disk).Sum(file => (long)disk.ReadAll(file).Length);
}
