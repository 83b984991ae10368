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
    public Task On_an_old_processor_the_error_names_the_baseline_build(string processor) => AssertRefusedAsync(
        processor,
        "netcd: this processor lacks AVX2, BMI2, FMA, LZCNT or MOVBE, which this build of netcd needs. "
        + "Install the build named linux-x64-baseline, which does without them.");

    [Fact]
    public Task On_the_default_processor_of_QEMU_the_error_names_another_model() => AssertRefusedAsync(
        "qemu64",
        "netcd: this processor lacks SSE4.2 or POPCNT, which every build of netcd needs. In a virtual machine, choose the CPU model host.");

    private static async Task AssertRefusedAsync(string processor, string message)
    {
        var refused = await ChildProcess.RunAsync(
            Installed.Find("qemu-x86_64"), ["-cpu", processor, ShippedBinary.Path, "--version"], new Dictionary<string, string>());

        Assert.Equal(1, refused.Status);
        Assert.Equal(
            message,
            Assert.Single(refused.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries),
                line => line.StartsWith("netcd", StringComparison.Ordinal)));
        Assert.Empty(refused.Output);
    }
}
