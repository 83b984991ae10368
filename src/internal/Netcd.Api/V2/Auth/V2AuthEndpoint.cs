using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api.Errors;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Admission;
using Netcd.Server.V2.Auth;

namespace Netcd.Api.V2.Auth;

/// <summary>Serves <c>/v2/auth</c>: enabling and disabling authentication, users and roles.</summary>
internal sealed class V2AuthEndpoint(Member member, V2Authorizer access, V3AuthGuard guard, ClusterIdHeader clusterId, ILogger logger)
{
    private readonly V2AuthRecords _records = member.V2AuthRecords;
    private readonly V2AuthAdmin _changes = new(member.Proposals, member.V2AuthRecords, member.Threads, logger);

    public static ReadOnlySpan<byte> EnablePath => "/v2/auth/enable"u8;

    public static ReadOnlySpan<byte> UsersPrefix => "/v2/auth/users"u8;

    public static ReadOnlySpan<byte> RolesPrefix => "/v2/auth/roles"u8;

    public async ValueTask HandleEnableAsync(HttpExchange exchange)
    {
        if (!CheckAuthCapability(exchange))
        {
            return;
        }

        if (exchange.Method is not (RequestMethod.Get or RequestMethod.Put or RequestMethod.Delete))
        {
            TextPage.MethodNotAllowed(exchange, "GET,PUT,DELETE"u8);
            return;
        }

        if (exchange.Method != RequestMethod.Get && !await RequireRootAsync(exchange))
        {
            return;
        }

        clusterId.AddTo(exchange);
        var isEnabled = _records.IsEnabled; // Read it before a change too, because etcd's statistics count this read.
        switch (exchange.Method)
        {
            case RequestMethod.Get:
                exchange.AddHeader("Content-Type"u8, "application/json"u8);
                exchange.Write(isEnabled ? "{\"enabled\":true}\n"u8 : "{\"enabled\":false}\n"u8);
                break;
            case RequestMethod.Put:
                Respond(exchange, "enabling authentication", await _changes.EnableAsync(), V2AuthResponse.WriteNothing);
                break;
            default:
                Respond(exchange, "disabling authentication", await _changes.DisableAsync(), V2AuthResponse.WriteNothing);
                break;
        }
    }

    public ValueTask HandleUsersAsync(HttpExchange exchange)
    {
        exchange.MarkBodySecret(); // The body may contain a password.
        return HandleAsync(exchange, UsersPrefix.Length, ListUsers, HandleUserAsync);
    }

    public ValueTask HandleRolesAsync(HttpExchange exchange) => HandleAsync(exchange, RolesPrefix.Length, ListRoles, HandleRoleAsync);

