namespace Netcd.Server.Lifecycle;

/// <summary>The member cannot start with its configuration. The message tells the operator why and what to do.</summary>
public sealed class MemberStartException(string message) : InvalidOperationException(message)
{
    /// <summary>Whether the member is damaged, and cannot repair itself now. A later start may.</summary>
    internal bool IsRepairRefused { get; init; }

    /// <summary>What the corruption check has found, if a majority has other v3 keys than this member.</summary>
    internal string? Outvoting { get; init; }
}
