using System.Buffers;
using System.Text;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.HandOver;
using Netcd.Wire;

namespace Netcd.TestKit.Tests.HandOver;

/// <summary>Plants each fault in the files of a real etcd 3.6.</summary>
public sealed class HandOverCheckerTests
{
    private static readonly HandOverFiles Good = Read("etcd-3.6.4-v3");
    private static readonly MemberId Member = Good.Members.Keys.Single();
    private static readonly MemberId Stranger = new(0xabc);
    private static readonly SnapshotContents Newest = Good.Snapshots[^1];

    private static readonly Dictionary<string, HandOverFiles> Planted = new()
    {
        ["v2 write"] = Append(V2("PUT", "/1/key")),
        ["v2 sync"] = Append(V2("SYNC", "")),
        ["v2 read"] = Append(V2("QGET", "/0/version")),
        ["wrapped v2 write"] = Append(Request(kind: 2, V2("PUT", "/1/key"))),
        ["v2 version"] = Append(V2("PUT", "/0/version", "3.6.0")),
        ["v2 attributes"] = Append(V2("PUT", $"/0/members/{Member}/attributes", "{}")),
        ["v2 attributes of a stranger"] = Append(V2("PUT", $"/0/members/{Stranger}/attributes", "{}")),
        ["attributes of a stranger"] = Append(Attributes(Stranger)),
        ["attributes of a removed member"] = Append(Attributes(Good.Removed.Single())),
        ["no ID"] = Append(Encode(static writer => writer.Bytes(4, "\n\u0001k"u8))),
        ["unknown kind"] = Append(Request(kind: 1400, [])),
        ["truncated request"] = Append(Request(kind: 4, "\n\u0001k"u8.ToArray())[..^1]),
        ["version 3.7"] = Append(Request(kind: 1300, Encode(static writer => writer.Bytes(1, "3.7.0"u8)))),
        ["flagged learner"] = Append(AddLearner("""{"isLearner":true}"""), EntryType.ConfChange),
        ["unflagged learner"] = Append(AddLearner("{}"), EntryType.ConfChange),
        ["v2 keys"] = WithNewest(Newest with { V2Paths = ["/1/key"] }),
        ["learner only for Raft"] = WithNewest(Newest with { ConfState = Newest.ConfState.Add(Stranger, true) }),
        ["member only in the snapshot"] = WithNewest(
            Newest with { ConfState = Newest.ConfState.Add(Stranger, false), Members = Newest.Members.Add(Stranger, false) }) with
        {
            BackendIndex = Newest.Index,
        },
        ["learner listed as a voter"] = Good with { ConfState = Good.Members.SetItem(Member, true) },
        ["restored by etcdutl"] = Good with { ConfState = Good.Members.Clear().Add(Stranger, false) },
        ["db behind the snapshot"] = Good with { BackendIndex = Newest.Index - 1 },
        ["marker before its db"] = Good with { MarkerIndex = Good.BackendIndex + 1 },
        ["cluster version"] = Good with { ClusterVersion = new Version(3, 7) },
        ["storage version"] = Good with { StorageVersion = new Version(3, 7) },
    };

    [Theory]
    [InlineData("v2 write", "v2 request: PUT /1/key", "v2 request: PUT /1/key")]
    [InlineData("v2 sync", "v2 request: SYNC", "v2 request: SYNC")]
    [InlineData("v2 read", "v2 request: QGET", "v2 request: QGET")]
    [InlineData("wrapped v2 write", "v2 request: PUT /1/key", "v2 request: PUT /1/key")]
    [InlineData("v2 version", null, "v2 request: PUT /0/version")]
    [InlineData("v2 attributes", null, "v2 request: PUT /0/members")]
    [InlineData("v2 attributes of a stranger", "never was a member", "v2 request")]
    [InlineData("attributes of a stranger", "never was a member", "never was a member")]
    [InlineData("attributes of a removed member", null, null)]
    [InlineData("no ID", "neither an ID nor a header", "neither an ID nor a header")]
    [InlineData("unknown kind", "unknown kind (1400)", "unknown kind (1400)")]
    [InlineData("truncated request", "cannot be decoded", "cannot be decoded")]
    [InlineData("version 3.7", "sets the cluster version 3.7", null)]
    [InlineData("flagged learner", null, null)]
    [InlineData("unflagged learner", "without isLearner", "without isLearner")]
    [InlineData("v2 keys", "has v2 data", "has v2 data")]
    [InlineData("learner only for Raft", "Raft configuration differ", "Raft configuration differ")]
    [InlineData("member only in the snapshot", "and of db differ", "and of db differ")]
    [InlineData("learner listed as a voter", "db and its Raft configuration", "db and its Raft configuration")]
    [InlineData("restored by etcdutl", null, null)]
    [InlineData("db behind the snapshot", "before the snapshot", "before the snapshot")]
    [InlineData("marker before its db", null, "before the snapshot")]
    [InlineData("cluster version", "has the cluster version 3.7", null)]
    [InlineData("storage version", "has the storage version 3.7", null)]
    public void A_fault_is_found_for_the_versions_that_it_stops(string planted, string? under36, string? under37)
    {
        foreach (var (minor, expected) in new[] { (6, under36), (7, under37) })
        {
            var faults = new HandOverChecker(minor).Check(Planted[planted]);
            Assert.True(
                expected is null ? faults is [] : faults is [var fault] && fault.Contains(expected, StringComparison.Ordinal),
                $"3.{minor}: {string.Join('\n', faults)}");
        }
    }

