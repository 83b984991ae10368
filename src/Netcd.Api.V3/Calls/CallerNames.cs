namespace Netcd.Api.V3.Calls;

/// <summary>The names that a check of rights found, for the audit log. They outlast the exception that refuses the call.</summary>
internal sealed class CallerNames
{
    /// <summary>The user whose password, token or certificate was verified, whether root or not; null for none.</summary>
    public string? User { get; set; }

    /// <summary>The user whose password was refused or not verified; null for none.</summary>
    public string? RefusedUser { get; set; }
}
