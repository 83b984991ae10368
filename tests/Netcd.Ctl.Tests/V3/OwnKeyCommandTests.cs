using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests what the commands on v3 keys have only under netcdctl's own name.</summary>
[Trait("Tier", "Integration")]
public sealed class OwnKeyCommandTests(BothApisFixture members) : IClassFixture<BothApisFixture>
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task Ls_lists_one_level_or_all_or_a_tree(bool isEtcd)
    {
        var member = isEtcd ? members.Etcd : members.Netcd;
        foreach (var key in (string[])["/ls", "/ls/", "/ls/a", "/ls/a-b", "/ls/a/x", "/ls/a/y/z", "/ls/b//c", "/lsx", "top/a"])
        {
            await member.PutAsync(key, "secret");
        }

        Assert.Equal("/ls/ /ls/a /ls/a-b /ls/a/ /ls/b/", await ListAsync(member, "/ls"));
        Assert.Equal("/ls/a/x /ls/a/y/z", await ListAsync(member, "/ls/a/", "-r"));
        Assert.Equal("/ls/a-b", await ListAsync(member, "/ls/a-b", "--tree"));
        Assert.Matches("(^| )/ls /ls/ /lsx .*top/$", await ListAsync(member));
        Assert.Equal(
            """
            /ls/
            ├── a
            ├── a-b
            ├── a/
            │   ├── x
            │   └── y/
            │       └── z
            └── b/
                └── /
                    └── c

            """,
            (await member.RunAsync("ls", "/ls", "--tree")).Output);
        Assert.DoesNotContain("value", (await member.RunAsync("ls", "/ls", "-r", "-w", "json")).Output, StringComparison.Ordinal);
        Assert.Equal("Error: there is no key at or below /l\n", (await member.RunAsync("ls", "/l")).Errors);
    }

    [Fact]
    public async Task Ls_loses_no_name_between_its_pages()
    {
        string[] names = [.. Enumerable.Range(0, 700).Select(static number => $"/pages/{number:000}")];
        string[] keys = [.. names, .. Enumerable.Range(0, 600).Select(static number => $"/pages/100/{number}")];
        foreach (var chunk in keys.Chunk(100))
        {
            var puts = chunk.Select(static key => new RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8(key) } });
            await members.Etcd.V3.Keys.TxnAsync(new TxnRequest { Success = { puts } });
        }

        Assert.Equal(string.Join(' ', names.Append("/pages/100/").Order(StringComparer.Ordinal)), await ListAsync(members.Etcd, "/pages"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Put_with_a_TTL_grants_a_lease_and_a_refused_one_leaves_none(bool isEtcd)
    {
        var member = isEtcd ? members.Etcd : members.Netcd;

        Assert.Equal("OK\n", (await member.RunAsync("put", "/expiring", "v", "--ttl", "10m")).Output);
        Assert.Equal(1, (await member.RunAsync("put", "/missing", "--ignore-value", "--ttl", "600")).ExitCode);

        var lease = Assert.Single((await member.V3.Leases.ListAsync()).Leases).ID;
        Assert.Equal(lease, Assert.Single(await member.RangeAsync("/expiring")).Lease);
        Assert.Equal(600, (await member.V3.Leases.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease })).GrantedTTL);
    }

    [Fact]
    public async Task A_request_of_a_transaction_drops_no_word_either()
    {
        var result = await Netcdctl.RunAsync(
            "netcdctl", ["--endpoints", members.Netcd.Url, .. Netcdctl.TimeoutFlags, "txn"], "\nput /motd hello world\n\n\n");

        Assert.Equal(3, result.ExitCode);
        Assert.Empty(await members.Netcd.RangeAsync("/motd"));
    }

    [Fact]
    public async Task One_key_is_exported_listed_and_compared_by_the_flags_of_the_other_commands()
    {
        using var directory = new TemporaryDirectory();
        var member = members.Netcd;
        var (before, after, file) = (directory.Child("a.db"), directory.Child("b.db"), directory.Child("one.json"));
        await member.PutAsync("/one", "old");
        await member.RunAsync("snapshot", "save", before);
        await member.PutAsync("/one/below", "other");
        await member.RunAsync("export", "/one", file, "--exact");
        await member.PutAsync("/one", "new");
        await member.RunAsync("snapshot", "save", after);

        Assert.Matches("(?s)-old.*\\+new.*\\+other", (await member.RunAsync("diff", before, after)).Output);
        Assert.Matches(@"^(.* /one\b[^/]*\n){2}$", (await member.RunAsync("archive", "changes", "/one", "--exact")).Output);
        Assert.Contains("\n  api: ", (await member.RunAsync("export", "/one", "-o", "yaml")).Output, StringComparison.Ordinal);
        await member.RunAsync("import", file, "");
        Assert.Equal("=old /below=other", await member.ListAsync("/one"));
    }

    [Fact]
    public async Task A_dry_run_of_copy_shows_the_deletions_and_makes_none()
    {
        await members.Netcd.PutAsync("/dry/new", "1");
        await members.Etcd.PutAsync("/dry/old", "1");

        var result = await members.Netcd.RunAsync("copy", "/dry", "--to", members.Etcd.Url, "--delete", "--dry-run");

        Assert.Matches("^- /dry/old.*\n\\+ /dry/new.*\n$", result.Output);
        Assert.Equal("old=1", await members.Etcd.ListAsync("/dry/"));
    }

    [Theory, InlineData("json"), InlineData("table")]
    public async Task The_variable_for_the_format_reaches_our_own_commands(string format)
    {
        await members.Etcd.PutAsync("/format/a", "1");

        var result = await Netcdctl.RunAsync(
            "netcdctl", ["--endpoints", members.Etcd.Url, .. Netcdctl.TimeoutFlags, "du", "/format"], input: "",
            new Dictionary<string, string> { ["ETCDCTL_WRITE_OUT"] = format });

        Assert.Equal((0, format == "json"), (result.ExitCode, result.Output.StartsWith('{')));
    }

    private static async Task<string> ListAsync(TestMember member, params string[] arguments) =>
        (await member.RunAsync(["ls", .. arguments])).Output.TrimEnd().Replace('\n', ' ');
}