    private async ValueTask HandleAsync(
        HttpExchange exchange, int prefixLength, Action<HttpExchange> list, Func<HttpExchange, byte[], Task> handleOne)
    {
        if (!CheckAuthCapability(exchange))
        {
            return;
        }

        var name = exchange.Path[prefixLength..].Trim((byte)'/').ToArray();
        if (name.AsSpan().Contains((byte)'/'))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Invalid path");
        }
        else if (name.Length == 0 && exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
        }
        else if (exchange.Method is not (RequestMethod.Get or RequestMethod.Put or RequestMethod.Delete))
        {
            TextPage.MethodNotAllowed(exchange, "GET,PUT,DELETE"u8);
        }
        else if (await RequireRootAsync(exchange))
        {
            clusterId.AddTo(exchange);
            if (name.Length == 0)
            {
                list(exchange);
            }
            else
            {
                await handleOne(exchange, name);
            }
        }
    }

    private void ListUsers(HttpExchange exchange)
    {
        var names = _records.UserNames;
        if (RejectMalformedQuery(exchange))
        {
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var json = new GoJsonWriter(exchange.Body);
        json.Raw(names.Count == 0 ? "{\"users\":null"u8 : "{\"users\":["u8);
        var isFirst = true;
        foreach (var name in names)
        {
            if (_records.FindUser(name) is not { User: var user })
            {
                continue; // Deleted since the names were read.
            }

            json.Raw(isFirst ? ""u8 : ","u8);
            isFirst = false;
            V2AuthResponse.WriteUserWithRoles(ref json, user.Name, ExistingRolesOf(user));
        }

        json.Raw(names.Count == 0 ? "}\n"u8 : "]}\n"u8);
        json.Flush();
    }

    private async Task HandleUserAsync(HttpExchange exchange, byte[] name)
    {
        switch (exchange.Method)
        {
            case RequestMethod.Get:
                ShowUser(exchange, name);
                break;
            case RequestMethod.Put:
                await PutUserAsync(exchange, name);
                break;
            default:
                Respond(exchange, "deleting a user", await _changes.DeleteUserAsync(name), V2AuthResponse.WriteNothing);
                break;
        }
    }

    private void ShowUser(HttpExchange exchange, byte[] name)
    {
        if (_records.FindUser(name) is not { User: var user })
        {
            JsonErrorResponse.WriteBytes(exchange, statusCode: 404, [.. "auth: User "u8, .. name, .. " does not exist."u8]);
            return;
        }

        if (RejectMalformedQuery(exchange))
        {
            return;
        }

        var roles = new List<V2Role>();
        foreach (var roleName in user.Roles.IsDefault ? [] : user.Roles)
        {
            if (FindRole(roleName) is not { } role)
            {
                JsonErrorResponse.Write(exchange, statusCode: 404, $"auth: Role {roleName} does not exist.");
                return;
            }

            roles.Add(role);
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var json = new GoJsonWriter(exchange.Body);
        V2AuthResponse.WriteUserWithRoles(ref json, user.Name, roles);
        json.Raw("\n"u8);
        json.Flush();
    }

    private async Task PutUserAsync(HttpExchange exchange, byte[] name)
    {
        var body = await exchange.ReadBodyAsync(V2AuthResponse.BodyBytesMax);
        if (!UserRequest.TryRead(body, out var request, out var problem))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, problem);
            return;
        }

        if (!Encoding.UTF8.GetBytes(request.Name).AsSpan().SequenceEqual(name))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "User JSON name does not match the name in the URL");
            return;
        }

        var password = request.DecodePassword();
        try
        {
            var user = new UserAccount { Name = request.Name, Roles = request.Roles };
            var changing = (IsSpecified(request.Grant) || IsSpecified(request.Revoke), IsSpecified(request.Roles)) switch
            {
                (false, true) => _changes.CreateUserAsync(user, password),
                (false, false) => _changes.CreateOrUpdateUserAsync(user, password),
                (true, false) => _changes.UpdateUserAsync(request.Name, password, request.Grant, request.Revoke),
                _ => null,
            };
            if (changing is null)
            {
                JsonErrorResponse.Write(exchange, statusCode: 400, "User JSON contains both roles and grant/revoke");
                return;
            }

            Respond(exchange, "changing a user", await changing, V2AuthJson.Put);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(password);
        }

        static bool IsSpecified(System.Collections.Immutable.ImmutableArray<string> list) => !list.IsDefaultOrEmpty;
    }

    private void ListRoles(HttpExchange exchange)
    {
        var names = V2AuthResponse.WithRoot(_records.RoleNames);
        if (RejectMalformedQuery(exchange))
        {
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var json = new GoJsonWriter(exchange.Body);
        json.Raw("{\"roles\":["u8);
        var isFirst = true;
        foreach (var name in names)
        {
            if (_records.FindRole(name) is not { } role)
            {
                continue;
            }

            json.Raw(isFirst ? ""u8 : ","u8);
            isFirst = false;
            V2AuthJson.Put(ref json, role);
        }

        json.Raw("]}\n"u8);
        json.Flush();
    }

    private async Task HandleRoleAsync(HttpExchange exchange, byte[] name)
    {
        switch (exchange.Method)
        {
            case RequestMethod.Get when _records.FindRole(name) is { } role:
                exchange.AddHeader("Content-Type"u8, "application/json"u8);
                V2AuthResponse.Write(exchange, role, V2AuthJson.Put);
                break;
            case RequestMethod.Get:
                JsonErrorResponse.WriteBytes(exchange, statusCode: 404, [.. "auth: Role "u8, .. name, .. " does not exist."u8]);
                break;
            case RequestMethod.Put:
                await PutRoleAsync(exchange, name);
                break;
            default:
                Respond(exchange, "deleting a role", await _changes.DeleteRoleAsync(name), V2AuthResponse.WriteNothing);
                break;
        }
    }

    private async Task PutRoleAsync(HttpExchange exchange, byte[] name)
    {
        var body = await exchange.ReadBodyAsync(V2AuthResponse.BodyBytesMax);
        if (!RoleRequest.TryRead(body, out var request, out var problem))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, problem);
            return;
        }

        if (!Encoding.UTF8.GetBytes(request.Name).AsSpan().SequenceEqual(name))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Role JSON name does not match the name in the URL");
            return;
        }

        if (request is { Grant: null or { IsEmpty: true }, Revoke: null or { IsEmpty: true } })
        {
            var created = await _changes.CreateRoleAsync(request);
            Respond(exchange, "creating a role", created, V2AuthJson.Put);
        }
        else if (!request.Permissions.IsEmpty)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Role JSON contains both permissions and grant/revoke");
        }
        else
        {
            var updated = await _changes.UpdateRoleAsync(request.Name, request.Grant, request.Revoke);
            Respond(exchange, "changing a role", updated, V2AuthJson.Put);
        }
    }

    private V2Role[] ExistingRolesOf(UserAccount user) =>
        user.Roles.IsDefault ? [] : [.. user.Roles.Select(FindRole).OfType<V2Role>()];

    private V2Role? FindRole(string name) => _records.FindRole(Encoding.UTF8.GetBytes(name));

    /// <summary>
    /// Checks that authentication is available. etcd supports it from cluster version 2.1, and not while the version is unknown.
    /// </summary>
    private bool CheckAuthCapability(HttpExchange exchange)
    {
        if (member.Cluster.Version is not null)
        {
            return true;
        }

        JsonErrorResponse.Write(
            exchange, statusCode: 500, "Not capable of accessing auth feature during rolling upgrades.");
        return false;
    }

    private async ValueTask<bool> RequireRootAsync(HttpExchange exchange)
    {
        var decision =
            await (exchange.Method == RequestMethod.Get ? access.CheckRootAsync(exchange) : access.CheckRootForChangeAsync(exchange));
        if (decision == AccessDecision.Granted)
        {
            decision = await guard.CheckUsersAsync(exchange);
        }

        if (decision != AccessDecision.Granted)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
        }

        return decision == AccessDecision.Granted;
    }

    /// <summary>
    /// Rejects a malformed query. etcd parses the query of a read and fails if it is malformed, although it uses none of it.
    /// </summary>
    private static bool RejectMalformedQuery(HttpExchange exchange)
    {
        if (!V2AuthResponse.HasMalformedQuery(exchange))
        {
            return false;
        }

        JsonErrorResponse.Write(exchange, statusCode: 500, "Internal Server Error");
        return true;
    }

    private void Respond<T>(HttpExchange exchange, string change, V2AuthResult<T> result, V2AuthResponse.ValueWriter<T> write)
    {
        switch (result)
        {
            case V2AuthResult<T>.Done done:
                exchange.StatusCode = done.IsNew ? 201 : 200;
                exchange.AddHeader("Content-Type"u8, "application/json"u8);
                V2AuthResponse.Write(exchange, done.Value, write);
                break;
            case V2AuthResult<T>.Rejected refused:
                JsonErrorResponse.WriteBytes(
                    exchange, V2AuthResponse.StatusOf(refused.Reason), [.. "auth: "u8, .. refused.Message.Span]);
                break;
            case V2AuthResult<T>.Failed { Failure: var failed }:
                ApiLog.AuthChangeFailed(logger, change, failed.Cause);
                JsonErrorResponse.Write(exchange, statusCode: 500, failed.IsRefusal ? failed.Cause : "Internal Server Error");
                break;
        }
    }
}
