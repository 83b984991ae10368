using Netcd.Api.V3;
using Netcd.Check;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Tests.Check;

public sealed class RightsCheckTests
{
    [Theory]
    [InlineData(null, 14)]
    [InlineData("3.4.23", 14)]
    [InlineData("3.4.41", 13)]
    [InlineData("3.4.42", 2)]
    [InlineData("3.5.27", 13)]
    [InlineData("3.5.30", 1)]
    [InlineData("3.5.33", 0)]
    [InlineData("3.6.8", 11)]
    public void Only_the_rules_that_the_release_lacks_are_listed(string? release, int count) => Assert.Equal(
        count, new RightsCheck(openCalls: [], release is null ? null : Version.Parse(release)).OfRelease().Count());

    [Fact]
    public void Each_call_that_the_check_advises_to_open_can_be_opened()
    {
        var findings = new RightsCheck(V3Options.OpenableCalls, release: null).OfRelease().ToList();

        Assert.Equal(V3Options.OpenableCalls.Length, findings.Count(static finding => finding.Level == CheckLevel.Ok));
        Assert.DoesNotContain(findings, static finding => finding.Text.Contains("--auth-open-calls", StringComparison.Ordinal));
    }
}
