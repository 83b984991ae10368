namespace Netcd.Server.Backup.Archiving;

/// <summary>The age of a write. Its stored time is compared with the system clock once, so a later step of that adds nothing.</summary>
internal sealed record WriteAge(DateTimeOffset WrittenAt, TimeSpan AgeWhenSeen, long SeenAt)
{
    /// <summary>Returns <paramref name="known"/> if it is for the same time.</summary>
    public static WriteAge? Of(DateTimeOffset? writtenAt, WriteAge? known, TimeProvider time) => writtenAt is not { } then ? null
        : then == known?.WrittenAt ? known
        : new(then, TimeSpan.FromTicks(Math.Max((time.GetUtcNow() - then).Ticks, 0)), time.GetTimestamp());

    public TimeSpan Read(TimeProvider time) => AgeWhenSeen + time.GetElapsedTime(SeenAt);
}
