using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Netcd.Api.Errors;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Server.V2.Auth;

namespace Netcd.Api.V2.Auth;

/// <summary>The JSON body of a request that creates or updates a user.</summary>
internal sealed record UserRequest
{
    public string Name { get; private init; } = "";

    /// <summary>The password as it appears in the body, still escaped; empty if absent.</summary>
    private ReadOnlyMemory<byte> RawPassword { get; init; }

    /// <summary>A default array if the field is absent or null.</summary>
    public ImmutableArray<string> Roles { get; private init; }

    /// <inheritdoc cref="Roles"/>
    public ImmutableArray<string> Grant { get; private init; }

    /// <inheritdoc cref="Roles"/>
    public ImmutableArray<string> Revoke { get; private init; }

    /// <summary>Parses the body. Returns false if it is not the JSON of a user. Ignores anything after the first value.</summary>
    public static bool TryRead(
        RequestBody body, [NotNullWhen(true)] out UserRequest? request, [NotNullWhen(false)] out string? problem) =>
        AuthRequestJson.TryRead(body, new UserRequest(), WithField, out request, out problem);

    /// <summary>
    /// Decodes the password, which is empty if absent. The body must still be valid, and the caller must zero the result.
    /// </summary>
    public byte[] DecodePassword() => GoJsonString.DecodeSecret(RawPassword.Span);

    private static UserRequest WithField(UserRequest current, string field, GoJsonValue value) => field switch
    {
        "user" => current with { Name = AuthRequestJson.Text(value, current.Name) },
        "password" => current with { RawPassword = AuthRequestJson.RawText(value, current.RawPassword) },
        "roles" => current with { Roles = AuthRequestJson.Texts(value) },
        "grant" => current with { Grant = AuthRequestJson.Texts(value) },
        "revoke" => current with { Revoke = AuthRequestJson.Texts(value) },
        _ => current,
    };
}

/// <summary>Parses the JSON body of a request that creates or updates a role.</summary>
internal static class RoleRequest
{
    /// <inheritdoc cref="UserRequest.TryRead"/>
    public static bool TryRead(
        RequestBody body, [NotNullWhen(true)] out V2Role? request, [NotNullWhen(false)] out string? problem) =>
        AuthRequestJson.TryRead(body, new V2Role { Name = "" }, WithField, out request, out problem);

    private static V2Role WithField(V2Role current, string field, GoJsonValue value) => field switch
    {
        "role" => current with { Name = AuthRequestJson.Text(value, current.Name) },
        "permissions" => current with { Permissions = AuthRequestJson.Permissions(value, current.Permissions) ?? current.Permissions },
        "grant" => current with { Grant = AuthRequestJson.Permissions(value, current.Grant) },
        "revoke" => current with { Revoke = AuthRequestJson.Permissions(value, current.Revoke) },
        _ => current,
    };
}

/// <summary>
/// Decodes JSON into fields as Go's decoder does: names are case-insensitive, unknown fields are skipped, and the last occurrence wins.
/// </summary>
internal static class AuthRequestJson
{
    /// <summary>Parses a body. Reports an invalid body in etcd's words, and names the limit if one of netcd's own is exceeded.</summary>
    public static bool TryRead<T>(
        RequestBody body,
        T empty,
        Func<T, string, GoJsonValue, T> withField,
        [NotNullWhen(true)] out T? request,
        [NotNullWhen(false)] out string? problem)
        where T : class
    {
        const string Invalid = "Invalid JSON in request body.";
        request = null;
        problem = body.Status switch
        {
            BodyStatus.Complete => null,
            BodyStatus.TooLarge => RequestBodyError.Of(body, V2AuthResponse.BodyBytesMax),
            _ => Invalid,
        };
        if (problem is not null)
        {
            return false;
        }

        try
        {
            request = ReadFields(GoJsonParser.ParseFirst(body.Bytes), empty, withField);
            return true;
        }
        catch (Exception malformed) when (malformed is GoJsonSyntaxException or FormatException)
        {
            problem = malformed is GoJsonSyntaxException { ExceedsLimit: true } ? $"{Invalid} {malformed.Message}" : Invalid;
            return false;
        }
    }

    /// <summary>Reads a string. JSON null keeps the current value.</summary>
    public static string Text(GoJsonValue value, string current) => value.Kind switch
    {
        GoJsonKind.String => value.Text,
        GoJsonKind.Null => current,
        _ => throw UnexpectedKind(value),
    };

    /// <inheritdoc cref="Text"/>
    public static ReadOnlyMemory<byte> RawText(GoJsonValue value, ReadOnlyMemory<byte> current) => value.Kind switch
    {
        GoJsonKind.String => value.RawText,
        GoJsonKind.Null => current,
        _ => throw UnexpectedKind(value),
    };

    public static ImmutableArray<string> Texts(GoJsonValue value) => value.Kind switch
    {
        GoJsonKind.Array => [.. value.Items.Select(item => Text(item, current: ""))],
        GoJsonKind.Null => default,
        _ => throw UnexpectedKind(value),
    };

    /// <summary>Reads permissions. An object is merged into the current value.</summary>
    public static V2KeyPermissions? Permissions(GoJsonValue value, V2KeyPermissions? current) => value.Kind == GoJsonKind.Null
        ? null
        : ReadFields(
            value,
            current ?? V2KeyPermissions.None,
            static (before, field, inner) => field == "kv" ? Keys(inner, before) : before);

    private static V2KeyPermissions Keys(GoJsonValue value, V2KeyPermissions before) => ReadFields(
        value,
        before,
        static (known, field, list) => field switch
        {
            "read" => new V2KeyPermissions { Read = Texts(list), Write = known.Write },
            "write" => new V2KeyPermissions { Read = known.Read, Write = Texts(list) },
            _ => known,
        });

    private static T ReadFields<T>(GoJsonValue value, T empty, Func<T, string, GoJsonValue, T> withField) => value.Kind switch
    {
        GoJsonKind.Object => value.Members.Aggregate(
            empty, (known, member) => withField(known, GoFieldName.Fold(member.Key), member.Value)),
        GoJsonKind.Null => empty,
        _ => throw UnexpectedKind(value),
    };

    private static FormatException UnexpectedKind(GoJsonValue value) => new($"a {value.KindName} is not expected here");
}
