using System.IO.Pipes;
using System.Security.Cryptography;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Undo.Kubernetes;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fixtures;

namespace Netcd.Ctl.Tests.Undo;

/// <summary>An undo without a continuous backup: from the cluster's old revisions, and from a snapshot file.</summary>
[Trait("Tier", "Integration")]
public sealed class UndoSourceTests : IDisposable
{
    private readonly TestRegistry _cluster = new();

    private BothApisFixture.TestMember Member => _cluster.Member;

    private string[] Snapshot => ["--snapshot", _cluster.SnapshotFile];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Keys_come_back_from_old_revisions_and_after_a_compaction_from_the_snapshot_that_was_advised(bool isEtcd)
    {
        await (isEtcd ? _cluster.StartEtcdAsync(SourceKind.Cluster) : _cluster.StartAsync(SourceKind.Cluster));
        await Member.PutAsync("app/b", "1");
        var revision = $"{(await Member.PutAsync("app/a", "1")).Header.Revision}";
        await Member.DeleteAsync("app/a");
        await Member.PutAsync("app/b", "2");
        await Member.PutAsync("app/c", "2");
        await _cluster.DeleteNamespaceAsync();
        await _cluster.SaveSnapshotAsync();

        Assert.Contains(
            "\"netcdctl snapshot save undo.db\"", await UndoAsync(exitCode: 0, "--revision", revision), StringComparison.Ordinal);
        Assert.Equal("a=1 b=1", await Member.ListAsync("app/"));

        await Member.V3.Keys.CompactAsync(new() { Revision = (await Member.PutAsync("app/a", "3")).Header.Revision });
        Assert.All(
            [await UndoAsync(exitCode: 1, "--revision", revision), await _cluster.UndoAsync(exitCode: 1)],
            refusal => Assert.Matches("are compacted. Give --snapshot .* or --backup-url", refusal));
        Assert.Contains("before it was saved does not come back", await UndoAsync(exitCode: 0, Snapshot), StringComparison.Ordinal);
        Assert.Equal("b=2 c=2", await Member.ListAsync("app/"));
        await UndoAsync(exitCode: 0, [.. Snapshot, "--revision", revision]);
        Assert.Equal("a=1 b=1", await Member.ListAsync("app/"));
        Assert.EndsWith("\n1 object put back.\n", await _cluster.UndoAsync(exitCode: 0, Snapshot), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_that_is_damaged_foreign_or_lacks_the_revision_is_refused_before_any_write()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await Member.V3.Keys.CompactAsync(new() { Revision = (await Member.PutAsync("app/a", "saved")).Header.Revision });
        await _cluster.SaveSnapshotAsync();
        await Member.PutAsync("app/a", "later");
        using var other = new TestRegistry();
        await other.StartAsync(SourceKind.Cluster);
        await other.PutAsync("namespaces/prod", Manifest.Of("foreign"));
        await other.SaveSnapshotAsync();

        await RefuseAsync("does not have revision 2, only 3 to 3", [.. Snapshot, "--revision", "2"]);
        await RefuseAsync("does not have revision 4", [.. Snapshot, "--revision", "4"]);
        await RefuseAsync("has neither times", [.. Snapshot, "--at", "1m"]);
        await RefuseAsync("only a continuous backup has old v2 keys", [.. Snapshot, "--api", "v2"]);
        await RefuseAsync("--snapshot needs a file", "--snapshot=");
        await RefuseAsync("--backup-url is missing", "--backup-url=", "--revision", "3");
        await RefuseAsync("add --other-cluster", "--snapshot", other.SnapshotFile);
        var bytes = await File.ReadAllBytesAsync(_cluster.SnapshotFile);
        bytes[bytes.AsSpan().IndexOf("saved"u8)] ^= 1;
        await File.WriteAllBytesAsync(_cluster.SnapshotFile, bytes);
        await RefuseAsync("is damaged", Snapshot);
        await File.WriteAllBytesAsync(_cluster.SnapshotFile, bytes[..4096]);
        await RefuseAsync("is not a complete file", Snapshot);

        async Task RefuseAsync(string reason, params string[] flags)
        {
            Assert.Contains(reason, await UndoAsync(exitCode: 1, flags), StringComparison.Ordinal);
            Assert.Equal("a=later", await Member.ListAsync("app/"));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_snapshot_of_a_cluster_with_the_same_member_ID_is_refused(bool isCompacted)
    {
        const string Peer = "http://127.0.0.1:1"; // A single member never dials it.
        string[] flags = ["--name", "twin", "--initial-advertise-peer-urls", Peer, "--initial-cluster", $"twin={Peer}"];
        using var twin = new TestRegistry();
        await twin.StartAsync(SourceKind.Cluster, flags);
        await twin.Member.PutAsync("app/b", "foreign");
        await twin.SaveSnapshotAsync();
        await _cluster.StartAsync(SourceKind.Cluster, flags);
        await Member.PutAsync("app/a", "1");
        await Member.PutAsync("app/a", "2");
        var revision = await _cluster.PutAsync("namespaces/prod", Manifest.Of("changed"));
        if (isCompacted)
        {
            await Member.V3.Keys.CompactAsync(new() { Revision = revision });
        }

        Assert.Contains("add --other-cluster", await UndoAsync(exitCode: 1, "--snapshot", twin.SnapshotFile), StringComparison.Ordinal);
        Assert.Equal("a=2", await Member.ListAsync("app/"));
    }

    [Fact]
    public async Task What_a_source_cannot_know_is_said_and_not_guessed()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        var lease = (await Member.V3.Leases.GrantAsync(new LeaseGrantRequest { TTL = 600 })).ID;
        await Member.PutAsync("app/leased", "1", lease);
        var revision = $"{await _cluster.PutAsync("jobs/prod/nightly", Manifest.Of("nightly"))}";
        await _cluster.SaveSnapshotAsync();
        await Member.V3.Leases.RevokeAsync(new LeaseRevokeRequest { ID = lease });
        await _cluster.DeleteNamespaceAsync();

        Assert.Contains(
            "! app/leased: its lease has expired", await UndoAsync(exitCode: 4, "--revision", revision), StringComparison.Ordinal);
        Assert.Contains("deleted after it is unknown", await UndoAsync(exitCode: 0, Snapshot), StringComparison.Ordinal);
        Assert.Equal("leased=1*", await Member.ListAsync("app/"));
        Assert.Contains(
            "! nightly: the snapshot cannot tell", await _cluster.UndoAsync(exitCode: 4, Snapshot), StringComparison.Ordinal);
        Assert.Equal("", await _cluster.ListProdAsync());
        Assert.Contains(
            "typo is neither in the cluster at revision 2, nor",
            await _cluster.RunAsync(exitCode: 1, "undo", "typo", "--exact", "--revision", "2"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_another_live_lease_holds_is_left_alone_unless_it_is_named()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        var (former, leader, steady) = (await GrantAsync(), await GrantAsync(), await GrantAsync());
        await Member.PutAsync("app/config", "1");
        await Member.PutAsync("app/leader", "n1", former);
        await Member.PutAsync("app/status", "old", steady);
        await _cluster.SaveSnapshotAsync();
        await Member.V3.Leases.RevokeAsync(new LeaseRevokeRequest { ID = former });
        await Member.PutAsync("app/leader", "n2", leader);
        await Member.PutAsync("app/member", "n2", leader);
        await Member.PutAsync("app/status", "new", steady);
        await Member.DeleteAsync("app/config");

        var output = await UndoAsync(exitCode: 0, Snapshot);

        Assert.Equal("config=1 leader=n2* member=n2* status=old*", await Member.ListAsync("app/"));
        Assert.Matches("= app/leader: another live lease holds it.*\n= app/member: ", output);
        Assert.Contains("give its name with --exact", output, StringComparison.Ordinal);
        await _cluster.RunAsync(exitCode: 0, ["undo", "app/leader", "--exact", .. Snapshot]);
        Assert.Equal("=n1*", await Member.ListAsync("app/leader"));
    }

    [Fact]
    public async Task A_key_that_had_no_lease_loses_its_new_one_and_the_other_held_keys_need_the_flag_that_the_note_names()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await Member.PutAsync("app/setting", "good");
        var revision = $"{(await Member.PutAsync("app/offer", "good", await GrantAsync())).Header.Revision}";
        await Member.PutAsync("app/setting", "bad", await GrantAsync());
        await Member.PutAsync("app/offer", "bad", await GrantAsync());
        await Member.PutAsync("app/lock", "held", await GrantAsync());

        var output = await UndoAsync(exitCode: 0, "--revision", revision);

        Assert.Equal("lock=held* offer=bad* setting=good", await Member.ListAsync("app/"));
        Assert.Contains("To undo all of them, add --allow-conflicts", output, StringComparison.Ordinal);
        await UndoAsync(exitCode: 0, "--revision", revision, "--allow-conflicts");
        Assert.Equal("offer=good* setting=good", await Member.ListAsync("app/"));
    }

    [Fact]
    public async Task A_snapshot_is_searched_for_an_API_server_in_one_pass_however_deep_the_key_lies()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await Member.PutAsync($"/{RegistryKeys.Marker}", "outer");
        await Member.PutAsync($"/a/{RegistryKeys.Marker}", new string('x', 100_000));
        await _cluster.SaveSnapshotAsync();
        await Member.DeleteAsync($"/{RegistryKeys.Marker}");
        await Member.DeleteAsync($"/a/{RegistryKeys.Marker}");

        var shallow = await FindAsync("/a/key");
        var deep = await FindAsync("/a/b/c/d/e/f/key");

        Assert.Equal("/a/", deep.Prefix);
        Assert.InRange(deep.ReadBytes, 100_000, 2 * 100_000);
        Assert.Equal(shallow, deep);

        async Task<(string? Prefix, long ReadBytes)> FindAsync(string key)
        {
            var files = new MemoryFileSystem();
            files.WriteAll("/saved.db", await File.ReadAllBytesAsync(_cluster.SnapshotFile));
            using var source = new SnapshotSource("/saved.db", skipsHashCheck: false, files);
            source.Open(hashesBesideRead: false);
            await source.MoveToAsync(PastPoint.Of(source.LastRevision));
            var readBytes = 0L;
            files.OnRead = (_, _, bytes) => readBytes += bytes;
            return ((await Registry.FindAsync(Member.V3, source, key))?.Prefix, readBytes);
        }
    }

    [Fact]
    public async Task A_copy_of_the_database_is_read_with_the_flag_that_the_refusal_names()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await Member.PutAsync("app/a", "saved");
        await _cluster.SaveSnapshotAsync();
        await Member.DeleteAsync("app/a");
        var bytes = await File.ReadAllBytesAsync(_cluster.SnapshotFile);
        await File.WriteAllBytesAsync(_cluster.SnapshotFile, bytes[..^SHA256.HashSizeInBytes]);

        Assert.Contains("add --skip-hash-check", await UndoAsync(exitCode: 1, Snapshot), StringComparison.Ordinal);
        Assert.Contains("needs --snapshot", await UndoAsync(exitCode: 1, "--revision", "3", "--skip-hash-check"), StringComparison.Ordinal);
        string[] copy = [.. Snapshot, "--skip-hash-check"];
        Assert.Contains(
            "PUT app/a", await _cluster.RunAsync(exitCode: 0, ["archive", "changes", "app/", .. copy]), StringComparison.Ordinal);
        await UndoAsync(exitCode: 0, copy);

        Assert.Equal("a=saved", await Member.ListAsync("app/"));
        await File.WriteAllBytesAsync(_cluster.SnapshotFile, bytes[..(2 * 4096)]);
        Assert.Contains("Copy it again", await UndoAsync(exitCode: 1, copy), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pipe_is_refused_as_a_snapshot()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        using var readEnd = pipe.ClientSafePipeHandle;

        var refusal = await UndoAsync(exitCode: 1, "--snapshot", $"/dev/fd/{readEnd.DangerousGetHandle()}");

        Assert.Contains("is a pipe", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_long_history_of_etcd_is_read_from_a_temporary_snapshot(bool isEtcd)
    {
        await (isEtcd ? _cluster.StartEtcdAsync(SourceKind.Cluster) : _cluster.StartAsync(SourceKind.Cluster));
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"));
        await _cluster.DeleteNamespaceAsync();
        string[] changes = ["archive", "changes", "/registry/"];
        var ofShortHistory = (await Member.RunAsync(changes)).Output;
        Assert.DoesNotContain("temporary snapshot", await _cluster.RunAsync(exitCode: 0, changes), StringComparison.Ordinal);
        await Parallel.ForAsync(
            0, 10_000, new ParallelOptions { MaxDegreeOfParallelism = 200 }, async (_, _) => await Member.PutAsync("other", "1"));

        var listed = await Member.RunAsync(changes);
        await _cluster.UndoAsync(exitCode: 0);

        Assert.Equal((ofShortHistory, isEtcd), (listed.Output, listed.Errors.Contains("temporary snapshot", StringComparison.Ordinal)));
        Assert.Equal("configmaps/settings", await _cluster.ListProdAsync());
    }

    [Fact]
    public async Task Many_bytes_of_etcd_are_read_from_a_snapshot_and_few_by_a_watch_however_large_the_database_is()
    {
        await _cluster.StartEtcdAsync(SourceKind.Cluster);
        var start = (await Member.PutAsync("app/a", "old")).Header.Revision;
        for (var i = 0; i < 20; i++)
        {
            await Member.PutAsync($"large/{i}", new string('x', 1024 * 1024));
        }

        var changes = await Member.RunAsync("archive", "changes", "app/");
        Assert.Contains("temporary snapshot", changes.Errors, StringComparison.Ordinal);
        Assert.Contains($"revision {start}  PUT app/a", changes.Output, StringComparison.Ordinal);

        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"));
        await Member.V3.Keys.CompactAsync(new() { Revision = (await Member.PutAsync("app/a", "new")).Header.Revision });
        for (var i = 0; i < 20; i++)
        {
            await Member.PutAsync("small", "1");
        }

        await _cluster.DeleteNamespaceAsync();
        Assert.DoesNotContain("temporary snapshot", await _cluster.UndoAsync(exitCode: 0), StringComparison.Ordinal);
        Assert.Equal("configmaps/settings", await _cluster.ListProdAsync());
    }

    [Theory]
    [InlineData("etcd-3.4.23-v3-snapshot")]
    [InlineData("etcd-3.5.30-v3-snapshot")]
    [InlineData("etcd-3.6.4-v3-snapshot")]
    [InlineData("etcd-3.7.1-v3")]
    public async Task The_file_of_each_etcd_gives_the_keys_that_it_has_served(string name)
    {
        using var fixture = EtcdFixture.Unpack(name);
        var file = Directory.GetFiles(fixture.Root, "*db", SearchOption.AllDirectories).Single();
        var bytes = await File.ReadAllBytesAsync(file);
        await File.WriteAllBytesAsync( // A snapshot is the db, and then its hash.
            _cluster.SnapshotFile, Path.GetFileName(file) == "db" ? [.. bytes, .. SHA256.HashData(bytes)] : bytes);
        await _cluster.StartAsync(SourceKind.Cluster);
        var served = fixture.Facts.GetProperty("answers").GetProperty("keys").EnumerateArray()
            .Select(static pair => pair.GetRawText())
            .Where(static pair => !pair.Contains("sha256:", StringComparison.Ordinal)) // Of a large value, only the hash was recorded.
            .Select(KeyValue.Parser.ParseJson).ToList();

        foreach (var prefix in new[] { "app/", "lease/" })
        {
            await _cluster.RunAsync(exitCode: 0, ["undo", prefix, .. Snapshot, "--other-cluster"]);

            var expected = served.FindAll(pair => pair.Key.ToStringUtf8().StartsWith(prefix, StringComparison.Ordinal));
            Assert.NotEmpty(expected);
            Assert.Equal(expected.Select(Essence), (await Member.RangeAsync(prefix)).Select(Essence));
        }

        static (string, string, bool) Essence(KeyValue pair) => (pair.Key.ToBase64(), pair.Value.ToBase64(), pair.Lease != 0);
    }

    private async Task<long> GrantAsync() => (await Member.V3.Leases.GrantAsync(new LeaseGrantRequest { TTL = 600 })).ID;

    private Task<string> UndoAsync(int exitCode, params string[] flags) => _cluster.RunAsync(exitCode, ["undo", "app/", .. flags]);
}
