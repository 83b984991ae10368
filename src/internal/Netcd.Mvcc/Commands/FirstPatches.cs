namespace Netcd.Mvcc.Commands;

/// <summary>The first patch releases of etcd 3.4, 3.5 and 3.6 that have a rule. Every later minor version has it.</summary>
public readonly record struct FirstPatches(int Of34, int Of35, int Of36)
{
    /// <summary>Stands for a minor version that never got the rule.</summary>
    public const int Never = int.MaxValue;

    /// <summary>Whether a release lacks the rule. So does an unknown one, and one without its patch level up to 3.6.</summary>
    public bool AreAfter(Version? release) => release switch
    {
        null or { Major: < 3 } or { Major: 3, Minor: < 4 } => true,
        { Major: 3, Minor: 4 } => release.Build < Of34,
        { Major: 3, Minor: 5 } => release.Build < Of35,
        { Major: 3, Minor: 6 } => release.Build < Of36,
        _ => false,
    };
}
