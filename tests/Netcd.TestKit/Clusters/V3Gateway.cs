using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.RawHttp;

namespace Netcd.TestKit.Clusters;

/// <summary>Calls a member's v3 API as JSON.</summary>
public static class V3Gateway
{
    public static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns the response, or null if the call fails.</summary>
    public static async Task<JsonNode?> TryCallAsync(this ProcessMember member, string method, string json, string? token = null) =>
        await SendAsync(member, method, json, token) is { Status: 200 } response ? JsonNode.Parse(response.Body) : null;

    public static async Task<JsonNode> CallAsync(this ProcessMember member, string method, string json, string? token = null)
    {
        var response = await SendAsync(member, method, json, token);
        Assert.True(response.Status == 200, $"{method} at {member.Name}: {response.Body}\n{member.LogTail()}");
        return JsonNode.Parse(response.Body)!;
    }

    public static Task<JsonNode> PutV3Async(this ProcessMember member, string key, string value) =>
        member.CallAsync("kv/put", $$"""{"key":"{{Base64(key)}}","value":"{{Base64(value)}}"}""");

    /// <summary>Adds the users <c>root</c> and <c>app</c>, whose passwords are their names. <c>app</c> owns <c>app/</c>.</summary>
    public static async Task EnableAuthAsync(this ProcessMember member)
    {
        foreach (var name in (string[])["root", "app"])
        {
            await member.CallAsync("auth/user/add", $$"""{"name":"{{name}}","password":"{{name}}"}""");
            await member.CallAsync("auth/role/add", $$"""{"name":"{{name}}"}""");
            await member.CallAsync("auth/user/grant", $$"""{"user":"{{name}}","role":"{{name}}"}""");
        }

        await member.CallAsync("auth/role/grant", Permission("app", "app/", "app0"));
        await member.CallAsync("auth/enable", "{}");
    }

    /// <summary>Returns the request that lets a role read and write a range.</summary>
    public static string Permission(string role, string key, string end) =>
        $$$"""{"name":"{{{role}}}","perm":{"permType":"READWRITE","key":"{{{Base64(key)}}}","range_end":"{{{Base64(end)}}}"}}""";

    /// <summary>Transfers leadership. Unlike an election, that works with two voters.</summary>
    public static async Task MoveLeaderAsync(
        this ProcessCluster cluster, ProcessMember wanted, Func<ProcessMember, Task<string>>? logIn = null)
    {
        if (await cluster.LeaderAsync() is var leader && leader != wanted)
        {
            var token = logIn is null ? null : await logIn(leader);
            await leader.CallAsync("maintenance/transfer-leadership", $$"""{"targetID":"{{wanted.V3Id()}}"}""", token);
        }

        Assert.Same(wanted, await cluster.LeaderAsync());
    }

    public static ulong V3Id(this ProcessMember member) => ulong.Parse(member.Id, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static Task<RawResponse> SendAsync(ProcessMember member, string method, string json, string? token) =>
        member.SendAsync(RawRequest.Create("POST", $"/v3/{method}", token is null ? [] : [("Authorization", token)], json));
}
