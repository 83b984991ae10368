using Netcd.Api.Tests.Running;
using Netcd.TestKit;
using Netcd.TestKit.Permissions;
using Netcd.TestKit.RawHttp;

namespace Netcd.Api.Tests.Auth;

/// <summary>Tests every kind of request with every kind of user. A forbidden request must be denied and reveal nothing.</summary>
[Trait("Tier", "Integration")]
public sealed class V2PermissionMatrixTests
{
    private const string Root = "root:pw";
    private const string DeniedBody =
        """{"errorCode":110,"message":"The request requires user authentication","cause":"Insufficient credentials","index":0}""" + "\n";

    /// <summary>A short list for wrong passwords, which are slow to verify.</summary>
    private static readonly string[] FewKeys = ["/", "/a/x"];

    [Fact]
    public async Task No_user_can_read_or_write_beyond_their_roles()
    {
        await using var server = await ApiServer.StartAsync();
        await SetUpAsync(server);
        List<string> failures = [];
        foreach (var user in PermissionMatrix.Users)
        {
            foreach (var (number, request) in PermissionMatrix.Requests.Index())
            {
                foreach (var key in user.IsKnown || user.Name.Length == 0 ? PermissionMatrix.Keys : LongRun.Variants(number, FewKeys))
                {
                    if (!await BehavesAsExpectedAsync(server, user, request, key))
                    {
                        failures.Add($"{user.Login} {request.Method} {key}?{request.Query}");
                    }
                }
            }
        }

        Assert.True(failures.Count == 0, $"{failures.Count}:\n{string.Join('\n', failures)}");
    }

    [Fact]
    public async Task Only_root_reads_and_changes_users_roles_and_members()
    {
        await using var server = await ApiServer.StartAsync();
        await SetUpAsync(server);
        foreach (var user in PermissionMatrix.Users)
        {
            foreach (var (method, path) in PermissionMatrix.ForRoot)
            {
                var response = await server.SendAsAsync(user.Login, method, path);
                Assert.Equal(
                    (user.Login, path, 401, """{"message":"Insufficient credentials"}"""),
                    (user.Login, path, response.Status, response.Body));
            }

            foreach (var path in PermissionMatrix.ForAll)
            {
                Assert.Equal((path, 200), (path, (await server.SendAsAsync(user.Login, "GET", path)).Status));
            }
        }

        foreach (var (method, path) in PermissionMatrix.ForRoot.Where(request => request != ("DELETE", "/v2/auth/enable")))
        {
            Assert.NotEqual(401, (await server.SendAsAsync(Root, method, path)).Status);
        }
    }

    private static async Task<bool> BehavesAsExpectedAsync(ApiServer server, MatrixUser user, MatrixRequest request, string key)
    {
        var decoded = Uri.UnescapeDataString(key);
        var recursive = request.Query.Contains("recursive=true", StringComparison.Ordinal) && user.Login.Length > 0;
        var isAllowed = (request.IsRead ? user.Read : user.Write).Any(pattern => pattern.EndsWith('*')
            ? decoded.StartsWith(pattern[..^1], StringComparison.Ordinal)
            : decoded == pattern && !recursive);
        var target = request.Target(key);
        if (decoded.Contains("..", StringComparison.Ordinal))
        {
            var redirected = await server.SendAsAsync(user.Login, request.Method, target, request.Form);
            // The redirect comes before any check. The cleaned path is checked when it is requested.
            return redirected.Status == 301 && !redirected.Body.Contains("value", StringComparison.Ordinal);
        }

        if (isAllowed && !request.IsRead)
        {
            // Skipped, as it would change what other users see. The comparison with etcd runs users one at a time and covers it.
            return true;
        }

        if (isAllowed && request.IsWatch)
        {
            return await WatchStartsAsync(server, user.Login, target); // An event may never arrive.
        }

        var response = await server.SendAsAsync(user.Login, request.Method, target, request.Form);
        if (!isAllowed)
        {
            return response.Status == 401 && response["X-Etcd-Index"] == "0"
                && (request.Method == "HEAD" || response.Body == DeniedBody);
        }

        // An allowed user sees what root sees.
        var asRoot = await server.SendAsAsync(Root, request.Method, target, request.Form);
        return response.Status != 401 && (asRoot.Status, asRoot.Body) == (response.Status, response.Body);
    }

    private static async Task<bool> WatchStartsAsync(ApiServer server, string login, string target)
    {
        var watch = server.Connect();
        await watch.WriteAsync("GET", target, form: "", $"Authorization: {BasicAuth.Header(login).Value}");
        return (await watch.ReadHeadAsync()).StartsWith("HTTP/1.1 200 ", StringComparison.Ordinal);
    }

    private static async Task SetUpAsync(ApiServer server)
    {
        foreach (var key in PermissionMatrix.ExistingKeys)
        {
            await server.SendAsync("PUT", $"/v2/keys{key}", "value=1");
        }

        foreach (var (path, json) in PermissionMatrix.SetUp())
        {
            await server.SendJsonAsync("PUT", path, json);
        }
    }
}
