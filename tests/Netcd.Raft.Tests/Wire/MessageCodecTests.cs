using System.Buffers;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Raft.Tests.Wire;

public class MessageCodecTests
{
    private const string RecordedAppend =
        "0803109593bddbfcba83cf6618baf1c0f593c5a4da462002280230033a8e010800100218042285010882f0debdb8bfa8dd3812"
        + "035055541a262f302f6d656d626572732f343662343932323933656230333862612f6174747269627574657322357b226e616d"
        + "65223a226d31222c22636c69656e7455524c73223a5b22687474703a2f2f3132372e302e302e313a3532353631225d7d280032"
        + "003800480050005800600068007000780080010040034a0a12080a0228001000180050005800";

    /// <summary>Messages as etcd sent them.</summary>
    public static TheoryData<Dialect, MessageType, string> Recorded => new()
    {
        { Dialect.Etcd23, MessageType.Heartbeat, "08081000180020002800300040004a0812060a001000180050005800" },
        {
            Dialect.Etcd23, MessageType.Append,
            "080310e6ff859091c5f5f321188e98f0b6e8b5eea57f2002280130033a060800100218044003"
            + "4a0812060a001000180050005800"
        },
        {
            Dialect.Etcd34, MessageType.Vote,
            "0805109593bddbfcba83cf6618baf1c0f593c5a4da4620022801300240004a0a12080a0228001000180050005800"
        },
        {
            Dialect.Etcd34, MessageType.Append,
            RecordedAppend
        },
        {
            Dialect.Etcd34, MessageType.Heartbeat,
            "0808109593bddbfcba83cf6618baf1c0f593c5a4da4620022800300040054a0a12080a0228001000180050005800"
        },
        {
            Dialect.Etcd34, MessageType.TimeoutNow,
            "080e109593bddbfcba83cf6618baf1c0f593c5a4da4620022800300040004a0a12080a0228001000180050005800"
        },
        {
            Dialect.Etcd34, MessageType.PreVote,
            "081110b194d7e3feba9d93ee0118eacfe2c9c28db4b1950120022801300240004a0a12080a0228001000180050005800"
        },
    };

    [Theory]
    [InlineData(MessageType.HeartbeatResponse, 1, true, false)]
    [InlineData(MessageType.HeartbeatResponse, 2, false, true)]
    [InlineData(MessageType.Snapshot, 2, false, true)]
    [InlineData(MessageType.AppendResponse, 1, false, false)]
    [InlineData(MessageType.AppendResponse, 2, false, false)]
    public void The_flags_of_netcd_travel_in_the_reject_hint(MessageType type, ulong hint, bool avoidsLeadership, bool isForRepair)
    {
        var bytes = Encoded(new Message { Type = type, RejectHint = hint }, Dialect.Etcd34);

        var read = MessageCodec.Decode(bytes);

        Assert.Equal((avoidsLeadership, isForRepair), (read.AvoidsLeadership, read.IsForRepair));
        Assert.Equal(bytes, Encoded(read, Dialect.Etcd34));
    }

    [Theory]
    [InlineData(MessageType.Heartbeat)]
    [InlineData(MessageType.Append)]
    public void A_leader_says_in_the_reject_hint_that_it_checks_the_terms_of_proposals(MessageType type)
    {
        var bytes = Encoded(new Message { Type = type, ChecksProposalTerms = true }, Dialect.Etcd34);

        Assert.Equal(Encoded(new Message { Type = type, RejectHint = 3 }, Dialect.Etcd34), bytes);
        Assert.True(MessageCodec.Decode(bytes).ChecksProposalTerms);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(7, 100)]
    public void A_proposal_with_a_term_has_a_type_that_etcd_does_not_know(ulong term, byte typeOnWire)
    {
        var bytes = Encoded(new Message { Type = MessageType.Propose, Term = term }, Dialect.Etcd34);

        var read = MessageCodec.Decode(bytes);

        Assert.Equal((typeOnWire, MessageType.Propose, term), (bytes[1], read.Type, read.Term));
    }

    [Theory, MemberData(nameof(Recorded))]
    public void Messages_from_etcd_round_trip_byte_for_byte(Dialect dialect, MessageType type, string hex)
    {
        var bytes = Convert.FromHexString(hex);

        var message = MessageCodec.Decode(bytes);

        Assert.Equal(type, message.Type);
        Assert.Equal(type, MessageCodec.PeekType(bytes));
        Assert.Equal(bytes, Encoded(message, dialect));
    }

    [Fact]
    public void A_recorded_append_decodes_to_the_expected_fields()
    {
        var message = MessageCodec.Decode(Convert.FromHexString(RecordedAppend));

        Assert.Equal(new MemberId(0x46b492293eb038ba), message.From);
        Assert.Equal(new MemberId(0x669e0dd7cb6f4995), message.To);
        Assert.Equal(2UL, message.Term);
        Assert.Equal(new EntryId(2, 3), message.Previous);
        Assert.Equal(new EntryId(2, 4), Assert.Single(message.Entries).Id);
        Assert.Equal(3UL, message.Commit);
        Assert.Null(message.Snapshot);
    }

