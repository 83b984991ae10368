namespace Netcd.Server.Backup.Archive;

/// <summary>The name of an empty object, by which a backup remembers how far back a timeline is kept.</summary>
internal readonly record struct RetentionNote(string TimelineId, TimeSpan Retention)
{
    private const string Folder = "retention/";

    /// <summary>Lists those of all timelines. It blocks.</summary>
    public static List<RetentionNote> List(ArchiveStore archive) =>
        [.. archive.Objects.List(Folder, after: "").Select(Parse).OfType<RetentionNote>()];

    public override string ToString() => $"{Folder}{TimelineId}/{Retention.Ticks:x16}";

    private static RetentionNote? Parse(string name) =>
        ChainName.ReadNumbers(name) is [var history, > 0 and <= long.MaxValue and var ticks]
            ? new RetentionNote($"{history:x8}", TimeSpan.FromTicks((long)ticks))
            : null;
}
