using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Server.Time;

namespace Netcd.Api.Audit;

/// <summary>
/// Writes one JSON line per request for keys, members, users and roles: who did what, and the result. Never logs the query or the body,
/// so neither values nor credentials appear. Thread-safe.
/// </summary>
internal sealed class AuditLog(TimeProvider time, Action<string> write)
{
    private const int TextBytesMax = 1024;

    /// <summary>Returns whether a request is audited: it may read or change cluster data, or is redirected to a path that does.</summary>
    public static bool IsAudited(HttpExchange exchange) => exchange.Method != RequestMethod.Options
        && (IsAudited(exchange.Path) || (!GoPath.IsClean(exchange.Path) && IsAudited(GoPath.Clean(exchange.Path))));

    public AuditEntry Begin(HttpExchange exchange)
    {
        var entry = new AuditEntry(this);
        exchange.Tag = entry;
        return entry;
    }

    public void Write(HttpExchange exchange, AuditEntry entry)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"time\":"u8);
        json.Time(time.NowNs());
        var isTruncated = WriteField(ref json, "remote"u8, exchange.RemoteEndPoint?.ToString() ?? "")
            | WriteField(ref json, "commonName"u8, exchange.ClientCommonName)
            | WriteField(ref json, "user"u8, entry.User)
            | WriteField(ref json, "refusedUser"u8, entry.RefusedUser)
            | WriteField(ref json, "method"u8, exchange.MethodText)
            | WriteField(ref json, "path"u8, exchange.Path);
        WriteField(ref json, ",\"truncated\":true"u8, isTruncated);
        WriteField(ref json, ",\"recursive\":true"u8, entry.Recursive);
        WriteField(ref json, ",\"wait\":true"u8, entry.Wait);
        WriteField(ref json, ",\"quorum\":true"u8, entry.Quorum);
        json.Raw(",\"status\":"u8);
        json.Number((long)(entry.IsAborted ? 0 : exchange.StatusCode));
        if (entry.ErrorCode != 0)
        {
            json.Raw(",\"errorCode\":"u8);
            json.Number((long)entry.ErrorCode);
        }

        if (entry.Index != 0)
        {
            json.Raw(",\"index\":"u8);
            json.Number(entry.Index);
        }

        json.Raw("}\n"u8);
        json.Flush();
        write(Encoding.UTF8.GetString(output.WrittenSpan));
    }

    private static bool IsAudited(ReadOnlySpan<byte> path) =>
        path.StartsWith("/v2/"u8) || path.StartsWith("/config/"u8) || path.StartsWith("/netcd/backup/"u8);

    private static bool WriteField(ref GoJsonWriter json, ReadOnlySpan<byte> name, string? text) =>
        text is not null && WriteField(ref json, name, Encoding.UTF8.GetBytes(text));

    /// <summary>Writes client-supplied text, escaped so that it stays on one line, and truncated.</summary>
    /// <returns>Whether it was truncated.</returns>
    private static bool WriteField(ref GoJsonWriter json, ReadOnlySpan<byte> name, ReadOnlySpan<byte> text)
    {
        json.Raw(",\""u8);
        json.Raw(name);
        json.Raw("\":"u8);
        return json.TruncatedText(text, TextBytesMax);
    }

    private static void WriteField(ref GoJsonWriter json, ReadOnlySpan<byte> field, bool isSet) => json.Raw(isSet ? field : default);
}
