using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Options;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Startup;

/// <summary>Replays a log in which an etcd added a learner, moved it and promoted it. Only 3.5.31 and later still had a learner.</summary>
public sealed class LearnerReplayTests
{
    private static readonly MemberRecord Self = new() { Id = new MemberId(1), PeerUrls = ["http://a:2380"] };
    private static readonly MemberRecord Other = new() { Id = new MemberId(2), PeerUrls = ["http://b:2380"] };

    [Theory]
    [InlineData("3.5.30", false, 1)]
    [InlineData("3.5.33", false, 2)]
    [InlineData("3.5.33", true, 1)] // Its own result, which netcds that have not been upgraded still have.
    public async Task The_voters_are_those_of_the_etcd_unless_an_older_netcd_has_applied_the_log(string etcd, bool wasApplied, int voters)
    {
        var disk = new MemoryFileSystem();
        using (var directory = DataDirectory.Open(disk, new DataDirectoryOptions { Path = "/data" }, NullLogger.Instance))
        {
            directory.Create(new WalMetadata(Self.Id, new ClusterId(1)));
            directory.Wal.Save(new HardState(Term: 1, MemberId.None, Commit: 4),
            [
                EntryOf(1, ConfChangeType.AddMember, Self.Id, MemberJson.WriteContext(Self)),
                EntryOf(2, ConfChangeType.AddLearner, Other.Id, MemberJson.WriteContext(Other with { IsLearner = true })),
                EntryOf(3, ConfChangeType.UpdateMember, Other.Id, MemberJson.WriteContext(Other)),
                EntryOf(4, ConfChangeType.AddMember, Other.Id, MemberJson.WritePromotion(Other.Id)),
            ]);
            Action<ulong, Version> takeOver =
                wasApplied ? directory.EtcdReleases.Add : new EtcdReleaseHistory(directory.EtcdReleases).Follow;
            takeOver(5, Version.Parse(etcd));
        }

        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        var network = new MemoryNetwork(clock);
        for (var start = 0; start < 2; start++)
        {
            await using var member = await Member.StartAsync(
                new MemberOptions { Name = "a", DataDirectory = "/data", Threads = MemberLoop.OfTest }, disk, clock,
                NullLoggerFactory.Instance, network.Connect, network, CancellationToken.None);

            await member.ReadStatusAsync(); // Waits for the driver, which elects a sole voter at once.
            await member.ReadStatusAsync();
            Assert.Equal(voters == 1, member.Progress.Term > 1);
        }
    }

    private static Entry EntryOf(ulong index, ConfChangeType type, MemberId member, byte[] context)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, new ConfChange { Type = type, Member = member, Context = context });
        return new Entry { Type = EntryType.ConfChange, Id = new EntryId(Term: 1, index), Data = data.WrittenMemory };
    }
}
