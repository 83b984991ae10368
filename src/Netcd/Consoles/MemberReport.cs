using System.Text.Json.Serialization;
using Netcd.SharedSource.Probes;

namespace Netcd.Consoles;

/// <summary>What the console learns of a member that responds. Each value is null if the member does not report it.</summary>
/// <remarks>Everybody who may list the members gets it, so it must have nothing that needs another right, such as a key.</remarks>
internal sealed class MemberReport(string id, MemberHealthMetrics metrics, TimeSpan? skew)
{
    public string Id => id;

    /// <summary>Where its metrics were read.</summary>
    [JsonIgnore]
    public string? Url { get; init; }

    public bool? IsLeader => metrics.IsLeader;

    public bool? HasLeader => metrics.HasLeader;

    public bool? IsLearner => metrics.IsLearner;

    public IReadOnlyList<string>? ActivePeers => metrics.ActivePeers;

    public string? Version => Label("etcd_server_version", "server_version");

    public string? NetcdVersion => Label("netcd_build_info", "version");

    public string? Commit => Label("netcd_build_info", "commit");

    public double? ClockAheadMs => skew?.TotalMilliseconds;

    public double? UsedBytes => metrics.UsedBytes;

    public double? FreeBytes => metrics.FreeBytes;

    public bool? IsDiskFull => metrics.IsDiskFull;

    public bool HasDiskFailed => metrics.HasDiskFailed;

    public double? SyncMs => metrics.SyncSeconds * 1000;

    public double? BackupLagSeconds => metrics.BackupLagSeconds;

    public double? BackupAgeSeconds => metrics.BackupAgeSeconds;

    private string? Label(string metric, string label) => metrics.All.Samples(metric).FirstOrDefault()?[label];
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(MemberReport[]))]
internal sealed partial class MemberReportJson : JsonSerializerContext;
