using System.Globalization;
using Netcd.Disk.Files;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>Records which timeline of a continuous backup is this cluster's, in the names of empty files.</summary>
/// <remarks>Thread-safe. Every change is durable on return.</remarks>
public sealed class BackupTimelineMarkers
{
    private const string Prefix = "backup-";
    private const string ForcedPrefix = "backup-after-";
    private const string TagPrefix = "backup-tag-";
    private const string ParentPrefix = "parent-";
    private const string DismissedPrefix = "dismissed-";
    private const string EndedName = "ended-backup";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    public BackupTimelineMarkers(IFileSystem fileSystem, DataDirectoryOptions directory)
        : this(fileSystem, new DirectoryLayout(fileSystem, directory).Member)
    {
    }

    internal BackupTimelineMarkers(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    /// <summary>Whether the member has had a timeline, and nobody has ended its backup on purpose.</summary>
    public bool ExpectsBackup => ListOwn().Count > 0 && !Marker(EndedName).IsSet;

    /// <summary>Records that the backup was ended on purpose, or has begun again. The timeline stays this cluster's.</summary>
    public void RecordEnded(bool isEnded)
    {
        try
        {
            Marker(EndedName).Set(isEnded);
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.Full)
        {
            // A member starts on a full disk too. Its next start records it.
        }
    }

    /// <summary>Returns null unless the directory was forced or restored from a known timeline.</summary>
    public ParentTimeline? ReadParent() => List(ParentPrefix).LastOrDefault()?.Split('-') is [_, var history, var termText, var indexText]
        && ulong.TryParse(termText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var term)
        && ulong.TryParse(indexText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var index)
            ? new ParentTimeline(history, new EntryId(term, index)) { IsDismissed = Marker(DismissedPrefix + history).IsSet }
            : null;

    public void SetParent(ParentTimeline parent)
    {
        foreach (var name in List(ParentPrefix))
        {
            Marker(name).Set(value: false);
        }

        Marker(DismissedPrefix + parent.History).Set(parent.IsDismissed);
        Marker($"{ParentPrefix}{parent.History}-{parent.Last.Term:x16}-{parent.Last.Index:x16}").Set(value: true);
    }

    /// <summary>Returns what a copy of this directory inherits.</summary>
    public ParentTimeline? ParentOfCopy(RecoveredState log) => ListOwn() is [var own]
        ? new ParentTimeline(own, log.Entries is [.., var last] ? last.Id : log.Snapshot?.Id ?? EntryId.Zero)
        : ReadParent();

    /// <summary>Whether there is a record such as <c>backup-5e1f03a7</c>, which is all that netcd 0.2.0 knows.</summary>
    public bool Contains(string history) => Marker(Prefix + history).IsSet;

    public IReadOnlyList<string> ListOwn() =>
        [.. List(Prefix).Except(List(ForcedPrefix)).Except(List(TagPrefix)).Select(static name => name[Prefix.Length..])];

    /// <summary>Returns the tags. There are two after a crash in <see cref="SetTag"/>.</summary>
    public IEnumerable<string> ReadTags() => List(TagPrefix).Select(static name => name[TagPrefix.Length..]);

    /// <summary>Replaces the tag and all records.</summary>
    public void SetTag(string tag, string history)
    {
        string[] kept = [TagPrefix + tag, Prefix + history];
        Array.ForEach(kept, name => Marker(name).Set(value: true));
        foreach (var name in List(Prefix).Except(kept).Where(static name => !name.StartsWith(ForcedPrefix, StringComparison.Ordinal)))
        {
            Marker(name).Set(value: false);
        }
    }

    /// <summary>Forgets all timelines, and records the last entry that another cluster may have too.</summary>
    public void StartAfter(ulong forcedIndex)
    {
        var forced = $"{ForcedPrefix}{forcedIndex:x16}";
        Marker(forced).Set(value: true);
        foreach (var name in List(Prefix).Where(name => name != forced))
        {
            Marker(name).Set(value: false);
        }
    }

    /// <summary>Returns the index of <see cref="StartAfter"/>; 0 if there is none.</summary>
    public ulong ReadForcedIndex() => List(ForcedPrefix).Select(static name =>
        ulong.TryParse(name.AsSpan(ForcedPrefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var index)
            ? index
            : 0).DefaultIfEmpty().Max();

    private IEnumerable<string> List(string prefix) =>
        _fileSystem.List(_directory).Where(name => name.StartsWith(prefix, StringComparison.Ordinal));

    private MarkerFile Marker(string name) => new(_fileSystem, _directory, name);
}

/// <summary>The timeline from which a forced or restored cluster has its data.</summary>
/// <param name="History">Its ID.</param>
/// <param name="Last">The last entry that the cluster has of it.</param>
public sealed record ParentTimeline(string History, EntryId Last)
{
    /// <summary>Whether the operator has chosen that entry, and so given up the timeline's later writes.</summary>
    public bool IsDismissed { get; init; }
}
