namespace Netcd.Architecture.Tests;

public sealed class SystemdUnitTests
{
    /// <summary><c>Conflicts=</c> alone stops the other service and starts this one at the same moment.</summary>
    [Fact]
    public void The_unit_starts_after_the_service_that_it_conflicts_with_has_stopped()
    {
        var settings = Read("netcd.service");

        Assert.Contains("etcd.service", settings["Conflicts"]);
        Assert.Empty(settings["Conflicts"].Except(settings["After"]));
    }

    /// <summary>The learner may share its machine with an etcd member, and may need minutes until it is ready.</summary>
    [Fact]
    public void The_unit_of_a_trial_leaves_etcd_alone()
    {
        var unit = File.ReadLines(Path.Combine(Repository.Root, "docs", "trial.md"))
            .SkipWhile(line => line != "[Unit]").TakeWhile(line => line != "EOF").Where(line => !line.StartsWith('#')).ToList();

        Assert.Contains("Type=exec", unit);
        Assert.Contains(unit, line => line.StartsWith("ExecStart=", StringComparison.Ordinal));
        Assert.All(unit, line => Assert.DoesNotMatch(@"\betcd|^Conflicts", line));
    }

    [Fact]
    public void The_unit_of_the_agent_only_waits_for_that_of_etcd_and_has_a_watchdog()
    {
        var settings = Read("netcd-backup-agent.service");

        Assert.Equal(["After"], settings.Where(setting => setting.Contains("etcd.service")).Select(setting => setting.Key));
        Assert.Equal(("30", "SIGKILL"), (settings["WatchdogSec"].Single(), settings["WatchdogSignal"].Single()));
    }

    /// <summary>k3s, RKE2 and Talos fix further ports of etcd from 2379 to 2400.</summary>
    [Theory]
    [InlineData("netcd-backup-agent.service", "--listen-metrics-urls http://127.0.0.1:2482 ")]
    [InlineData("netcd-backup-agent.yaml", "--listen-metrics-urls=http://127.0.0.1:2482\n")]
    [InlineData("agent-chart/values.yaml", " port: 2482\n")]
    public void The_agent_takes_no_port_of_etcd(string file, string setting) =>
        Assert.Contains(setting, File.ReadAllText(Path.Combine(Repository.Root, "packaging", file)), StringComparison.Ordinal);

    /// <summary>kubeadm's etcd listens at 127.0.0.1 or at ::1, by the node's address.</summary>
    [Theory]
    [InlineData("netcd-backup-agent.yaml")]
    [InlineData("agent-chart/templates/daemonset.yaml")]
    public void The_agent_asks_both_loopback_addresses(string file)
    {
        var pod = File.ReadAllText(Path.Combine(Repository.Root, "packaging", file));

        Assert.Contains("--endpoints=https://localhost:2379\n", pod, StringComparison.Ordinal);
        Assert.Contains("""hostAliases: [{ip: "::1", hostnames: [localhost]}]""", pod, StringComparison.Ordinal);
    }

    private static ILookup<string, string> Read(string unit) => File.ReadLines(Path.Combine(Repository.Root, "packaging", unit))
        .Select(line => line.Split('=', count: 2)).Where(pair => pair.Length == 2)
        .SelectMany(pair => pair[1].Split(' '), (pair, value) => (Key: pair[0], Value: value))
        .ToLookup(setting => setting.Key, setting => setting.Value);
}
