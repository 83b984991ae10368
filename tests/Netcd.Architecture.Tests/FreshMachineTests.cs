using System.Diagnostics;

namespace Netcd.Architecture.Tests;

/// <summary>The build works with whichever C compiler a machine has, and without a network.</summary>
public sealed class FreshMachineTests
{
    /// <summary>Native AOT takes clang if there is one, and otherwise gcc.</summary>
    [Fact]
    [Trait("Tier", "Integration")]
    public async Task Every_installed_C_compiler_accepts_the_processor_check()
    {
        var source = Path.Combine(Repository.Root, "src", "Netcd", "Processor", "RequiredInstructions.c");
        string[] compilers = [.. Directory.GetFiles("/usr/bin", "clang-??"), "gcc"];

        foreach (var compiler in compilers)
        {
            await RunAsync(compiler, "-Wall", "-Werror", "-c", source, "-o", "/dev/null");
        }
    }

    [Theory]
    [InlineData("", "NU1900 NU1901 NU1902 NU1903 NU1904 NU1905")]
    [InlineData("true", "NU1900 NU1905")]
    public async Task The_package_audit_fails_a_build_only_for_an_advisory_and_on_request(string failOnAdvisories, string warnings)
    {
        var codes = await RunAsync(
            "dotnet", "msbuild", Path.Combine(Repository.Root, "Directory.Build.props"), "-getProperty:WarningsNotAsErrors",
            $"-p:FailOnAdvisories={failOnAdvisories}");

        Assert.Equal(warnings, string.Join(' ', codes.Trim().Split(';', StringSplitOptions.RemoveEmptyEntries).Order()));
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!; // Null only when the shell starts it.
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program}: {await errors}");
        return await output;
    }
}
