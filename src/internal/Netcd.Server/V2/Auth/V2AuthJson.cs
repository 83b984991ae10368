using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Netcd.GoText;
using Netcd.Server.Admission;

namespace Netcd.Server.V2.Auth;

/// <summary>The JSON of users and roles in the log, the store and responses, byte for byte as etcd writes it.</summary>
public static class V2AuthJson
{
    /// <summary>Serializes for the store. For a user, this includes the password hash.</summary>
    public static byte[] ToStoredJson(UserAccount user)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        PutUser(ref json, user, user.PasswordHash);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <inheritdoc cref="ToStoredJson(UserAccount)"/>
    public static byte[] ToStoredJson(V2Role role)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        Put(ref json, role);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Writes a user without the password hash.</summary>
    public static void Put(ref GoJsonWriter json, UserAccount user) => PutUser(ref json, user, passwordHash: "");

    public static void Put(ref GoJsonWriter json, V2Role role)
    {
        json.Raw("{\"role\":"u8);
        PutText(ref json, role.Name);
        json.Raw(",\"permissions\":"u8);
        PutPermissions(ref json, role.Permissions);
        if (role.Grant is { } grant)
        {
            json.Raw(",\"grant\":"u8);
            PutPermissions(ref json, grant);
        }

        if (role.Revoke is { } revoke)
        {
            json.Raw(",\"revoke\":"u8);
            PutPermissions(ref json, revoke);
        }

        json.Raw("}"u8);
    }

    public static void PutText(ref GoJsonWriter json, string text) => json.Text(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns null if the value is not a valid user. Logins with that name then fail.</summary>
    public static UserAccount? ReadUser(byte[] value) => Read(value, static root => new UserAccount
    {
        Name = ReadText(root, "user"),
        PasswordHash = ReadText(root, "password"),
        Roles = ReadList(root, "roles"),
    }.WithRootRole());

    /// <summary>Returns null if the value is not a valid role. The role then permits nothing.</summary>
    public static V2Role? ReadRole(byte[] value) => Read(value, static root => new V2Role
    {
        Name = ReadText(root, "role"),
        Permissions = ReadPermissions(root, "permissions") ?? V2KeyPermissions.None,
        Grant = ReadPermissions(root, "grant"),
        Revoke = ReadPermissions(root, "revoke"),
    });

    private static T? Read<T>(byte[] value, Func<JsonElement, T> read)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(value);
            return document.RootElement.ValueKind == JsonValueKind.Object ? read(document.RootElement) : null;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            return null; // Not JSON, or a field has the wrong type.
        }
    }

    private static string ReadText(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var text) ? text.GetString() ?? "" : "";

    private static ImmutableArray<string> ReadList(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var list) && list.ValueKind != JsonValueKind.Null
            ? [.. list.EnumerateArray().Select(item => item.GetString() ?? "")]
            : default;

    private static V2KeyPermissions? ReadPermissions(JsonElement parent, string name)
    {
        if (!parent.TryGetProperty(name, out var permissions) || permissions.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        return permissions.TryGetProperty("kv", out var keys) && keys.ValueKind != JsonValueKind.Null
            ? new V2KeyPermissions { Read = ReadList(keys, "read"), Write = ReadList(keys, "write") }
            : V2KeyPermissions.None;
    }

    private static void PutUser(ref GoJsonWriter json, UserAccount user, string passwordHash)
    {
        json.Raw("{\"user\":"u8);
        PutText(ref json, user.Name);
        if (passwordHash.Length > 0)
        {
            json.Raw(",\"password\":"u8);
            PutText(ref json, passwordHash);
        }

        json.Raw(",\"roles\":"u8);
        PutList(ref json, user.Roles);
        json.Raw("}"u8);
    }

    private static void PutPermissions(ref GoJsonWriter json, V2KeyPermissions permissions)
    {
        json.Raw("{\"kv\":{\"read\":"u8);
        PutList(ref json, permissions.Read);
        json.Raw(",\"write\":"u8);
        PutList(ref json, permissions.Write);
        json.Raw("}}"u8);
    }

    private static void PutList(ref GoJsonWriter json, ImmutableArray<string> texts)
    {
        if (texts.IsDefault)
        {
            json.Raw("null"u8);
            return;
        }

        json.Raw("["u8);
        for (var i = 0; i < texts.Length; i++)
        {
            json.Raw(i == 0 ? ""u8 : ","u8);
            PutText(ref json, texts[i]);
        }

        json.Raw("]"u8);
    }
}
