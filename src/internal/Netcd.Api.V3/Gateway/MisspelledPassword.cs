using System.Runtime.InteropServices;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Netcd.GoText;
using Netcd.Mvcc.Auth;
using Netcd.Wire;

namespace Netcd.Api.V3.Gateway;

/// <summary>The gateway ignores unknown fields, as etcd's does. That must not leave a user with an empty password.</summary>
internal static class MisspelledPassword
{
    /// <param name="type">The type of the request.</param>
    /// <param name="json">The request, which is valid.</param>
    /// <param name="message">The request as protobuf.</param>
    /// <exception cref="GatewayException">It has an unknown field where a password is missing.</exception>
    public static void Refuse(MessageDescriptor type, JsonElement json, ReadOnlyMemory<byte> message)
    {
        EntryKind? kind = type.Name switch
        {
            "AuthUserAddRequest" => EntryKind.UserAdd,
            "AuthUserChangePasswordRequest" => EntryKind.UserChangePassword,
            _ => null,
        };
        if (kind is { } change && FindUnknownField(type, json) is { } unknown
            && V3AuthCodec.DecodeChange(change, message) is { Password.IsEmpty: true, HashedPassword: "", NoPassword: false })
        {
            throw new GatewayException($"unknown field \"{unknown}\" in a request without a password; correct its name, or remove it");
        }
    }

    private static string? FindUnknownField(MessageDescriptor type, JsonElement json) => json.ValueKind != JsonValueKind.Object
        ? null
        : (from property in json.EnumerateObject()
           let name = GoJsonString.Decode(JsonMarshal.GetRawUtf8PropertyName(property))
           let known = type.Fields.InDeclarationOrder().FirstOrDefault(field => field.JsonName == name || field.Name == name)
           select known is null ? name : known.FieldType == FieldType.Message ? FindUnknownField(known.MessageType, property.Value) : null)
        .FirstOrDefault(static unknown => unknown is not null);
}
