using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Commands;

/// <summary>Decodes and applies entries that etcd 3.4.23 wrote.</summary>
public sealed class V3CommandCodecTests
{
    private const string Header = "a2060b0884c2a6bbd6d0e88de401";
    private const ulong RequestId = 0xe41ba2856769a104;

    [Fact]
    public void Entries_written_by_etcd_are_applied()
    {
        var store = new MvccStore();
        var applier = new MvccCommandApplier(store, leaseTtlSecondsMin: 2);
        (string Entry, string Result)[] steps =
        [
            ("22060a0161120131", "put 2 []"), // a=1
            ("2a030a0161", "deleted 3 1 []"),
            ("420d08d8041088c2a6bbd6d0e88d64", "granted 3 7213537922013307144"),
            ("22100a01631201781888c2a6bbd6d0e88d64", "put 4 []"), // c=x with that lease
            ("32220a051a01622001120812060a0164120131120812060a016512013212051a030a0162", "4 txn False <>"), // If b has version 1.
            ("3a0408031001", "done 4"), // A compaction at 3.
            ("4a0a0888c2a6bbd6d0e88d64", "done 5"), // Revokes the lease, which deletes c.
        ];

        foreach (var (entry, result) in steps)
        {
            var command = V3CommandCodec.Decode(Convert.FromHexString(entry + Header));
            Assert.Equal(RequestId, command?.RequestId);
            Assert.Equal(result, Text.OfTopLevel(applier.Apply(command!))); // Not null, or the assertion above would have failed.
        }

        Assert.Equal((5L, 3L), (store.CurrentRevision, store.CompactedRevision));
    }

    [Theory]
    [InlineData(EntryKind.Put, "0a0161120131", "22060a0161120131")]
    [InlineData(EntryKind.Alarm, "", "5200")]
    public void An_entry_is_encoded_as_in_etcd(EntryKind field, string request, string entry) =>
        Assert.Equal(
            entry + Header,
            Convert.ToHexStringLower(V3CommandCodec.Encode(RequestId, field, Convert.FromHexString(request)).Span));

    [Fact]
    public void A_lease_revocation_is_encoded_as_in_etcd() => Assert.Equal(
        "4a0a0888c2a6bbd6d0e88d64" + Header,
        Convert.ToHexStringLower(V3CommandCodec.EncodeRevocation(RequestId, lease: 0x641ba2856769a108).Span));

    [Theory]
    [InlineData("a2060b0884c2a6bbd6d0e88de401924500")] // Lists the v3 users.
    [InlineData("08011203505554")] // A v2 PUT.
    public void Other_kinds_of_entries_decode_to_null(string entry) => Assert.Null(V3CommandCodec.Decode(Convert.FromHexString(entry)));

    [Theory]
    [InlineData("4a030a0161")] // LeaseRevoke with its ID as bytes.
    [InlineData("22050a01611001")] // Put with its value as a number.
    [InlineData("22040a01617b")] // Put with a group that never ends.
    [InlineData("22060a01617b8401")] // Put with a group that ends under another number.
    [InlineData("320412020801")] // Txn with a range as a number.
    public void A_malformed_body_is_a_no_op(string entry)
    {
        var store = new MvccStore();
        var command = Assert.IsType<V3Command.Malformed>(V3CommandCodec.Decode(Convert.FromHexString(entry + Header)));

        Assert.Equal("done 1", Text.Of(new MvccCommandApplier(store, leaseTtlSecondsMin: 2).Apply(command)));
    }

    [Theory]
    [InlineData("220b0a01617b08017b7c7c1200")] // Nested groups.
    [InlineData("22110a01617d00000000790000000000000000")] // Fixed-size numbers.
    public void Unknown_fields_are_skipped(string entry)
    {
        var command = Assert.IsType<V3Command.Keys>(V3CommandCodec.Decode(Convert.FromHexString(entry + Header)));

        Assert.Equal("a", Text.Of(Assert.IsType<Mvcc.Requests.PutRequest>(command.Request).Key.Span));
    }

    [Fact]
    public void A_clear_text_password_from_etcd_is_hashed_when_it_is_applied()
    {
        var store = new MvccStore();
        var applier = new MvccCommandApplier(store, leaseTtlSecondsMin: 2, static change => $"hash of {Text.Of(change.Password.Span)}");

        applier.Apply(V3CommandCodec.Decode(Convert.FromHexString(Header + "e2440c0a04726f6f74120272701a00"))!); // Adds root:rp.

        Assert.Equal("hash of rp", store.Auth.Users["root"].PasswordHash);
    }

    [Fact]
    public void A_truncated_entry_is_an_error() =>
        Assert.Throws<WireFormatException>(() => V3CommandCodec.Decode(Convert.FromHexString("22060a01611201")));
}
