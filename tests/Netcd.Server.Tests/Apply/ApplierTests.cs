using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Driver;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.Server.V2;
using Netcd.Store.V2;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Transport;

namespace Netcd.Server.Tests.Apply;

public sealed class ApplierTests : IDisposable
{
    private const string Header = "a206020805"; // The header of a v3 request, with its ID.

    private readonly V2Store _store = new();
    private readonly PendingProposals _pending = new(
        new TestClock(DateTimeOffset.UnixEpoch), TimeSpan.FromSeconds(7), _ => ProposalResult.TimedOut, DedicatedThreads.Instance);

    public static TheoryData<string, V2Command, string> Puts => new()
    {
        { "nothing given", Put(), "Set" },
        { "prevExist=false", Put() with { PrevExist = false }, "105" }, // /1/k exists.
        { "prevExist=true", Put() with { PrevExist = true }, "Update" },
        { "prevExist=true and a comparison", Put() with { PrevExist = true, PrevValue = "old"u8.ToArray() }, "CompareAndSwap" },
        { "prevExist=false and a comparison", Put() with { PrevExist = false, PrevIndex = 1 }, "105" },
        { "a comparison alone", Put() with { PrevIndex = 1 }, "CompareAndSwap" },
        { "POST", Put() with { Method = V2Method.Post, Path = KeyPath.Parse("/1/q") }, "Create" },
        { "DELETE", Put() with { Method = V2Method.Delete }, "Delete" },
        { "DELETE with a comparison", Put() with { Method = V2Method.Delete, PrevIndex = 1 }, "CompareAndDelete" },
    };

    [Theory, MemberData(nameof(Puts))]
    public async Task A_command_maps_to_the_same_store_operation_as_in_etcd(string what, V2Command command, string outcome)
    {
        _store.Set(KeyPath.Parse("/1/k"), directory: false, "old"u8.ToArray(), Expiration.None, nowNs: 0);
        var wait = _pending.Add(command.RequestId);

        Applier(allowV3: false).ApplyCommand(EntryOf(V2CommandCodec.Encode(command)), nowNs: 0);

        var result = Assert.IsType<ProposalResult.V2Applied>(await wait).Result;
        var actual = result switch
        {
            V2WriteResult.Done done => done.Event.Action.ToString(),
            V2WriteResult.Refused refused => ((int)refused.Error.Code).ToString(System.Globalization.CultureInfo.InvariantCulture),
            _ => "",
        };
        Assert.True(outcome == actual, $"{what}: {actual}, expected {outcome}");
    }

    [Fact]
    public void A_no_op_entry_changes_nothing()
    {
        Applier(allowV3: false).ApplyCommand(EntryOf([]), nowNs: 0);

        Assert.Equal(0UL, _store.CurrentIndex);
    }

    [Fact]
    public async Task An_unknown_method_changes_nothing_and_completes_the_proposal()
    {
        var wait = _pending.Add(1);

        Applier(allowV3: false).ApplyCommand(EntryOf([0x08, 1, 0x12, 3, (byte)'F', (byte)'O', (byte)'O']), nowNs: 0);

        Assert.Same(ProposalResult.UnknownMethod, await wait);
        Assert.Equal(0UL, _store.CurrentIndex);
    }

    /// <summary>Encoded as by etcd 3.4.23 and 3.5.9, without the header.</summary>
    public static TheoryData<string, string> HarmlessV3Requests => new()
    {
        { "3a0408051001", "a compaction" },
        { "3a020801", "a compaction, as etcd does it by itself" },
        { "5200", "a look at the alarms" },
        { "520e080110f3e1a8b2c4d5e6f7011801", "an alarm" },
        { "2a030a0161", "a delete" },
        { "4a020805", "the end of a lease" },
        { "5a00", "a checkpoint of leases" },
        { "320712051a030a0161", "a transaction that only deletes" },
        { "1a030a0161", "a range" },
        { "aa3f00", "a question whether authentication is on" },
        { "c23e00", "an attempt to switch authentication on, which needs a user root" },
        { "9a3f00", "authentication is switched off, as it is" },
        { "ea44030a0161", "a user is deleted" },
        { "fa44060a0161120162", "a password is changed" },
        { "9a4b060a0161120062", "a right is given to a role" },
        { "b251020801", "a plan to go back a version" },
    };

