using System.Buffers;
using Netcd.Api.V2.Auth;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Admission;

namespace Netcd.Api.Clients;

/// <summary>Serves <c>/netcd/clients</c>: what each client of this member has used. It shows names and keys, so it is for root.</summary>
/// <remarks>A netcd extension; etcd returns 404.</remarks>
internal sealed class ClientsEndpoint(Member member, RootPageGuard guard)
{
    public static ReadOnlySpan<byte> Path => "/netcd/clients"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!await guard.AdmitAsync(exchange))
        {
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        Write(exchange.Body, member.Clients.ReadUsage());
    }

    private static void Write(IBufferWriter<byte> output, IReadOnlyList<ClientUsage> clients)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"clients\":["u8);
        var separator = ""u8;
        foreach (var client in clients)
        {
            json.Raw(separator);
            separator = ","u8;
            json.Raw("{\"name\":"u8);
            json.Text(client.Name);
            json.Raw(",\"requests\":"u8);
            json.Number(client.Requests);
            json.Raw(",\"bytes\":"u8);
            json.Number(client.Bytes);
            json.Raw(",\"timeMs\":"u8);
            json.Number((long)client.Time.TotalMilliseconds);
            json.Raw(",\"watches\":"u8);
            json.Number((long)client.Watches);
            json.Raw(",\"held\":"u8);
            json.Number(client.Held);
            json.Raw(",\"overLimit\":"u8);
            json.Number(client.OverLimit);
            json.Raw(",\"prefixes\":"u8);
            json.Texts([.. client.Prefixes]);
            json.Raw("}"u8);
        }

        json.Raw("]}\n"u8);
        json.Flush();
    }
}
