using System.Text;
using Google.Protobuf.Reflection;
using Netcd.GoText;
using Netcd.Wire;

namespace Netcd.Api.V3.Gateway;

/// <summary>Transcodes the fields of one protobuf message to JSON by its descriptor, from slices that may end anywhere.</summary>
internal sealed class JsonTranscoder(MessageDescriptor type, long length)
{
    private readonly Stack<OpenMessage> _parents = new();
    private OpenMessage _current = new(type, length);
    private long _position;
    private int? _bytesLeft; // Of a bytes field whose base64 has begun.

    /// <summary>What ends the message, after its last field.</summary>
    public ReadOnlySpan<byte> Closing => _current.Closing;

    /// <summary>Returns the number of input bytes consumed. The caller passes the others again, with those that follow.</summary>
    public int Write(ref GoJsonWriter json, ReadOnlySpan<byte> fields)
    {
        var at = 0;
        while (_bytesLeft is { } left ? TryFinishBytes(ref json, fields, ref at, left) : TryWriteField(ref json, fields, ref at))
        {
            while (_bytesLeft is null && _position + at == _current.End && _parents.TryPop(out var parent))
            {
                json.Raw(_current.Closing);
                _current = parent;
            }
        }

        _position += at;
        return at;
    }

    private bool TryWriteField(ref GoJsonWriter json, ReadOnlySpan<byte> fields, ref int at)
    {
        var next = at;
        if (!ProtoReader.TryReadVarint(fields, ref next, out var tag) || !ProtoReader.TryReadVarint(fields, ref next, out var number))
        {
            return false;
        }

        var field = _current.Type.FindFieldByNumber((int)(tag >> 3));
        if (field.FieldType == FieldType.String && (int)number > fields.Length - next)
        {
            return false;
        }

        at = next;
        WriteName(ref json, field);
        switch (field.FieldType)
        {
            case FieldType.Message:
                json.Raw("{"u8);
                _parents.Push(_current);
                _current = new OpenMessage(field.MessageType, _position + at + (long)number);
                break;
            case FieldType.Bytes:
                json.Raw("\""u8);
                _bytesLeft = (int)number;
                break;
            case FieldType.String:
                json.Text(fields.Slice(at, (int)number));
                at += (int)number;
                break;
            default:
                WriteNumber(ref json, field, number);
                break;
        }

        return true;
    }

    private bool TryFinishBytes(ref GoJsonWriter json, ReadOnlySpan<byte> fields, ref int at, int left)
    {
        var isLast = left <= fields.Length - at;
        var count = isLast ? left : (fields.Length - at) / 3 * 3; // Only the end of base64 has padding.
        json.RawBase64(fields.Slice(at, count));
        json.Raw(isLast ? "\""u8 : default);
        at += count;
        _bytesLeft = isLast ? null : left - count;
        return isLast;
    }

    private void WriteName(ref GoJsonWriter json, FieldDescriptor field)
    {
        var previous = _current.LastField;
        _current.LastField = field;
        if (previous == field)
        {
            json.Raw(","u8); // The next element of a list.
            return;
        }

        json.Raw(previous is null ? default : previous.IsRepeated ? "],"u8 : ","u8);
        Span<byte> name = stackalloc byte[field.Name.Length];
        Encoding.ASCII.GetBytes(field.Name, name);
        json.Text(name);
        json.Raw(field.IsRepeated ? ":["u8 : ":"u8);
    }

    private static void WriteNumber(ref GoJsonWriter json, FieldDescriptor field, ulong number)
    {
        switch (field.FieldType)
        {
            case FieldType.Bool:
                json.Raw(number != 0 ? "true"u8 : "false"u8);
                break;
            case FieldType.Enum when field.EnumType.FindValueByNumber((int)number) is { } value:
                json.Text(Encoding.UTF8.GetBytes(value.Name));
                break;
            case FieldType.Enum or FieldType.UInt32:
                json.Number((long)number);
                break;
            case FieldType.UInt64: // 64-bit numbers are strings, because JavaScript would round them.
                json.Raw("\""u8);
                json.Number(number);
                json.Raw("\""u8);
                break;
            default:
                json.Raw("\""u8);
                json.Number((long)number);
                json.Raw("\""u8);
                break;
        }
    }

    /// <summary>A message whose JSON object is still open. It ends at input offset <paramref name="End"/>.</summary>
    private record struct OpenMessage(MessageDescriptor Type, long End)
    {
        public FieldDescriptor? LastField { get; set; }

        public readonly ReadOnlySpan<byte> Closing => LastField is { IsRepeated: true } ? "]}"u8 : "}"u8;
    }
}
