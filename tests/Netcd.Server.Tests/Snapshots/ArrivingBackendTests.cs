using System.Buffers;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Server.Memory;
using Netcd.Server.State;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Snapshots;

/// <summary>A member indexes a leader's <c>db</c> while that arrives.</summary>
public sealed class ArrivingBackendTests
{
    private readonly MemoryFileSystem _files = new();

    [Theory]
    [InlineData(0, 20_000, 1)]
    [InlineData(130, 20_000, 2)] // Some values are short enough to stay in memory.
    [InlineData(8_000, 1_000, 3)]
    [InlineData(700_000, 12, 4)] // Most leaves span several writes.
    public void The_keys_are_loaded_without_reading_a_value_again(int valueBytesMax, int writes, ulong seed)
    {
        var (sent, store) = Fill(valueBytesMax, writes, seed);

        var (hash, readBytes) = Receive(sent);

        Assert.Equal(store.Hash(revision: 0, out _), hash);
        Assert.InRange(readBytes, 1, 300_000); // The root's checksums, the branches and the small buckets.
        Assert.True(sent.Length > 1_000_000);
    }

    [Fact]
    public void A_byte_that_was_damaged_on_the_way_refuses_the_file()
    {
        var (sent, _) = Fill(valueBytesMax: 8_000, writes: 200, seed: 5);
        var places = Enumerable.Range(0, sent.Length - 4).Where(at => sent.AsSpan(at).StartsWith("key-"u8)).ToList();

        Assert.All(places.Where((_, number) => number % 7 == 0), at =>
        {
            var damaged = sent.ToArray();
            damaged[at] ^= 1;
            Assert.Contains("checksum", Assert.Throws<DataDirectoryException>(() => Receive(damaged)).Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void An_intact_leaf_of_another_file_is_not_taken()
    {
        var (sent, other) = (Fill(valueBytesMax: 0, writes: 500, seed: 6).Sent, Fill(valueBytesMax: 0, writes: 500, seed: 7).Sent);
        other.AsSpan(4 * 4096, 4096).CopyTo(sent.AsSpan(4 * 4096));

        Assert.Throws<DataDirectoryException>(() => Receive(sent));
    }

    private static (byte[] Sent, MvccStore Store) Fill(int valueBytesMax, int writes, ulong seed)
    {
        var (random, state) = (new SeededRandom(seed), new AppliedState());
        for (var write = 0; write < writes; write++)
        {
            var key = Encoding.ASCII.GetBytes($"key-{random.Below(writes):d16}");
            MvccRequest request = random.OneIn(9)
                ? new DeleteRangeRequest(KeyRange.Of(key), WithPrevious: false)
                : new PutRequest { Key = key, Value = new byte[random.Below(valueBytesMax + 1)] };
            state.V3Store.Apply(request, hasWaiter: false);
        }

        var output = new ArrayBufferWriter<byte>();
        SnapshotBackend.Write(snapshotIndex: 9, BackendMembership.Empty, state.Freeze().Buckets, output);
        return (output.WrittenSpan.ToArray(), state.V3Store);
    }

    /// <returns>The hash of the loaded store, and what the load has read from the file.</returns>
    private (object? Hash, long ReadBytes) Receive(byte[] sent)
    {
        using var directory = DataDirectory.Open(_files, new DataDirectoryOptions { Path = "/data" }, NullLogger.Instance);
        using var backend = directory.ReceiveBackend(MvccLoader.WriteHeader)!;
        backend.Data.Write(sent);
        var readBytes = 0L;
        _files.OnRead = (_, _, bytes) => readBytes += bytes;
        var state = AppliedState.Load(snapshotData: null, backend.Finish, keepsValues: false);
        _files.OnRead = null;
        state.Attach(backend.Store, new MemoryBudget(1024 * MemoryBudget.MiB), NullLogger.Instance);
        return (state.V3Store.Hash(revision: 0, out _), readBytes);
    }
}