    [Fact]
    public void All_fields_survive_the_round_trip()
    {
        var message = Full(MessageType.Snapshot);

        var read = MessageCodec.Decode(Encoded(message, Dialect.Etcd34));

        AssertSame(message, read);
    }

    [Fact]
    public void An_unknown_type_is_preserved_for_Raft_to_ignore() =>
        Assert.Equal((MessageType)99, MessageCodec.Decode(Convert.FromHexString("0863")).Type);

    [Fact]
    public void Fields_that_etcd_3_7_leaves_out_have_their_defaults()
    {
        var message = MessageCodec.Decode(Convert.FromHexString("0803100218012005" + "3a0410051807"));

        Assert.Equal((MessageType.Append, 5UL, 0UL, false), (message.Type, message.Term, message.Commit, message.Reject));
        var entry = Assert.Single(message.Entries);
        Assert.Equal((EntryType.Normal, new EntryId(5, 7)), (entry.Type, entry.Id));
    }

    [Theory]
    [InlineData("08ffffffffffffffff7f")] // A type of 63 bits.
    [InlineData("3a020863")] // An entry of an unknown type.
    [InlineData("4a020a05")] // A truncated snapshot.
    [InlineData("4a041202120a")] // Truncated snapshot metadata.
    [InlineData("6205ff")] // A truncated context.
    public void Malformed_bytes_throw_WireFormatException(string hex) =>
        Assert.Throws<WireFormatException>(() => MessageCodec.Decode(Convert.FromHexString(hex)));

    [Fact]
    public void Too_many_entries_are_rejected()
    {
        var bytes = new byte[2 * (MessageCodec.EntriesMax + 1)];
        for (var position = 0; position < bytes.Length; position += 2)
        {
            bytes[position] = MessageFields.Entries << 3 | 2; // An empty entry: 2 bytes on the wire, but a whole object in memory.
        }

        Assert.Throws<WireFormatException>(() => MessageCodec.Decode(bytes));
    }

    [Fact]
    public void Corrupt_bytes_either_decode_or_throw_WireFormatException()
    {
        const ulong Seed = 1;
        var random = new RaftRandom(Seed);
        var whole = Encoded(Full(MessageType.Snapshot), Dialect.Etcd34);
        for (var round = 0; round < 20_000; round++)
        {
            var damaged = whole[..(int)(random.Next() % (ulong)(whole.Length + 1))];
            for (var hits = random.Next() % 4; hits > 0 && damaged.Length > 0; hits--)
            {
                damaged[random.Next() % (ulong)damaged.Length] = (byte)random.Next();
            }

            var failure = Record.Exception(() => MessageCodec.Decode(damaged));
            Assert.True(
                failure is null or WireFormatException,
                $"seed {Seed}, round {round}, {Convert.ToHexString(damaged)}: {failure}");
        }
    }

    internal static Message Full(MessageType type) => new()
    {
        Type = type,
        To = new MemberId(ulong.MaxValue),
        From = new MemberId(2),
        Term = 300,
        Previous = new EntryId(4, 5),
        Entries =
        [
            new Entry { Type = EntryType.Normal, Id = new EntryId(4, 6), Data = "six"u8.ToArray() },
            new Entry { Type = EntryType.ConfChange, Id = new EntryId(300, 7), Data = new byte[200] },
        ],
        Commit = 6,
        Snapshot = new SnapshotMetadata
        {
            Id = new EntryId(3, 4),
            Voters = [new MemberId(1), new MemberId(ulong.MaxValue)],
            Learners = [new MemberId(7)],
        },
        Reject = true,
        RejectHint = 8,
        Context = "context"u8.ToArray(),
    };

    internal static void AssertSame(Message expected, Message actual)
    {
        Assert.Equal(expected.Entries.Select(Describe), actual.Entries.Select(Describe));
        Assert.Equal(expected.Context.ToArray(), actual.Context.ToArray());
        Assert.Equal(expected.Snapshot!.Id, actual.Snapshot!.Id); // Both have a snapshot in these tests.
        Assert.Equal(expected.Snapshot.Voters.ToArray(), actual.Snapshot.Voters.ToArray());
        Assert.Equal(expected.Snapshot.Learners.ToArray(), actual.Snapshot.Learners.ToArray());
        Assert.Equal(
            expected with { Entries = [], Context = default, Snapshot = null },
            actual with { Entries = [], Context = default, Snapshot = null });
    }

    internal static byte[] Encoded(Message message, Dialect dialect)
    {
        var output = new ArrayBufferWriter<byte>();
        MessageCodec.Encode(output, message, dialect);
        return output.WrittenSpan.ToArray();
    }

    private static (EntryType, EntryId, string) Describe(Entry entry) =>
        (entry.Type, entry.Id, Convert.ToHexString(entry.Data.Span));
}
