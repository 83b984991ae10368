using System.Text;
using Netcd.Wire;

namespace Netcd.Raft.Tests.Wire;

public sealed class EntryEnvelopeTests
{
    [Theory]
    [InlineData("", EntryKind.None, "", 0)]
    [InlineData("080512035055542200", EntryKind.V2, "080512035055542200", 5)] // Bare: its field 4 is a value, not a v3 put.
    [InlineData("0809120708051203505554", EntryKind.V2, "08051203505554", 5)] // Wrapped.
    [InlineData("22030A0161A206020805", EntryKind.Put, "0A0161", 5)]
    [InlineData("080722030A0161", EntryKind.Put, "0A0161", 7)] // The ID outside the header.
    [InlineData("2201FFA206020805", EntryKind.Put, "FF", 5)] // A malformed body is not the envelope's concern.
    [InlineData("A206020805A251020A00", EntryKind.ClusterVersionSet, "0A00", 5)]
    [InlineData("A206020805C2BB0100", (EntryKind)3000, "", 5)]
    [InlineData("C0BB010122030A0161C2BB0100", EntryKind.Put, "0A0161", 0)] // Unknown fields beside a known request.
    public void An_entry_is_split_into_kind_body_and_ID(string data, EntryKind kind, string body, ulong id)
    {
        var entry = EntryEnvelope.Decode(Convert.FromHexString(data));

        Assert.Equal((kind, body, id), (entry.Kind, Convert.ToHexString(entry.Body.Span), entry.Header.RequestId));
    }

    [Theory]
    [InlineData("22030A0161A2060A08051204726F6F741809", EntryKind.Put)]
    [InlineData("A2060A08051204726F6F741809EA44030A0161", EntryKind.UserDelete)]
    public void The_user_and_the_auth_revision_survive_a_round_trip(string data, EntryKind kind)
    {
        var (decodedKind, body, header) = EntryEnvelope.Decode(Convert.FromHexString(data));

        Assert.Equal((kind, "root", 9UL), (decodedKind, Encoding.UTF8.GetString(header.UserName.Span), header.AuthRevision));
        Assert.Equal(data, Convert.ToHexString(EntryEnvelope.Encode(kind, body.Span, header).Span));
    }

    [Theory]
    [InlineData("22050A")] // Truncated.
    [InlineData("2001")] // A put that is a number.
    [InlineData("2200A2060108")] // A truncated header.
    [InlineData("120108")] // A wrapped v2 request without its ID.
    public void A_malformed_envelope_is_refused(string data) =>
        Assert.Throws<WireFormatException>(() => EntryEnvelope.Decode(Convert.FromHexString(data)));
}
