using System.Buffers;
using System.Text;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Undo.Kubernetes.Objects;

/// <summary>The encoding of built-in resources. The messages that netcdctl reads have only varints and length-delimited fields.</summary>
internal sealed class ProtobufNode(ReadOnlyMemory<byte> content, ulong? varint = null) : ObjectNode
{
    private static readonly Field Seconds = new(1, "seconds");
    private static readonly Field Nanos = new(2, "nanos");

    public override string Text => Encoding.UTF8.GetString(content.Span);

    public override long Number => (long)(varint ?? 0);

    public override byte[] Bytes => content.ToArray();

    public override DateTimeOffset? Time =>
        this[Seconds]?.Number is > 0 and <= uint.MaxValue and var seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;

    public override ReadOnlyMemory<byte> Encoded => content;

    private ulong? Varint => varint;

    public override IEnumerable<ObjectNode> Stored(Field field) =>
        ReadFields().Where(found => found.Number == field.Number).Select(static found => found.Node);

    public override ObjectNode With(Field field, params IEnumerable<ObjectNode> stored)
    {
        var fields = ReadFields().FindAll(found => found.Number != field.Number);
        fields.AddRange(stored.OfType<ProtobufNode>().Select(node => (field.Number, node)));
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

        return new ProtobufNode(output.WrittenMemory);
    }

    public override ObjectNode WithBytes(Field field, byte[] bytes) => With(field, new ProtobufNode(bytes));

    public override ObjectNode WithText(Field field, string text) => WithBytes(field, Encoding.UTF8.GetBytes(text));

    public override ObjectNode WithTime(Field field, DateTimeOffset time) => With(
        field,
        new ProtobufNode(default).With(Seconds, new ProtobufNode(default, (ulong)time.ToUnixTimeSeconds()))
            .With(Nanos, new ProtobufNode(default, (ulong)time.Millisecond * 1_000_000)));

    private List<(int Number, ProtobufNode Node)> ReadFields()
    {
        var fields = new List<(int, ProtobufNode)>();
        try
        {
            for (var reader = new ProtoReader(content.Span); reader.Next();)
            {
                fields.Add((reader.Field, reader.WireType == 0 ? new(default, reader.Varint()) : new(content[reader.BytesRange()])));
            }

            return fields;
        }
        catch (WireFormatException)
        {
            return [];
        }
    }
}
