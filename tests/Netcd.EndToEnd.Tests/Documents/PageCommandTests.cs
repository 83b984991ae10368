using System.Reflection;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Documents;

/// <summary>Every command in the README and <c>docs/</c> works as pasted, in page order.</summary>
/// <remarks>
/// Pages use the default ports, which other servers may occupy, so each page runs in its own network namespace. Needs root.
/// </remarks>
[Collection(ClusterCollection.Name)]
public sealed class PageCommandTests
{
    private const string SimulatorPage = "tests/Netcd.Simulation/README.md";

    public static TheoryData<string> Pages => [.. DocPage.Names.Where(name => name != SimulatorPage)];

    /// <summary>The netcd under test stands in for <c>eng/run.sh</c>, which would build another.</summary>
    [Theory, MemberData(nameof(Pages))]
    [Trait("Tier", "System")]
    public Task The_commands_of_a_page_work_as_pasted(string page) => RunAsync(page, runScript: TestServers.Netcd.Path);

    [Fact]
    [Trait("Tier", "Release")]
    public Task The_commands_of_the_simulator_work_as_pasted() => The_commands_of_a_page_work_as_pasted(SimulatorPage);

    [Fact]
    [Trait("Tier", "Release")]
    public Task The_README_builds_and_runs_netcd() => RunAsync("README.md", Path.Combine(DocPage.Repository, "eng", "run.sh"));

    [Fact]
    public void Every_output_that_the_tutorial_shows_is_checked() =>
        Assert.Equal(
            Regex.Count(File.ReadAllText(Path.Combine(DocPage.Repository, "docs", "tutorial.md")), "^```text", RegexOptions.Multiline),
            new DocPage("docs/tutorial.md").Outputs.Count(output => output is not null));

    [Theory]
    [InlineData("a ... c\n...\nz\n", "a b c\nx\ny\nz\n", true)]
    [InlineData("a ... c\n", "a b\nb c\n", false)]
    [InlineData("a.c\n", "abc\n", false)]
    [InlineData("OK\n", "OK\nError\n", false)]
    public void Only_dots_in_an_expected_output_stand_for_other_text(string expected, string printed, bool matches) =>
        Assert.Equal(matches, new ExpectedOutput(expected).Matches(printed));

    [Fact]
    public void Every_function_that_causes_a_failure_runs_under_its_heading() =>
        Assert.All(
            DocPage.Names.Select(name => new DocPage(name)), page => Assert.Equal(page.FailureFunctions, page.Failures.OfType<string>()));

    /// <summary>An operator in trouble pastes a block into a real cluster.</summary>
    [Theory]
    [InlineData("docs/disaster-recovery.md")]
    [InlineData("docs/operations.md")]
    [InlineData("docs/undo.md")]
    public void No_block_of_a_page_about_failures_deletes_a_directory_or_a_key(string page) =>
        Assert.All(new DocPage(page).Blocks, block => Assert.DoesNotMatch(@"\brm -|ctl (del|rm) |new_cluster", block));

    [Fact]
    public void Every_substituted_command_appears_on_a_page() =>
        Assert.Equal(
            CommandSubstitute.All, CommandSubstitute.All.Intersect(DocPage.Names.SelectMany(name => new DocPage(name).Substitutes)));

    [Fact]
    public void Commands_that_modify_the_machine_are_covered_by_the_install_tests()
    {
        var scripts = string.Concat(
            Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "Installing"), "*.sh").Select(File.ReadAllText));

        Assert.All(
            from page in Directory.EnumerateFiles(Path.Combine(DocPage.Repository, "docs"), "*.md")
            from heading in new DocPage(page).ServerBlockHeadings
            select (Page: Path.GetFileName(page), Heading: heading),
            block => Assert.Matches($"follow {block.Page} '?{Regex.Escape(block.Heading)}'?\n", scripts));
    }

    [Theory]
    [InlineData("docs/kubernetes.md", "proof.py", "backup.py")]
    [InlineData("docs/undo.md", "undo.py", "mistakes.py")]
    [InlineData("docs/past.md", "past.py")]
    [InlineData("docs/trial.md", "trial.py")]
    [InlineData("docs/backup-agent.md", "agent.py")]
    [InlineData("docs/helm.md", "chart.py", "adoption.py")]
    [InlineData("docs/bitnami.md", "adoption.py")]
    public void Commands_that_need_Kubernetes_are_covered_by_its_scripts(string page, params string[] files)
    {
        var folder = Path.Combine(DocPage.Repository, "eng/checks/kubernetes");
        var script = string.Concat(files.Select(file => File.ReadAllText(Path.Combine(folder, file))));
        var headings = new DocPage(page).KubernetesBlockHeadings.ToArray();

        Assert.NotEmpty(headings);
        Assert.All(headings, heading => Assert.Contains($"\"{heading}\"", script, StringComparison.Ordinal));
    }

    private static async Task RunAsync(string page, string runScript)
    {
        using var directory = new TemporaryDirectory();
        var prelude = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Documents", "prelude.sh"));
        await File.WriteAllTextAsync(directory.Child("page.sh"), prelude + new DocPage(page).ToScript());

        var run = await ChildProcess.RunAsync(
            Installed.Find("unshare"),
            ["--net", "bash", "-c", "ip link set lo up && cd \"$1\" && exec bash page.sh", "bash", directory.Path],
            new Dictionary<string, string>
            {
                ["NETCD"] = TestServers.Netcd.Path,
                ["NETCDCTL"] = ServerProgram.Netcdctl(typeof(DocPage).Assembly),
                ["LOAD_TEST"] = BuiltProgram("LoadTestProgram"),
                ["BENCHMARKS"] = BuiltProgram("BenchmarksProgram"),
                ["SIMULATION"] = BuiltProgram("SimulationProgram"),
                ["REPOSITORY"] = DocPage.Repository,
                ["RUN_SCRIPT"] = runScript,
            });

        var transcript = File.Exists(directory.Child("transcript")) ? await File.ReadAllTextAsync(directory.Child("transcript")) : "";
        Assert.True(run.Status == 0, $"{page} ends with status {run.Status}.\n{run.Output}\n{run.Errors}\n{transcript}");
        var printed = Regex.Split(transcript, "^== .* ==\n", RegexOptions.Multiline);
        foreach (var (index, expected) in new DocPage(page).Outputs.Index())
        {
            Assert.True(
                expected?.Matches(printed[index + 1]) ?? true, $"{page} shows\n{expected?.Text}\nfor block {index + 1} of\n{transcript}");
        }
    }

    /// <summary>Returns the path of a program that was built with the tests.</summary>
    private static string BuiltProgram(string name) =>
        typeof(DocPage).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == name).Value!;
}
