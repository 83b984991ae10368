using System.Text;
using System.Text.Json.Serialization;
using Netcd.Api.V2.Auth;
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
            JsonPage.Write(exchange, new UsagePage(V2: null, V3: null, room, OnlyLogs: false), PageJson.Default.UsagePage);
            return;
        }

        var largest = await member.LargestPrefixes.FindAsync();
        var quotas = await member.Prefixes.ReadUsageAsync(CancellationToken.None);
        var page = new UsagePage(servesV2 ? largest.V2 : [], member.V3.IsServed ? largest.V3 : [], quotas, member.Prefixes.OnlyLogs);
        JsonPage.Write(exchange, page, PageJson.Default.UsagePage);
    }

    private static string? ReadPrefix(ReadOnlySpan<byte> query)
    {
        var reader = new FormReader(query);
        return reader.Read() && reader.Name.SequenceEqual("prefix"u8) && !reader.Value.IsEmpty
            ? Encoding.UTF8.GetString(reader.Value)
            : null;
    }
}

internal sealed record UsagePage(
    IReadOnlyList<MeasuredPrefix>? V2,
    IReadOnlyList<MeasuredPrefix>? V3,
    IReadOnlyList<MeasuredPrefix> Quotas,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool OnlyLogs);
