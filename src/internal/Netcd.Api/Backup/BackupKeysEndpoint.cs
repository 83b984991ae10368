using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Api.Errors;
using Netcd.Api.V2.Auth;
using Netcd.Http;
using Netcd.Http.Forms;
using Netcd.Server;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Reading;

namespace Netcd.Api.Backup;

/// <summary>Serves <c>/netcd/backup/keys</c> to the console: the v3 keys of a past time. It is for root.</summary>
/// <remarks>The query has <c>at</c> in Unix seconds, and <c>key</c> and <c>range_end</c> in Base64. A netcd extension.</remarks>
internal sealed class BackupKeysEndpoint(Member member, RootPageGuard guard)
{
    private const int FlushBytes = 256 * 1024;

    public static ReadOnlySpan<byte> Path => "/netcd/backup/keys"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!await guard.AdmitAsync(exchange))
        {
            return;
        }

        if (member.V3.Archived is not { } archived)
        {
            JsonErrorResponse.Write(exchange, statusCode: 404, "This member has no --backup-url.");
        }
        else if (ParseQuery(exchange.RawQuery) is not var (time, start, end))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Give a past time as at, in Unix seconds, and key and range_end in Base64.");
        }
        else
        {
            await RespondAsync(exchange, archived.ReadAsync(time, start, end, exchange.Aborted));
        }
    }

    private (DateTimeOffset Time, byte[] Start, byte[] End)? ParseQuery(ReadOnlySpan<byte> query)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var reader = new FormReader(query); reader.Read();)
        {
            fields[Encoding.UTF8.GetString(reader.Name)] = Encoding.UTF8.GetString(reader.Value);
        }

        return long.TryParse(fields.GetValueOrDefault("at"), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            && seconds <= member.SystemClock.GetUtcNow().AddMinutes(1).ToUnixTimeSeconds()
            && Decode("key") is { } start && Decode("range_end") is { } end
            ? (DateTimeOffset.FromUnixTimeSeconds(seconds), start, end)
            : null;

        byte[]? Decode(string name) => fields.TryGetValue(name, out var text) && Base64.IsValid(text, out var bytes) && bytes > 0
            ? Convert.FromBase64String(text)
            : null;
    }

    private static async Task RespondAsync(HttpExchange exchange, Task<ArchivedRange> reading)
    {
        try
        {
            await reading;
        }
        catch (OperationCanceledException)
        {
            exchange.Abort();
            return;
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            JsonErrorResponse.Write(exchange, statusCode: 409, problem.Message);
            return;
        }

        var (revision, keys, coverage) = await reading;
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        exchange.AddHeader("Cache-Control"u8, "no-store"u8);
        await using var json = new Utf8JsonWriter(exchange.Body);
        json.WriteStartObject();
        json.WriteNumber("revision"u8, revision);
        WriteCoverage(json, coverage);
        json.WriteStartArray("kvs"u8);
        var flushedBytes = 0L;
        foreach (var (key, value, lease) in keys)
        {
            json.WriteStartObject();
            json.WriteBase64String("key"u8, key);
            json.WriteBase64String("value"u8, value);
            json.WriteString("lease"u8, lease == 0 ? null : lease.ToString(CultureInfo.InvariantCulture));
            json.WriteEndObject();
            if (json.BytesCommitted + json.BytesPending - flushedBytes >= FlushBytes)
            {
                await json.FlushAsync();
                flushedBytes = json.BytesCommitted;
                await exchange.FlushAsync();
                await Task.Yield(); // A flush may continue on a socket thread.
            }
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteCoverage(Utf8JsonWriter json, Coverage coverage)
    {
        json.WriteStartObject("coverage"u8);
        json.WriteString("history"u8, coverage.TimelineId);
        json.WriteNumber("api"u8, value: 3);
        json.WriteString("from"u8, coverage.Start.TimeText);
        json.WriteString("to"u8, coverage.End.TimeText);
        json.WriteBoolean("isCurrent"u8, coverage.IsCurrent);
        json.WriteStartArray("gaps"u8);
        foreach (var (from, to) in coverage.Gaps)
        {
            json.WriteStartObject();
            json.WriteString("from"u8, from.TimeText);
            json.WriteString("to"u8, to.TimeText);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
