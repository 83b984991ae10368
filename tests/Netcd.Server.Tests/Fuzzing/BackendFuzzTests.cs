using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.TestKit;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fuzzing;
using Netcd.Wire;
using static Netcd.TestKit.Fuzzing.ProtoMutation;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Loads a mutated <c>db</c>: it is refused with a reason, or gives a store that works.</summary>
public sealed class BackendFuzzTests
{
    private const string Path = "/data/member/snap/db";
    private const long AllocatedBytesMax = 16 * 1024 * 1024;

    private static readonly int Inputs = LongRun.Inputs(inFull: 5000, inLongRun: 100_000);

    [Fact]
    public async Task Mutated_pages_are_loaded_or_refused()
    {
        var random = new Random(FuzzSeed.Value);
        var disk = await StoppedDiskAsync();
        var valid = disk.ReadAll(Path);
        Fuzz(() => BoltMutation.Of(valid, random), file =>
        {
            disk.WriteAll(Path, file);
            using var stored = StoredV3Data.Open(disk, Path);
            var loader = new MvccLoader();
            foreach (var bucket in MvccLoader.Buckets.SelectMany(name => stored.Buckets.Where(bucket => bucket.Name == name)))
            {
                bucket.Read((key, value) => loader.Add(bucket.Name, key, value));
            }

            Use(loader.Finish());
        });
    }

    [Fact]
    public async Task Mutated_records_are_loaded_or_refused()
    {
        var random = new Random(FuzzSeed.Value);
        using var stored = StoredV3Data.Open(await StoppedDiskAsync(), Path);
        List<(string Bucket, byte[] Key, byte[] Value)> records = [];
        foreach (var name in MvccLoader.Buckets)
        {
            stored.Buckets.Single(bucket => bucket.Name == name).Read((key, value) => records.Add((name, key.ToArray(), value.ToArray())));
        }

        var (index, isKey) = (0, false);
        Fuzz(
            () =>
            {
                (index, isKey) = (random.Next(records.Count), random.Next(3) == 0);
                return ProtoMutation.Of(isKey ? records[index].Key : records[index].Value, random, growthBytesMax: 20_000);
            },
            mutated =>
            {
                var loader = new MvccLoader();
                foreach (var (i, (bucket, key, value)) in records.Index())
                {
                    loader.Add(bucket, i == index && isKey ? mutated : key, i == index && !isKey ? mutated : value);
                }

                Use(loader.Finish());
            });
    }

    [Fact]
    public async Task A_member_starts_on_a_mutated_file_or_says_why_not()
    {
        var random = new Random(FuzzSeed.Value);
        var origin = await StoppedDiskAsync();
        for (var i = 0; i < Inputs / 20; i++)
        {
            var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
            var file = BoltMutation.Of(origin.ReadAll(Path), random);
            disk.WriteAll(Path, file);
            try
            {
                await using var started = await ScriptedMember.StartAsync(disk);
            }
            catch (Exception refusal) when (refusal is DataDirectoryException or UnknownFormatException or MemberStartException)
            {
                Assert.Contains("/data", refusal.Message, StringComparison.Ordinal);
            }
            catch (Exception failure)
            {
                throw FuzzSeed.Failure(i, file, failure);
            }
        }
    }

    /// <summary>Starts a member with v2 keys, a lease, tombstones, a compaction, an alarm, users, and a branch page of v3 keys.</summary>
    internal static async Task<ScriptedMember> FillAsync()
    {
        var scripted = await ScriptedMember.StartAsync();
        await scripted.CommitAsync(V2CommandCodec.Encode(RunningMember.Put("/d/k", "v") with { ExpirationNs = long.MaxValue }));
        await CommitAsync(EntryKind.LeaseGrant, [.. Number(1, 60), .. Number(2, 1)]);
        for (var i = 0; i < 24; i++)
        {
            byte[] key = Bytes(1, [(byte)'k', (byte)(i % 7)]);
            await (i % 5 == 4
                ? CommitAsync(EntryKind.DeleteRange, key)
                : CommitAsync(EntryKind.Put, [.. key, .. Bytes(2, new byte[i % 6 == 0 ? 2000 : 3]), .. Number(3, (ulong)i % 2)]));
        }

        await CommitAsync(EntryKind.Compaction, Number(1, 5));
        await CommitAsync(EntryKind.Alarm, [.. Number(1, 1), .. Number(2, 9), .. Number(3, 1)]);
        var random = new Random(Seed: 1);
        foreach (var kind in (EntryKind[])[EntryKind.UserAdd, EntryKind.RoleAdd, EntryKind.RoleGrantPermission, EntryKind.Authenticate])
        {
            await CommitAsync(kind, ValidEntries.V3Body(kind, random, revision: 1));
        }

        return scripted;

        Task CommitAsync(EntryKind field, byte[] body) => scripted.CommitAsync(V3CommandCodec.Encode(requestId: 1, field, body));
    }

    private static async Task<MemoryFileSystem> StoppedDiskAsync()
    {
        await using var scripted = await FillAsync();
        return scripted.Disk;
    }

    private static void Fuzz(Func<byte[]> mutate, Action<byte[]> load)
    {
        var refused = 0;
        for (var i = 0; i < Inputs; i++)
        {
            var input = mutate();
            var before = GC.GetAllocatedBytesForCurrentThread();
            var failure = Record.Exception(() => load(input));
            if (failure is not (null or DataDirectoryException or UnknownFormatException or MvccFormatException))
            {
                throw FuzzSeed.Failure(i, input, failure);
            }

            refused += failure is null ? 0 : 1;
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.True(allocated < AllocatedBytesMax, $"{FuzzSeed.Replay}. Input {i} took {allocated} bytes.");
        }

        Assert.InRange(refused, 1, Inputs - 1);
    }

    /// <summary>Reads, deletes, compacts and saves all that was loaded.</summary>
    private static void Use(MvccStore store)
    {
        byte[] all = [.. Bytes(1, [0]), .. Bytes(2, [0])];
        store.Range(MvccRequestCodec.DecodeRange(all));
        store.Hash(revision: 0, out _);
        store.Revoke(id: 1);
        store.Apply(MvccRequestCodec.DecodeDeleteRange(all));
        store.Compact(store.CurrentRevision);
        while (store.ContinueCompaction())
        {
            // Each call frees a part.
        }

        var frozen = store.Freeze();
        var loader = new MvccLoader();
        foreach (var bucket in MvccLoader.Buckets)
        {
            frozen.Read(bucket, (key, value) => loader.Add(bucket, key, value));
        }
    }
}
