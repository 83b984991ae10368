using System.Buffers;
using System.Text;
using Netcd.Api.V2.Auth;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Forms;
using Netcd.Server;
using Netcd.Server.Quotas;

namespace Netcd.Api.Clients;

/// <summary>Serves <c>/netcd/usage</c>: the largest prefixes, and those of the limits file. It shows keys, so it is for root.</summary>
/// <remarks>With <c>prefix</c>, only the quotas on those keys, for whoever may read them. An etcd returns 404.</remarks>
internal sealed class UsageEndpoint(Member member, RootPageGuard guard, bool servesV2)
{
    public static ReadOnlySpan<byte> Path => "/netcd/usage"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        var prefix = ReadPrefix(exchange.RawQuery);
        if (!await guard.AdmitAsync(exchange, readersOf: prefix))
        {
            return;
        }

        if (prefix is not null)
        {
            var room = await member.Prefixes.ReadRoomAsync(prefix, CancellationToken.None);
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            Write(exchange.Body, "{\"quotas\":["u8, room);
            exchange.Body.Write("]}\n"u8);
            return;
        }

        var largest = await member.LargestPrefixes.FindAsync();
        var quotas = await member.Prefixes.ReadUsageAsync(CancellationToken.None);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        Write(exchange.Body, "{\"v2\":["u8, servesV2 ? largest.V2 : []);
        Write(exchange.Body, "],\"v3\":["u8, member.V3.IsServed ? largest.V3 : []);
        Write(exchange.Body, "],\"quotas\":["u8, quotas);
        exchange.Body.Write(member.Prefixes.OnlyLogs ? "],\"onlyLogs\":true}\n"u8 : "]}\n"u8);
    }

    private static string? ReadPrefix(ReadOnlySpan<byte> query)
    {
        var reader = new FormReader(query);
        return reader.Read() && reader.Name.SequenceEqual("prefix"u8) && !reader.Value.IsEmpty
            ? Encoding.UTF8.GetString(reader.Value)
            : null;
    }

    private static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> start, IReadOnlyList<MeasuredPrefix> prefixes)
    {
        var json = new GoJsonWriter(output);
        json.Raw(start);
        var separator = ""u8;
        foreach (var usage in prefixes)
        {
            json.Raw(separator);
            separator = ","u8;
            json.Raw("{\"prefix\":"u8);
            json.Text(usage.Prefix);
            json.Raw(",\"keys\":"u8);
            json.Number(usage.Keys);
            json.Raw(",\"bytes\":"u8);
            json.Number(usage.Bytes);
            json.Raw(",\"historyBytes\":"u8);
            json.Number(usage.HistoryBytes);
            if (usage.ReclaimableBytes > 0)
            {
                json.Raw(",\"reclaimableBytes\":"u8);
                json.Number(usage.ReclaimableBytes);
            }

            if (usage.KeysMax is { } keysMax)
            {
                json.Raw(",\"limitKeys\":"u8);
                json.Number(keysMax);
            }

            if (usage.BytesMax is { } bytesMax)
            {
                json.Raw(",\"limitBytes\":"u8);
                json.Number(bytesMax);
            }

            json.Raw("}"u8);
        }

        json.Flush();
    }
}
