using Netcd.Ctl.Tests.Diagnosis;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Members;

/// <summary>Tests <c>endpoint health</c>, which container health checks call.</summary>
public sealed class EndpointHealthTests
{
    [Fact]
    public async Task Every_endpoint_must_be_healthy()
    {
        using var healthy = new MockMember();
        using var full = new MockMember { IsHealthy = false };
        var dead = $"http://127.0.0.1:{FreePorts.Take()}";

        var one = await Netcdctl.RunV2AtAsync(healthy.Url, "endpoint", "health");
        var all = await Netcdctl.RunV2AtAsync($"{healthy.Url},{full.Url},{dead}", "endpoint", "health");

        Assert.Equal((0, $"{healthy.Url} is healthy\n"), (one.ExitCode, one.Output));
        Assert.Equal(1, all.ExitCode);
        Assert.Contains($"{full.Url} is unhealthy: it does not take writes\n", all.Output, StringComparison.Ordinal);
        Assert.Contains($"{dead} is unhealthy: dial tcp ", all.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_NOSPACE_alarm_fails_only_cluster_health_and_doctor_reports_it()
    {
        using var member = new MockMember { HasSpaceAlarm = true };

        var endpoint = await Netcdctl.RunV2AtAsync(member.Url, "endpoint", "health");
        var doctor = await Netcdctl.RunAtAsync(member.Url, "doctor");
        var cluster = await Netcdctl.RunAtAsync(member.Url, "cluster-health");

        Assert.Equal((0, 0, 5), (endpoint.ExitCode, doctor.ExitCode, cluster.ExitCode));
        Assert.Contains("has the alarm NOSPACE", doctor.Output, StringComparison.Ordinal);
    }

    [Theory] // As written in Kubernetes manifests and in etcdctl's documentation.
    [InlineData("--endpoints=https://[127.0.0.1]:2379 --cacert=/nowhere/ca.crt endpoint health")]
    [InlineData("endpoint health --endpoints=https://127.0.0.1:2379 --cacert /nowhere/ca.crt")]
    public async Task The_command_accepts_the_v3_flags(string line)
    {
        var call = await Netcdctl.RunAsync("etcdctl", line.Split(' '), input: "");

        Assert.Equal((128, "Error: open /nowhere/ca.crt: no such file or directory\n"), (call.ExitCode, call.Errors));
    }
}
