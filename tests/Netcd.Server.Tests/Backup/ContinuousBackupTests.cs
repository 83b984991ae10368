using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup;

public sealed class ContinuousBackupTests : IDisposable
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly TemporaryDirectory _directory = new();

    private ArchiveOptions Archive => new(_directory.Child("backup"));

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_leader_can_tell_the_reads_of_the_backup_from_those_of_clients()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, Names);
        var leader = await run.Cluster.LeaderAsync();
        var follower = run.Cluster.Members.First(member => member != leader);
        var areBackground = new ConcurrentQueue<bool>();
        run.Cluster.Network.ShouldDrop = message =>
        {
            if (message.Type == MessageType.ReadIndex)
            {
                areBackground.Enqueue(ReadIndexBatcher.IsBackground(message));
            }

            return false;
        };

        await run.Cluster.TickUntilAsync(() => areBackground.Count >= 4, "reads of the backup");
        Assert.DoesNotContain(false, areBackground);

        Assert.Null(await run.Cluster.TickUntilDoneAsync(follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask()));
        Assert.Contains(false, areBackground);
    }

    [Theory]
    [InlineData(1UL)]
    public async Task Random_moments_of_a_history_with_crashes_restore_exactly(ulong seed)
    {
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { SegmentsPerBase = 3, BridgeTimeout = TimeSpan.FromHours(1) },
            static options => options with { SnapshotCount = 20 }, Names);
        var (random, cluster, moments) = (new SeededRandom(seed), run.Cluster, new List<(PointInTime PointInTime, string State)>());
        for (var step = 1; step <= 120; step++)
        {
            var (leader, key, lease) = (await cluster.LeaderAsync(), $"k{random.Below(8)}", (byte)(1 + random.Below(2)));
            var (revision, index) = (leader.V3.Store.CurrentRevision, leader.V2Store.CurrentIndex);
            await (random.Below(10) switch
            {
                0 => run.ProposeAsync(EntryKind.LeaseGrant, new byte[] { 0x08, 0xff, 0x7f, 0x10, lease }),
                1 => run.ProposeAsync(EntryKind.LeaseRevoke, new byte[] { 0x08, lease }),
                2 => run.ProposeAsync(EntryEnvelope.Decode(V3CommandCodec.EncodeCompaction(requestId: 0, revision))),
                3 => run.ProposeAsync(EntryKind.DeleteRange, (byte[])[0x0a, 2, .. Encoding.UTF8.GetBytes(key)]),
                4 or 5 => (Task)cluster.PutAsync(leader, key, $"{step}"),
                _ => run.PutAsync(key, new string('v', random.Below(200)) + step, random.OneIn(3) ? lease : 0),
            });
            if (leader.V3.Store.CurrentRevision > revision || leader.V2Store.CurrentIndex > index)
            {
                moments.Add((
                    leader.V3.Store.CurrentRevision > revision
                        ? new() { Revision = leader.V3.Store.CurrentRevision }
                        : new() { V2Index = leader.V2Store.CurrentIndex },
                    await run.DescribeAsync()));
            }

            if (step % 30 == 15)
            {
                await run.WaitForArchiveAsync();
                run.IsDown = true; // So that the writes until the crash are in no segment, and some in a snapshot.
            }
            else if (step % 30 == 0)
            {
                await CrashAsync(run, step % 60 == 0 ? Names : [Names.Single(name => cluster[name] == leader)]);
                run.IsDown = false;
                await run.WaitForArchiveAsync();
            }
        }

        var history = run.ReadSpans();
        Assert.True(Assert.Single(history).Bases.Count > 1);
        for (var i = 0; i < 50; i++)
        {
            var (moment, state) = random.Pick(moments);
            Assert.Equal((moment, state), (moment, run.Restore(moment, history)));
        }

        Assert.InRange(run.Verify(), moments.Count, int.MaxValue);
    }

    [Fact]
    public async Task A_time_restores_the_last_write_before_it_and_an_idle_cluster_uploads_nothing()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, Names);
        await run.Cluster.TickAsync(50); // Until the cluster version is settled.
        await run.PutAsync("a", "before");
        var (before, time) = (await run.DescribeAsync(), run.Cluster.Clock.GetUtcNow().AddMilliseconds(500));
        await run.WaitForArchiveAsync();
        var segments = run.Store.Objects.List("log/", after: "").Count;
        await run.Cluster.TickAsync(50);
        await run.ProposeAsync(EntryKind.Alarm, default);
        await run.PutAsync("a", "after");
        await run.WaitForArchiveAsync();

        var history = run.ReadSpans();
        Assert.Equal(segments + 1, run.Store.Objects.List("log/", after: "").Count);
        Assert.Equal(before, run.Restore(new() { Time = time }, history));
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), history));
        Assert.Contains(
            "does not go back", Refusal(() => run.Restore(new() { Time = time.AddHours(-1) }, history)), StringComparison.Ordinal);
        Assert.Contains("It ends at", Refusal(() => run.Restore(new() { Revision = 99 }, history)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task After_a_long_outage_the_backup_goes_on_from_a_new_base_and_names_the_gap(int members)
    {
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { BridgeTimeout = TimeSpan.Zero }, ArchivedCluster.WithShortTail, Names[..members]);
        var marker = $"/data/member/backup-{run.ReadSpans()[0].Chain.TimelineId}";
        await run.UntilAsync("all know the history", () => Names[..members].All(name => run.Cluster.DiskOf(name).FileExists(marker)));
        run.IsDown = true;
        await run.OverflowAsync();
        var writer = await run.Cluster.LeaderAsync();
        await run.UntilAsync("the lag shows", () => writer.ArchiveStatus!.BehindSince is not null && run.Log.Has("is down"));
        if (members > 1)
        {
            await run.Cluster.StopAsync(Names.Single(name => run.Cluster[name] == writer));
        }

        run.IsDown = false;
        await run.WaitForArchiveAsync();
        await run.PutAsync("small", "1");
        await run.WaitForArchiveAsync();

        var history = run.ReadSpans();
        Assert.Equal((2, 1), (history.Count, history.DistinctBy(static span => span.Chain.History).Count()));
        Assert.Equal((1, 1L), (run.Log.Count("lacks the moments between"), run.Cluster.FindLeader()!.ArchiveStatus!.Gaps));
        Assert.Contains("has a gap between", Refusal(() => run.Restore(new() { Revision = 10 }, history)), StringComparison.Ordinal);
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), history));
    }

    [Fact]
    public async Task A_replay_moves_values_to_its_file_as_it_goes()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        for (var i = 0; i < 20; i++)
        {
            await run.PutAsync($"k{i % 7}", new string((char)('a' + i), 1_000_000));
            await run.ProposeAsync(EntryEnvelope.Decode(V3CommandCodec.EncodeCompaction(requestId: 0, revision: i + 1)));
        }

        await run.PutAsync("last", "1"); // The wait compares revisions, which a compaction does not change.
        await run.WaitForArchiveAsync();
        using var replay = ArchiveReplay.Open(run.Store, run.ReadSpans().Single(), new(), _directory.Path, static _ => { });

        Assert.InRange(replay.V3Store.ReadSize().UnsavedBytes, 0, 9_000_000);
        Assert.True(await run.DescribeAsync() == ArchivedCluster.Describe(replay.V2Store, replay.V3Store));
    }

    [Fact]
    public async Task The_retention_deletes_only_expired_objects_of_its_own_history()
    {
        await using (var first = await ArchivedCluster.StartAsync(Archive, static options => options, "a"))
        {
            await first.PutAsync("first", "1");
        }

        // The second cluster has the same ID, terms and indexes.
        await File.WriteAllTextAsync(Path.Combine(Archive.Url, "log", "notes.txt"), "of the operator");
        var others = Directory.GetFiles(Archive.Url, "*", SearchOption.AllDirectories);
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { Retention = TimeSpan.FromHours(4) }, static options => options, isDown: true, "a");
        run.IsDown = false; // It has not seen the first cluster's backup, beside which it would not bootstrap.
        await run.WaitForArchiveAsync();
        var own = () =>
            run.Store.ListBases().Where(name => !others.Any(path => path.EndsWith($"{name}", StringComparison.Ordinal))).ToList();
        var (states, oldest) = (new List<(DateTimeOffset Time, string State)>(), own()[0]);
        for (var i = 0; i < 4; i++)
        {
            run.Cluster.Clock.Jump(TimeSpan.FromHours(3));
            await run.PutAsync("second", $"{i}");
            states.Add((run.Cluster.Clock.GetUtcNow(), await run.DescribeAsync()));
            await run.UntilAsync("there is a new base", () => own()[^1].TakenMs >= states[^1].Time.ToUnixTimeMilliseconds());
        }

        await run.UntilAsync("the old objects are gone", () => own().Count == 3
            && run.Store.Objects.List(LogSegmentName.FolderOf(oldest.Chain), after: "").Count <= 3
            && run.Store.Objects.List(oldest.PartFolder, after: "") is []);
        var history = ArchiveSpan.Read(run.Store, own());
        Assert.All(states[1..], kept => Assert.Equal(kept.State, run.Restore(new() { Time = kept.Time }, history)));
        Assert.All(others, static path => Assert.True(File.Exists(path), path));
        Assert.Equal(2, run.ReadSpans().DistinctBy(static span => span.Chain.History).Count());
        run.Verify();
    }

    [Fact]
    public async Task No_password_and_no_login_reaches_the_backup()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        var add = new V3AuthChange(EntryKind.UserAdd) { User = "ann", Password = "clear-secret"u8.ToArray() };
        await run.ProposeAsync(EntryKind.UserAdd, V3AuthCodec.EncodeChange(add));
        await run.ProposeAsync(EntryKind.Authenticate, (byte[])[0x0a, 3, .. "ann"u8, 0x12, 12, .. "login-secret"u8]);
        await run.PutAsync("a", "plain-value");
        await run.WaitForArchiveAsync();

        var text = string.Concat(run.Store.Objects.List("log/", after: "").Select(name => Encoding.Latin1.GetString(run.Store.Read(name))));
        using var replay = ArchiveReplay.Open(run.Store, run.ReadSpans().Single(), new(), _directory.Path, static _ => { });
        Assert.Contains("plain-value", text, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        Assert.True(PasswordHash.Verify("clear-secret"u8, replay.V3Store.Auth.Users["ann"].PasswordHash));
    }

    [Fact]
    public async Task Verify_finds_a_segment_that_restores_otherwise_and_one_that_is_missing()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        foreach (var key in Names)
        {
            await run.PutAsync(key, "1");
            await run.WaitForArchiveAsync();
        }

        var name = run.Store.Objects.List("log/", after: "")
            .Single(segment => run.Store.Read(segment).AsSpan().IndexOf("\n\u0001b\u0012\u00011"u8) >= 0);
        var content = run.Store.Read(name);
        content[content.AsSpan().LastIndexOf("b\u0012\u00011"u8)] = (byte)'x';
        Assert.InRange(run.Verify(), 3, int.MaxValue); // The cluster version may be set after the base.
        run.Store.Objects.Delete(name);
        Assert.Contains("is missing.", Refusal(() => run.Verify()), StringComparison.Ordinal);
        run.Store.Objects.TryCreate(name, run.Store.Seal(name, content));
        Assert.Contains("differ from those", Refusal(() => run.Verify()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_wrong_key_is_told_from_damage_and_from_forgery(int version)
    {
        var envelope = (ObjectEnvelope)version;
        var (seal, plain) = (new ObjectSeal(RandomNumberGenerator.GetBytes(32)), new ObjectSeal());
        var stored = seal.Seal("name", "content"u8, envelope).ToArray();
        byte[] forged = [.. stored[..44], (byte)~stored[44], .. stored[45..^32]];

        Assert.Equal("content"u8.ToArray(), seal.Open("name", stored, trustsTag: false));
        Assert.Equal("content"u8.ToArray(), seal.Open("name", [.. stored[..^1], (byte)~stored[^1]], trustsTag: true));
        Assert.Equal(-1, stored.AsSpan().IndexOf("content"u8));
        for (var at = 0; at < stored.Length; at++)
        {
            byte[] flipped = [.. stored[..at], (byte)~stored[at], .. stored[(at + 1)..]];
            Expect("is damaged", seal, "name", flipped, alsoByTag: at < stored.Length - 32);
            Expect("is damaged", seal, "name", stored[..at]);
        }

        Expect("is damaged", seal, "other name", stored);
        Expect("another key", new ObjectSeal(new byte[32]), "name", stored);
        Expect("give --backup-key-file", plain, "name", stored);
        Expect("is not encrypted", seal, "name", plain.Seal("name", "content"u8, envelope).ToArray());
        Expect("without the key", seal, "name", [.. forged, .. SHA256.HashData([.. "name"u8, .. forged])]);

        static void Expect(string message, ObjectSeal seal, string name, byte[] stored, bool alsoByTag = true)
        {
            Assert.Contains(message, Refusal(() => seal.Open(name, stored, trustsTag: false)), StringComparison.Ordinal);
            Assert.Contains(message, Refusal(() => seal.Open(name, stored, trustsTag: alsoByTag)), StringComparison.Ordinal);
        }
    }

    private static string Refusal(Func<object> read) => Assert.Throws<ArchiveException>(read).Message;

    private static async Task CrashAsync(ArchivedCluster run, string[] names)
    {
        foreach (var name in names)
        {
            await run.Cluster.CrashAsync(name, CrashKind.KillProcess);
        }

        foreach (var name in names)
        {
            await run.Cluster.RestartAsync(name);
        }

        await run.Cluster.PublishedAsync();
    }
}
