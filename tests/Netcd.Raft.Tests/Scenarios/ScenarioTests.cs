namespace Netcd.Raft.Tests.Scenarios;

/// <summary>
/// Runs each scenario file and compares the output with the recording. <c>NETCD_REWRITE=1</c> re-records the outputs; review the diff
/// before committing.
/// </summary>
public sealed class ScenarioTests
{
    public static TheoryData<string> Files => [.. ScenarioFile.Names];

    [Theory, MemberData(nameof(Files))]
    public void A_scenario_matches_its_recording(string name)
    {
        var path = ScenarioFile.PathOf(name);
        var recorded = File.ReadAllText(path);
        var runner = new ScenarioRunner();
        var blocks = ScenarioFile.Parse(recorded.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
            .Select(block => block with { Output = runner.Run(block.Commands) });
        var actual = ScenarioFile.Format(blocks);
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            File.WriteAllText(path, actual);
            return;
        }

        Assert.Equal(recorded, actual);
    }
}
