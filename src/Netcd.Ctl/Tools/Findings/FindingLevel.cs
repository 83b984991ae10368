namespace Netcd.Ctl.Tools.Findings;

/// <summary>The severity of a finding.</summary>
internal enum FindingLevel
{
    /// <summary>No problem.</summary>
    Good,

    /// <summary>The cluster works, but not for long or not for all clients.</summary>
    Warning,

    /// <summary>The problem causes client errors.</summary>
    Fault,
}
