namespace Netcd.Wire;

/// <summary>The member's state is inconsistent. It must stop before it does harm.</summary>
public sealed class InvariantViolatedException(string condition) : InvalidOperationException($"Invariant violated: {condition}");
