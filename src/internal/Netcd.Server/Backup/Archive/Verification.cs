namespace Netcd.Server.Backup.Archive;

/// <summary>The recorded result of restoring a timeline as a test.</summary>
/// <param name="IsByAgent">Whether an agent has compared the restore with etcd. Otherwise <c>archive verify</c> has run.</param>
/// <param name="Time">When it ended.</param>
/// <param name="Duration">How long it took.</param>
/// <param name="Fault">What it has found; empty for nothing.</param>
public sealed record Verification(bool IsByAgent, DateTimeOffset Time, TimeSpan Duration, string Fault)
{
    /// <summary>A daily verification may be missed once.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromDays(2);

    private const string Folder = "verifications/";

    public bool HasFailed => Fault.Length > 0;

    /// <summary>Returns the newest of each kind. The two test different things, so neither outdates the other. It blocks.</summary>
    public static IReadOnlyList<Verification> Read(ArchiveStore archive, string timeline) =>
    [
        .. from name in archive.Objects.List(FolderOf(timeline), after: "")
           group name by name.EndsWith(SuffixOf(isByAgent: true), StringComparison.Ordinal) into kind
           let found = TryRead(archive, kind.Last(), isByAgent: kind.Key)
           where found is not null
           select found,
    ];

    /// <summary>Returns the one that decides: one that has failed, or else the newest. Null if there is none.</summary>
    public static Verification? Decisive(IEnumerable<Verification> all) => all.MaxBy(static one => (one.HasFailed, one.Time));

    /// <summary>Stores it, and deletes the earlier ones of its kind if the object store allows that. It blocks.</summary>
    public void Store(ArchiveStore archive, string timeline)
    {
        var name = $"{FolderOf(timeline)}{Time.ToUnixTimeMilliseconds():x16}{SuffixOf(IsByAgent)}";
        archive.Objects.TryCreate(name, archive.Seal(name, bytesHint: 0, output =>
        {
            output.Write(Time.ToUnixTimeMilliseconds());
            output.Write((long)Duration.TotalMilliseconds);
            output.Write(Fault);
        }));
        archive.TryDelete(archive.Objects.List(FolderOf(timeline), after: "")
            .Where(other => other != name && other.EndsWith(SuffixOf(IsByAgent), StringComparison.Ordinal)));
    }

    internal static string FolderOf(string timeline) => $"{Folder}{timeline}/";

    /// <summary>One that is damaged, or has a former key, proves nothing.</summary>
    private static Verification? TryRead(ArchiveStore archive, string name, bool isByAgent)
    {
        try
        {
            return archive.Read(name, input => new Verification(
                isByAgent, DateTimeOffset.FromUnixTimeMilliseconds(input.ReadInt64()), TimeSpan.FromMilliseconds(input.ReadInt64()),
                input.ReadString()));
        }
        catch (ArchiveException)
        {
            return null;
        }
    }

    private static string SuffixOf(bool isByAgent) => isByAgent ? ".agent" : ".command";
}
