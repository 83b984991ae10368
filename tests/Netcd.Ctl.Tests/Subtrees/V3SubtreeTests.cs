using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Subtrees;

/// <summary>Tests <c>export</c>, <c>import</c>, <c>copy</c> and <c>edit</c> with v3 keys.</summary>
[Trait("Tier", "Integration")]
public sealed class V3SubtreeTests(BothApisFixture members) : IClassFixture<BothApisFixture>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private TestMember Source => members.Netcd;

    private TestMember Target => members.Etcd;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("json")]
    [InlineData("yaml")]
    public async Task Export_and_import_keep_every_byte_and_the_leases(string format)
    {
        var (prefix, file) = ($"{format}/", _directory.Child($"keys.{format}"));
        await Source.PutAsync(prefix, "");
        await Source.PutAsync($"{prefix}/a//../", "😀\0\u001b\n");
        await Source.PutAsync($"{prefix}leased", "1", (await Source.V3.Leases.GrantAsync(new() { TTL = 3600 })).ID);
        var binary = ByteString.CopyFrom([.. ByteString.CopyFromUtf8(prefix), 0xff, 0x1b]);
        await Source.V3.Keys.PutAsync(new PutRequest { Key = binary, Value = ByteString.CopyFrom(0xc3, 0, 0xed, 0xb2, 0x80) });
        await Parallel.ForAsync(0, 150, async (number, _) => await Source.PutAsync($"{prefix}n{number}", "x"));
        await Target.PutAsync($"{prefix}stale", "1");

        var exported = await Source.RunAsync("export", "--api", "3", format, file);
        var dryRun = await Target.RunAsync("import", "--api", "3", "--delete", "--dry-run", file, format);
        Assert.Equal("stale=1", await Target.ListAsync(prefix));
        var imported = await Target.RunAsync("import", "--api", "3", "--delete", file, format);

        Assert.Equal($"154 keys of the v3 prefix {prefix} are in {file}.\n", exported.Errors);
        Assert.Contains($"+ {prefix}\\xff\\x1b = \\xc3\\x00\\xed\\xb2\\x80\n", dryRun.Output, StringComparison.Ordinal);
        Assert.StartsWith("155 changes were made", imported.Errors, StringComparison.Ordinal);
        Assert.Equal(
            (await Source.RangeAsync(prefix)).Select(key => (key.Key, key.Value, key.Lease != 0)),
            (await Target.RangeAsync(prefix)).Select(key => (key.Key, key.Value, key.Lease != 0)));
        Assert.StartsWith("0 changes", (await Target.RunAsync("import", "--api", "3", file, format)).Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"a":"1","d":{"dir":true}}""", "3", "v3 has no directories")]
    [InlineData("""{"a":"1","b":{"base64":"!"}}""", "3", "key b: base64 is not base64")]
    [InlineData("""{"a":"1","b":{"base64":"/w=="}}""", "2", "key b: base64 is for v3 keys; add --api 3")]
    [InlineData("""{"a":"1","b":{"value":"1","ttl":9000000001}}""", "3", "key b: a v3 ttl is at most 9000000000 seconds")]
    public async Task An_invalid_file_changes_nothing(string content, string api, string error)
    {
        await File.WriteAllTextAsync(_directory.Child("bad.json"), content);

        var result = await Source.RunAsync("import", "--api", api, _directory.Child("bad.json"), "bad");

        Assert.Equal((1, ""), (result.ExitCode, await Source.ListAsync("bad/")));
        Assert.Contains(error, result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_that_is_too_large_changes_nothing()
    {
        var file = _directory.Child("large.json");
        await File.WriteAllTextAsync(file, $$"""{"a":"1","z":"{{new string('x', 1_700_000)}}"}""");
        foreach (var member in (TestMember[])[Source, Target])
        {
            await member.PutAsync("large/old", "1");

            var result = await member.RunAsync("import", "--api", "3", "--delete", file, "large");

            Assert.Equal((4, "old=1"), (result.ExitCode, await member.ListAsync("large/")));
            Assert.StartsWith("Nothing was changed: the write of large/z would fail.", result.Errors, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Copy_changes_nothing_if_a_write_is_too_large_for_the_target()
    {
        var prefix = new string('p', 100_000); // With it, the put exceeds the request limit.
        await Source.PutAsync("big/z", new string('x', 1_500_000));
        await Target.PutAsync($"{prefix}/old", "1");

        var result = await Source.RunAsync("copy", "--api", "3", "big", "--to", Target.Url, "--to-key", prefix, "--once");

        Assert.Equal((4, "old=1"), (result.ExitCode, await Target.ListAsync($"{prefix}/")));
        Assert.Contains("Nothing was changed", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_outside_the_prefix_are_named()
    {
        using var source = await TestMember.StartNetcdAsync(_directory.Child("source"));
        foreach (var key in (string[])["!first", "/app", "/app/a", "last"])
        {
            await source.PutAsync(key, "1");
        }

        var copied = await source.RunAsync("copy", "--api", "3", "/", "--to", Target.Url, "--to-key", "slash", "--once");
        var exported = await source.RunAsync("export", "--api", "3", "/app");
        var all = await source.RunAsync("copy", "--api", "3", "", "--to", Target.Url, "--to-key", "all", "--once");

        Assert.Contains("Skipping 2 keys outside the v3 prefix /: !first, last.", copied.Errors, StringComparison.Ordinal);
        Assert.EndsWith("same 2 v3 keys in the v3 prefix /. Not copied: 2 keys outside it.\n", copied.Errors, StringComparison.Ordinal);
        Assert.Contains("Skipping 1 key outside the v3 prefix /app/: /app.", exported.Errors, StringComparison.Ordinal);
        Assert.EndsWith("Both sides have the same 4 v3 keys.\n", all.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copy_restores_the_keys_of_a_lost_lease()
    {
        await using var session = await Source.V3.OpenSessionAsync(TimeSpan.FromSeconds(10));
        await Source.PutAsync("held/a", "1", session.Id);
        using var copy = NetcdctlProcess.Start(
            "--endpoints", Source.Url, "copy", "--api", "3", "held", "--to", Source.Url, "--to-key", "mirror");
        await Source.WaitForAsync("mirror/", "a=1*");

        await Source.V3.Leases.RevokeAsync(new() { ID = (await Source.RangeAsync("mirror/"))[0].Lease });

        await Source.WaitForAsync("mirror/", "a=1*");
    }

    [Fact]
    public async Task Every_command_obeys_the_flag_and_then_the_variable()
    {
        var file = _directory.Child("keys.json");
        await Source.V2.Keys.SetAsync("/both/a", "v2");
        await Source.PutAsync("/both/a", "v3");
        string[][] commands =
        [
            ["export", "/both", file], ["import", file, "/imported"],
            ["copy", "/imported", "--to", Source.Url, "--to-key", "/copy", "--once"], ["edit", "/copy/a"],
        ];
        foreach (var api in new string[][] { [], ["--api=2"] })
        {
            foreach (var command in commands)
            {
                var result = await Netcdctl.RunAsync(
                    "netcdctl", ["--endpoints", Source.Url, .. Netcdctl.TimeoutFlags, .. command, .. api], input: "",
                    new Dictionary<string, string> { ["ETCDCTL_API"] = "3", ["EDITOR"] = "sed -i s/v/V/" });

                Assert.True(result.ExitCode == 0, $"{command[0]}: {result}");
            }
        }

        Assert.Equal(("V2", "a=V3"), (await Source.V2.Keys.FindValueAsync("/copy/a"), await Source.ListAsync("/copy/")));
    }

    [Fact]
    public async Task Copy_deletes_a_key_of_the_destination_only_with_the_flag()
    {
        await Source.PutAsync("own/a", "1");
        await Target.PutAsync("own/order", "paid");
        string[] copy = ["copy", "--api", "3", "own", "--to", Target.Url, "--once"];

        var refused = await Source.RunAsync(copy);

        Assert.Equal((1, "order=paid"), (refused.ExitCode, await Target.ListAsync("own/")));
        Assert.Contains("such as own/order. To delete such keys, add --delete.", refused.Errors, StringComparison.Ordinal);
        Assert.Equal((0, "a=1"), ((await Source.RunAsync([.. copy, "--delete"])).ExitCode, await Target.ListAsync("own/")));
    }

    [Fact]
    public async Task Copy_follows_changes_renews_leases_and_waits_for_the_target()
    {
        using var relay = new TcpRelay(Target.Server.Options.ClientPort);
        await Source.PutAsync("live/a", "1");
        await Target.PutAsync("live/stale", "1");
        using var copy = NetcdctlProcess.Start("--endpoints", Source.Url, "copy", "--api", "3", "live", "--to", relay.Url, "--delete");
        await Target.WaitForAsync("live/", "a=1");
        await Poll.UntilLoggedAsync("which has 1 key now", () => copy.Errors); // A cut before that response ends the command.

        await relay.CutAsync();
        await Source.DeleteAsync("live/a");
        await Source.PutAsync("live/b", "2");
        relay.Restore();
        await Target.WaitForAsync("live/", "b=2");
        await using var session = await Source.V3.OpenSessionAsync(TimeSpan.FromSeconds(6));
        await Source.PutAsync("live/c", "3", session.Id);
        await Poll.UntilAsync(
            "the copy has renewed a lease",
            async () => (await Target.V2.Statistics.GetMetricsAsync()).Contains("lease_renewed_total 0", StringComparison.Ordinal)
                ? null
                : "",
            () => copy.Errors);
        copy.Signal(PosixSignal.SIGINT);

        Assert.True(await copy.WaitForExitAsync() == 0, copy.Errors);
        Assert.EndsWith("Both sides have the same 2 v3 keys.\n", copy.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("misspelled", "guard", "There is no key in the v3 prefix misspelled/")]
    [InlineData("guard", "guard/inner", "--to leads to the same cluster")]
    public async Task Copy_refuses_an_empty_source_and_a_loop(string from, string to, string error)
    {
        await Source.PutAsync("guard/a", "1");

        var result = await Source.RunAsync("copy", "--api", "3", from, "--to", Source.Url, "--to-key", to, "--once");

        Assert.StartsWith(error, result.Errors, StringComparison.Ordinal);
        Assert.Equal("a=1", await Source.ListAsync("guard/"));
    }

    [Theory]
    [InlineData(false, 0, "k=mine*")]
    [InlineData(true, 4, "k=theirs")]
    public async Task Edit_keeps_the_lease_and_never_overwrites_another_change(bool isChangedMeanwhile, int exitCode, string expected)
    {
        var key = $"edit-{isChangedMeanwhile}/k";
        await Source.PutAsync(key, "old", (await Source.V3.Leases.GrantAsync(new() { TTL = 3600 })).ID);
        var etcdctl = $"ETCDCTL_API=3 /usr/bin/etcdctl --endpoints {Source.Url} --dial-timeout=60s --command-timeout=60s";
        var meanwhile = isChangedMeanwhile ? $"{etcdctl} put {key} theirs >/dev/null; " : "";

        var result = await Netcdctl.RunAsync(
            "netcdctl", ["--endpoints", Source.Url, .. Netcdctl.TimeoutFlags, "edit", "--api", "3", key], input: "",
            new Dictionary<string, string> { ["EDITOR"] = $"{meanwhile}sed -i s/old/mine/" });

        Assert.Equal((exitCode, "- old\n+ mine\n", expected), (result.ExitCode, result.Output, await Source.ListAsync(key[..^1])));
        if (isChangedMeanwhile)
        {
            Directory.Delete(result.Errors.Split("What you wrote is in ")[1].Split("/value")[0], recursive: true);
        }
    }
}
