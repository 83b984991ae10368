using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>What the backup has for a recovery.</summary>
/// <param name="Own">The members' timeline, which can be compared with their copies; null if there is none.</param>
/// <param name="Others">All other readable timelines, each named by its ID.</param>
/// <param name="Rivals">The IDs of the timelines with writes that the members may lack, and that nobody has dismissed.</param>
/// <param name="Unread">What could not be read, and why.</param>
internal sealed record SurvivingBackup(
    SurvivingCopy? Own, IReadOnlyList<SurvivingCopy> Others, IReadOnlyList<string> Rivals, IReadOnlyList<string> Unread)
{
    public static readonly SurvivingBackup None = new(Own: null, [], [], []);

    /// <summary>Whether what could not be read may be the members' own timeline.</summary>
    public bool IsOwnUnread { get; init; }

    /// <summary>How far the restore of a member's copy raises its revisions. Another timeline may have raised its own before.</summary>
    public ulong Bump => RestoreBump.Of(Own?.End ?? default, Others.Select(static other => other.End ?? default), RestoreBump.Margin);

    public static SurvivingBackup Unreadable(string reason) => None with { Unread = [$"the backup: {reason}"], IsOwnUnread = true };

    /// <summary>A forced cluster keeps its ID, so only the members know which timeline is theirs.</summary>
    /// <param name="store">The backup.</param>
    /// <param name="copies">Those of the members.</param>
    /// <param name="named">The timeline that the operator calls theirs, or null.</param>
    /// <param name="scratch">A folder for a restore, which finds the members, the keys and any damaged segment.</param>
    public static SurvivingBackup Read(ArchiveStore store, IReadOnlyList<SurvivingCopy> copies, string? named, string scratch)
    {
        var all = store.ListBases().GroupBy(static name => name.Chain.TimelineId).ToList();
        string[] known = named is not null ? [named]
            : copies.Count == 0 && all is [var only] ? [only.Key]
            : [.. copies.SelectMany(static copy => copy.Timelines).Distinct()];
        var read = new List<SurvivingCopy>();
        var unread = new List<(string History, string Reason)>();
        var spans = new Dictionary<string, ArchiveSpan>();
        var needsMembers = copies.All(static copy => copy.Members.Count == 0);
        foreach (var bases in all)
        {
            try
            {
                var span = ArchiveSpan.Read(store, bases, fault => unread.Add((bases.Key, fault)))[^1];
                spans[bases.Key] = span;
                var listed = SurvivingCopy.Of(span, span.Last, isCut: span.Damage is not null) with { Name = bases.Key };
                read.Add(known.Contains(bases.Key) || (needsMembers && known is []) ? Replay(bases.Key) : listed);
            }
            catch (ArchiveException fault)
            {
                unread.Add((bases.Key, fault.Message));
            }
        }

        var own = read.Where(timeline => known.Contains(timeline.Name)).MaxBy(static timeline => timeline.Commit);
        var history = own?.Name ?? known.FirstOrDefault();
        var parent = copies.Select(static copy => copy.Parent).FirstOrDefault(static found => found is not null);
        var ofOtherCluster =
            from timeline in read where known.Contains(timeline.Name) && timeline.Cluster != own?.Cluster select timeline.Name;
        var rivals = named is not null ? []
            : copies.Count == 0 && history is null
                ? [.. all.Select(static bases => bases.Key).Except(new LeftTimelines(store).ListDismissed())]
            : new LeftTimelines(store).Find(history, parent).Union(ofOtherCluster).ToList();
        return new SurvivingBackup(
            own is null ? null : own with { Name = "backup" },
            read.FindAll(timeline => timeline.Name != own?.Name).ConvertAll(ReplayIfRival),
            rivals,
            [.. unread.Select(static fault => $"history {fault.History}: {fault.Reason.TrimEnd('.')}")])
        {
            IsOwnUnread = own?.EndsBeforeDamageAt is not null || (own is null && unread.Exists(fault => known.Contains(fault.History))),
        };

        SurvivingCopy ReplayIfRival(SurvivingCopy timeline)
        {
            try
            {
                return timeline.Contents is null && rivals.Contains(timeline.Name) ? Replay(timeline.Name) : timeline;
            }
            catch (ArchiveException fault)
            {
                unread.Add((timeline.Name, fault.Message));
                return timeline;
            }
        }

        SurvivingCopy Replay(string timeline)
        {
            var span = spans[timeline];
            using var replay = ArchiveReplay.OpenUntilDamage(store, span, scratch, out var damage);
            if (damage is not null)
            {
                unread.Add((timeline, damage));
            }

            return SurvivingCopy.Of(span, damage is null ? span.Last : replay.Point, isCut: (damage ?? span.Damage) is not null) with
            {
                Name = timeline,
                Members = needsMembers ? CopyMember.ListOf(replay.Cluster.Members.Values) : [],
                Contents = DataSummary.Of(replay.V2Store, replay.V3Store),
            };
        }
    }
}
