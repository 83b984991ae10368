using System.Buffers;
using System.Globalization;
using System.Text;
using Google.Protobuf;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Printing;

/// <summary>Builds a JSON object as Go marshals a protobuf message: in the given order, without zero values.</summary>
internal sealed class GoJsonObject
{
    private readonly StringBuilder _fields = new();

    public static string Quote(string text)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(buffer);
        json.Text(text);
        json.Flush();
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static string Base64(ByteString bytes) => $"\"{bytes.ToBase64()}\"";

    public static string ArrayOf(IEnumerable<object> items) => $"[{string.Join(',', items)}]";

    /// <summary>Adds JSON text, even if it is a zero value.</summary>
    public GoJsonObject Raw(string name, string json)
    {
        _fields.Append(_fields.Length > 0 ? ",\"" : "\"").Append(name).Append("\":").Append(json);
        return this;
    }

    public GoJsonObject Number(string name, Int128 value) => value == 0 ? this : Raw(name, value.ToString(CultureInfo.InvariantCulture));

    public GoJsonObject Flag(string name, bool value) => value ? Raw(name, "true") : this;

    public GoJsonObject Text(string name, string value) => value.Length == 0 ? this : Raw(name, Quote(value));

    public GoJsonObject Bytes(string name, ByteString value) => value.IsEmpty ? this : Raw(name, Base64(value));

    public GoJsonObject Object(string name, GoJsonObject? value) => value is null ? this : Raw(name, value.ToString());

    public GoJsonObject List(string name, IEnumerable<object> items) => ArrayOf(items) is not "[]" and var json ? Raw(name, json) : this;

    public override string ToString() => $"{{{_fields}}}";
}
