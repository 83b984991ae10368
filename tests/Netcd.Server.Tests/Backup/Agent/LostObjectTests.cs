using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Keeping;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>What a writer and the status make of lost and damaged objects. A member has the same code.</summary>
public sealed class LostObjectTests : IDisposable
{
    private const int CheckSeconds = 30;

    private readonly AgentWorld _world = new();

    public LostObjectTests() => _world.Options = _world.Options with
    {
        Archive = _world.Options.Archive with { IntegrityInterval = TimeSpan.FromSeconds(CheckSeconds) },
    };

    private List<BaseName> Bases => [.. _world.Read(static archive => archive.ListBases())];

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_base_that_has_lost_a_part_promises_nothing_and_costs_one_new_base()
    {
        var agent = await StartAndWriteAsync(revisions: 2);
        LoseLastPart();
        Assert.Equal((0, false), ReadIntegrity() is var lost ? (lost.Periods.Count, lost.ReachesEnd) : default);

        await _world.UntilAsync("it reports the loss", () => agent.Status.Archive.NeedsBase);
        Assert.StartsWith("the backup needs a new base: The backup's object parts/", agent.Status.Problem, StringComparison.Ordinal);
        await _world.PassAsync(10 * CheckSeconds);

        Assert.Equal((2, null, null, 1), (Bases.Count, agent.Status.Problem, agent.Status.Archive.Damage, agent.Status.Archive.Losses));
        Assert.Equal([(3, 3)], AssertPromisesHold());
        Assert.Equal(1, _world.Etcd.Snapshots);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task The_gap_begins_at_the_last_revision_that_restores_and_ends_if_the_segment_returns()
    {
        await (await StartAndWriteAsync(revisions: 5)).StopAsync(kills: true);
        var (name, content) = Lose("log/", ^3);
        Assert.False(ReadIntegrity().ReachesEnd);
        var agent = await StartAndWriteAsync(revisions: 1);
        await agent.StopAsync(kills: false);

        Assert.Equal([(1, 3), (6, 7)], AssertPromisesHold());
        Assert.Throws<ArchiveException>(() => _world.Restore(new PointInTime { Revision = 4 }, AgentWorld.Describe));
        Assert.True(_world.Log.Has("may not restore: The backup's segment"), _world.Log.All);

        _world.Objects.Add(name, content);
        Assert.Equal([(1, 6), (6, 7)], AssertPromisesHold());
        Assert.Empty(ReadIntegrity().Losses);
    }

    [Fact]
    public async Task The_end_of_a_chain_stands_in_for_the_lost_base_of_the_next_and_a_replay_cannot_pass_it()
    {
        await (await StartAndWriteAsync(revisions: 1)).StopAsync(kills: false);
        var (part, content) = LoseLastPart();
        await (await StartAndWriteAsync(revisions: 1)).StopAsync(kills: false);
        _world.Objects.Add(part, content);
        LoseLastPart();

        Assert.Equal([(1, 2)], AssertPromisesHold());
        using var archive = ArchiveStore.Open(_world.Options.Archive, _world.Clock);
        using var replay = ArchiveReplay.Open(archive, _world.ReadTimelines()[0][1], new() { Revision = 2 }, _world.PathOf(""), _ => { });
        Assert.Throws<ArchiveException>(() => Enumerable.Range(0, 10).All(_ => replay.MoveNext(new PointInTime())));
    }

    [Fact]
    public async Task A_failed_verification_of_the_newest_base_costs_one_base_and_of_an_earlier_one_none()
    {
        _world.Options = _world.Options with { Archive = _world.Options.Archive with { IntegrityInterval = TimeSpan.FromHours(1) } };
        var agent = await StartAndWriteAsync(revisions: 1);
        var first = Bases[0];
        _world.Objects[first.PartName(0)][50] ^= 1;
        for (var night = 0; night < 3; night++)
        {
            using (var archive = ArchiveStore.Open(_world.Options.Archive, _world.Clock))
            {
                new BaseReadings(archive).AddRestore(first, "It is damaged.");
                new Verification(IsByAgent: false, _world.Clock.GetUtcNow(), TimeSpan.Zero, "It is damaged.")
                    .Store(archive, first.Chain.TimelineId);
            }

            await _world.PassAsync(seconds: 70);
            Assert.Equal(_world.Etcd.History.Describe(2), _world.Restore(new PointInTime { Revision = 2 }, AgentWorld.Describe));
            _world.Clock.Jump(TimeSpan.FromHours(1));
            await _world.CatchUpAsync(agent);
        }

        Assert.Equal((2, false, "It is damaged."), (Bases.Count, agent.Status.Archive.NeedsBase, agent.Status.Archive.Damage));
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task An_object_store_that_loses_every_base_gets_them_ever_more_rarely()
    {
        var agent = await StartAndWriteAsync(revisions: 1);
        _world.OnStep = () => Names("parts/").Where(part => _world.Objects.ContainsKey(BaseName.Parse(part)!.Value.ManifestName)).ToList()
            .ForEach(part => _world.Objects.Remove(part));

        await _world.PassAsync(20 * CheckSeconds);

        Assert.Equal(1 + 5, Bases.Count); // At once, and after 1, 2, 4 and 8 intervals.
        Assert.True(agent.Status.Archive.NeedsBase);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task An_outage_an_immutable_bucket_and_the_retention_are_no_loss()
    {
        _world.Options = _world.Options with
        {
            Archive = _world.Options.Archive with { SegmentsPerBase = 2, Retention = TimeSpan.FromSeconds(40) },
        };
        var agent = await StartAndWriteAsync(revisions: 6);
        (_world.IsBucketDown, _world.RefusesDeletions) = (true, true);
        await _world.PassAsync(2 * CheckSeconds);
        _world.IsBucketDown = false;
        await WriteAsync(agent, revisions: 8);

        Assert.Equal((0, null), (agent.Status.Archive.Losses, agent.Status.Archive.Damage));
        Assert.Empty(ReadIntegrity().Losses);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task An_index_and_digests_expire_with_their_base_and_their_loss_is_no_alarm()
    {
        _world.Options = _world.Options with
        {
            Archive = _world.Options.Archive with { SegmentsPerBase = 5, SegmentsPerDigest = 2, Retention = TimeSpan.FromSeconds(400) },
        };
        var agent = await StartAndWriteAsync(revisions: 3);
        var first = _world.Read(static archive => archive.ListBases()[0]);
        var digest = _world.Read(archive => DigestName.List(archive, first).First());
        Assert.True(_world.Objects.Remove(digest.RootName));
        Assert.True(_world.Objects.Remove(first.PartName(IndexNumbers.Root)));
        await _world.PassAsync(CheckSeconds);

        Assert.Equal((0, null), (agent.Status.Archive.Losses, agent.Status.Archive.Damage));
        Assert.Empty(ReadIntegrity().Losses);
        _world.AssertExact();

        await WriteAsync(agent, revisions: 8);
        var second = _world.Read(static archive => archive.ListBases().First(name => DigestName.List(archive, name).Any()));
        await _world.UntilAsync("the base has expired", () => Names(second.PartFolder) is [], seconds: 2000);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task What_expires_during_a_check_is_no_loss_and_a_base_without_parts_lets_no_earlier_one_expire()
    {
        _world.Options = _world.Options with { Archive = _world.Options.Archive with { SegmentsPerBase = 2 } };
        await (await StartAndWriteAsync(revisions: 5)).StopAsync(kills: false);
        var (bases, spans) = (Bases, _world.ReadTimelines()[0]);
        var chain = _world.Read(archive => TimelineEnd.Read(archive, bases).Chain!);
        var (name, content) = (bases[1].PartName(0), _world.Objects[bases[1].PartName(0)]);
        _world.Objects.Remove(name);
        Expire();
        Assert.Equal(bases, Bases);

        _world.Objects.Add(name, content);
        var options = _world.Options.Archive;
        var expiring = new Expiring(options.OpenBucket(null!), bases[0].PartFolder, Expire); // The test's bucket ignores the URL.
        using var archive = ArchiveStore.Open(options with { OpenBucket = _ => expiring }, _world.Clock);
        var integrity = TimelineIntegrity.Read(archive, spans, CancellationToken.None);

        Assert.Equal(bases[1..], Bases);
        Assert.Equal((0, true, bases.Count - 1), (integrity.Losses.Count, integrity.ReachesEnd, Assert.Single(integrity.Periods).Bases));

        void Expire()
        {
            using var store = ArchiveStore.Open(_world.Options.Archive, _world.Clock);
            new ArchiveRetention(store, chain, held: TimeSpan.FromDays(1), CancellationToken.None)
                .Run(TimeSpan.FromMilliseconds(store.NowMs - bases[1].TakenMs), ownIndex: 0);
        }
    }

    [Fact]
    public async Task Each_verification_restores_the_next_kept_point_and_damage_shows_until_the_point_is_deleted()
    {
        _world.Options = _world.Options with { VerificationInterval = TimeSpan.FromMinutes(2) };
        var agent = await StartAndWriteAsync(revisions: 1);
        using var archive = ArchiveStore.Open(_world.Options.Archive, _world.Clock);
        var span = _world.ReadTimelines()[0][0];
        using (var replay = ArchiveReplay.Open(archive, span, new PointInTime(), _world.PathOf(""), static _ => { }))
        {
            new KeptPoints(archive).Add("good", span, replay);
            _world.Objects[new KeptPoints(archive).Add("rotten", span, replay).PartName(0)][50] ^= 1;
        }

        await _world.UntilAsync("it finds the damage", () => agent.Status.Archive.Damage is not null, seconds: 300);

        Assert.Contains("=rotten/00000000 is damaged", agent.Status.Archive.Damage, StringComparison.Ordinal);
        Assert.Equal((1, 1, null), (_world.Log.Count("verified the kept point good"), Bases.Count, agent.Status.Problem));

        new KeptPoints(archive).Delete("rotten");
        await _world.UntilAsync("the report ends", () => agent.Status.Archive.Damage is null, CheckSeconds + 5);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task The_first_heartbeat_says_that_etcd_has_v2_keys_and_the_one_after_their_deletion_does_not()
    {
        _world.Etcd.HasV2Keys = true;
        var agent = _world.Start();
        await _world.UntilAsync("there is a heartbeat", () => Names("heartbeats/").Count > 0);
        Assert.Equal((true, true), (ReadHeartbeat().LacksV2Keys, agent.Status.LacksV2Keys));

        _world.Etcd.HasV2Keys = false;
        await _world.PassAsync(seconds: 50);

        Assert.Equal((false, false, 1), (ReadHeartbeat().LacksV2Keys, agent.Status.LacksV2Keys, _world.Log.Count("has v2 keys")));
        await agent.StopAsync(kills: false);

        Heartbeat ReadHeartbeat() => _world.Read(archive => Heartbeat.Read(archive, _world.ReadTimelines()[0][0])!);
    }

    private async Task<AgentProcess> StartAndWriteAsync(int revisions)
    {
        var agent = await _world.StartAndCatchUpAsync();
        await WriteAsync(agent, revisions);
        return agent;
    }

    /// <summary>Each revision gets a segment of its own.</summary>
    private async Task WriteAsync(AgentProcess agent, int revisions)
    {
        for (var i = 0; i < revisions; i++)
        {
            _world.Etcd.Put("key", $"{_world.Etcd.History.Revision}");
            await _world.CatchUpAsync(agent);
        }
    }

    private List<string> Names(string folder) => [.. _world.Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))];

    /// <summary>Only the index follows it.</summary>
    private (string Name, byte[] Content) LoseLastPart() => Lose("parts/", ^2);

    private (string Name, byte[] Content) Lose(string folder, Index position)
    {
        var name = Names(folder)[position];
        _world.Objects.Remove(name, out var content);
        return (name, content!); // It was just listed.
    }

    private TimelineIntegrity ReadIntegrity() =>
        _world.Read(archive => TimelineIntegrity.Read(archive, _world.ReadTimelines()[0], CancellationToken.None));

    /// <summary>Restores every revision that is promised, and returns the first and last of each period.</summary>
    private List<(long, long)> AssertPromisesHold()
    {
        var periods = ReadIntegrity().Periods.Select(static period => (period.First.Revision, period.Last.Revision)).ToList();
        foreach (var (first, last) in periods)
        {
            for (var revision = first; revision <= last; revision++)
            {
                Assert.Equal(_world.Etcd.History.Describe(revision), _world.Restore(new() { Revision = revision }, AgentWorld.Describe));
            }
        }

        return periods;
    }

    /// <summary>Runs the retention just before a folder is listed.</summary>
    private sealed class Expiring(IObjectStore store, string trigger, Action expire) : IObjectStore
    {
        public bool TryCreate(string name, ReadOnlyMemory<byte> content) => store.TryCreate(name, content);

        public byte[]? Read(string name) => store.Read(name);

        public IReadOnlyList<string> List(string folder, string after)
        {
            if (folder == trigger)
            {
                expire();
            }

            return store.List(folder, after);
        }

        public void Delete(string name) => store.Delete(name);

        public void Dispose() => store.Dispose();
    }
}
