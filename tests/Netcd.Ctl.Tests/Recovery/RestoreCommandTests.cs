using Netcd.TestKit.Clusters;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that <c>restore</c> creates a new multi-member cluster that starts with the old cluster's keys.</summary>
[Trait("Tier", "Integration")]
public sealed class RestoreCommandTests
{
    [Theory]
    [InlineData("netcd", "etcd-2.3.8-single")]
    [InlineData("etcd", "etcd-2.3.8-single")]
    [InlineData("netcd", null)]
    public async Task Three_members_start_with_the_keys(string program, string? fixtureName)
    {
        using var directory = new TemporaryDirectory();
        using var fixture = EtcdFixture.Unpack(fixtureName ?? "etcd-2.3.8-single");
        var source = fixture.DataDirectories[0];
        if (fixtureName is null)
        {
            // A log without any snapshot.
            source = directory.Child("young");
            using var young = await ServerProcess.StartAsync(ServerProgram.Etcd, new ServerOptions { DataDir = source });
            await young.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/colour", "value=red"));
            await young.StopAsync();
        }

        var server = program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(RestoreCommandTests).Assembly);
        using var cluster = ProcessCluster.Create(ProcessClusterOptions.Of(server, members: 3));
        var members = cluster.Members.Select(static member => member.Options).ToArray();
        string[] call = ["restore", "--data-dir", source, "--initial-cluster", members[0].InitialCluster!, "--output-dir", cluster.Folder];

        var restored = await Netcdctl.RunAsync(call, "");
        var again = await Netcdctl.RunAsync(call, "");

        Assert.True(restored.ExitCode == 0, restored.ToString());
        Assert.Equal(1, again.ExitCode);
        Assert.Contains("must not be mixed", again.Errors, StringComparison.Ordinal);
        await cluster.LaunchAsync();
        var lastKey = fixtureName is null ? "/colour" : "/tail/after-last-snapshot-6";
        foreach (var url in members.Select(member => member.ClientUrl))
        {
            Assert.Equal(0, (await Netcdctl.RunAsync(["--endpoints", url, "--no-sync", "get", "--quorum", lastKey], "")).ExitCode);
            Assert.Equal(0, (await Netcdctl.RunAsync(["--endpoints", url, "--no-sync", "set", "/through/any", url], "")).ExitCode);
        }

        var list = await Netcdctl.RunAsync(["--endpoints", members[0].ClientUrl, "member", "list"], "");
        Assert.Equal(3, list.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Theory]
    [InlineData("n1", "is not name=URL")]
    [InlineData("n1=10.0.0.1:2380", "is not the peer URL")]
    [InlineData("n1=http://10.0.0.1", "is not the peer URL")]
    [InlineData("n1=unix://", "is not the peer URL")]
    [InlineData("n1=unix:///run/a.sock,n2=unix:///run/a.sock", "is there twice")]
    [InlineData("../n1=http://10.0.0.1:2380", "can't be that of a directory")]
    [InlineData("n1=http://10.0.0.1:2380,n2=http://10.0.0.1:2380", "is there twice")]
    public async Task An_invalid_initial_cluster_is_rejected(string cluster, string reason)
    {
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-single");

        var refused = await Netcdctl.RunAsync(
            ["restore", "--data-dir", fixture.DataDirectories[0], "--initial-cluster", cluster, "--output-dir",
                Path.Combine(fixture.Root, "new")], "");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains(reason, refused.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(fixture.Root, "new")));
    }
}
