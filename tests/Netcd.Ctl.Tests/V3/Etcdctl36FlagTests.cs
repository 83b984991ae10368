using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests the flags and commands that etcdctl 3.6 and etcdutl 3.6 added and that work in any cluster.</summary>
[Trait("Takes", "Long")]
public sealed class Etcdctl36FlagTests(V3CtlServer server) : IClassFixture<V3CtlServer>
{
    [Fact]
    public async Task A_range_is_filtered_by_revisions()
    {
        var (a, b, again) = (await PutAsync("f/a"), await PutAsync("f/b"), await PutAsync("f/a"));

        Assert.Equal("f/b\n\n", await KeysAsync($"--min-create-rev {b}"));
        Assert.Equal("f/a\n\n", await KeysAsync($"--max-create-rev {a}"));
        Assert.Equal("f/a\n\n", await KeysAsync($"--min-mod-rev {again}"));
        Assert.Equal("f/b\n\n", await KeysAsync($"--max-mod-rev {b}"));
        Assert.Equal(
            new(4, "", "Error: getMinModRev(=3) > getMaxModRev(=2)\n"),
            await server.RunAsync("netcdctl get f --min-mod-rev 3 --max-mod-rev 2"));

        async Task<string> KeysAsync(string filter) => (await server.RunAsync($"netcdctl get f/ --prefix --keys-only {filter}")).Output;
    }

    [Fact]
    public async Task Requests_and_responses_have_the_limits_of_the_flags()
    {
        var value = new string('x', 200);

        var refused = await server.RunAsync($"netcdctl --max-request-bytes 100 put big {value}");
        await server.RunAsync($"netcdctl --max-request-bytes 300 put big {value}");
        var tooLarge = await server.RunAsync("netcdctl --max-recv-bytes 100 get big");

        Assert.EndsWith("ResourceExhausted desc = trying to send message larger than max (208 vs. 100)\n", refused.Errors);
        Assert.Contains("grpc: received message larger than max (", tooLarge.Errors, StringComparison.Ordinal);
        Assert.Equal($"big\n{value}\n", (await server.RunAsync("netcdctl --max-recv-bytes 300 get big")).Output);
    }

    [Fact]
    public async Task A_mirror_from_a_revision_copies_nothing_older_and_limits_its_transactions()
    {
        var start = await PutAsync("from/old") + 1;
        await server.RunAsync("netcdctl txn", "\nput from/a x\nput from/b x\nput from/c x\n\n\n");

        using var mirror = server.Start($"make-mirror --prefix from/ --dest-prefix to/ --rev {start} --max-txn-ops 2 {server.Url}");

        var mirrored = new RangeRequest { Key = Bytes("to/"), RangeEnd = Bytes("to0") };
        var keys = await Poll.UntilAsync(
            "all keys are mirrored",
            async () => (await server.Client.Keys.RangeAsync(mirrored)).Kvs is { Count: >= 3 } all ? all : null,
            () => mirror.Errors);
        Assert.Equal(["to/a", "to/b", "to/c"], keys.Select(key => key.Key.ToStringUtf8()));
        Assert.Equal([0, 0, 1], keys.Select(key => key.ModRevision - keys[0].ModRevision));
    }

    [Fact]
    public async Task A_file_has_the_hash_of_its_member()
    {
        using var directory = new TemporaryDirectory();
        var (file, revision) = (directory.Child("db"), await PutAsync("h"));
        await PutAsync("h");
        await server.RunAsync($"netcdctl snapshot save {file}");
        var hash = await server.Client.Maintenance.HashKVAsync(new() { Revision = revision });

        Assert.Equal(
            new(0, $"{hash.Hash}, {revision}, -1\n", ""), await Netcdctl.RunAsync("etcdutl", ["hashkv", file, $"--rev={revision}"], ""));
        Assert.Equal(
            new(1, "", "Error: mvcc: required revision is a future revision\n"),
            await Netcdctl.RunAsync("etcdutl", ["hashkv", file, "--rev=99999"], input: ""));
    }

    [Fact]
    public async Task Members_are_listed_with_either_consistency()
    {
        Assert.Matches(", started, n1, ", (await server.RunAsync("netcdctl member list --consistency s")).Output);
        Assert.Equal(4, (await server.RunAsync("netcdctl member list --consistency x")).ExitCode);
    }

    [Theory]
    [InlineData("netcdctl", true)]
    [InlineData("etcdctl", false)]
    public async Task Only_the_help_of_netcdctl_lists_them(string name, bool isListed)
    {
        var help = (await server.RunAsync($"ETCDCTL_API=3 {name} help")).Output;

        Assert.Equal(isListed, help.Contains("downgrade enable", StringComparison.Ordinal));
        Assert.Equal(isListed, help.Contains("--max-recv-bytes", StringComparison.Ordinal));
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private async Task<long> PutAsync(string key) => (await server.Client.Keys.PutAsync(new() { Key = Bytes(key) })).Header.Revision;
}
