using System.Buffers;
using System.Text;
using Netcd.Kubernetes.Decoding;
using Netcd.Kubernetes.Schema;
using Netcd.Wire;

namespace Netcd.Kubernetes.Nodes;

/// <summary>The encoding of built-in resources. Their messages have only varints and length-delimited fields.</summary>
internal sealed class ProtobufNode(ReadOnlyMemory<byte> content, ApiType? type = null, ulong? varint = null) : ObjectNode
{
    private const int Seconds = 1;
    private const int Nanos = 2;

    public override string Text => Encoding.UTF8.GetString(content.Span);

    public override long Number => (long)(varint ?? 0);

    public override byte[] Bytes => content.ToArray();

    public override DateTimeOffset? Time =>
        this[Seconds]?.Number is > 0 and <= uint.MaxValue and var seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;

    public override ReadOnlyMemory<byte> Encoded => content;

    private ulong? Varint => varint;

    public ProtobufNode? this[int number] => ReadFields().FindLast(found => found.Number == number).Node;

    public override IEnumerable<ObjectNode> Stored(string field) => type?.FindField(field) is { } known
        ? ReadFields().Where(found => found.Number == known.Number)
            .Select(found => new ProtobufNode(found.Node.Encoded, ApiType.Find(known.Type), found.Node.Varint))
        : [];

    public override ObjectNode With(string field, params IEnumerable<ObjectNode> stored) =>
        type?.FindField(field) is { } known ? With(known.Number, stored) : this;

    public ProtobufNode With(int field, params IEnumerable<ObjectNode> stored)
    {
        var fields = ReadFields().FindAll(found => found.Number != field);
        fields.AddRange(stored.OfType<ProtobufNode>().Select(node => (field, node)));
        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        foreach (var (number, node) in fields.OrderBy(static found => found.Number))
        {
            if (node.Varint is { } value)
            {
                writer.Varint(number, value);
            }
            else
            {
                writer.Bytes(number, node.Encoded.Span);
            }
        }

        return new ProtobufNode(output.WrittenMemory, type);
    }

    public override ObjectNode WithBytes(string field, byte[] bytes) => With(field, new ProtobufNode(bytes));

    public override ObjectNode WithText(string field, string text) => WithBytes(field, Encoding.UTF8.GetBytes(text));

    public override ObjectNode WithNumber(string field, long number) => With(field, new ProtobufNode(default, varint: (ulong)number));

    public override ObjectNode WithTime(string field, DateTimeOffset time) => With(
        field,
        new ProtobufNode(default).With(Seconds, new ProtobufNode(default, varint: (ulong)time.ToUnixTimeSeconds()))
            .With(Nanos, new ProtobufNode(default, varint: (ulong)time.Millisecond * 1_000_000)));

    private static ProtobufNode NodeOf(WireField field) =>
        field.IsVarint ? new(default, varint: (ulong)field.Varint)
        : field.IsDelimited ? new(field.Bytes)
        : throw new WireFormatException($"field {field.Number} has wire type {field.WireType}");

    private List<(int Number, ProtobufNode Node)> ReadFields()
    {
        try
        {
            return [.. WireField.ReadAll(content).Select(static field => (field.Number, NodeOf(field)))];
        }
        catch (WireFormatException)
        {
            return [];
        }
    }
}
