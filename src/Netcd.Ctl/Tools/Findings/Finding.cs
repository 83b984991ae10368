namespace Netcd.Ctl.Tools.Findings;

/// <summary>The result of one diagnostic check.</summary>
/// <param name="Level">The severity.</param>
/// <param name="Text">What was found.</param>
/// <param name="Advice">The suggested fix; empty if none is needed.</param>
/// <param name="Alert">The alert that has the same cause, if there is one.</param>
internal sealed record Finding(FindingLevel Level, string Text, string Advice = "", Alert? Alert = null)
{
    /// <summary>The section of the manual that has the fix; empty if there is none.</summary>
    public string Runbook => Alert is { } alert ? $"runbooks.md#{alert.ToString().ToLowerInvariant()}" : "";
}
