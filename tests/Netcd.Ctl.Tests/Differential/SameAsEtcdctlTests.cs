using System.Text;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>Tests that netcdctl has the same output and exit code as etcdctl for each call, against both etcd and netcd.</summary>
[Trait("Tier", "Integration")]
public sealed class SameAsEtcdctlTests
{
    public static TheoryData<string> Files => [.. CallFile.Names];

    [Theory, MemberData(nameof(Files))]
    public Task Calls_give_the_same_output_errors_and_exit_code(string file) =>
        CompareAsync(file, ServerProgram.Netcd(typeof(SameAsEtcdctlTests).Assembly));

    [Theory, MemberData(nameof(Files))]
    [Trait("Tier", "Release")]
    public Task They_do_against_etcd_too(string file) => CompareAsync(file, ServerProgram.Etcd);

    [Fact]
    public void There_are_at_least_400_calls() =>
        Assert.InRange(CallFile.Names.Sum(name => CallFile.Load(name).Calls.Count), 400, int.MaxValue);

    private static async Task CompareAsync(string file, ServerProgram program)
    {
        using var certificates = new CertificateFolder();
        var (stage, calls) = CallFile.Load(file);
        var plan = ServerSetup.FromName(stage, certificates);

        var expected = await RunCallsAsync(program, plan, calls, EtcdctlV2.RunAsync);
        var actual = await RunCallsAsync(program, plan, calls, Netcdctl.RunAsync);

        var report = new StringBuilder();
        for (var number = 0; number < calls.Count; number++)
        {
            var isSame = expected[number].Normalize() == actual[number].Normalize();
            if (isSame != calls[number].Difference is null)
            {
                report.Append($"{calls[number].Line}\n  etcdctl: {expected[number]}  netcdctl: {actual[number]}\n");
            }
        }

        Assert.True(report.Length == 0, report.ToString());
    }

    private static async Task<List<CtlResult>> RunCallsAsync(
        ServerProgram program, ServerSetup plan, IReadOnlyList<CallFile.Call> calls, Func<IEnumerable<string>, string, Task<CtlResult>> run)
    {
        using var servers = await RunningServers.LaunchAsync(program, plan);
        var results = new List<CtlResult>();
        foreach (var call in calls)
        {
            results.Add(await run(servers.ArgumentsOf(call), call.Input));
            await servers.WaitForReplicationAsync();
        }

        return results;
    }
}
