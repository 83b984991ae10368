namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The result of one diagnostic check.</summary>
/// <param name="Level">The severity.</param>
/// <param name="Text">What was found.</param>
/// <param name="Advice">The suggested fix; empty if none is needed.</param>
internal sealed record Finding(FindingLevel Level, string Text, string Advice = "");
