using Netcd.Ctl.Tests.Diagnosis;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Members;

/// <summary><c>endpoint health</c>, which health checks of containers call.</summary>
public sealed class EndpointHealthTests
{
    [Fact]
    public async Task Every_endpoint_has_to_be_well()
    {
        using var well = new MockMember();
        using var full = new MockMember { IsHealthy = false };
        var nowhere = $"http://127.0.0.1:{FreePorts.Take()}";

        var one = await Netcdctl.AskAsync(well.Url, "endpoint", "health");
        var all = await Netcdctl.AskAsync($"{well.Url},{full.Url},{nowhere}", "endpoint", "health");

        Assert.Equal((0, $"{well.Url} is healthy\n"), (one.ExitCode, one.Output));
        Assert.Equal(1, all.ExitCode);
        Assert.Contains($"{full.Url} is unhealthy: it does not take writes\n", all.Output, StringComparison.Ordinal);
        Assert.Contains($"{nowhere} is unhealthy: dial tcp ", all.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_alarm_about_v3_space_fails_only_the_command_of_etcdctl_and_doctor_names_it()
    {
        using var member = new MockMember { HasSpaceAlarm = true };

        var endpoint = await Netcdctl.AskAsync(member.Url, "endpoint", "health");
        var doctor = await Netcdctl.AskAsync(member.Url, "doctor");
        var cluster = await Netcdctl.AskAsync(member.Url, "cluster-health");

        Assert.Equal((0, 0, 5), (endpoint.ExitCode, doctor.ExitCode, cluster.ExitCode));
        Assert.Contains("has the alarm NOSPACE", doctor.Output, StringComparison.Ordinal);
    }

    [Theory] // As manifests of Kubernetes have it, and as etcdctl's own pages do.
    [InlineData("--endpoints=https://[127.0.0.1]:2379 --cacert=/nowhere/ca.crt endpoint health")]
    [InlineData("endpoint health --endpoints=https://127.0.0.1:2379 --cacert /nowhere/ca.crt")]
    public async Task It_takes_the_flags_of_the_v3_commands(string line)
    {
        var call = await Netcdctl.RunAsync("etcdctl", line.Split(' '), input: "");

        Assert.Equal((1, "open /nowhere/ca.crt: no such file or directory\n"), (call.ExitCode, call.Errors));
    }
}