    [Theory, MemberData(nameof(HarmlessV3Requests))]
    public void A_v3_request_that_stores_nothing_is_skipped(string data, string what)
    {
        Applier(allowV3: false).ApplyCommand(EntryOf(Convert.FromHexString(data + Header)), nowNs: 0);

        Assert.True(_store.CurrentIndex == 0, what);
    }

    public static TheoryData<string, string> V3Writes => new()
    {
        { "22060a0161120131", "a key" },
        { "420d08d8041088c2a6bbd6d0e88d64", "a lease" },
        { "32220a051a01622001120812060a0164120131120812060a016512013212051a030a0162", "a key" },
        { "32081206220412021200", "a key" }, // In a nested transaction.
        { "e2440c0a04726f6f74120272701a00", "users or roles" },
        { "824b030a0161", "users or roles" },
        { "c2bb0100", "what only a later version of etcd knows (field 3000)" },
    };

    [Theory, MemberData(nameof(V3Writes))]
    public void A_v3_write_is_skipped_only_with_allow_v3_keys(string data, string written)
    {
        var entry = EntryOf(Convert.FromHexString(data + Header));

        Applier(allowV3: true).ApplyCommand(entry, nowNs: 0);
        var error = Assert.Throws<EntryNotApplicableException>(() => Applier(allowV3: false).ApplyCommand(entry, nowNs: 0));

        Assert.Contains($"index 7 of term 2 cannot be applied: it writes {written} by", error.Message, StringComparison.Ordinal);
        Assert.Contains("--allow-v3-keys", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Undecodable_data_is_an_error_that_names_the_entry()
    {
        var garbledContext = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(garbledContext, new ConfChange
        {
            Type = ConfChangeType.AddMember,
            Member = new MemberId(1),
            Context = "{"u8.ToArray(),
        });
        Action[] attempts =
        [
            () => Applier(allowV3: true).ApplyCommand(EntryOf([0x12, 0x7f]), nowNs: 0),
            () => Applier(allowV3: true).ApplyConfChange(EntryOf([0x22, 0x7f]), nowNs: 0),
            () => Applier(allowV3: true).ApplyConfChange(EntryOf(garbledContext.WrittenSpan.ToArray()), nowNs: 0),
        ];

        Assert.All(attempts, attempt => Assert.Contains(
            "index 7 of term 2", Assert.Throws<EntryNotApplicableException>(attempt).Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Attributes_published_by_a_removed_member_are_ignored()
    {
        var membership = new ClusterMembership(new WalMetadata(new MemberId(1), new ClusterId(1)), new ClusterState(_store));
        var member = new MemberRecord { Id = new MemberId(1), PeerUrls = ["http://one:2380"] };
        membership.Apply(
            new ConfChange { Type = ConfChangeType.AddMember, Member = member.Id, Context = MemberJson.WriteContext(member) },
            index: 1, etcd: null, nowNs: 0);
        membership.Apply(new ConfChange { Type = ConfChangeType.RemoveMember, Member = member.Id }, index: 1, etcd: null, nowNs: 0);
        var index = _store.CurrentIndex;
        var wait = _pending.Add(5);

        Applier(membership, allowV3: false).ApplyCommand(
            EntryOf(V2CommandCodec.Encode(Put() with { RequestId = 5, Path = KeyPath.Parse("/0/members/1/attributes") })),
            nowNs: 0);

        Assert.Same(ProposalResult.Done, await wait);
        Assert.Equal(index, _store.CurrentIndex);
    }

    [Fact]
    public void A_new_member_dials_no_peer_URL_from_before_its_addition()
    {
        var self = new MemberRecord { Id = new MemberId(1), PeerUrls = ["http://new:2380"] };
        var leader = new MemberRecord { Id = new MemberId(2), PeerUrls = ["http://copy:2380"] };
        var original = leader with { PeerUrls = ["http://original:2380"] };
        var membership = new ClusterMembership(new WalMetadata(self.Id, new ClusterId(1)), new ClusterState(_store));
        membership.AddJoined([self, leader]);
        var network = new MemoryNetwork(TimeProvider.System);
        var peers = Connect(network, self, membership);
        Connect(network, leader, membership);
        var roster = new PeerRoster(self.Id, peers);
        roster.Reset(membership.Current);
        var applier = Applier(membership, roster, allowV3: false);

        Assert.True(ReachesLeaderAfter(ConfChangeType.AddMember, original));
        Assert.True(ReachesLeaderAfter(ConfChangeType.UpdateMember, leader));
        Assert.True(ReachesLeaderAfter(ConfChangeType.AddMember, self));
        Assert.False(ReachesLeaderAfter(ConfChangeType.UpdateMember, original));

        bool ReachesLeaderAfter(ConfChangeType type, MemberRecord member)
        {
            var data = new ArrayBufferWriter<byte>();
            ConfChangeCodec.Encode(data, new ConfChange { Type = type, Member = member.Id, Context = MemberJson.WriteContext(member) });
            Assert.NotNull(applier.ApplyConfChange(EntryOf(data.WrittenSpan.ToArray()) with { Type = EntryType.ConfChange }, nowNs: 0));
            return peers.ActiveSince(leader.Id) is not null;
        }
    }

    public void Dispose() => _pending.Dispose();

    private static V2Command Put() => new()
    {
        RequestId = 1,
        Method = V2Method.Put,
        Path = KeyPath.Parse("/1/k"),
        Value = "new"u8.ToArray(),
    };

    private static Entry EntryOf(byte[] data) =>
        new() { Type = EntryType.Normal, Id = new EntryId(Term: 2, Index: 7), Data = data };

    private Applier Applier(bool allowV3) =>
        Applier(new ClusterMembership(new WalMetadata(new MemberId(1), new ClusterId(1)), new ClusterState(_store)), allowV3);

    private static IPeerTransport Connect(MemoryNetwork network, MemberRecord member, ClusterMembership membership) => network.Connect(
        new TransportOptions
        {
            Id = member.Id,
            ClusterId = new ClusterId(1),
            PeerUrls = member.PeerUrls,
            Version = ReportedVersion.Etcd3,
            ElectionTimeout = TimeSpan.FromSeconds(1),
        },
        new PeerReceiver(member.Id, membership, new DriverInbox()));

    private Applier Applier(ClusterMembership membership, bool allowV3)
    {
        var peers = Connect(new MemoryNetwork(TimeProvider.System), new MemberRecord { Id = new MemberId(1) }, membership);
        return Applier(membership, new PeerRoster(new MemberId(1), peers), allowV3);
    }

    private Applier Applier(ClusterMembership membership, PeerRoster roster, bool allowV3)
    {
        var membershipLogger = new MembershipLogger(new ClusterId(1), loggedIndex: 0, NullLogger.Instance);
        var waits = new WaitClock(TimeProvider.System);
        var slow = new SlowRequestLog(waits, new MemberOptions { Name = "default", DataDirectory = "/data" }, NullLogger.Instance);
        return new Applier(
            new V2Applier(_store, new ClusterState(_store)),
            v3Applier: null,
            membership,
            new VersionGate(membership, ReportedVersion.Etcd3, membershipLogger),
            etcdReleaseAt: static _ => null,
            roster,
            _pending,
            new WriteTracer(_pending, waits, slow),
            allowV3,
            membershipLogger,
            NullLogger.Instance);
    }
}