    [Fact]
    public void Only_as_many_learners_pass_as_the_etcd_allows()
    {
        var members = Good.Members.Add(Stranger, true).Add(new MemberId(0xdef), true);
        var files = Good with { Members = members, ConfState = members, Snapshots = [] };

        Assert.Contains("has 2 learners", Assert.Single(new HandOverChecker(7).Check(files)), StringComparison.Ordinal);
        Assert.Empty(new HandOverChecker(7) { LearnersMax = 2 }.Check(files));
    }

    [Fact]
    public void What_precedes_the_newest_snapshot_counts_unless_history_is_ignored()
    {
        var old = Good.Entries.Last(entry => entry.Index == Newest.Index);
        var files = Good with
        {
            Entries = Good.Entries.Replace(old, old with { Type = EntryType.Normal, Data = V2("PUT", "/1/key") }),
            Snapshots = Good.Snapshots.SetItem(0, Good.Snapshots[0] with { V2Paths = ["/1/key"] }),
        };

        Assert.Equal(2, new HandOverChecker(7).Check(files).Count);
        Assert.Empty(new HandOverChecker(7) { IgnoresHistory = true }.Check(files));
    }

    [Theory]
    [InlineData("etcd-3.6.4-v3", 6)]
    [InlineData("etcd-3.6.4-v3-kill9", 6)]
    [InlineData("etcd-3.6.4-v3-kill9", 7)]
    [InlineData("etcd-3.7.1-v3", 7)]
    public void The_files_of_a_real_etcd_pass(string fixture, int minor) => Assert.Empty(new HandOverChecker(minor).Check(Read(fixture)));

    [Theory]
    [InlineData("etcd-3.7.1-v3", 6, "has the storage version 3.7")]
    [InlineData("etcd-3.5.30-v3", 6, "has v2 data, such as /1/")]
    [InlineData("etcd-3.5.9-v2", 7, "is a v2 request")]
    public void Files_that_an_etcd_refuses_fail(string fixture, int minor, string expected) =>
        Assert.Contains(new HandOverChecker(minor).Check(Read(fixture)), fault => fault.Contains(expected, StringComparison.Ordinal));

    [Fact]
    public void A_joint_membership_change_fails()
    {
        const ulong EntryRecord = 2, JointChange = 2;
        using var fixture = EtcdFixture.Unpack("etcd-3.6.4-v3");
        var segment = Directory.GetFiles(Path.Combine(fixture.DataDirectories[0], "member/wal"), "*.wal").Single();
        var entry = Encode(static writer =>
        {
            writer.Varint(1, JointChange);
            writer.Varint(2, Good.Entries[^1].Term);
            writer.Varint(3, Good.Entries[^1].Index + 1);
        });
        var (bytes, end, crc) = (File.ReadAllBytes(segment), 0, 0U);
        for (int length; end < bytes.Length && (length = BitConverter.ToInt32(bytes, end)) > 0; end += 8 + length + (bytes[end + 7] & 7))
        {
            var record = new ProtoReader(bytes.AsSpan(end + 8, length));
            record.Next();
            record.Skip();
            record.Next();
            crc = (uint)record.Varint();
        }

        var appended = Encode(writer =>
        {
            writer.Varint(1, EntryRecord);
            writer.Varint(2, ~entry.Aggregate(~crc, System.Numerics.BitOperations.Crc32C));
            writer.Bytes(3, entry);
        });
        File.WriteAllBytes(segment, [.. bytes[..end], .. BitConverter.GetBytes((long)appended.Length), .. appended]);

        var failure = Assert.Throws<InvalidDataException>(
            () => new HandOverChecker(6).Verify(new PhysicalFileSystem(), fixture.DataDirectories[0]));
        Assert.Contains("has the unknown type 2", failure.Message, StringComparison.Ordinal);
    }

    private static HandOverFiles Read(string name)
    {
        using var fixture = EtcdFixture.Unpack(name);
        return HandOverFiles.Read(new PhysicalFileSystem(), fixture.DataDirectories[0]);
    }

    private static HandOverFiles WithNewest(SnapshotContents snapshot) =>
        Good with { Snapshots = Good.Snapshots.SetItem(Good.Snapshots.Count - 1, snapshot) };

    private static HandOverFiles Append(byte[] data, EntryType type = EntryType.Normal)
    {
        var id = new EntryId(Good.Entries[^1].Term, Good.Entries[^1].Index + 1);
        return Good with { Entries = Good.Entries.Add(new Entry { Type = type, Id = id, Data = data }) };
    }

    private static byte[] V2(string method, string path, string value = "") => Encode(writer =>
    {
        writer.Varint(1, 1);
        writer.Bytes(2, Encoding.UTF8.GetBytes(method));
        writer.Bytes(3, Encoding.UTF8.GetBytes(path));
        writer.Bytes(4, Encoding.UTF8.GetBytes(value));
    });

    private static byte[] Request(int kind, byte[] body) => Encode(writer =>
    {
        writer.Varint(1, 1);
        writer.Bytes(kind, body);
    });

    private static byte[] Attributes(MemberId member) => Request(kind: 1301, Encode(writer => writer.Varint(1, member.Value)));

    private static byte[] AddLearner(string json)
    {
        var output = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(
            output, new ConfChange { Type = ConfChangeType.AddLearner, Member = Stranger, Context = Encoding.UTF8.GetBytes(json) });
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Encode(Action<ProtoWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new ProtoWriter(output));
        return output.WrittenSpan.ToArray();
    }
}
