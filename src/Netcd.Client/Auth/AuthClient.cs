using System.Text.Json;
using Netcd.Client.Connections;

namespace Netcd.Client.Auth;

/// <summary>Manages users and roles, and enables or disables authentication. Thread-safe.</summary>
/// <remarks>
/// All methods throw <see cref="NetcdException"/> if a member rejects the request, and <see cref="ClusterUnavailableException"/> if no
/// member responds.
/// </remarks>
public sealed class AuthClient
{
    private const string EnablePath = "/v2/auth/enable";
    private const string UsersPath = "/v2/auth/users";
    private const string RolesPath = "/v2/auth/roles";

    private readonly ClusterConnection _cluster;

    internal AuthClient(ClusterConnection cluster) => _cluster = cluster;

    /// <summary>Returns whether authentication is enabled.</summary>
    public async Task<bool> IsEnabledAsync(CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, EnablePath), cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => root.GetProperty("enabled").GetBoolean());
    }

    /// <summary>Enables authentication. The user <c>root</c> must exist.</summary>
    public Task EnableAsync(CancellationToken cancellationToken = default) =>
        ExecuteAsync(new ClusterRequest(HttpMethod.Put, EnablePath), cancellationToken);

    /// <summary>Disables authentication, which gives every client full access.</summary>
    public Task DisableAsync(CancellationToken cancellationToken = default) =>
        ExecuteAsync(new ClusterRequest(HttpMethod.Delete, EnablePath), cancellationToken);

    /// <summary>Lists all users with their roles.</summary>
    public async Task<IReadOnlyList<User>> ListUsersAsync(CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, UsersPath), cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => Items(root, "users").Select(ReadUser).ToArray());
    }

    /// <summary>Gets a user.</summary>
    public async Task<User> GetUserAsync(string name, CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, PathOf(UsersPath, name)), cancellationToken).ConfigureAwait(
            false);
        return JsonRequests.Read(json, ReadUser);
    }

    /// <summary>Creates a user.</summary>
    public Task CreateUserAsync(string name, string password, IReadOnlyList<string> roles, CancellationToken cancellationToken = default) =>
        PutUserAsync(name, password, [("roles", roles)], cancellationToken);

    /// <summary>Changes a user's password.</summary>
    public Task ChangePasswordAsync(string name, string password, CancellationToken cancellationToken = default) =>
        PutUserAsync(name, password, [], cancellationToken);

    /// <summary>Grants and revokes roles of a user.</summary>
    public Task ChangeUserRolesAsync(
        string name, IReadOnlyList<string> grant, IReadOnlyList<string> revoke, CancellationToken cancellationToken = default) =>
        PutUserAsync(name, password: null, [("grant", grant), ("revoke", revoke)], cancellationToken);

    /// <summary>Deletes a user.</summary>
    public Task DeleteUserAsync(string name, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new ClusterRequest(HttpMethod.Delete, PathOf(UsersPath, name)), cancellationToken);

    /// <summary>Lists all roles.</summary>
    public async Task<IReadOnlyList<Role>> ListRolesAsync(CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, RolesPath), cancellationToken).ConfigureAwait(false);
        return JsonRequests.Read(json, root => Items(root, "roles").Select(ReadRole).ToArray());
    }

    /// <summary>Gets a role.</summary>
    public async Task<Role> GetRoleAsync(string name, CancellationToken cancellationToken = default)
    {
        using var json = await SendAsync(new ClusterRequest(HttpMethod.Get, PathOf(RolesPath, name)), cancellationToken).ConfigureAwait(
            false);
        return JsonRequests.Read(json, ReadRole);
    }

    /// <summary>Creates a role with the given read and write permissions.</summary>
    public Task CreateRoleAsync(Role role, CancellationToken cancellationToken = default) =>
        PutRoleAsync(role.Name, [("permissions", role)], cancellationToken);

    /// <summary>
    /// Grants and revokes permissions of a role. The names in <paramref name="grant"/> and <paramref name="revoke"/> are ignored.
    /// </summary>
    public Task ChangeRoleAsync(string name, Role grant, Role revoke, CancellationToken cancellationToken = default) =>
        PutRoleAsync(name, [("grant", grant), ("revoke", revoke)], cancellationToken);

    /// <summary>Deletes a role.</summary>
    public Task DeleteRoleAsync(string name, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new ClusterRequest(HttpMethod.Delete, PathOf(RolesPath, name)), cancellationToken);

    private static string PathOf(string path, string name) => $"{path}/{Uri.EscapeDataString(name)}";

    private static JsonElement.ArrayEnumerator Items(JsonElement root, string name) =>
        root.GetProperty(name) is { ValueKind: JsonValueKind.Array } items ? items.EnumerateArray() : default;

    /// <summary>Parses a user. Its roles are objects in the response to a read, and names in the response to a write.</summary>
    private static User ReadUser(JsonElement json) => new(
        JsonRequests.Text(json, "user"),
        json.TryGetProperty("roles", out var roles) && roles.ValueKind == JsonValueKind.Array
            ? [.. roles.EnumerateArray().Select(role =>
                role.ValueKind == JsonValueKind.String ? role.GetString() ?? "" : JsonRequests.Text(role, "role"))]
            : []);

    private static Role ReadRole(JsonElement json)
    {
        var keys = json.GetProperty("permissions").GetProperty("kv");
        return new Role(JsonRequests.Text(json, "role"), JsonRequests.Texts(keys, "read"), JsonRequests.Texts(keys, "write"));
    }

    private static void WriteList(Utf8JsonWriter json, string name, IReadOnlyList<string> items)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStringValue(item);
        }

        json.WriteEndArray();
    }

    private Task PutUserAsync(
        string name, string? password, (string Field, IReadOnlyList<string> Roles)[] lists, CancellationToken cancellationToken) =>
        PutAsync(
            PathOf(UsersPath, name),
            json =>
            {
                json.WriteString("user", name);
                if (password is not null)
                {
                    json.WriteString("password", password);
                }

                foreach (var (field, roles) in lists)
                {
                    if (roles.Count > 0)
                    {
                        WriteList(json, field, roles);
                    }
                }
            },
            cancellationToken);

    private Task PutRoleAsync(string name, (string Field, Role Keys)[] parts, CancellationToken cancellationToken) =>
        PutAsync(
            PathOf(RolesPath, name),
            json =>
            {
                json.WriteString("role", name);
                foreach (var (field, keys) in parts)
                {
                    json.WriteStartObject(field);
                    json.WriteStartObject("kv");
                    WriteList(json, "read", keys.Read);
                    WriteList(json, "write", keys.Write);
                    json.WriteEndObject();
                    json.WriteEndObject();
                }
            },
            cancellationToken);

    private Task PutAsync(string target, Action<Utf8JsonWriter> writeFields, CancellationToken cancellationToken) => ExecuteAsync(
        new ClusterRequest(HttpMethod.Put, target) { Content = JsonRequests.Write(writeFields), ContentType = ClusterRequest.Json },
        cancellationToken);

    private async Task ExecuteAsync(ClusterRequest request, CancellationToken cancellationToken)
    {
        using var ignored = await SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private Task<JsonDocument?> SendAsync(ClusterRequest request, CancellationToken cancellationToken) =>
        JsonRequests.SendAsync(_cluster, request, cancellationToken);
}
