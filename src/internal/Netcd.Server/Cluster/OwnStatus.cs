using System.Text.Json.Serialization;

namespace Netcd.Server.Cluster;

/// <summary>What a member tells a client about itself. Immutable.</summary>
public sealed record OwnStatus(string Id, string NetcdVersion, string Commit)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool V3Auth { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SlowDisk { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Damaged { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Repaired { get; init; }

    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    public bool ServesV3 { get; init; }
}
