using System.IO.Compression;
using System.Security.Cryptography;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.RawHttp;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Keys of the v3 API come along with whatever is restored, and netcd and etcd start with them.</summary>
[Trait("Takes", "Long")]
public sealed class V3KeysTests(V3Member member) : IClassFixture<V3Member>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("netcdctl backup", "etcd")]
    [InlineData("netcdctl restore", "etcd")]
    [InlineData("netcdctl restore --snapshot", "etcd")]
    [InlineData("etcdctl snapshot restore", "netcd")]
    public async Task A_netcd_starts_with_what_was_restored_and_another_server_goes_on(string way, string next)
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        await RestoreAsync(way, options);
        string keys;
        using (var first = await V3Member.StartAsync(way == "netcdctl backup" ? options with { Extra = ["--force-new-cluster"] } : options))
        {
            Assert.Equal(member.Keys, await V3Member.ReadAsync(options));
            Assert.Equal(!way.Contains("snapshot", StringComparison.Ordinal), (await first.GetAsync("/v2/keys/shape")).Status == 200);
            await EtcdctlV3.RunAsync(options, "put", "later", "1");
            keys = await V3Member.ReadAsync(options);
            await first.KillAsync();
        }

        using var second = await (next == "etcd" ? ServerProcess.StartAsync(ServerProgram.Etcd, options) : V3Member.StartAsync(options));
        Assert.Equal(keys, await V3Member.ReadAsync(options));
    }

    [Fact]
    public async Task They_are_left_out_on_request()
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        var restored = await RunAsync(
            "restore", "--without-v3", "--data-dir", member.Data, "--initial-cluster", $"n1={options.PeerUrl}", "--output-dir", _directory.Path);

        Assert.True(restored.ExitCode == 0, restored.ToString());
        using var server = await V3Member.StartAsync(options);
        var all = RawRequest.WithForm("POST", "/v3/kv/range", """{"key":"AA==","range_end":"AA=="}""");
        Assert.Matches(@"^\{""header"":\{[^}]*""revision"":""1""[^}]*\}\}$", (await server.SendAsync(all)).Body.Trim());
        Assert.Contains("round", (await server.GetAsync("/v2/keys/shape")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task They_do_not_get_lost_on_the_way_to_etcd_2_3()
    {
        var refused = await RunAsync("restore", "--dialect", "2.3", "--data-dir", member.Data, "--output-dir", _directory.Path);

        Assert.Equal((1, "Error:  etcd 2.3 has no v3 keys: add --without-v3 to do without them, or leave out --dialect 2.3. Nothing was changed.\n"),
            (refused.ExitCode, refused.Errors));
    }

    [Fact]
    public async Task Damage_to_them_is_named()
    {
        var copy = _directory.Child("copy");
        await ChildProcess.RunAsync("/bin/cp", ["-r", member.Data, copy], new Dictionary<string, string>());
        var file = Path.Combine(copy, "member/snap/db");
        Assert.Contains($"{file}: whole, v3 keys up to entry ", (await RunAsync("verify", "--data-dir", copy)).Output, StringComparison.Ordinal);
        Change(file, offset: 13_000);

        var verified = await RunAsync("verify", "--data-dir", copy);
        var backup = await RunAsync("backup", "--data-dir", copy, "--backup-dir", _directory.Child("backup"));

        Assert.Equal((5, 1), (verified.ExitCode, backup.ExitCode));
        Assert.Contains($"{file}: it is damaged between byte 0 and byte ", verified.Output, StringComparison.Ordinal);
        Assert.Contains($"{file} is damaged between byte 0 and byte ", backup.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory.Child("backup")));
    }

    [Fact]
    public async Task A_snapshot_that_is_damaged_or_of_an_etcd_is_refused()
    {
        var damaged = _directory.Child("damaged.db");
        File.Copy(member.Snapshot, damaged);
        Change(damaged, offset: 13_000);
        var foreign = _directory.Child("etcd.db");
        await using (var packed = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Fixtures", "etcd-3.4.23-v3-keys.db.gz")))
        await using (var unpacked = new GZipStream(packed, CompressionMode.Decompress))
        {
            using var content = new MemoryStream();
            await unpacked.CopyToAsync(content);
            await File.WriteAllBytesAsync(foreign, [.. content.ToArray(), .. SHA256.HashData(content.ToArray())]);
        }

        foreach (var (file, reason) in ((string, string)[])
            [(damaged, "is damaged: its checksum does not match"), (foreign, "was saved from an etcd"), (member.Data + "/member/snap/db", "there is no checksum")])
        {
            var refused = await RunAsync("restore", "--snapshot", file, "--output-dir", _directory.Child("new"));

            Assert.Equal(1, refused.ExitCode);
            Assert.Contains($"{file} ", refused.Errors, StringComparison.Ordinal);
            Assert.Contains(reason, refused.Errors, StringComparison.Ordinal);
            Assert.False(Directory.Exists(_directory.Child("new")));
        }

        // Nor does netcd start with what etcdctl makes of it.
        var options = new ServerOptions { DataDir = _directory.Child("etcd") };
        await EtcdctlV3.RunAsync(options, "snapshot", "restore", foreign, "--data-dir", options.DataDir);
        using var server = ServerProcess.Launch(ServerProgram.Netcd(typeof(V3KeysTests).Assembly), options);
        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("holds v3 keys of etcd", server.Log, StringComparison.Ordinal);
    }

    private async Task RestoreAsync(string way, ServerOptions options)
    {
        string[] cluster = ["--initial-cluster", $"n1={options.PeerUrl}"];
        switch (way)
        {
            case "netcdctl backup":
                Directory.Move(member.Backup, options.DataDir);
                break;
            case "etcdctl snapshot restore":
                await EtcdctlV3.RunAsync(
                    options, ["snapshot", "restore", member.Snapshot, "--name", "n1", "--data-dir", options.DataDir,
                        "--initial-advertise-peer-urls", options.PeerUrl, .. cluster]);
                break;
            default:
                string[] source = way.EndsWith("snapshot", StringComparison.Ordinal) ? ["--snapshot", member.Snapshot] : ["--data-dir", member.Data];
                var restored = await RunAsync(["restore", .. source, .. cluster, "--output-dir", _directory.Path]);
                Assert.True(restored.ExitCode == 0, restored.ToString());
                break;
        }
    }

    private static void Change(string file, int offset)
    {
        using var stream = File.Open(file, FileMode.Open);
        stream.Position = offset;
        var value = stream.ReadByte();
        stream.Position = offset;
        stream.WriteByte((byte)(value ^ 1));
    }

    private static Task<Outcome> RunAsync(params string[] arguments) => Netcdctl.RunAsync(arguments, "");
}
