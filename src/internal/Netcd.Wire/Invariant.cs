using System.Runtime.CompilerServices;

namespace Netcd.Wire;

/// <summary>Assertions that stay on in Release builds. A member with inconsistent state must stop rather than respond.</summary>
public static class Invariant
{
    /// <summary>Throws <see cref="InvariantViolatedException"/> unless <paramref name="condition"/> holds.</summary>
    public static void Holds(bool condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            throw new InvariantViolatedException(text);
        }
    }
}
