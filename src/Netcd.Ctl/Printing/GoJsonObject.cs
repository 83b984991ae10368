using System.Buffers;
using System.Collections;
using System.Diagnostics;
using System.Text;
using Google.Protobuf;
using Netcd.GoText;

namespace Netcd.Ctl.Printing;

/// <summary>Describes a JSON object as Go marshals a protobuf message: in the given order, without zero values.</summary>
/// <remarks>It holds only references, and a list is enumerated while it is written. So a large result is never in memory as text.</remarks>
internal sealed class GoJsonObject
{
    private readonly List<(string Name, object? Value)> _fields = [];

    /// <summary>Writes an object, a sequence, a string, bytes as base64, a 64-bit integer, a boolean or null.</summary>
    public static void Write(IBufferWriter<byte> output, object? value)
    {
        var json = new GoJsonWriter(output);
        Write(ref json, value);
        json.Flush();
    }

    public static ReadOnlySpan<byte> Encode(object? value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        Write(buffer, value);
        return buffer.WrittenSpan;
    }

    /// <summary>Adds a value, even if it is a zero value.</summary>
    public GoJsonObject Always(string name, object? value)
    {
        _fields.Add((name, value));
        return this;
    }

    /// <summary>The same for any integer but a <see cref="ulong"/>.</summary>
    public GoJsonObject Always(string name, long value) => Always(name, (object)value);

    public GoJsonObject Number(string name, long value) => value == 0 ? this : Always(name, value);

    public GoJsonObject Number(string name, ulong value) => value == 0 ? this : Always(name, value);

    public GoJsonObject Flag(string name, bool value) => value ? Always(name, value) : this;

    public GoJsonObject Text(string name, string value) => value.Length == 0 ? this : Always(name, value);

    public GoJsonObject Bytes(string name, ByteString value) => value.IsEmpty ? this : Always(name, value);

    public GoJsonObject Object(string name, GoJsonObject? value) => value is null ? this : Always(name, value);

    public GoJsonObject List(string name, IEnumerable<object> items) => items.Any() ? Always(name, items) : this;

    public override string ToString() => Encoding.UTF8.GetString(Encode(this));

    private static void Write(ref GoJsonWriter json, object? value)
    {
        switch (value)
        {
            case null:
                json.Raw("null"u8);
                break;
            case bool flag:
                json.Raw(flag ? "true"u8 : "false"u8);
                break;
            case long number:
                json.Number(number);
                break;
            case ulong number:
                json.Number(number);
                break;
            case string text:
                json.Text(text);
                break;
            case ByteString bytes:
                json.Raw("\""u8);
                json.RawBase64(bytes.Span);
                json.Raw("\""u8);
                break;
            case GoJsonObject inner:
                inner.WriteFields(ref json);
                break;
            case IEnumerable items:
                WriteItems(ref json, items);
                break;
            default:
                throw new UnreachableException($"A {value.GetType().Name} has no JSON.");
        }
    }

    private static void WriteItems(ref GoJsonWriter json, IEnumerable items)
    {
        json.Raw("["u8);
        var separator = ""u8;
        foreach (var item in items)
        {
            json.Raw(separator);
            Write(ref json, item);
            separator = ","u8;
        }

        json.Raw("]"u8);
    }

    private void WriteFields(ref GoJsonWriter json)
    {
        json.Raw("{"u8);
        var separator = ""u8;
        foreach (var (name, value) in _fields)
        {
            json.Raw(separator);
            json.Text(name);
            json.Raw(":"u8);
            Write(ref json, value);
            separator = ","u8;
        }

        json.Raw("}"u8);
    }
}
