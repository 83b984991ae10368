using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Commands;

/// <summary>Entries that etcd 3.4.23 wrote, applied one after the other.</summary>
public sealed class LogCommandCodecTests
{
    private const string Header = "a2060b0884c2a6bbd6d0e88de401";
    private const ulong RequestId = 0xe41ba2856769a104;

    [Fact]
    public void What_etcd_wrote_is_carried_out()
    {
        var store = new RevisionStore();
        var applier = new CommandApplier(store, leaseTtlSecondsMin: 2);
        (string Entry, string Result)[] steps =
        [
            ("22060a0161120131", "put 2 []"), // a=1
            ("2a030a0161", "deleted 3 1 []"),
            ("420d08d8041088c2a6bbd6d0e88d64", "granted 3 7213537922013307144"),
            ("22100a01631201781888c2a6bbd6d0e88d64", "put 4 []"), // c=x with that lease
            ("32220a051a01622001120812060a0164120131120812060a016512013212051a030a0162", "4 txn False <>"), // If b has version 1.
            ("3a0408031001", "done 4"), // A compaction at 3.
            ("4a0a0888c2a6bbd6d0e88d64", "done 5"), // The end of the lease, and of c.
        ];

        foreach (var (entry, result) in steps)
        {
            var command = LogCommandCodec.Decode(Convert.FromHexString(entry + Header));
            Assert.Equal(RequestId, command?.RequestId);
            Assert.Equal(result, Text.OfAll(applier.Apply(command!))); // Else the line above had failed.
        }

        Assert.Equal((5L, 3L), (store.CurrentRevision, store.CompactedRevision));
    }

    [Theory]
    [InlineData(EntryKind.Put, "0a0161120131", "22060a0161120131")]
    [InlineData(EntryKind.Alarm, "", "5200")]
    public void An_entry_is_written_as_etcd_writes_it(EntryKind field, string request, string entry) =>
        Assert.Equal(
            entry + Header,
            Convert.ToHexStringLower(LogCommandCodec.Encode(RequestId, field, Convert.FromHexString(request)).Span));

    [Fact]
    public void The_end_of_a_lease_is_written_as_etcd_writes_it() => Assert.Equal(
        "4a0a0888c2a6bbd6d0e88d64" + Header,
        Convert.ToHexStringLower(LogCommandCodec.EncodeRevocation(RequestId, lease: 0x641ba2856769a108).Span));

    [Theory]
    [InlineData("a2060b0884c2a6bbd6d0e88de401e2440c0a04726f6f74120272701a00")] // A user of the v3 API.
    [InlineData("08011203505554")] // A PUT of the v2 API.
    public void What_is_for_others_is_none(string entry) => Assert.Null(LogCommandCodec.Decode(Convert.FromHexString(entry)));

    [Theory]
    [InlineData("4a030a0161")] // LeaseRevoke with its ID as bytes.
    [InlineData("22050a01611001")] // Put with its value as a number.
    [InlineData("22040a01617b")] // Put with a group that never ends.
    [InlineData("22060a01617b8401")] // Put with a group that ends under another number.
    [InlineData("320412020801")] // Txn with a range as a number.
    public void A_malformed_body_is_a_no_op(string entry)
    {
        var store = new RevisionStore();
        var command = Assert.IsType<LogCommand.Malformed>(LogCommandCodec.Decode(Convert.FromHexString(entry + Header)));

        Assert.Equal("done 1", Text.Of(new CommandApplier(store, leaseTtlSecondsMin: 2).Apply(command)));
    }

    [Theory]
    [InlineData("220b0a01617b08017b7c7c1200")] // Nested groups.
    [InlineData("22110a01617d00000000790000000000000000")] // Fixed-size numbers.
    public void Unknown_fields_are_skipped(string entry)
    {
        var command = Assert.IsType<LogCommand.Keys>(LogCommandCodec.Decode(Convert.FromHexString(entry + Header)));

        Assert.Equal("a", Text.Of(Assert.IsType<Mvcc.Requests.PutRequest>(command.Request).Key.Span));
    }

    [Fact]
    public void Cut_bytes_are_an_error() =>
        Assert.Throws<WireFormatException>(() => LogCommandCodec.Decode(Convert.FromHexString("22060a01611201")));
}
