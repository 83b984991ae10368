using System.Globalization;
using System.Text;
using Netcd.Disk.Files;
using Netcd.Disk.Objects;
using Netcd.Server.Memory;

namespace Netcd.Agent;

/// <summary>The agent's <c>--data-dir</c>. It has working files, a few notes, and the revisions that wait for their upload.</summary>
internal sealed class AgentFolder : IDisposable
{
    private readonly IDisposable _lock;
    private int _snapshots;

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

        static bool IsTemporary(string name) => name.StartsWith(SpoolFile.Prefix, StringComparison.Ordinal)
            || (name.StartsWith("agent-snapshot", StringComparison.Ordinal) && name.EndsWith(".db", StringComparison.Ordinal));
    }

    public IFileSystem Files { get; }

    public string Path { get; }

    public string NewSnapshotPath() => PathOf($"agent-snapshot-{Interlocked.Increment(ref _snapshots)}.db");

    public SpoolFile CreateSpool() => new(Files, Path);

    /// <summary>Frees the file in steps: all at once would stall an etcd on the same disk.</summary>
    public void DeleteSnapshot(string path)
    {
        if (Files.FileExists(path))
        {
            using var retired = Files.Retire(path);
            Files.DeleteFile(path);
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
    public long ReadNote(string name)
    {
        if (!Files.FileExists(NotePath(name)))
        {
            return 0;
        }

        using var file = Files.Open(NotePath(name), FileOpenMode.Read);
        Span<byte> text = stackalloc byte[32];
        return long.TryParse(text[..file.Read(offset: 0, text)], CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    public void WriteNote(string name, long number)
    {
        using var file = Files.Open(NotePath(name), FileOpenMode.CreatePrivate);
        file.Write(offset: 0, Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
    }

    public void Dispose() => _lock.Dispose();

    private string NotePath(string name) => PathOf($"agent-{name}");

    public string PathOf(string name) => System.IO.Path.Combine(Path, name);
}
