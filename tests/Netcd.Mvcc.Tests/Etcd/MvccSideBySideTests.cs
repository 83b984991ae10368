using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Tests.Model;
using Netcd.Raft.Log;
using Netcd.TestKit;
using Netcd.TestKit.Processes;

namespace Netcd.Mvcc.Tests.Etcd;

/// <summary>Compares the MVCC store with a real etcd: the same requests, etcd's WAL, and the backend file in both directions.</summary>
[Trait("Tier", "Integration")]
public sealed class MvccSideBySideTests
{
    private const int RequestsPerRun = 500;
    private const long LeaseTtlSecondsMin = 1; // Follows from the election timeout that tests use.

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_store_matches_etcd_replays_its_WAL_and_exchanges_backend_files_with_it(ulong seed)
    {
        using var directory = new TemporaryDirectory();
        var dataDir = directory.Child("d");
        var run = new Run(seed);
        string hash;
        using (var etcd = await RealEtcd.StartAsync(dataDir))
        {
            await run.PlayAsync(etcd);
            hash = await etcd.HashAsync(revision: 0);
            await etcd.StopAsync();
        }

        var entries = new DirectoryReader(new PhysicalFileSystem(), new DataDirectoryOptions { Path = dataDir }).Read().Content.Entries;
        Assert.Equal(hash, HashOf(Replay(entries), revision: 0));

        var database = Path.Combine(dataDir, "member/snap/db");
        run.Store.Restore(Load(database));
        Assert.Equal(hash, HashOf(run.Store, revision: 0));

        var snapshot = run.Store.Freeze();
        var buckets = MvccLoader.Buckets.Select(name => new BucketSource(name, take => snapshot.Read(name, take)));
        BackendCheckpoint.Write(new PhysicalFileSystem(), database, [.. buckets], entries[^1].Index);
        Assert.Equal(hash, HashOf(Load(database), revision: 0));

        using var successor = await RealEtcd.StartAsync(dataDir);
        Assert.Equal(hash, await successor.HashAsync(revision: 0));
        await run.PlayAsync(successor);
        await successor.StopAsync();
    }

    private static MvccStore Load(string database)
    {
        var loader = new MvccLoader();
        BackendCheckpoint.Read(new PhysicalFileSystem(), database, MvccLoader.Buckets, loader.Add);
        return loader.Finish();
    }

    private static MvccStore Replay(IEnumerable<Entry> entries)
    {
        var store = new MvccStore();
        var applier = new MvccCommandApplier(store, LeaseTtlSecondsMin);
        foreach (var entry in entries.Where(entry => entry.Type == EntryType.Normal && !entry.Data.IsEmpty))
        {
            if (V3CommandCodec.Decode(entry.Data) is { } command)
            {
                applier.Apply(command);
            }
        }

        return store;
    }

    private static string HashOf(MvccStore store, long revision) =>
        store.Hash(revision, out var error) is { } hash ? $"{hash.Hash} compacted {hash.Compacted} at {hash.Revision}" : $"{error}";

    /// <summary>Sends the same requests to etcd and the store, and compares the responses.</summary>
    private sealed class Run
    {
        private readonly ulong _seed;
        private readonly SeededRandom _random;
        private readonly RandomMvccRequests _requests;

        public Run(ulong seed)
        {
            (_seed, _random) = (seed, new SeededRandom(seed));
            _requests = new RandomMvccRequests(_random);
        }

        public MvccStore Store { get; } = new();

        public async Task PlayAsync(RealEtcd etcd)
        {
            for (var i = 0; i < RequestsPerRun; i++)
            {
                var id = 1 + _random.Below(RandomMvccRequests.Leases);
                var revision = Store.CurrentRevision + 1 - _random.Below(30);
                var (what, expected, actual) = _random.Below(20) switch
                {
                    0 => ($"grant {id}", await etcd.GrantAsync(id), Text.Of(Store.Grant(id, ttlSeconds: 3600))),
                    1 => ($"revoke {id}", await etcd.RevokeAsync(id), Text.Of(Store.Revoke(id))),
                    2 when _random.OneIn(3) =>
                        ($"compact {revision}", await etcd.CompactAsync(revision), Text.Of(Store.Compact(revision))),
                    3 or 4 when revision != Store.CompactedRevision => // etcd 3.4 rejects that one.
                        ($"hash at {revision}", await etcd.HashAsync(revision), HashOf(Store, revision)),
                    _ when _requests.Next(Store.CurrentRevision) is var request =>
                        ($"{request}", await etcd.ApplyAsync(request), Text.OfTopLevel(Store.Apply(request))),
                    _ => throw new InvalidOperationException("There is always a request."),
                };
                Assert.True(expected == actual, $"Seed {_seed}, request {i}: {what}\netcd  {expected}\nnetcd {actual}");
                Store.ContinueCompaction();
            }
        }
    }
}
