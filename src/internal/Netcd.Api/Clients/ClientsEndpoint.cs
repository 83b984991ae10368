using Netcd.Api.V2.Auth;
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
        if (await guard.AdmitAsync(exchange))
        {
            JsonPage.Write(exchange, new ClientsPage(member.Clients.ReadUsage()), PageJson.Default.ClientsPage);
        }
    }
}

internal sealed record ClientsPage(IReadOnlyList<ClientUsage> Clients);
