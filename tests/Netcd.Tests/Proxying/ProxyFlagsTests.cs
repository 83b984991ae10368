using Netcd.Configuration;

namespace Netcd.Tests.Proxying;

/// <summary>Tests when a server runs as a proxy, and how a proxy treats member flags.</summary>
public sealed class ProxyFlagsTests
{
    [Theory]
    [InlineData("--proxy on", true, false)]
    [InlineData("--proxy readonly", true, true)]
    [InlineData("--proxy off", false, false)]
    public void The_flag_decides_for_a_new_directory(string arguments, bool isProxy, bool isReadOnly)
    {
        var settings = Assert.IsType<CommandLine.RunServer>(Read(arguments, memberExists: false)).Settings;

        Assert.Equal((isProxy, isReadOnly), (settings.RunsAsProxy, settings.Proxy.IsReadOnly));
    }

    [Fact]
    public void A_member_directory_overrides_the_proxy_flag_and_this_is_logged()
    {
        var run = Assert.IsType<CommandLine.RunServer>(Read("--proxy on --data-dir d", memberExists: true));

        Assert.False(run.Settings.RunsAsProxy);
        Assert.Contains(run.Notes, note => note.Text ==
            "--proxy has no effect: d holds a member, which keeps running (give a proxy a --data-dir of its own)");
    }

    [Fact]
    public void A_proxy_needs_neither_its_name_in_the_cluster_nor_URLs_to_advertise() => Assert.IsType<CommandLine.RunServer>(
        Read("--proxy on --listen-client-urls http://127.0.0.1:1 --initial-cluster a=http://a:2380,b=http://b:2380", memberExists: false));

    [Theory]
    [InlineData("--discovery-srv example.com --discovery-srv-name blue")]
    [InlineData("--discovery http://10.0.0.1:2379/v2/keys/token --discovery-proxy 10.0.0.2:3128")]
    public void A_proxy_accepts_the_discovery_flags(string arguments) =>
        Assert.Empty(Assert.IsType<CommandLine.RunServer>(Read("--proxy on " + arguments, memberExists: false)).Notes);

    [Fact]
    public void Ignored_member_flags_are_listed_in_one_line()
    {
        var run = Assert.IsType<CommandLine.RunServer>(
            Read("--proxy on --name p --snapshot-count 5 --audit-log a.log --initial-cluster-state new", memberExists: false));

        Assert.Equal(
            ["--snapshot-count, --initial-cluster-state, --audit-log: no effect on a proxy - ignoring."],
            run.Notes.Select(note => note.Text));
    }

    [Theory]
    [InlineData(
        "--initial-cluster http://a:2380",
        "error setting up initial cluster: http://a:2380 has no name (correct --initial-cluster: name=http://host:port, one pair "
            + "for each peer URL of the cluster behind the proxy)")]
    [InlineData(
        "--initial-cluster=", "--initial-cluster names no member (give name=http://host:port with the peer URL of at least one)")]
    [InlineData("--proxy-refresh-interval 0", "--proxy-refresh-interval must be >0 (set to 0ms)")]
    public void A_proxy_that_could_never_find_a_cluster_does_not_start(string arguments, string problem) =>
        Assert.Equal([problem], Assert.IsType<CommandLine.Invalid>(Read("--proxy on " + arguments, memberExists: false)).Problems);

    private static CommandLine Read(string arguments, bool memberExists) =>
        CommandLine.Read(arguments.Split(' '), new Dictionary<string, string>(), _ => memberExists);
}
