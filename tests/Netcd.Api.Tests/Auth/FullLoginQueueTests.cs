using Netcd.Api.Tests.Running;
using Netcd.TestKit.Processes;

namespace Netcd.Api.Tests.Auth;

/// <summary>The queue fills only while other threads verify passwords. The clock stands still.</summary>
[Trait("Threads", "Real")]
public sealed class FullLoginQueueTests
{
    [Fact]
    public async Task The_audit_log_records_the_user_of_an_unverified_password()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SetUpAuthAsync();
        server.AuditLines.Clear();
        var clients = new List<ApiConnection>();
        for (var guess = 0; guess < 2_000; guess++) // Far more than the login queue can hold or verify in this time.
        {
            clients.Add(server.Connect());
            await clients[^1].WriteAsync(
                "GET", "/v2/keys/", form: "", $"Authorization: {TestKit.RawHttp.BasicAuth.Header($"root:{guess}").Value}");
        }

        await Poll.UntilAsync(
            "one is refused", () => server.AuditLines.Any(line => line.Contains("\"status\":500", StringComparison.Ordinal)));
        Assert.Contains(
            server.AuditLines, line => line.EndsWith(
                "\"refusedUser\":\"root\",\"method\":\"GET\",\"path\":\"/v2/keys/\",\"status\":500,\"errorCode\":300}\n",
                StringComparison.Ordinal));

        foreach (var client in clients)
        {
            await client.DisconnectAsync();
        }

        Assert.Contains(
            server.AuditLines, line => line.EndsWith(
                "\"refusedUser\":\"root\",\"method\":\"GET\",\"path\":\"/v2/keys/\",\"status\":0}\n", StringComparison.Ordinal));
    }
}
