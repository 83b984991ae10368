using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>Starts members and runs netcdctl with the same flags for a continuous backup.</summary>
public abstract class ContinuousBackupTest : IDisposable
{
    private protected static ServerProgram NetcdProgram { get; } = ServerProgram.Netcd(typeof(ContinuousBackupTest).Assembly);

    private protected TemporaryDirectory Folder { get; } = new();

    private protected S3Mock S3 { get; } = new() { FaultyMethods = ["PUT"] };

    /// <summary>The flags that name the backup.</summary>
    private protected string[] Backup { get; set; } = [];

    public void Dispose()
    {
        S3.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task AssertRefusedAsync(string command, string message)
    {
        Backup = ["--backup-url", Folder.Path];

        var result = await RunAsync(command.Split(' '));

        Assert.True(result.ExitCode == 1 && result.Errors.Contains(message, StringComparison.Ordinal), result.ToString());
    }

    private protected async Task<TestMember> StartAsync(ServerProgram program, ServerOptions options) =>
        new(await ServerProcess.StartAsync(program, options with { Extra = [.. options.Extra, .. Backup], Environment = S3.Variables }));

    private protected Task<CtlResult> RunAsync(params string[] arguments) =>
        Netcdctl.RunAsync("netcdctl", [.. Netcdctl.TimeoutFlags, .. arguments, .. Backup], input: "", S3.Variables);

    private protected async Task<string> SucceedAsync(params string[] arguments)
    {
        var result = await RunAsync(arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    private protected Task<CtlResult> WaitForAsync(string listed)
    {
        CtlResult? last = null;
        return Poll.UntilAsync(
            $"the backup has {listed}",
            async () => (last = await RunAsync("archive", "list")).Output.Contains(listed, StringComparison.Ordinal) ? last : null,
            () => $"{last}");
    }
}
