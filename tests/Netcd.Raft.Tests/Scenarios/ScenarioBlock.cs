namespace Netcd.Raft.Tests.Scenarios;

/// <summary>One step of a scenario: its comments and commands, and their recorded output.</summary>
/// <param name="Input">The lines above the dashes, including comments and blank lines.</param>
/// <param name="Output">The lines below the dashes.</param>
internal sealed record ScenarioBlock(IReadOnlyList<string> Input, IReadOnlyList<string> Output)
{
    private const char CommentMark = '#';

    public IEnumerable<string> Commands => Input.Where(line => line.Length > 0 && line[0] != CommentMark);
}
