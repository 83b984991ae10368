using System.Globalization;
using System.Text;

namespace Netcd.Client.Connections;

/// <summary>Builds a URL-encoded query string or form body.</summary>
internal sealed class FormBuilder
{
    private readonly StringBuilder _text = new();

    public FormBuilder Add(string name, string? value)
    {
        if (value is not null)
        {
            _text.Append(_text.Length > 0 ? "&" : "").Append(name).Append('=').Append(Uri.EscapeDataString(value));
        }

        return this;
    }

    /// <summary>Adds arbitrary bytes, percent-encoded without any text conversion.</summary>
    public FormBuilder Add(string name, ReadOnlySpan<byte> value)
    {
        _text.Append(_text.Length > 0 ? "&" : "").Append(name).Append('=');
        foreach (var b in value)
        {
            _ = char.IsAsciiLetterOrDigit((char)b)
                ? _text.Append((char)b)
                : _text.Append('%').Append(b.ToString("X2", CultureInfo.InvariantCulture));
        }

        return this;
    }

    public FormBuilder Add(string name, bool? value) => Add(name, value switch { null => null, true => "true", false => "false" });

    public FormBuilder AddIfTrue(string name, bool value) => Add(name, value ? "true" : null);

    /// <summary>Adds an index, unless it is 0.</summary>
    public FormBuilder Add(string name, ulong index) =>
        Add(name, index == 0 ? null : index.ToString(CultureInfo.InvariantCulture));

    /// <summary>Adds a duration in seconds, rounded up so that nothing expires early.</summary>
    public FormBuilder Add(string name, TimeSpan? time) =>
        Add(name, time is { } span ? ((long)Math.Ceiling(span.TotalSeconds)).ToString(CultureInfo.InvariantCulture) : null);

    /// <summary>Returns the query string with its leading question mark, or an empty string.</summary>
    public string ToQuery() => _text.Length == 0 ? "" : $"?{_text}";

    public byte[] ToForm() => Encoding.ASCII.GetBytes(_text.ToString());
}
