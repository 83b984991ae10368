using System.Text;
using System.Text.RegularExpressions;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.State;
using Netcd.TestKit;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Backup;

/// <summary>A restore from a backup makes the file of its replay a member's <c>db</c>. A restore that rewrites it is the model.</summary>
public sealed partial class KeptScratchFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1, 20, 10, 1)] // The keys are inline in the root.
    [InlineData(300, 100, 0, 2)]
    [InlineData(300, 100, 300, 3)]
    [InlineData(0, 9_000, 600, 4)]
    [InlineData(600, 9_000, 50, 5)]
    [InlineData(100, 600_000, 200, 6)] // The replay commits on its way.
    public void Each_member_has_the_same_keys_and_no_byte_of_a_compacted_value(int baseWrites, int valueBytesMax, int logWrites, ulong seed)
    {
        var model = Restore("model", isKept: false, memberCount: 1, (baseWrites, valueBytesMax, logWrites, seed)).Single();

        var kept = Restore("kept", isKept: true, memberCount: 2, (baseWrites, valueBytesMax, logWrites, seed));

        Assert.Equal(File.ReadAllBytes(kept[0]), File.ReadAllBytes(kept[1]));
        Assert.Equal(ListPairs(model), ListPairs(kept[0]));
        Assert.Equal(ListMarks(model), ListMarks(kept[0]));
        Assert.InRange(new FileInfo(kept[0]).Length, 1, (new FileInfo(model).Length * 3 / 2) + (1 << 20));
        Assert.Equal(["kept", "model"], Directory.GetFileSystemEntries(_directory.Path).Select(Path.GetFileName).Order());
    }

    [Fact]
    public void The_values_are_written_once_and_only_their_owner_can_read_them()
    {
        var files = new PhysicalFileSystem { IsAlwaysPrivate = true };
        using var replay = Replay(isKept: true, (BaseWrites: 500, ValueBytesMax: 9_000, LogWrites: 0, Seed: 7));

        CopyOf(replay.FreezeData(), [new("a", [])]).Write(files, new() { Path = _directory.Child("a") }, Identity(), static _ => { });

        var db = new FileInfo(_directory.Child("a/member/snap/db"));
        Assert.InRange(files.TransferredBytes, 1, db.Length / 4);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, db.UnixFileMode);
    }

    [Fact]
    public void A_restore_that_has_ended_survives_a_power_cut()
    {
        var files = new MemoryFileSystem();
        using var replay = Replay(isKept: true, (BaseWrites: 50, ValueBytesMax: 9_000, LogWrites: 50, Seed: 8));

        CopyOf(replay.FreezeData(), [new("a", [])]).Write(files, new() { Path = "/data" }, Identity(), static _ => { });

        var written = files.ReadAll("/data/member/snap/db");
        Assert.Equal(written, files.Crash(CrashKind.LoseUnsynced, seed: 0).ReadAll("/data/member/snap/db"));
    }

    [Fact]
    public void A_restore_that_is_cut_short_leaves_nothing()
    {
        using var replay = Replay(isKept: true, (BaseWrites: 50, ValueBytesMax: 9_000, LogWrites: 50, Seed: 9));
        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path)); // A kill during the download and the replay would leave this.

        Assert.Throws<IOException>(() => CopyOf(replay.FreezeData(), [new("a", [])], () =>
        {
            Assert.Equal(["netcdctl.part"], Directory.GetFileSystemEntries(_directory.Child("a")).Select(Path.GetFileName));
            throw new IOException();
        }).WriteTo([(new() { Path = _directory.Child("a") }, Identity())], static _ => { }));

        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path));
    }

    [GeneratedRegex("<value [0-9]+>")]
    private static partial Regex Mark();

    private static WalMetadata Identity() => new(new MemberId(1), new ClusterId(2));

    private static DataCopy CopyOf(V3Data data, RestoredMember[] members, Action? beforePublishing = null) =>
        new(SavedSnapshot.LogFor(members: 1), members, Dialect.Etcd34, data, v2Bump: 0) { RequireValidSource = beforePublishing };

    private static SortedSet<string> ListMarks(string db) =>
        [.. Mark().Matches(Encoding.Latin1.GetString(File.ReadAllBytes(db))).Select(static match => match.Value)];

    private static List<string> ListPairs(string db)
    {
        List<string> pairs = [];
        BackendCheckpoint.Read(DataCopy.Files, db, [.. MvccLoader.Buckets, "members", "cluster"], (bucket, key, value) =>
            pairs.Add($"{bucket} {Convert.ToHexString(key)} {Wire.Crc32C.Update(0, value)}"));
        return pairs;
    }

    /// <summary>Writes to few keys, and compacts in the base and in the log.</summary>
    private LogReplay Replay(bool isKept, (int BaseWrites, int ValueBytesMax, int LogWrites, ulong Seed) shape)
    {
        var (random, state, number) = (new SeededRandom(shape.Seed), new AppliedState(), 0);
        var applier = new MvccCommandApplier(state.V3Store, leaseTtlSecondsMin: 1);
        for (var write = 0; write < shape.BaseWrites; write++)
        {
            applier.Apply(V3CommandCodec.Decode(Next(write == shape.BaseWrites / 3, state.V3Store.CurrentRevision))!);
        }

        var replay = LogReplay.Open(
            new(_directory.Path, isKept), v2Data: null,
            output => SnapshotBackend.Write(snapshotIndex: 1000, BackendMembership.Empty, state.Freeze().Buckets, output));
        for (var write = 0; write < shape.LogWrites; write++)
        {
            var data = Next(write == shape.LogWrites * 9 / 10, replay.V3Store.CurrentRevision);
            replay.Apply(new Entry { Id = new(1, 1001 + (ulong)write), Type = EntryType.Normal, Data = data }, ApplyRules.None, nowNs: 0);
        }

        return replay;

        ReadOnlyMemory<byte> Next(bool compacts, long revision)
        {
            var key = Encoding.ASCII.GetBytes($"k{random.Below(1 + ((shape.BaseWrites + shape.LogWrites) / 4))}");
            var value = Encoding.ASCII.GetBytes($"<value {number++}>".PadRight(random.Below(shape.ValueBytesMax), '.'));
            MvccRequest request = random.OneIn(9)
                ? new DeleteRangeRequest(KeyRange.Of(key), WithPrevious: false)
                : new PutRequest { Key = key, Value = value };
            return compacts
                ? V3CommandCodec.EncodeCompaction(requestId: 1, revision)
                : V3CommandCodec.Encode(request, V3CommandCodec.HeaderOf(requestId: 1, caller: default, ApplyRules.None));
        }
    }

    /// <returns>The <c>db</c> of each member.</returns>
    private string[] Restore(string name, bool isKept, int memberCount, (int, int, int, ulong) shape)
    {
        using var replay = Replay(isKept, shape);
        var paths = Enumerable.Range(0, memberCount).Select(member => _directory.Child($"{name}/m{member}")).ToList();
        replay.FreezeData().UseRaised(bump: 1000, _directory.Path, data => CopyOf(data, [new("a", []) { Id = new MemberId(1) }])
            .WriteTo([.. paths.Select(static path => (new DataDirectoryOptions { Path = path }, Identity()))], static _ => { }));
        return [.. paths.Select(static path => $"{path}/member/snap/db")];
    }
}
