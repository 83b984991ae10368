using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Tests;

public sealed class CrashLogTests
{
    private const string Crash = "Process terminated. Access Violation";

    [Fact]
    public async Task A_crash_in_the_output_of_a_program_fails_the_test()
    {
        var failure = await Assert.ThrowsAsync<IOException>(
            () => ChildProcess.RunAsync("/bin/sh", ["-c", $"echo {Crash} >&2"], new Dictionary<string, string>()));

        Assert.Contains(Crash, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_crash_in_a_log_file_fails_the_test()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder.Child("n1.log"), $"ready\n{Crash}\nready\n");

        Assert.Contains(Crash, Assert.Throws<IOException>(folder.Dispose).Message, StringComparison.Ordinal);

        File.WriteAllText(folder.Child("n1.log"), "ready\n");
    }
}
