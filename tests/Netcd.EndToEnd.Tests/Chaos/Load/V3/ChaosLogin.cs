using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>A user's token, which is shown at every member and renewed when one rejects it. Thread-safe.</summary>
/// <param name="user">The name, which is also the password. Null in a cluster without authentication.</param>
internal sealed class ChaosLogin(string? user)
{
    private volatile string? _token;

    public string? Token => _token;

    public RawRequest Sign(RawRequest request) => _token is { } token ? request.WithHeader("Authorization", token) : request;

    /// <summary>Sends a request, and logs in for the next one if the token is missing or was rejected.</summary>
    /// <returns>As <see cref="ClientConnections.TryExchangeAsync"/>.</returns>
    public async Task<(bool IsSent, RawResponse? Response)> TryExchangeAsync(
        ClientConnections connections, ProcessMember member, RawRequest request)
    {
        var exchange = await connections.TryExchangeAsync(member, Sign(request));
        if (_token is null || exchange.Response?.Body.Contains("invalid auth token", StringComparison.Ordinal) == true)
        {
            await TryLogInAsync(connections, member);
        }

        return exchange;
    }

    public async Task TryLogInAsync(ClientConnections connections, ProcessMember member)
    {
        var login = V3Json.Request("auth/authenticate", new JsonObject { ["name"] = user, ["password"] = user });
        if (user is not null && await connections.TryExchangeAsync(member, login) is (_, { Status: 200 } response))
        {
            _token = $"{V3Json.Parse(response.Body)["token"]}";
        }
    }
}
