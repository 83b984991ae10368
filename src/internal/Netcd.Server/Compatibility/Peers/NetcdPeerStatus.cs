using System.Globalization;
using System.Text.Json;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>What a netcd's <c>/netcd/members</c> reveals about its program.</summary>
/// <param name="KeepsV3">Whether it keeps v3 data and users.</param>
/// <param name="EtcdRelease">The release of the etcds that it has last shared its log with; null for none.</param>
/// <param name="HasHistoryField">Whether it reports a history ID, even an empty one.</param>
internal sealed record NetcdPeerStatus(bool KeepsV3, Version? EtcdRelease, bool HasHistoryField)
{
    /// <summary>Of its state, newest first; null without v3 data.</summary>
    public List<StateSample>? Samples { get; init; }

    /// <summary>Whether damage keeps it from sending a snapshot.</summary>
    public bool IsStateDamaged { get; init; }

    /// <summary>Whether NOSPACE may end as far as it is concerned; null if it knows of no such alarm.</summary>
    public bool? HasHadRoom { get; init; }

    /// <summary>No snapshot that it sends is newer than this; null if it does not say.</summary>
    public ulong? CommitIndex { get; init; }

    /// <summary>The end of its log; null during a repair.</summary>
    public EntryId? LastEntry { get; init; }

    public SharedSettings? Settings { get; init; }

    /// <summary>The ID of the member that has responded, as text.</summary>
    public string? ReportedBy { get; init; }

    public HistoryId History { get; init; }

    /// <summary>Whether its log showed at its start that it has published itself.</summary>
    public bool HasRunBefore { get; init; }

    /// <summary>The IDs of the clusters from which its data was restored, as text.</summary>
    public IReadOnlyList<string> RestoredFrom { get; init; } = [];

    /// <summary>Its tag and claim for the backup. Empty before it has a tag; null without a backup.</summary>
    public string? Backup { get; init; }

    /// <summary>The last entry that it has uploaded; null unless it writes the backup.</summary>
    public ulong? BackupIndex { get; init; }

    /// <summary>Returns null if the response is not such a status.</summary>
    public static NetcdPeerStatus? Parse(byte[] json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root
                ? new NetcdPeerStatus(
                    root.TryGetProperty("v3Revision", out _),
                    root.TryGetProperty("etcdRelease", out var text) && EtcdVersion.TryParse($"{text}", out var release) ? release : null,
                    root.TryGetProperty("historyId", out _))
                {
                    Samples = TextOf(root, "stateSamples") is { } samples ? StateSample.Parse(samples) : null,
                    ReportedBy = TextOf(root, "answeredBy"),
                    History = HistoryId.Parse(TextOf(root, "historyId")),
                    HasRunBefore = root.TryGetProperty("hasRunBefore", out _),
                    RestoredFrom = TextOf(root, "restoredFrom")?.Split(',') ?? [],
                    Backup = TextOf(root, "backup"),
                    BackupIndex = NumberOf(root, "backupIndex"),
                    Settings = SharedSettings.Read(root),
                    IsStateDamaged = root.TryGetProperty("stateDamaged", out _),
                    HasHadRoom = root.TryGetProperty("v3Room", out var room) ? room.ValueKind == JsonValueKind.True : null,
                    CommitIndex = NumberOf(root, "commitIndex"),
                    LastEntry = (NumberOf(root, "lastTerm"), NumberOf(root, "lastIndex")) is ({ } term, { } index)
                        ? new EntryId(term, index)
                        : null,
                }
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static ulong? NumberOf(JsonElement root, string name) =>
        root.TryGetProperty(name, out var value) && ulong.TryParse($"{value}", CultureInfo.InvariantCulture, out var read) ? read : null;

    private static string? TextOf(JsonElement root, string name) =>
        root.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
