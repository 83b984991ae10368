using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.OldData;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Options;
using Netcd.Wire;
using static Netcd.TestKit.Fuzzing.ProtoMutation;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Entries of netcd 0.1.0 with a <c>range_end</c> that is present but empty.</summary>
public sealed class AmbiguousEntryTests
{
    private static readonly byte[] Key = Bytes(1, "a"u8);
    private static readonly byte[] KeyWithEmptyEnd = [.. Key, .. Bytes(2, [])];

    public static TheoryData<EntryKind, byte[], byte[]?> Entries => new()
    {
        { EntryKind.DeleteRange, KeyWithEmptyEnd, Key },
        { EntryKind.DeleteRange, [.. Bytes(2, "z"u8), .. Key, 0x12, 0x80, 0], Key }, // The last field wins, with a padded length.
        { EntryKind.Txn, Bytes(3, Bytes(4, Bytes(2, Bytes(3, KeyWithEmptyEnd)))), Bytes(3, Bytes(4, Bytes(2, Bytes(3, Key)))) },
        { EntryKind.Txn, Bytes(1, [.. Bytes(3, "a"u8), .. Bytes(64, [])]), Bytes(1, [.. Bytes(3, "a"u8), .. Number(4, 0)]) },
        { EntryKind.Txn, Bytes(2, Bytes(1, [.. Key, .. Bytes(7, [])])), Bytes(2, Bytes(1, Key)) }, // etcd could not decode it.
        { EntryKind.DeleteRange, [.. Key, .. Bytes(2, [0])], null },
        { EntryKind.Put, KeyWithEmptyEnd, null }, // An empty value.
        { EntryKind.DeleteRange, [.. KeyWithEmptyEnd, 0x0a], null }, // Malformed.
    };

    [Theory]
    [MemberData(nameof(Entries))]
    public void Only_an_ambiguous_body_is_rewritten_and_the_header_stays(EntryKind kind, byte[] body, byte[]? canonical)
    {
        var header = new EntryHeader(RequestId: 7, "alice"u8.ToArray(), AuthRevision: 3, Rules: 1);

        var rewritten = AmbiguousEntry.Rewrite(EntryEnvelope.Encode(kind, body, header));

        Assert.Equal(canonical is null ? null : EntryEnvelope.Encode(kind, canonical, header).ToArray(), rewritten?.ToArray());
    }

    [Fact]
    public async Task One_in_the_WAL_deletes_one_key_and_a_snapshot_takes_it_out_of_the_replay()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a");
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "a", "1");
        await V3ReplicationTests.PutAsync(cluster, cluster["a"], "b", "2");
        await cluster.StopAsync("a");
        using (var directory = Open(cluster, "a"))
        {
            var recovered = directory.Startup.Read(static _ => false);
            var id = recovered.Entries[^1].Id with { Index = recovered.Entries[^1].Index + 1 };
            directory.Startup.BeginWriting();
            directory.Wal.Save(
                recovered.State with { Commit = id.Index },
                [recovered.Entries[^1] with { Id = id, Data = V3CommandCodec.Encode(1, EntryKind.DeleteRange, KeyWithEmptyEnd) }]);
        }

        var member = await cluster.RestartAsync("a");
        await cluster.LeaderAsync();
        await cluster.StopAsync("a");

        Assert.Equal((null, "2"), (V3ReplicationTests.Read(member, "a"), V3ReplicationTests.Read(member, "b")));
        Assert.DoesNotContain(LogOf(cluster, "a"), IsAmbiguous);
    }

    private static bool IsAmbiguous(Entry entry) => entry.Type == EntryType.Normal && AmbiguousEntry.Rewrite(entry.Data) is not null;

    private static List<Entry> LogOf(RunningCluster cluster, string name)
    {
        using var directory = Open(cluster, name);
        return [.. directory.Startup.Read(static _ => false).Entries.Where(static entry => entry.Type == EntryType.Normal)];
    }

    private static DataDirectory Open(RunningCluster cluster, string name) => DataDirectory.Open(
        cluster.DiskOf(name), new DataDirectoryOptions { Path = "/data", Dialect = Dialect.Etcd34 }, NullLogger.Instance);
}
