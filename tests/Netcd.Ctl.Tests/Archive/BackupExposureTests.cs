using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>What a member shows of its backup, and at which port.</summary>
public sealed class BackupExposureTests : ContinuousBackupTest
{
    [Fact]
    public async Task A_lost_backup_url_is_a_fault_until_the_backup_is_ended_on_purpose()
    {
        var options = new ServerOptions { DataDir = Folder.Child("member") };
        Backup = ["--backup-url", Folder.Child("backup")];
        using (await StartAsync(NetcdProgram, options))
        {
            await WaitForAsync("1 base");
        }

        foreach (var (flags, isLost) in ((string[], bool)[])[([], true), (["--backup-url=none"], false), ([], false)])
        {
            using var member = await ServerProcess.StartAsync(NetcdProgram, options with { Extra = flags });
            var doctor = await Netcdctl.RunAtAsync(options.ClientUrl, "doctor");

            Assert.Equal(isLost, (await member.GetAsync("/metrics")).Body.Contains("netcd_backup_is_writer 0", StringComparison.Ordinal));
            Assert.Equal(isLost, member.Log.Contains("start it once with --backup-url none", StringComparison.Ordinal));
            Assert.Equal(isLost, doctor.ExitCode != 0 && doctor.Output.Contains("The backup has stopped", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(false, 404)]
    [InlineData(true, 400)]
    public async Task Only_a_port_with_the_console_reads_the_backup(bool isAtClientPort, int clientStatus)
    {
        var console = $"http://127.0.0.1:{FreePorts.Take()}";
        var options = new ServerOptions
        {
            DataDir = Folder.Child("member"),
            Extra = [$"--console-urls={console}", $"--enable-console={isAtClientPort}"],
        };
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, options);
        await WaitForAsync("1 base");
        using var http = new HttpClient();

        // The route refuses a request without a time.
        Assert.Equal((400, clientStatus), (await GetStatusAsync(console), await GetStatusAsync(options.ClientUrl)));

        async Task<int> GetStatusAsync(string url)
        {
            using var response = await http.GetAsync(new Uri($"{url}/netcd/backup/keys"));
            return (int)response.StatusCode;
        }
    }
}
