namespace Netcd.TestKit.Histories;

/// <summary>The result of a checker.</summary>
public sealed record Verdict
{
    public static readonly Verdict Good = new();

    /// <summary>A readable description of the violation, or null if none was found.</summary>
    public string? Violation { get; init; }

    /// <summary>The keys whose histories could not be decided within the step limit.</summary>
    public IReadOnlyList<string> UndecidedKeys { get; init; } = [];
}
