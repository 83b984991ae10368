using System.Globalization;
using Netcd.Disk.Files;
using Netcd.Disk.Objects;
using Netcd.Server.Memory;

namespace Netcd.Server.Backup.Agent;

/// <summary>The agent's <c>--data-dir</c>. It has only working files and a few notes, so its loss costs the backup nothing.</summary>
internal sealed class AgentFolder : IDisposable
{
    private const string SnapshotFile = "agent-snapshot.db";

    private readonly IDisposable _lock;

    /// <summary>Creates and locks the folder, and deletes what a killed agent has left.</summary>
    /// <exception cref="IOException">It cannot be used.</exception>
    public AgentFolder(IFileSystem files, string path)
    {
        (Files, Path) = (files, path);
        if (files.DirectoryExists(PathOf("member")))
        {
            throw new IOException($"--data-dir {path} is the data directory of a member. Give the agent a folder of its own.");
        }

        files.CreateDirectory(path);
        _lock = files.TryLockDirectory(path)
            ?? throw new IOException($"another process uses --data-dir {path}. Give each agent a folder of its own.");
        foreach (var name in files.List(path).Where(IsTemporary))
        {
            files.DeleteFile(PathOf(name));
        }

        static bool IsTemporary(string name) => name == SnapshotFile || name.StartsWith(SpoolFile.Prefix, StringComparison.Ordinal);
    }

    public IFileSystem Files { get; }

    public string Path { get; }

    public string SnapshotPath => PathOf(SnapshotFile);

    public SpoolFile CreateSpool() => new(Files, Path);

    /// <summary>Frees the file in steps: all at once would stall an etcd on the same disk.</summary>
    public void DeleteSnapshot()
    {
        if (Files.FileExists(SnapshotPath))
        {
            using var retired = Files.Retire(SnapshotPath);
            Files.DeleteFile(SnapshotPath);
            retired?.TryFree();
        }
    }

    /// <summary>Throws unless the disk has room for so much, and then a reserve. etcd may need the same disk.</summary>
    public void RequireRoom(long bytes)
    {
        if (DiskReserve.ForScratch.RoomIn(Files, Path) < bytes)
        {
            throw new IOException(
                $"the disk of --data-dir {Path} has {Files.FreeBytes(Path) / MemoryBudget.MiB} MiB free, and the agent needs "
                + $"{MemoryBudget.ToMiB(bytes + DiskReserve.ForScratch.Bytes)} MiB. Free some space, or choose another disk.");
        }
    }

    /// <summary>Returns a number that <see cref="WriteNote"/> has stored; 0 if there is none, or if a crash has damaged it.</summary>
    public long ReadNote(string name) =>
        File.Exists(NotePath(name)) && long.TryParse(File.ReadAllText(NotePath(name)), CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    public void WriteNote(string name, long number) => File.WriteAllText(NotePath(name), number.ToString(CultureInfo.InvariantCulture));

    public void Dispose() => _lock.Dispose();

    private string NotePath(string name) => PathOf($"agent-{name}");

    private string PathOf(string name) => System.IO.Path.Combine(Path, name);
}
