using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.TestKit.Clusters;

/// <summary>Calls a server's v3 API as JSON.</summary>
public static class V3Gateway
{
    public static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    public static RawRequest Request(string method, string json, string? token = null) =>
        RawRequest.Create("POST", $"/v3/{method}", token is null ? [] : [("Authorization", token)], json);

    /// <summary>Makes a call that may fail.</summary>
    public static Task<RawResponse> PostV3Async(this ServerProcess server, string method, string json, string? token = null) =>
        server.SendAsync(Request(method, json, token));

    /// <summary>Makes a call that must succeed.</summary>
    public static async Task<JsonNode> CallAsync(this ServerProcess server, string method, string json, string? token = null)
    {
        var response = await server.PostV3Async(method, json, token);
        Assert.True(response.Status == 200, response.Status == 200 ? null : $"{method}: {response.Status} {response.Body}\n{server.Log}");
        return JsonNode.Parse(response.Body)!;
    }

    public static Task<JsonNode> CallAsync(this ProcessMember member, string method, string json, string? token = null) =>
        member.Running.CallAsync(method, json, token);

    /// <summary>Returns the response, or null if the call fails.</summary>
    public static async Task<JsonNode?> TryCallAsync(this ProcessMember member, string method, string json, string? token = null) =>
        await member.Running.PostV3Async(method, json, token) is { Status: 200 } response ? JsonNode.Parse(response.Body) : null;

    public static Task<JsonNode> PutV3Async(this ProcessMember member, string key, string value) =>
        member.CallAsync("kv/put", $$"""{"key":"{{Base64(key)}}","value":"{{Base64(value)}}"}""");

    /// <summary>Adds a user with a new role.</summary>
    public static async Task AddUserAsync(this ServerProcess server, string name, string password, string role)
    {
        await server.SetUpAsync("auth/user/add", $$"""{"name":"{{name}}","password":"{{password}}"}""");
        await server.SetUpAsync("auth/role/add", $$"""{"name":"{{role}}"}""");
        await server.SetUpAsync("auth/user/grant", $$"""{"user":"{{name}}","role":"{{role}}"}""");
    }

    /// <summary>Adds the user <c>root</c>, and enables authentication.</summary>
    public static async Task EnableRootAsync(this ServerProcess server, string password)
    {
        await server.AddUserAsync("root", password, role: "root");
        await server.SetUpAsync("auth/enable", "{}");
    }

    /// <summary>Adds <c>root</c> and <c>app</c>, with their names as passwords. <c>app</c> owns these prefixes, or <c>app/</c>.</summary>
    /// <remarks>
    /// Root comes first. etcd up to 3.5 reads one entry past the end of its backend's buffer (<c>bucketBuffer.Range</c>). If a commit has
    /// left root without its role there, behind <c>app</c>, root is denied after the next change of <c>app</c>.
    /// </remarks>
    public static async Task EnableAuthAsync(this ProcessMember member, IReadOnlyList<string>? prefixes = null)
    {
        await member.Running.AddUserAsync("root", password: "root", role: "root");
        await member.Running.AddUserAsync("app", password: "app", role: "app");
        foreach (var prefix in prefixes ?? ["app/"])
        {
            await member.Running.SetUpAsync("auth/role/grant", Permission("app", prefix, $"{prefix[..^1]}{(char)(prefix[^1] + 1)}"));
        }

        await member.Running.SetUpAsync("auth/enable", "{}");
    }

    /// <summary>Returns a token for <c>name:password</c>.</summary>
    public static async Task<string> LogInAsync(this ServerProcess server, string login)
    {
        var parts = login.Split(':');
        return $"{(await server.CallAsync("auth/authenticate", $$"""{"name":"{{parts[0]}}","password":"{{parts[1]}}"}"""))["token"]}";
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

    /// <summary>Takes all free space of a member's disk, and writes through another member until it has noticed.</summary>
    public static Task FillDiskAsync(this ProcessCluster cluster, ProcessMember member)
    {
        var disk = member.Disk ?? throw new InvalidOperationException($"{member.Name} has no disk of its own.");
        var other = cluster.Reachable.First(one => one != member);
        var put = $$"""{"key":"{{Base64("filler")}}","value":"{{Convert.ToBase64String(new byte[500_000])}}"}""";
        return Poll.UntilAsync(
            $"the disk of {member.Name} is full",
            async () =>
            {
                disk.Fill();
                await other.TryCallAsync("kv/put", put);
                return member.Log.Contains("no space left", StringComparison.OrdinalIgnoreCase) ? member : null;
            },
            member.LogTail);
    }

    public static ulong V3Id(this ProcessMember member) => ulong.Parse(member.Id, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>Repeats a call that an election has taken with it. It may then be refused, because the first has taken effect.</summary>
    private static async Task SetUpAsync(this ServerProcess server, string method, string json)
    {
        var attempts = 0;
        var response = await Poll.UntilAsync(
            method, async () => (await server.PostV3Async(method, json), ++attempts) is ({ Status: < 500 } done, _) ? done : null,
            () => server.Log);
        Assert.True(response.Status == 200 || attempts > 1, $"{method}: {response.Status} {response.Body}");
    }
}
