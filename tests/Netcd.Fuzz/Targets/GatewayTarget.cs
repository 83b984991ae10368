using System.Buffers;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Gateway;
using Netcd.Api.V3.Messages;
using Netcd.GoText;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// JSON to protobuf and back, which must give JSON again. The first byte of an input chooses the message type, and the second whether
/// to read as etcd 3.6 does.
/// </summary>
internal sealed class GatewayTarget : IFuzzTarget
{
    private readonly MessageDescriptor[] _types =
        [.. SampleMessages.Methods.SelectMany(static method => (MessageDescriptor[])[method.InputType, method.OutputType]).Distinct()];

    public IEnumerable<byte[]> Seeds =>
    [
        .. _types.Select(type => Seed(type, SampleMessages.Json(type))),
        Seed(TxnRequest.Descriptor, SampleMessages.NestedTxn(levels: GoJsonParser.DepthMax / 3)),
        Seed(PutRequest.Descriptor, """{"key":[1,255],"value":"-_8","lease":"1e3"} {"lease":-1.50e2}"""u8),
        Seed(RangeRequest.Descriptor, """{"sortOrder":1,"sort_target":"9","limit":null,"unknown":[{}]}"""u8),
    ];

    public IEnumerable<string> Words =>
    [
        .. from type in _types
           from member in type.Fields.InDeclarationOrder()
           from name in (string[])[member.Name, member.JsonName]
           select $"\"{name}\":",
        "{\"request_txn\":{\"success\":[", "]}}", "null", "false", "[1,255]", "{},", "\"7\"", "\"null\"", "1e3", "1e999999999", "-0.50",
        "18446744073709551615", "-9223372036854775808", "\\ud83d\\ude00", "\\ud800", "\\n", "==", "-_",
    ];

    public void Run(byte[] input)
    {
        if (input is not [var number, var release, .. var json])
        {
            return;
        }

        var type = _types[number % _types.Length];
        List<ReadOnlyMemory<byte>> messages;
        try
        {
            messages = new JsonMessageReader(isProtoJson: release % 2 == 1).ReadAll(type, json);
        }
        catch (GatewayException)
        {
            return;
        }

        messages.ForEach(message => WriteBack(type, message.Span));
    }

    private byte[] Seed(MessageDescriptor type, ReadOnlySpan<byte> json) => [(byte)Array.IndexOf(_types, type), (byte)json.Length, .. json];

    private static void WriteBack(MessageDescriptor type, ReadOnlySpan<byte> message)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        var transcoder = new JsonTranscoder(type, message.Length);
        json.Raw("{"u8);
        var consumed = transcoder.Write(ref json, message[..(message.Length / 2)]); // A slice may end anywhere.
        transcoder.Write(ref json, message[consumed..]);
        json.Raw(transcoder.Closing);
        json.Flush();

        var reader = new Utf8JsonReader(output.WrittenSpan, new JsonReaderOptions { MaxDepth = GoJsonParser.DepthMax });
        while (reader.Read())
        {
        }
    }
}
