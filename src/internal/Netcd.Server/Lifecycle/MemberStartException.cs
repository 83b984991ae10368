namespace Netcd.Server.Lifecycle;

/// <summary>The member cannot start with its configuration. The message tells the operator why and what to do.</summary>
public sealed class MemberStartException(string message) : InvalidOperationException(message);
