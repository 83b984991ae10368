using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class DamageAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    private static readonly string Precious = string.Concat(Enumerable.Repeat("precious ", 100));

    [Fact]
    public async Task NetcdFilesDamaged()
    {
        await StartAsync(["--auto-repair=false"]);
        await StorePreciousAsync(Member);
        await DamageAsync(Member);
        await RunAsync("netcdctl scrub --now", mustSucceed: false);
        await ConfirmWithDoctorAsync("found damage");
        await FixAsync(
            () => Member.RestartWithAsync(), () => RunAsync("netcdctl get /app/precious --consistency s | grep -c '^precious precious'"));
    }

    [Fact]
    public async Task NetcdFilesRepaired()
    {
        await StartAsync();
        await StorePreciousAsync(Member);
        await DamageAsync(Member);
        await RunAsync("netcdctl scrub --now", mustSucceed: false);
        await ConfirmWithDoctorAsync("found damage", "repair:");
        await FixAsync(() => RejoinOnNewDiskAsync(Member));
    }

    /// <summary>An etcd has no checksums, so it serves a damaged value.</summary>
    [Fact]
    public async Task NetcdKeysDiffer()
    {
        Create(Three with { Programs = [TestServers.Netcd, TestServers.Netcd, ServerProgram.Etcd35] });
        await StartAsync();
        var etcd = Members[2];
        await StorePreciousAsync(etcd);
        await etcd.StopAsync();
        await DamageAsync(etcd);
        etcd.Launch();
        await ConfirmWithDoctorAsync(@"hash \d+ at n3\b");
        await FixAsync(() => RejoinOnNewDiskAsync(etcd));

        // Among netcds: a member takes over a role that was damaged in the directory of an etcd.
        await RunAsync("netcdctl role add app; netcdctl role grant-permission app read /only-in-a-role");
        await etcd.WaitUntilHealthyAsync();
        await etcd.StopAsync();
        etcd.Options = etcd.Options with { Extra = [] };
        etcd.LaunchAs(ServerProgram.Etcd35);
        await etcd.WaitUntilHealthyAsync(Retry.Deadline);
        await etcd.StopAsync();
        await RunAsync("LC_ALL=C sed -i s/only-in-a-role/Only-in-a-role/g n3/member/snap/db");
        await etcd.RestartWithAsync();
        await ConfirmWithDoctorAsync("n1 has other data than n3$", "digest of users and roles");
        await FixAsync(() => RejoinOnNewDiskAsync(etcd));
        await Retry.UntilAsync("the new member is compared", async () =>
            (await Member.GetAsync("/metrics")).Body.Contains($"netcd_hash_mismatch{{To=\"{etcd.Id}\"}} 0", StringComparison.Ordinal));
    }

    [Fact]
    public async Task NetcdOtherHistory()
    {
        await StartAsync();
        await StorePreciousAsync(Members[2]);
        await Task.WhenAll(Members.Select(static member => member.KillAsync()));
        var emptied = Members.Take(2).ToList();
        emptied.ForEach(static member => member.Wipe());
        await Task.WhenAll(emptied.Select(static member => member.RestartWithAsync()));
        Members[2].Launch();
        await ConfirmWithDoctorAsync("other_history.* 1$");
        await FixAsync(() => RejoinOnNewDiskAsync(Members[2]));
    }

    [Fact]
    public async Task NetcdScrubOverdue()
    {
        Create(Three with { FaultyCalls = DiskCalls.Reads });
        await StartAsync(["--scrub-interval=5s"]);
        await StorePreciousAsync(Member);
        Member.DiskFaults!.Delay(TimeSpan.FromMinutes(10), DiskCalls.Reads, "member/snap/db");
        await ConfirmAsync("scrub_interval_seconds 5");
        await FixAsync(Member.DiskFaults.Heal, RunFixesAsync);
    }

    private static async Task StorePreciousAsync(ProcessMember member)
    {
        await Retry.UntilAsync("a put succeeds", () => member.TryPutAsync(Precious, "/app/precious"));
        await Retry.UntilAsync("db has the value", () => Task.FromResult(FindPrecious(member).Length > 0));
    }

    /// <summary>Changes one byte of each copy of the value in db. .NET would not open a file that a member has locked.</summary>
    private async Task DamageAsync(ProcessMember member)
    {
        var offsets = FindPrecious(member);
        Assert.NotEmpty(offsets);
        await RunAsync(string.Concat(offsets.Select(at => $"printf X | dd of={member.Name}/member/snap/db bs=1 seek={at} conv=notrunc\n")));
    }

    private static string[] FindPrecious(ProcessMember member) => ChildProcess.Succeed(
        Installed.Find("bash"), "-c", "grep -aboF \"$0\" \"$1\" | cut -d: -f1", Precious, $"{member.Options.DataDir}/member/snap/db")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private async Task RejoinOnNewDiskAsync(ProcessMember member)
    {
        await (member.ProcessId is null ? Task.CompletedTask : member.StopAsync());
        member.Wipe();
        await member.RestartWithAsync($"--rejoin={Members[1].Options.ClientUrl}");
    }
}
