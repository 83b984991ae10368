using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>
/// The feature gates of etcd 3.6 and 3.7. One of 3.6 is another spelling of a boolean flag of 3.5, so read the flag to get either.
/// </summary>
internal static class FeatureGates
{
    public const string AllAlpha = "AllAlpha";
    public const string AllBeta = "AllBeta";

    public static readonly Flag<IReadOnlyDictionary<string, bool>> List = new(
        "feature-gates", "", Parse, "The switches of etcd 3.6 and 3.7, as Name=true or Name=false, separated by commas.")
    {
        Accumulates = true,
    };

    public static readonly Flag<bool> InitialCorruptCheck = Switch(
        "experimental-initial-corrupt-check", "Gate InitialCorruptCheck: refuse to restart if the v3 keys differ from the other members'.");

    public static readonly Flag<bool> CompactHashCheck = Switch(
        "experimental-compact-hash-check-enabled", "Gate CompactHashCheck: compare each compaction's hash and raise the CORRUPT alarm.");

    public static readonly Flag<bool> LeaseCheckpoint = Switch(
        "experimental-enable-lease-checkpoint", "Gate LeaseCheckpoint: log the remaining TTLs of long leases, for the next leader.");

    public static readonly Flag<bool> LeaseCheckpointPersist = Switch(
        "experimental-enable-lease-checkpoint-persist", "Gate LeaseCheckpointPersist: keep those TTLs across restarts.");

    public static readonly Flag<bool> StopGrpcServiceOnDefrag = Switch("experimental-stop-grpc-service-on-defrag");

    public static readonly Flag<bool> SetMemberLocalAddr = Switch(
        "experimental-set-member-localaddr", "Gate SetMemberLocalAddr: dial peers from the address in --initial-advertise-peer-urls.");

    public static readonly Flag<bool> TxnModeWriteWithSharedBuffer =
        new("experimental-txn-mode-write-with-shared-buffer", "true", FlagReaders.Boolean, help: "");

    /// <summary>The flag of each gate, by the gate's name.</summary>
    public static IReadOnlyDictionary<string, Flag<bool>> ByName { get; } = new Dictionary<string, Flag<bool>>(StringComparer.Ordinal)
    {
        ["InitialCorruptCheck"] = InitialCorruptCheck,
        ["CompactHashCheck"] = CompactHashCheck,
        ["LeaseCheckpoint"] = LeaseCheckpoint,
        ["LeaseCheckpointPersist"] = LeaseCheckpointPersist,
        ["StopGRPCServiceOnDefrag"] = StopGrpcServiceOnDefrag,
        ["SetMemberLocalAddr"] = SetMemberLocalAddr,
        ["TxnModeWriteWithSharedBuffer"] = TxnModeWriteWithSharedBuffer,
    };

    /// <summary>The gates that 3.7 added, which have no flag: each one's default, and why netcd ignores it.</summary>
    public static IReadOnlyList<(string Name, bool Default, string Reason)> WithoutFlag { get; } =
    [
        ("FastLeaseKeepAlive", true, "a lease cannot expire while its renewal waits for the applied index"),
        ("PriorityRequest", false, "netcd has limits of its own"),
    ];

    /// <summary>Returns the setting of every gate. A beta gate is on by default, and an alpha gate is off.</summary>
    public static ImmutableArray<(string Name, bool IsBeta, bool IsOn)> Read(FlagValues flags) =>
    [
        .. ByName.Select(gate => (gate.Key, gate.Value.Default, flags.Get(gate.Value))),
        .. WithoutFlag.Select(gate => (gate.Name, gate.Default, Find(flags.Get(List), gate.Name, gate.Default) ?? gate.Default)),
        (AllAlpha, false, flags.Get(List).GetValueOrDefault(AllAlpha)),
        (AllBeta, true, flags.Get(List).GetValueOrDefault(AllBeta)),
    ];

    /// <summary>Returns what the list says of a gate, by its name or else by its stage. Null if it says nothing.</summary>
    public static bool? Find(IReadOnlyDictionary<string, bool> list, string name, bool isBeta) =>
        list.TryGetValue(name, out var isOn) || list.TryGetValue(isBeta ? AllBeta : AllAlpha, out isOn) ? isOn : null;

    private static bool Parse(
        string text, [NotNullWhen(true)] out IReadOnlyDictionary<string, bool>? value, [NotNullWhen(false)] out string? problem)
    {
        var gates = new Dictionary<string, bool>(StringComparer.Ordinal);
        (value, problem) = (gates, null);
        foreach (var pair in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var parts = pair.Split('=', count: 2, StringSplitOptions.TrimEntries);
            if (parts.Length < 2 || !FlagReaders.Boolean(parts[1], out var isOn, out _))
            {
                var name = StrayText.Sanitize(parts[0]);
                problem = $"missing bool value for {name} (write {name}=true or {name}=false)";
                return false;
            }

            gates[parts[0]] = isOn;
        }

        return true;
    }

    private static Flag<bool> Switch(string name, string help = "") => new(name, "false", FlagReaders.Boolean, help);
}
