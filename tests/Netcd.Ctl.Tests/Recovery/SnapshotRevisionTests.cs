using System.Text.Json.Nodes;
using Netcd.TestKit.Fixtures;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>When <c>snapshot restore</c> raises the revision, so that no client meets one that it has seen before.</summary>
public sealed class SnapshotRevisionTests : IDisposable
{
    private readonly EtcdFixture _fixture = EtcdFixture.Unpack("etcd-3.5.30-v3-snapshot");

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("netcdctl", "", 1_000_000_000)]
    [InlineData("netcdctl", "--bump-revision=0", 0)]
    [InlineData("netcdctl", "--mark-compacted=false", 0)]
    [InlineData("netcdctl", "--bump-revision=5 --mark-compacted", 5)]
    [InlineData("netcdctl", "--initial-cluster=default=http://localhost:2380,other=http://localhost:2480", 0)]
    [InlineData("etcdctl", "", 0)]
    [InlineData("etcdutl", "", 0)]
    public async Task Only_netcdctl_raises_it_unasked_and_only_for_a_sole_member(string name, string flags, long raised)
    {
        var (snapshot, data) = (Path.Combine(_fixture.Root, "snapshot.db"), Path.Combine(_fixture.Root, "restored"));

        await RunAsync(name, ["restore", snapshot, "--data-dir", data, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(raised, await ReadRevisionAsync(Path.Combine(data, "member/snap/db")) - await ReadRevisionAsync(snapshot));
    }

    private static async Task<long> ReadRevisionAsync(string file) =>
        (long)JsonNode.Parse(await RunAsync("etcdutl", ["status", file, "--write-out=json"]))!["revision"]!;

    private static async Task<string> RunAsync(string name, string[] arguments)
    {
        var result = await Netcdctl.RunAsync(name, ["snapshot", .. arguments], input: "");
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }
}
