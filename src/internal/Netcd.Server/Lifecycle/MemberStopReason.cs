namespace Netcd.Server.Lifecycle;

/// <summary>Why a member stopped, other than by a failure.</summary>
public enum MemberStopReason
{
    /// <summary>It was asked to stop.</summary>
    Stopped,

    /// <summary>It was permanently removed from the cluster.</summary>
    Removed,
}
