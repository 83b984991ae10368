using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Netcd.Server.Logging;

namespace Netcd.Logging;

/// <summary>Formats lines as etcd does with --logger=zap: one JSON object each, starting with level, ts, caller and msg.</summary>
internal sealed class ZapLine
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The member and cluster IDs, which etcd repeats in many lines but netcd's messages omit.</summary>
    private readonly ConcurrentDictionary<string, string> _identity = new(StringComparer.Ordinal);

    public string Format(LogEntry entry) => ToJson(
    [
        new("level", NameOf(entry.Level)), new("ts", TimeText(entry.Time)), new("caller", CallerOf(entry)), new("msg", MessageOf(entry)),
        .. FieldsOf(entry),
    ]) + "\n";

    /// <summary>Formats a line as with --log-format=console: time, level, caller, message and fields, separated by tabs.</summary>
    public string FormatConsole(LogEntry entry)
    {
        var fields = FieldsOf(entry).ToArray();
        return $"{TimeText(entry.Time)}\t{NameOf(entry.Level)}\t{CallerOf(entry)}\t{LogLine.EscapeText(MessageOf(entry))}"
            + (fields.Length > 0 ? $"\t{ToJson(fields)}\n" : "\n");
    }

    private static string MessageOf(in LogEntry entry) => ZapEvents.All.GetValueOrDefault(entry.EventId.Id)?.Message ?? entry.Text;

    private static string ToJson(IEnumerable<KeyValuePair<string, object>> fields)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Options))
        {
            json.WriteStartObject();
            foreach (var (name, value) in fields)
            {
                WriteField(json, name, value);
            }

            json.WriteEndObject();
        }

        return LogLine.EscapeJson(Encoding.UTF8.GetString(buffer.WrittenSpan));
    }

    private static string TimeText(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd'T'HH:mm:ss.fff", CultureInfo.InvariantCulture) + (time.Offset == TimeSpan.Zero
            ? "Z"
            : time.ToString("zzz", CultureInfo.InvariantCulture).Replace(":", "", StringComparison.Ordinal));

    /// <summary>etcd gives a source line here. netcd gives the event's name and ID, which are more stable.</summary>
    private static string CallerOf(in LogEntry entry) => string.Create(
        CultureInfo.InvariantCulture, $"{entry.Package.Split('/')[^1]}/{entry.EventId.Name ?? "log"}:{entry.EventId.Id}");

    private static string NameOf(EtcdLevel level) => level switch
    {
        EtcdLevel.Critical => "fatal",
        EtcdLevel.Error => "error",
        EtcdLevel.Warning => "warn",
        EtcdLevel.Notice or EtcdLevel.Info => "info",
        _ => "debug",
    };

    private IEnumerable<KeyValuePair<string, object>> FieldsOf(LogEntry entry) =>
    [
        .. ZapEvents.All.TryGetValue(entry.EventId.Id, out var known) ? FieldsOf(known, entry) : [],
        .. (entry.ValueOf("Fields") as LogFields)?.All ?? [],
    ];

    private IEnumerable<KeyValuePair<string, object>> FieldsOf(ZapEvent known, LogEntry entry)
    {
        foreach (var (field, source) in known.Fields)
        {
            var value = source.Length > 0 ? Text(entry.ValueOf(source)) : _identity.GetValueOrDefault(field);
            if (value is null)
            {
                continue; // The member has no ID yet.
            }

            if (field is ZapEvents.LocalMember or ZapEvents.Cluster)
            {
                _identity[field] = value;
            }

            var name = field.Replace("{End}", Text(entry.ValueOf("End")), StringComparison.Ordinal);
            yield return new(name, ValueOf(name, value, entry.ValueOf(source)));
        }

        if (Text(entry.ValueOf("Advice")) is { Length: > 0 } advice)
        {
            yield return new("advice", advice.TrimStart(';', ' '));
        }

        if (Text(entry.ValueOf("Held")) is { Length: > 0 } held)
        {
            yield return new("held", held.Trim(' ', '(', ')', '[', ']'));
        }
    }

    private static object ValueOf(string field, string text, object? value) => value switch
    {
        _ when field.EndsWith("-urls", StringComparison.Ordinal) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        int or long or ulong => value,
        _ => text,
    };

    private static void WriteField(Utf8JsonWriter json, string name, object value)
    {
        json.WritePropertyName(name);
        switch (value)
        {
            case IEnumerable<string> texts:
                json.WriteStartArray();
                foreach (var text in texts)
                {
                    json.WriteStringValue(text);
                }

                json.WriteEndArray();
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case int or long or ulong:
                json.WriteNumberValue(Convert.ToDecimal(value, CultureInfo.InvariantCulture));
                break;
            default:
                json.WriteStringValue(Text(value));
                break;
        }
    }

    private static string Text(object? value) => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
}
