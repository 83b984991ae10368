using System.Text.Json;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tools.Recovery;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests the offline commands on snapshot files of etcd 3.4, 3.5 and 3.6, against the real etcdutl and etcd.</summary>
[Trait("Tier", "Integration")]
public sealed class EtcdSnapshotTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _errors = new();
    private readonly Terminal _console;
    private EtcdFixture? _fixture;

    public EtcdSnapshotTests() => _console = new Terminal(Stream.Null, TextWriter.Null, _errors);

    private JsonElement Expected => _fixture!.Facts.GetProperty("answers");

    public void Dispose()
    {
        _console.Dispose();
        _errors.Dispose();
        _fixture?.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("3.4.23", "netcd")]
    [InlineData("3.5.30", "netcd")]
    [InlineData("3.6.4", "netcd")]
    [InlineData("3.5.30", "3.4")]
    [InlineData("3.6.4", "3.5")]
    public async Task A_restored_member_has_the_history_leases_and_users(string version, string server)
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };

        var restored = await RunAsync(
            "restore", "--snapshot", Unpack(version), "--initial-cluster", $"n1={options.PeerUrl}", "--output-dir", _directory.Path,
            "--bump-revision=0");

        Assert.True(restored.ExitCode == 0, restored.ToString());
        Assert.Contains(
            "23 v3 keys at revision 82, 8 leases, 4 users and 4 roles, with authentication on", restored.Output, StringComparison.Ordinal);
        using var member = await ServerProcess.StartAsync(ProgramOf(server), options);
        Assert.Equal(Expected.GetProperty("hashkv").GetProperty("newest").GetProperty("hash").ToString(), await HashAsync(options));
        Assert.Equal(Expected.GetProperty("hashkv").GetProperty("61").GetProperty("hash").ToString(), await HashAsync(options, "--rev=61"));
        Assert.StartsWith("found 8 leases", await AsRootAsync(options, "lease", "list"), StringComparison.Ordinal);
        Assert.Equal("by-certificate\nroot\nuser-s\nworker\n", await AsRootAsync(options, "user", "list"));
        var anonymous = await member.SendAsync(TestKit.RawHttp.RawRequest.WithForm("POST", "/v3/kv/range", """{"key":"YQ=="}"""));
        Assert.Equal(400, anonymous.Status);
    }

    [Theory]
    [InlineData("3.4.23")]
    [InlineData("3.5.30")]
    [InlineData("3.6.4")]
    public async Task Status_equals_that_of_etcdutl(string version)
    {
        var file = Unpack(version);

        Assert.Equal(
            await EtcdutlStatusAsync(file) with { Version = version == "3.6.4" ? "3.6.0" : null },
            SnapshotStatus.Read(file, SourceDirectory.Files, countsKeys: false));
    }

    [Fact]
    public async Task Members_restored_by_etcdutl_and_by_netcdctl_form_one_cluster_at_the_bumped_revision()
    {
        var file = Unpack("3.5.30");
        using var processes = ProcessCluster.Create(ProcessClusterOptions.Of(ServerProgram.Etcd35, members: 3) with
        {
            Configure = options => options with { Extra = options.Name == "n2" ? ["--wal-dir", _directory.Child("wal")] : [] },
        });
        var members = processes.Members.Select(static member => member.Options).ToArray();
        var cluster = members[0].InitialCluster!;
        await EtcdutlAsync(
            "snapshot", "restore", file, "--name=n1", $"--data-dir={members[0].DataDir}", $"--initial-cluster={cluster}",
            $"--initial-advertise-peer-urls={members[0].PeerUrl}", "--initial-cluster-token=t", "--bump-revision=1000", "--mark-compacted");
        foreach (var member in members[1..])
        {
            await SnapshotRestore.RunAsync(
                OptionsFor(file, member) with
                {
                    InitialCluster = cluster,
                    InitialClusterToken = "t",
                    BumpRevision = 1000,
                    MarkCompacted = true,
                    WalDir = member.Extra.Count > 0 ? member.Extra[1] : "",
                },
                _console);
        }

        await processes.LaunchAsync();
        Assert.Contains("\"Revision\" : 1083", await AsRootAsync(members[2], "put", "k", "v", "-w=fields"), StringComparison.Ordinal);
        var states = await Task.WhenAll(members.Select(async member =>
            await AsRootAsync(member, "get", "k") + await HashAsync(member, "--rev=1083")));
        Assert.Single(states.Distinct());
        var v2Indexes = await Task.WhenAll(processes.Members.Select(async server =>
            (await server.GetAsync("/v2/keys/none?quorum=true")).Body));
        Assert.Single(v2Indexes.Distinct());
    }

    [Fact]
    public async Task Netcd_refuses_old_revisions_after_a_bump()
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        await SnapshotRestore.RunAsync(OptionsFor(Unpack("3.6.4"), options) with { BumpRevision = 1000, MarkCompacted = true }, _console);

        using var server = await V3BackupFixture.StartAsync(options);

        var fields = await AsRootAsync(options, "get", "", "--prefix", "--keys-only", "-w=fields");
        Assert.Contains("\"Revision\" : 1082\n", fields, StringComparison.Ordinal);
        Assert.Contains("\"Count\" : 23\n", fields, StringComparison.Ordinal);
        var old = await Assert.ThrowsAnyAsync<Exception>(() => AsRootAsync(options, "get", "k", "--rev=82"));
        Assert.Contains("compacted", old.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_flags_and_files_get_the_error_of_etcdutl_and_create_nothing()
    {
        var good = new SnapshotRestoreOptions(Unpack("3.5.30")) { DataDir = _directory.Child("new") };
        var content = await File.ReadAllBytesAsync(good.File);
        await File.WriteAllBytesAsync(_directory.Child("bare"), content[..^32]);
        content[20_000] ^= 1;
        await File.WriteAllBytesAsync(_directory.Child("flipped"), content);
        foreach (var options in (SnapshotRestoreOptions[])
        [
            good with { DataDir = _directory.Path }, good with { WalDir = _directory.Path }, good with { BumpRevision = 3 },
            good with { MarkCompacted = true }, good with { Name = "x" }, good with { PeerUrls = "http://127.0.0.1" },
            good with { InitialCluster = "default=http://localhost:2380,b=http://localhost:2380" },
            good with { InitialCluster = "default=http://localhost:2380,b=ftp://localhost:2381" },
            good with { File = _directory.Child("none") }, good with { File = _directory.Child("bare") },
            good with { File = _directory.Child("flipped") },
        ])
        {
            var error = await Assert.ThrowsAsync<CommandException>(() => SnapshotRestore.RunAsync(options, _console));
            Assert.False(Directory.Exists(good.DataDir));

            var real = await ChildProcess.RunAsync(
                ServerProgram.Etcd35Tool("etcdutl"),
                [
                    "snapshot", "restore", options.File, $"--data-dir={options.DataDir}", $"--wal-dir={options.WalDir}",
                    $"--name={options.Name}", $"--initial-cluster={options.InitialCluster}", $"--bump-revision={options.BumpRevision}",
                    $"--initial-advertise-peer-urls={options.PeerUrls}", $"--mark-compacted={options.MarkCompacted}",
                ],
                new Dictionary<string, string>());
            Assert.Equal((real.Status, real.Errors.TrimEnd().Split('\n')[^1]), (error.ExitCode, error.Message));
            if (Directory.Exists(good.DataDir))
            {
                Directory.Delete(good.DataDir, recursive: true);
            }
        }

        await SnapshotRestore.RunAsync(
            good with { File = _directory.Child("bare"), SkipHashCheck = true, PeerUrls = "http://127.0.0.1:2380" }, _console);
        Assert.Contains("member 8e9e05c52164694d of cluster cdf818194e3a8c32", _errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_that_meets_a_damaged_key_leaves_nothing_in_the_way_of_the_next()
    {
        var good = new SnapshotRestoreOptions(Unpack("3.5.30")) { DataDir = _directory.Child("new"), WalDir = _directory.Child("wal") };
        var damaged = good with { File = _directory.Child("damaged"), SkipHashCheck = true };
        var content = await File.ReadAllBytesAsync(good.File);
        byte[] revisionAndTag = [0, 0, 0, 0, 0, 0, 0, 82, (byte)'_', 0, 0, 0, 0, 0, 0, 0, 0, 0x0A];
        while (content.AsSpan().IndexOf(revisionAndTag) is >= 0 and var start)
        {
            content[start + revisionAndTag.Length - 1] = 0x0F;
        }

        await File.WriteAllBytesAsync(damaged.File, content);

        await Assert.ThrowsAsync<CommandException>(() => SnapshotRestore.RunAsync(damaged, _console));
        Assert.False(Path.Exists(good.DataDir) || Path.Exists(good.WalDir));
        await SnapshotRestore.RunAsync(good, _console);
    }

    [Fact]
    public async Task A_restore_replaces_what_a_killed_one_has_left_but_not_the_files_of_one_that_runs()
    {
        var options = new SnapshotRestoreOptions(Unpack("3.5.30")) { DataDir = _directory.Child("new") };
        var staged = Directory.CreateDirectory($"{options.DataDir}/netcdctl.part/member/wal");

        using (SourceDirectory.Files.TryLockDirectory(options.DataDir))
        {
            var refusal = await Assert.ThrowsAsync<CommandException>(() => SnapshotRestore.RunAsync(options, _console));
            Assert.Contains("another restore", refusal.Message, StringComparison.Ordinal);
            Assert.True(Directory.Exists(staged.FullName));
        }

        await SnapshotRestore.RunAsync(options, _console);
        Assert.Equal(["member"], Directory.GetFileSystemEntries(options.DataDir).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Verify_checks_a_snapshot_file()
    {
        var file = Unpack("3.6.4");
        var whole = await RunAsync("verify", "--snapshot", file);
        var content = await File.ReadAllBytesAsync(file);
        content.AsSpan(2 * 4096, content.Length - (2 * 4096) - 32).Clear();
        await File.WriteAllBytesAsync(file, content);
        var damaged = await RunAsync("verify", "--snapshot", file);
        await File.WriteAllBytesAsync(file, [.. content[..^32], .. System.Security.Cryptography.SHA256.HashData(content.AsSpan(..^32))]);
        var damagedBeforeSaving = await RunAsync("verify", "--snapshot", file);

        Assert.Equal((0, 5, 5), (whole.ExitCode, damaged.ExitCode, damagedBeforeSaving.ExitCode));
        Assert.StartsWith($"{file} is whole: 23 v3 keys at revision 82", whole.Output, StringComparison.Ordinal);
        Assert.StartsWith($"{file}: it is damaged: its checksum does not match.", damaged.Output, StringComparison.Ordinal);
        Assert.StartsWith($"{file}: it is not a whole etcd 3 backend", damagedBeforeSaving.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_etcd_with_an_alarm_survives_backup_defrag_and_restore()
    {
        var options = new ServerOptions { DataDir = _directory.Child("etcd"), Extra = ["--quota-backend-bytes=100000"] };
        var (snapshot, db) = (_directory.Child("snapshot.db"), Path.Combine(options.DataDir, "member/snap/db"));
        var backup = new BackupOptions(options.DataDir, _directory.Child("backup")) { WithV3 = true, WaitsForLock = false };
        Task defrag;
        using (var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd35, options))
        {
            await EtcdctlV3.RunAsync(options, "put", "k", "v");
            await Assert.ThrowsAnyAsync<Exception>(() => EtcdctlV3.RunAsync(options, "put", "large", new string('x', 100_000)));
            await EtcdctlV3.RunAsync(options, "snapshot", "save", snapshot);
            var refused = await Assert.ThrowsAsync<CommandException>(() => BackupCommand.RunAsync(backup, _console));
            Assert.Contains("timed out waiting to acquire lock", refused.Message, StringComparison.Ordinal);
            defrag = OfflineDefrag.RunAsync(options.DataDir, _console);
            Assert.False(defrag.IsCompleted);
            await etcd.StopAsync();
        }

        await defrag;
        Assert.Equal(SnapshotStatus.Read(db, SourceDirectory.Files, countsKeys: false), await EtcdutlStatusAsync(db));
        Assert.True(new FileInfo(db).Length < 100_000);
        Assert.Equal(
            $"Saved to {backup.BackupDir}: 0 v2 keys; 1 v3 key at revision 2, 0 leases, 0 users and 0 roles, with the alarm NOSPACE.",
            (await BackupCommand.RunAsync(backup, _console)).ToString());
        var restored = new ServerOptions { DataDir = _directory.Child("restored") };
        await SnapshotRestore.RunAsync(OptionsFor(snapshot, restored), _console);
        foreach (var (program, copy) in new[]
        {
            (ServerProgram.Etcd35, options), (ProgramOf("netcd"), restored),
            (ServerProgram.Etcd35, new ServerOptions { DataDir = backup.BackupDir, Extra = ["--force-new-cluster"] }),
        })
        {
            using var server = ServerProcess.Launch(program, copy); // The alarm fails its health check.
            Assert.Equal("k\nv\n", await EtcdctlV3.RunAsync(copy, "get", "k"));
            Assert.Contains("NOSPACE", await EtcdctlV3.RunAsync(copy, "alarm", "list"), StringComparison.Ordinal);
        }
    }

    private static ServerProgram ProgramOf(string server) => server switch
    {
        "3.4" => ServerProgram.Etcd,
        "3.5" => ServerProgram.Etcd35,
        _ => ServerProgram.Netcd(typeof(EtcdSnapshotTests).Assembly),
    };

    private static SnapshotRestoreOptions OptionsFor(string file, ServerOptions member) => new(file)
    {
        Name = member.Name,
        DataDir = member.DataDir,
        PeerUrls = member.PeerUrl,
        InitialCluster = $"{member.Name}={member.PeerUrl}",
    };

    private static Task<CtlResult> RunAsync(params string[] arguments) => Netcdctl.RunAsync("netcdctl", arguments, input: "");

    private static async Task<string> EtcdutlAsync(params string[] arguments)
    {
        var run = await ChildProcess.RunAsync(ServerProgram.Etcd35Tool("etcdutl"), arguments, new Dictionary<string, string>());
        Assert.True(run.Status == 0, run.Errors);
        return run.Output;
    }

    private static async Task<SnapshotStatus> EtcdutlStatusAsync(string file)
    {
        using var status = JsonDocument.Parse(await EtcdutlAsync("snapshot", "status", file, "-w=json"));
        long Number(string name) => status.RootElement.GetProperty(name).GetInt64();
        return new SnapshotStatus((uint)Number("hash"), Number("revision"), Number("totalKey"), Number("totalSize"), Version: null);
    }

    private string Unpack(string version)
    {
        _fixture = EtcdFixture.Unpack($"etcd-{version}-v3-snapshot");
        return Path.Combine(_fixture.Root, "snapshot.db");
    }

    private Task<string> AsRootAsync(ServerOptions server, params string[] arguments) =>
        EtcdctlV3.RunAsync(server, [$"--user=root:{_fixture!.Facts.GetProperty("passwords").GetProperty("root")}", .. arguments]);

    private async Task<string> HashAsync(ServerOptions server, params string[] flags) =>
        (await AsRootAsync(server, ["endpoint", "hashkv", .. flags])).Split(", ")[^1].Trim();
}
