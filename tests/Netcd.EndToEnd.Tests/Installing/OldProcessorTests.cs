using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installing;

[Trait("Tier", "Release")]
public sealed class OldProcessorTests
{
    [Theory]
    [InlineData("Nehalem")] // From 2008.
    [InlineData("SandyBridge")] // From 2011; has AVX but not AVX2.
    [InlineData("max,-abm")] // Without LZCNT.
    [InlineData("max,-movbe")]
    public async Task On_an_old_processor_the_error_names_the_baseline_build(string processor)
    {
        var refused = await ChildProcess.RunAsync(
            Installed.Find("qemu-x86_64"), ["-cpu", processor, ShippedBinary.Path, "--version"], new Dictionary<string, string>());

        Assert.Equal(1, refused.Status);
        Assert.Equal(
            "netcd: this processor lacks AVX2, BMI2, FMA, LZCNT or MOVBE, which this build of netcd needs. "
            + "Install the build named linux-x64-baseline, which does without them.",
            Assert.Single(refused.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries),
                line => line.StartsWith("netcd", StringComparison.Ordinal)));
        Assert.Empty(refused.Output);
    }
}
