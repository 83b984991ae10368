using System.Text.Json;
using System.Text.Json.Serialization;
using Netcd.Disk;
using Netcd.Disk.Salvage;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>What a member's directory or the backup still has. As JSON, it is the report of <c>recover --report</c>.</summary>
/// <param name="Name">That of the member, or <c>backup</c>.</param>
/// <param name="Member">The member's ID; empty for the backup.</param>
/// <param name="Cluster">The cluster's ID.</param>
/// <param name="Commit">The last index that it knows to be committed.</param>
/// <param name="TermEnds">Its snapshot, and then its last entry of each term.</param>
/// <param name="Members">The members that it lists.</param>
/// <param name="Histories">The cluster's timelines in the backup.</param>
/// <param name="Losses">What a salvage would drop.</param>
internal sealed record SurvivingCopy(
    string Name, string Member, string Cluster, ulong Commit, IReadOnlyList<EntryId> TermEnds, IReadOnlyList<CopyMember> Members,
    IReadOnlyList<string> Histories, IReadOnlyList<string> Losses)
{
    public string? DataDirectory { get; init; }

    public string? WalDirectory { get; init; }

    /// <inheritdoc cref="SalvagePreview.IsDamaged"/>
    public bool IsDamaged { get; init; }

    /// <inheritdoc cref="SalvagePreview.LosesState"/>
    public bool LosesState { get; init; }

    /// <summary>How many entries before its last it has lost.</summary>
    public ulong DroppedEntries { get; init; }

    [JsonIgnore]
    public bool IsBackup => Member == "";

    [JsonIgnore]
    public EntryId Last => TermEnds[^1];

    /// <summary>Returns null if the intact part of the directory does not say whose it is.</summary>
    public static SurvivingCopy? Read(DataDirectoryOptions options)
    {
        var files = SourceDirectory.Files;
        var preview = SalvagePreview.Read(files, options, static member => IdentityHash.OfCluster([member]));
        var members = preview is null ? null : LogReplay.ReadMembers(preview.Log).Members;
        if (preview is not { Log: var log } || members?.GetValueOrDefault(log.Metadata.Member) is not { } self)
        {
            return null;
        }

        return new SurvivingCopy(
            CopyMember.Of(self).Name, $"{self.Id}", $"{log.Metadata.Cluster}", log.State.Commit,
            [log.Snapshot?.Id ?? EntryId.Zero, .. log.Entries.GroupBy(static entry => entry.Term, static (_, term) => term.Last().Id)],
            [.. members.Values.Select(CopyMember.Of).OrderBy(static member => member.Name, StringComparer.Ordinal)],
            new BackupHistoryMarkers(files, options).ListOwn(),
            [.. preview.Losses.Select(static loss => $"{Path.GetFileName(loss.File)}: {loss.Description}")])
        {
            DataDirectory = Path.GetFullPath(options.Path),
            WalDirectory = options.WalPath is { } wal ? Path.GetFullPath(wal) : null,
            IsDamaged = preview.IsDamaged,
            LosesState = preview.LosesState,
            DroppedEntries = (ulong)preview.Losses.Sum(static loss => (long)loss.Entries),
        };
    }

    public static SurvivingCopy Of(ArchiveSpan span) => new(
        "backup", Member: "", $"{span.Chain.Cluster:x}", span.Last.Id.Index, [span.Last.Id], Members: [], [span.Chain.HistoryId],
        [$"the backup ends at {span.Last}"]);

    /// <summary>Returns null unless the bytes are a report.</summary>
    public static SurvivingCopy? Parse(Stream report)
    {
        try
        {
            return JsonSerializer.Deserialize(report, CopyJson.Default.SurvivingCopy) is { TermEnds: [_, ..], DataDirectory: { } } copy
                && copy.Members.Any(member => member?.Id == copy.Member) && copy.Members.All(static member => member is not null)
                ? copy
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToReport() => JsonSerializer.Serialize(this, CopyJson.Default.SurvivingCopy);

    /// <summary>Whether another copy has committed an entry that this one does not have.</summary>
    public bool Lacks(SurvivingCopy other) => Last.Index < other.Commit || Contradicts(other);

    /// <summary>Whether it has another entry where a copy has committed one. The terms of dropped entries are only guesses.</summary>
    public bool Contradicts(SurvivingCopy other) =>
        DroppedEntries + other.DroppedEntries == 0 && TermAt(other.Commit) is { } own && other.TermAt(other.Commit) is { } theirs
        && own != theirs;

    private ulong? TermAt(ulong index) =>
        index < TermEnds[0].Index || index > Last.Index ? null : TermEnds.First(end => end.Index >= index).Term;
}

/// <summary>A member, as a copy lists it.</summary>
internal sealed record CopyMember(string Id, string Name, bool IsVoter, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls)
{
    public static CopyMember Of(MemberRecord member) =>
        new($"{member.Id}", member.Name is "" ? $"{member.Id}" : member.Name, !member.IsLearner, member.PeerUrls, member.ClientUrls);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SurvivingCopy))]
internal sealed partial class CopyJson : JsonSerializerContext;
