using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Reading;

/// <summary>What a reader can answer for. An answer says nothing of any other timeline or time.</summary>
/// <param name="Spans">The timeline, oldest first, with a gap between each two; or a kept point.</param>
/// <param name="End">Its last point, with the time until which it is known to be complete.</param>
/// <param name="IsCurrent">Whether its writer still runs, and nothing at its end is damaged.</param>
/// <param name="Older">The ID of the timeline before it; null if there is none.</param>
public sealed record Coverage(IReadOnlyList<ArchiveSpan> Spans, ArchivePoint End, bool IsCurrent, string? Older)
{
    internal const string WithoutV2 = "An agent has written this backup, so it says nothing of v2 keys. For v3 keys, give --api 3.";

    /// <summary>An agent backs up only v3.</summary>
    public bool HasV2 => !Spans[0].IsByAgent;

    /// <summary>Whether the agent has reported that etcd has v2 keys.</summary>
    internal bool LacksV2Keys { get; init; }

    public string TimelineId => Spans[0].Chain.TimelineId;

    public ArchivePoint Start => Spans[0].First;

    public string? KeptAs => Spans[0].KeptAs;

    public IEnumerable<(ArchivePoint From, ArchivePoint To)> Gaps =>
        Spans.Zip(Spans.Skip(1), static (one, next) => (one.Last, next.First));

    internal string OlderAdvice => Older is null ? "" : $" For an older timeline, give netcdctl --history {Older}.";

    public override string ToString() => KeptAs is not null ? $"the kept point {KeptAs} of history {TimelineId}, at {End}"
        : $"history {TimelineId} from {Start} to {End}{(IsCurrent ? "" : ", where it has stopped")}"
            + string.Concat(Gaps.Select(static gap => $", with a gap from {gap.From} to {gap.To}"));

    /// <summary>Describes each part of a period that is missing before <see cref="End"/>. A null leaves that side open.</summary>
    internal IEnumerable<string> ListLacks(DateTimeOffset? since, DateTimeOffset? until) =>
    [
        .. (since ?? until) < Start.Time ? [$"The backup lacks the changes before {Start}.{OlderAdvice}"] : (string[])[],
        .. from gap in Gaps
           where !(gap.To.Time < since || until <= gap.From.Time)
           select $"The backup lacks the changes between {gap.From} and {gap.To}.",
        .. from span in Spans
           where span.Damage is not null && !(until <= span.Last.Time)
           where !Spans.Any(next => next.First.Time > span.Last.Time && next.First.Time < since)
           select $"The changes right after {span.Last} cannot be read. {span.Damage}",
    ];
}
