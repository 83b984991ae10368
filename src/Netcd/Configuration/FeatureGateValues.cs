using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The flag values that <c>--feature-gates</c> sets.</summary>
internal sealed class FeatureGateValues : FlagSource
{
    private readonly FlagValues _given;

    /// <param name="given">The flags from all other sources.</param>
    public FeatureGateValues(FlagValues given)
    {
        _given = given;
        var gates = given.Get(FeatureGates.List);
        foreach (var (name, flag) in FeatureGates.ByName)
        {
            if (FeatureGates.Find(gates, name, isBeta: flag.Default) is not { } isOn)
            {
                continue;
            }

            Values[flag] = isOn ? "true" : "false";
            if (gates.ContainsKey(name) && given.IsSet(flag) && given.IsValid(flag) && given.Get(flag) != isOn)
            {
                Problems.Add($"{given.NameOf(flag)}={given.TextOf(flag)} contradicts {NameOf(flag)}={Values[flag]} (remove one of them)");
            }
        }

        Warnings.AddRange(FeatureGates.WithoutFlag.Where(gate => gates.GetValueOrDefault(gate.Name, gate.Default) != gate.Default)
            .Select(gate => $"{given.NameOf(FeatureGates.List)}={gate.Name} is not supported - ignoring ({gate.Reason})"));
        string[] known = [.. FeatureGates.ByName.Keys, .. FeatureGates.WithoutFlag.Select(static gate => gate.Name)];
        foreach (var unknown in gates.Keys.Except([.. known, FeatureGates.AllAlpha, FeatureGates.AllBeta]))
        {
            Warnings.Add($"{given.NameOf(FeatureGates.List)}: unrecognized feature gate {StrayText.Sanitize(unknown)} - ignoring "
                + $"(the gates are {string.Join(", ", known)})");
        }
    }

    public List<string> Problems { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>For example "--feature-gates=InitialCorruptCheck".</summary>
    public override string NameOf(Flag flag) =>
        $"{_given.NameOf(FeatureGates.List)}={FeatureGates.ByName.First(gate => gate.Value == flag).Key}";

    public override string OriginOf(Flag flag) => $"feature gate, {_given.OriginOf(FeatureGates.List)}";
}
