using System.Text.Json;
using System.Text.Json.Serialization;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Salvage;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>What a member's directory or the backup still has. As JSON, it is the report of <c>recover --report</c>.</summary>
/// <param name="Name">That of the member, <c>backup</c>, or the path of a directory that does not name its member.</param>
/// <param name="Member">The member's ID; empty if there is none, or if it is lost.</param>
/// <param name="Cluster">The cluster's ID; empty if it is lost.</param>
/// <param name="Commit">The last index that it knows to be committed.</param>
/// <param name="Runs">The last entry of its snapshot, and then the entries that it has. Lost ones are left out.</param>
/// <param name="Members">The members that it lists.</param>
/// <param name="Timelines">The cluster's timelines in the backup.</param>
/// <param name="Losses">What a salvage would drop.</param>
internal sealed record SurvivingCopy(
    string Name, string Member, string Cluster, ulong Commit, IReadOnlyList<EntryRun> Runs, IReadOnlyList<CopyMember> Members,
    [property: JsonPropertyName("histories")] IReadOnlyList<string> Timelines, IReadOnlyList<string> Losses)
{
    private const int ReportCharsMax = 16 * 1024 * 1024;

    /// <summary>Null for the backup.</summary>
    public string? DataDirectory { get; init; }

    public string? WalDirectory { get; init; }

    /// <inheritdoc cref="BackupTimelineMarkers.ReadParent"/>
    public ParentTimeline? Parent { get; init; }

    public bool IsEtcd23 { get; init; }

    /// <summary>Whether it is a snapshot file or a directory of <c>netcdctl backup</c>. Only its revision can be compared.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>Its <see cref="HistoryId"/>; null if it has none.</summary>
    [JsonPropertyName("historyId")]
    public string? History { get; init; }

    /// <summary>Null if it has no log, or its report has none.</summary>
    public EntryDigests? Digests { get; init; }

    /// <summary>Null until it is counted, or if damage prevents that.</summary>
    public DataSummary? Contents { get; init; }

    /// <inheritdoc cref="MemberMarkers.Abstains"/>
    public bool Abstains { get; init; }

    /// <summary>For a timeline, its last write.</summary>
    [JsonIgnore]
    public ArchivePoint? End { get; init; }

    /// <summary>The time of that write, if later ones cannot be read.</summary>
    [JsonIgnore]
    public string? EndsBeforeDamageAt { get; init; }

    /// <summary>The path of an intact <c>db</c> whose log is of no use; otherwise null.</summary>
    public string? LoneBackend { get; init; }

    /// <summary>Whether not even the folder of its log is there, as when <c>--wal-dir</c> was left out.</summary>
    public bool MayHaveLogElsewhere { get; init; }

    /// <inheritdoc cref="SalvagePreview.IsDamaged"/>
    public bool IsDamaged { get; init; }

    /// <summary>Whether it knows nothing to be lost from the end of its log, so that it may vote after a repair by pieces.</summary>
    public bool HasLogEnd { get; init; }

    /// <summary>Whether the log goes on after its own commit index, even if <c>db</c> has those entries.</summary>
    public bool HasUncommittedEntries { get; init; }

    /// <summary>The last entry whose v3 write <c>db</c> includes.</summary>
    public ulong BackendIndex { get; init; }

    /// <summary>No later entry changes a v2 key or a member, which <c>db</c> would not bring back.</summary>
    public ulong LastV2Write { get; init; }

    /// <summary>How many single values <c>db</c> has lost.</summary>
    public ulong LostValues { get; init; }

    /// <summary>Whether <c>db</c> has lost more than single values, and nothing shows how much.</summary>
    public bool LosesState { get; init; }

    [JsonIgnore]
    public bool IsBackup => DataDirectory is null;

    /// <summary>Its last entry. If that is lost, the term is a lower bound.</summary>
    [JsonIgnore]
    public EntryId Last => new(Runs[^1].Term, Math.Max(Runs[^1].Last, Commit));

    [JsonIgnore]
    public ulong DroppedEntries => Runs.Skip(1).Aggregate(Last.Index - Runs[0].Last, static (rest, run) => rest - run.Count);

    /// <summary>Returns null if the directory has neither a log that names its member nor an intact <c>db</c>.</summary>
    public static SurvivingCopy? Read(IFileSystem files, DataDirectoryOptions options)
    {
        var markers = new BackupTimelineMarkers(files, options);
        var preview = SalvagePreview.Read(files, options, static member => IdentityHash.OfCluster([member]));
        var history = new DirectoryReader(files, options).History;
        var copy = new SurvivingCopy(
            options.Path, Member: "", Cluster: "", preview.BackendIndex, [EntryRun.Of(EntryId.Zero)], Members: [],
            markers.ListOwn(), ["its v2 keys and its newest v3 writes, which only the log had"])
        {
            DataDirectory = Path.GetFullPath(options.Path),
            WalDirectory = options.WalPath is { } wal ? Path.GetFullPath(wal) : null,
            IsDamaged = true,
            History = history.Value != 0 || (history.IsFreshRestore && preview.Log?.Entries is []) ? $"{history}" : null,
            Parent = markers.ReadParent(),
            BackendIndex = preview.BackendIndex,
            MayHaveLogElsewhere = !files.DirectoryExists(options.WalPath ?? Path.Combine(options.Path, "member", "wal")),
        };
        var view = preview.Log is null ? null : LogReplay.ReadMembers(preview.Log);
        if (preview is { IsDamaged: false, Log.LastIndex: > 0 } && view is { Members.Count: 0 })
        {
            return copy with
            {
                IsStandalone = true,
                IsDamaged = false,
                IsEtcd23 = view.Version is ['2', ..],
                Losses = [$"the writes after {options.Path} was saved"],
            };
        }

        if (preview.Log is not { } log || view?.Members.GetValueOrDefault(log.Metadata.Member) is not { } self)
        {
            return preview is { BackendLosses: null, BackendIndex: > 0 }
                ? copy with { LoneBackend = Path.GetFullPath(preview.Backend) }
                : null;
        }

        if (preview.BackendMembers is [_, ..] listed && !listed.Intersect([.. view.Members.Keys, .. view.Removed]).Any())
        {
            throw new IOException($"{preview.Backend} is of another cluster than the log, which can be used once that file is gone.");
        }

        var start = log.Snapshot?.Id ?? EntryId.Zero;
        var gaps = preview.Losses.Select(static loss => loss.Entries).Where(static gap => gap.Last > 0).ToList();
        var entries = log.Entries.Where(entry => !gaps.Exists(gap => gap.First <= entry.Index && entry.Index <= gap.Last)).ToList();
        var backendLosses = preview.BackendLosses ?? [];
        return copy with
        {
            Name = CopyMember.Of(self).Name,
            Member = $"{self.Id}",
            Cluster = $"{log.Metadata.Cluster}",
            Commit = Math.Max(log.State.Commit, Math.Max(start.Index, preview.BackendIndex)),
            Runs =
            [
                EntryRun.Of(start),
                .. entries.Select(static (entry, position) => (entry.Id, Lost: entry.Index - (ulong)position)).GroupBy(
                    static entry => (entry.Id.Term, entry.Lost),
                    static (key, run) => new EntryRun(key.Term, run.First().Id.Index, run.Last().Id.Index)),
            ],
            Digests = EntryDigests.Of(entries),
            Members = CopyMember.ListOf(view.Members.Values),
            Abstains = new DirectoryReader(files, options).Abstains,
            IsEtcd23 = view.Version is ['2', ..],
            Losses = [.. preview.Losses.Select(static loss => $"{Path.GetFileName(loss.File)}: {loss.Description}")],
            IsDamaged = preview.IsDamaged,
            HasLogEnd = !preview.Files.HasDroppedLog && gaps.TrueForAll(gap => gap.Last < log.LastIndex),
            HasUncommittedEntries = log.State.Commit < log.LastIndex,
            LastV2Write = entries.FindLast(LogReplay.ChangesV2Store)?.Index ?? start.Index,
            LostValues = (ulong)backendLosses.Count(static loss => loss.Key is not null),
            LosesState = backendLosses.Any(static loss => loss.Key is null),
        };
    }

    /// <param name="span">The newest chain of a timeline.</param>
    /// <param name="end">Its last write that can be read.</param>
    /// <param name="isCut">Whether there are later ones.</param>
    public static SurvivingCopy Of(ArchiveSpan span, ArchivePoint end, bool isCut) => new(
        "backup", Member: "", $"{span.Chain.Cluster:x}", end.Id.Index, [EntryRun.Of(end.Id)], Members: [],
        [span.Chain.TimelineId], [$"the backup ends at {end}"])
    {
        LastV2Write = end.Id.Index,
        End = end,
        EndsBeforeDamageAt = isCut ? end.TimeText : null,
    };

    /// <summary>Reads a file of <c>snapshot save</c>, or a copy of a <c>db</c>.</summary>
    /// <exception cref="Exception">One that <see cref="DataCopy.IsDataError"/> accepts.</exception>
    public static SurvivingCopy ReadSnapshot(IFileSystem files, string path, string scratch) => new(
        path, Member: "", Cluster: "", Commit: 0, [EntryRun.Of(EntryId.Zero)], Members: [], Timelines: [],
        [$"the writes after {path} was saved, and all v2 keys"])
    {
        DataDirectory = Path.GetFullPath(path),
        LoneBackend = Path.GetFullPath(path),
        IsStandalone = true,
        Contents = CountFile(files, path, scratch),
    };

    /// <summary>Returns null unless the bytes are a report. PowerShell saves one as UTF-16, and may wrap its line.</summary>
    public static SurvivingCopy? Parse(Stream report)
    {
        try
        {
            using var reader = new StreamReader(report, leaveOpen: true);
            var buffer = new char[ReportCharsMax];
            var text = new string(buffer, 0, reader.ReadBlock(buffer)).ReplaceLineEndings("");
            return JsonSerializer.Deserialize(text, CopyJson.Default.SurvivingCopy) is { Runs: [_, ..], IsBackup: false } copy
                && copy.Members.All(static member => member is not null)
                && (copy.IsStandalone || copy.LoneBackend is not null || copy.Members.Any(member => member.Id == copy.Member))
                ? copy
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Adds the <see cref="Contents"/> of a directory on this machine, if they can be read.</summary>
    public async Task<SurvivingCopy> CountAsync(IFileSystem files, string scratch)
    {
        try
        {
            var options = new DataDirectoryOptions { Path = DataDirectory ?? "", WalPath = WalDirectory, LeavesV3DataUntouched = true };
            var contents = LoneBackend is { } db ? CountFile(files, db, scratch) : await V3Data.UseAsync(
                new DirectoryReader(files, options), withoutV3: false, (log, v3) => DataSummary.Of(log, v3, scratch));
            return this with { Contents = contents };
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            return this;
        }
    }

    public string ToReport() => JsonSerializer.Serialize(this, CopyJson.Default.SurvivingCopy);

    /// <summary>Whether the log or the snapshot has all of an entry.</summary>
    public bool HasEntry(ulong index) => index <= Runs[0].Last || Runs.Any(run => run.First <= index && index <= run.Last);

    /// <summary>Whether it has seen the member of a copy publish itself; null if it does not list that member.</summary>
    public bool? HasSeenRun(SurvivingCopy other) => Members.FirstOrDefault(member => member.Id == other.Member) is { } known
        ? known.ClientUrls.Count > 0
        : null;

    public bool IsOfOtherCluster(SurvivingCopy other) => Cluster is not "" && other.Cluster is not "" && Cluster != other.Cluster;

    /// <summary>Whether the two are proven to come from different bootstraps or restores.</summary>
    public bool ConflictsWith(SurvivingCopy other) =>
        IsOfOtherCluster(other) || HistoryId.Parse(History).ConflictsWith(HistoryId.Parse(other.History));

    public bool HasV3Write(ulong index) => index <= BackendIndex || HasEntry(index);

    private static DataSummary CountFile(IFileSystem files, string path, string scratch)
    {
        using var snapshot = SavedSnapshot.Open(path, files);
        if (snapshot.HasHash)
        {
            snapshot.RequireValidHash();
        }

        return DataSummary.Of(SavedSnapshot.LogFor(members: 1), snapshot.DataToRestore(), scratch);
    }
}

/// <summary>Consecutive entries of one term.</summary>
internal readonly record struct EntryRun(ulong Term, ulong First, ulong Last)
{
    [JsonIgnore]
    public ulong Count => Last - First + 1;

    public static EntryRun Of(EntryId entry) => new(entry.Term, Math.Max(entry.Index, 1), entry.Index);
}

/// <summary>A member, as a copy lists it.</summary>
internal sealed record CopyMember(string Id, string Name, bool IsVoter, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls)
{
    /// <summary>Whether it is a learner that is meant to stay one.</summary>
    public bool IsStandby { get; init; }

    public static IReadOnlyList<CopyMember> ListOf(IEnumerable<MemberRecord> members) =>
        [.. members.Select(Of).OrderBy(static member => member.Name, StringComparer.Ordinal)];

    public static CopyMember Of(MemberRecord member) =>
        new($"{member.Id}", member.Name is "" ? $"{member.Id}" : member.Name, !member.IsLearner, member.PeerUrls, member.ClientUrls)
        {
            IsStandby = member.IsLearner && !AutoPromotionMark.IsOn(member.Id),
        };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SurvivingCopy))]
internal sealed partial class CopyJson : JsonSerializerContext;
