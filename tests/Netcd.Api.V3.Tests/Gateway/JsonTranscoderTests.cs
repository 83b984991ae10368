using System.Buffers;
using System.Text;
using Google.Protobuf;
using Netcd.Api.V3.Gateway;
using Netcd.Api.V3.Messages;
using Netcd.GoText;

namespace Netcd.Api.V3.Tests.Gateway;

public sealed class JsonTranscoderTests
{
    [Fact]
    public void The_JSON_is_the_same_wherever_the_slices_end()
    {
        var response = new WatchResponse { Header = new(), WatchId = -1, Canceled = true, CancelReason = "a \"r\u00e9ason\"" };
        foreach (var length in (int[])[1, 2, 3, 200])
        {
            var bytes = ByteString.CopyFrom([.. Enumerable.Range(0, length).Select(static number => (byte)number)]);
            response.Events.Add([new() { Kv = new() { Key = bytes, Value = bytes, Lease = 1L << 40 }, PrevKv = new() { Key = bytes } }]);
        }

        var encoded = response.ToByteArray();
        var whole = Transcode(encoded, encoded.Length);

        Assert.Equal(response, WatchResponse.Parser.ParseJson(whole));
        Assert.All(Enumerable.Range(1, encoded.Length), sliceBytes => Assert.Equal(whole, Transcode(encoded, sliceBytes)));
    }

    private static string Transcode(byte[] encoded, int sliceBytes)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        var transcoder = new JsonTranscoder(WatchResponse.Descriptor, encoded.Length);
        byte[] input = [];
        json.Raw("{"u8);
        foreach (var slice in encoded.Chunk(sliceBytes))
        {
            input = [.. input, .. slice];
            input = input[transcoder.Write(ref json, input)..];
        }

        json.Raw(transcoder.Closing);
        json.Flush();
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
