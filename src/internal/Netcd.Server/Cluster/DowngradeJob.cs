using System.Buffers;
using System.Text.Json;
using Netcd.GoText;
using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>The cluster's last downgrade. Immutable.</summary>
/// <param name="IsEnabled">Whether it is still running.</param>
/// <param name="TargetVersion">Such as <c>3.5.0</c>; empty once it has ended.</param>
public sealed record DowngradeJob(bool IsEnabled, string TargetVersion)
{
    public static DowngradeJob Ended { get; } = new(IsEnabled: false, TargetVersion: "");

    public static DowngradeJob To(Version target) => new(IsEnabled: true, ReportedVersion.ClusterVersionOf(target).ToString());

    /// <summary>Reads the value that etcd stores in <c>db</c>.</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public static DowngradeJob Parse(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        return document.RootElement is { ValueKind: JsonValueKind.Object } root
            && root.TryGetProperty("enabled", out var enabled) && enabled.ValueKind == JsonValueKind.True
            && root.TryGetProperty("target-version", out var target)
            ? new DowngradeJob(IsEnabled: true, $"{target}")
            : Ended;
    }

    internal byte[] ToJson()
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"target-version\":"u8);
        json.Text(TargetVersion);
        json.Raw(IsEnabled ? ",\"enabled\":true}"u8 : ",\"enabled\":false}"u8);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }
}
