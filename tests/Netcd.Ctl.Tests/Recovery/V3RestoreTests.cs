using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.RawHttp;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that every way of restoring keeps the v3 keys, and that netcd and etcd start with them.</summary>
[Trait("Tier", "Integration")]
public sealed class V3RestoreTests(V3BackupFixture member) : IClassFixture<V3BackupFixture>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("netcdctl backup", "etcd")]
    [InlineData("netcdctl restore", "etcd")]
    [InlineData("netcdctl restore --snapshot", "etcd")]
    [InlineData("etcdctl snapshot restore", "netcd")]
    public async Task Netcd_starts_from_restored_data_and_another_server_takes_over(string method, string next)
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        await RestoreAsync(method, options);
        string keys;
        using (var first = await V3BackupFixture.StartAsync(
            method == "netcdctl backup" ? options with { Extra = ["--force-new-cluster"] } : options))
        {
            Assert.Equal(member.Keys, await V3BackupFixture.ReadAsync(options));
            Assert.Equal(!method.Contains("snapshot", StringComparison.Ordinal), (await first.GetAsync("/v2/keys/shape")).Status == 200);
            await EtcdctlV3.RunAsync(options, "put", "later", "1");
            keys = await V3BackupFixture.ReadAsync(options);
            await first.KillAsync();
        }

        using var second =
            await (next == "etcd" ? ServerProcess.StartAsync(ServerProgram.Etcd, options) : V3BackupFixture.StartAsync(options));
        Assert.Equal(keys, await V3BackupFixture.ReadAsync(options));
    }

    [Fact]
    public async Task V3_keys_are_dropped_on_request()
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        var restored = await RunAsync(
            "restore", "--without-v3", "--data-dir", member.Data, "--initial-cluster", $"n1={options.PeerUrl}", "--output-dir",
            _directory.Path);

        Assert.True(restored.ExitCode == 0, restored.ToString());
        using var server = await V3BackupFixture.StartAsync(options);
        var all = RawRequest.WithForm("POST", "/v3/kv/range", """{"key":"AA==","range_end":"AA=="}""");
        Assert.Matches(@"^\{""header"":\{[^}]*""revision"":""1000000001""[^}]*\}\}$", (await server.SendAsync(all)).Body.Trim());
        Assert.Contains("round", (await server.GetAsync("/v2/keys/shape")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_for_etcd_2_3_does_not_silently_drop_v3_keys()
    {
        var refused = await RunAsync("restore", "--dialect", "2.3", "--data-dir", member.Data, "--output-dir", _directory.Path);

        Assert.Equal(
            (1, "Error:  etcd 2.3 has no v3 keys: add --without-v3 to do without them, or leave out --dialect 2.3. Nothing was changed.\n"),
            (refused.ExitCode, refused.Errors));
    }

    [Fact]
    public async Task Corrupt_v3_keys_are_reported()
    {
        var copy = _directory.Child("copy");
        await ChildProcess.RunAsync(Installed.Find("cp"), ["-r", member.Data, copy], new Dictionary<string, string>());
        var file = Path.Combine(copy, "member/snap/db");
        Assert.Matches(
            $@"{Regex.Escape(file)}: whole, v3 keys up to entry \d+\n  It has \d+ v3 key",
            (await RunAsync("verify", "--data-dir", copy)).Output);
        for (var page = 2; page < new FileInfo(file).Length / 4096; page++)
        {
            FlipBit(file, offset: (page * 4096) + 18); // Some pages are free.
        }

        var verified = await RunAsync("verify", "--data-dir", copy);
        var backup = await RunAsync("backup", "--data-dir", copy, "--backup-dir", _directory.Child("backup"));

        Assert.Equal((5, 1), (verified.ExitCode, backup.ExitCode));
        Assert.Contains($"{file}: it is damaged between byte ", verified.Output, StringComparison.Ordinal);
        Assert.Contains($"{file} is damaged between byte ", backup.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory.Child("backup")));
    }

    [Fact]
    public async Task A_corrupt_snapshot_is_rejected()
    {
        var damaged = _directory.Child("damaged.db");
        File.Copy(member.Snapshot, damaged);
        FlipBit(damaged, offset: 13_000);

        foreach (var (file, reason) in ((string, string)[])
            [(damaged, "is damaged: its checksum does not match"),
                (member.Data + "/member/snap/db", "its trailing checksum is missing")])
        {
            var refused = await RunAsync("restore", "--snapshot", file, "--output-dir", _directory.Child("new"));

            Assert.Equal(1, refused.ExitCode);
            Assert.Contains($"{file} ", refused.Errors, StringComparison.Ordinal);
            Assert.Contains(reason, refused.Errors, StringComparison.Ordinal);
            Assert.False(Directory.Exists(_directory.Child("new")));
        }
    }

    [Fact]
    public async Task A_backup_says_what_it_saved()
    {
        var backup = _directory.Child("backup");

        var saved = await Netcdctl.RunAsync("netcdctl", ["backup", "--data-dir", member.Data, "--backup-dir", backup], input: "");

        Assert.Matches($@"^Saved to {backup}: 1 v2 key; \d v3 keys? at revision \d, 1 lease, 0 users and 0 roles", saved.Output);
    }

    private Task RestoreAsync(string method, ServerOptions options) =>
        RestoreMethods.RestoreAsync(method, options, member.Data, member.Backup, member.Snapshot);

    private static void FlipBit(string file, int offset)
    {
        using var stream = File.Open(file, FileMode.Open);
        stream.Position = offset;
        var value = stream.ReadByte();
        stream.Position = offset;
        stream.WriteByte((byte)(value ^ 1));
    }

    private static Task<CtlResult> RunAsync(params string[] arguments) => Netcdctl.RunAsync(arguments, "");
}
