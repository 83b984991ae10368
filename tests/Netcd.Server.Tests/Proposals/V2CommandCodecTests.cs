using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Tests.Proposals;

public class V2CommandCodecTests
{
    // The data of a SYNC entry as etcd 2.3.8 wrote it into its log.
    private const string RecordedSync =
        "08839294bea2bfe8b904120453594e431a00220028003200380048005000580060006800700078f7c2f1d097eaf4f418800100";

    private static readonly V2Command Command = new()
    {
        RequestId = 77,
        Method = V2Method.Put,
        Path = KeyPath.Parse("/1/foo"),
        Value = "bar"u8.ToArray(),
        Directory = true,
        PrevValue = "old"u8.ToArray(),
        PrevIndex = 12,
        PrevExist = true,
        ExpirationNs = -5,
        Recursive = true,
        Sorted = true,
        Refresh = false,
    };

    [Fact]
    public void A_recorded_command_round_trips_byte_for_byte()
    {
        var bytes = Convert.FromHexString(RecordedSync);

        var command = V2CommandCodec.Decode(bytes);

        Assert.NotNull(command);
        Assert.Equal(V2Method.Sync, command.Method);
        Assert.Equal(1795198273378345335L, command.TimeNs);
        Assert.Equal(bytes, V2CommandCodec.Encode(command));
    }

    [Fact]
    public void Every_field_survives_the_round_trip()
    {
        var read = V2CommandCodec.Decode(V2CommandCodec.Encode(Command));

        Assert.NotNull(read);
        Assert.Equal(Command.Value, read.Value);
        Assert.Equal(Command.PrevValue, read.PrevValue);
        Assert.Equal(Command, read with { Value = Command.Value, PrevValue = Command.PrevValue });
    }

    [Fact]
    public void Omitted_fields_stay_omitted()
    {
        var read = V2CommandCodec.Decode(V2CommandCodec.Encode(Command with { PrevExist = null, Refresh = null }));

        Assert.Null(read?.PrevExist);
        Assert.Null(read?.Refresh);
    }

    [Fact]
    public void A_command_wrapped_in_an_InternalRaftRequest_is_decoded()
    {
        var bare = V2CommandCodec.Encode(Command);
        byte[] envelope = [0x08, 99, 0x12, (byte)bare.Length, .. bare];

        Assert.Equal(77UL, V2CommandCodec.Decode(envelope)?.RequestId);
    }

    [Fact]
    public void A_v3_request_decodes_to_null()
    {
        // Field 4 is a v3 put. Field 100 is the v3 request header.
        byte[] put = [0x22, 0x06, 0x0a, 0x01, (byte)'k', 0x12, 0x01, (byte)'v', 0xa2, 0x06, 0x02, 0x08, 0x05];

        Assert.Null(V2CommandCodec.Decode(put));
    }

    [Fact]
    public void An_unknown_method_decodes_to_Unknown()
    {
        byte[] command = [0x08, 1, 0x12, 3, (byte)'F', (byte)'O', (byte)'O', 0x1a, 0];

        Assert.Equal(V2Method.Unknown, V2CommandCodec.Decode(command)?.Method);
    }

    [Fact]
    public void Malformed_bytes_are_rejected() =>
        Assert.Throws<WireFormatException>(() => V2CommandCodec.Decode(new byte[] { 0x12, 0x7f }));

    /// <summary>A 3.5 cluster has dedicated request types for the cluster version and for member attributes.</summary>
    [Theory]
    [InlineData("a206020805a251070a05332e352e30", "/0/version", "3.5.0")]
    [InlineData(
        "a206020805aa51100811120c0a026e311206687474703a2f",
        "/0/members/11/attributes",
        """{"name":"n1","clientURLs":["http:/"]}""")]
    public void Cluster_requests_of_3_5_decode_to_the_puts_of_earlier_versions(string data, string path, string value)
    {
        var decoded = ClusterCommandCodec.Decode(Convert.FromHexString(data));

        Assert.NotNull(decoded);
        Assert.Equal(data, Convert.ToHexStringLower(ClusterCommandCodec.Encode(decoded, requestId: 5).Span));
        var command = ClusterCommandCodec.ToV2Put(decoded);
        Assert.Equal((V2Method.Put, KeyPath.Parse(path)), (command.Method, command.Path));
        Assert.Equal(value, System.Text.Encoding.UTF8.GetString(command.Value));
    }
}
