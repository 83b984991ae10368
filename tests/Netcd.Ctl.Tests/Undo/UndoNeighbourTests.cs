namespace Netcd.Ctl.Tests.Undo;

/// <summary>An undo changes only the keys that were named.</summary>
[Trait("Tier", "Integration")]
public sealed class UndoNeighbourTests(BothApisFixture members) : IClassFixture<BothApisFixture>
{
    [Theory]
    [InlineData("a/app", "", true, 1, "le=2 lication=new")]
    [InlineData("b/app", "--dry-run", true, 0, "le=2 lication=new")]
    [InlineData("c/app/", "", true, 0, "/colour=blue le=2 lication=new")]
    [InlineData("d/app", "--yes", true, 0, "/colour=blue le=1")]
    [InlineData("e/app", "", false, 0, "/colour=blue le=1")]
    public async Task A_prefix_that_ends_in_a_word_changes_its_neighbours_only_if_asked(
        string prefix, string flag, bool haveChanged, int exitCode, string expected)
    {
        var (member, top) = (members.Netcd, prefix.TrimEnd('/'));
        await member.PutAsync($"{top}le", "1");
        var revision = (await member.PutAsync($"{top}/colour", "blue")).Header.Revision;
        await member.DeleteAsync($"{top}/colour");
        if (haveChanged)
        {
            await member.PutAsync($"{top}le", "2");
            await member.PutAsync($"{top}lication", "new");
        }

        var result = await member.RunAsync($"undo {prefix} --revision {revision} {flag}".TrimEnd().Split(' '));

        Assert.Equal((exitCode, expected), (result.ExitCode, await member.ListAsync(top)));
        Assert.Equal(
            exitCode == 1 || flag == "--dry-run",
            result.Errors.Contains($"2 keys outside {top}/, such as {top}le. For the keys below it, give", StringComparison.Ordinal));
    }
}
