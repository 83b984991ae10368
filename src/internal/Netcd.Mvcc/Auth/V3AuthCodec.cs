using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Auth;

/// <summary>etcd's protobuf forms of auth requests in the log, and of users and roles in <c>db</c>.</summary>
/// <remarks>Malformed input throws <see cref="WireFormatException"/>. As in proto3, empty fields are omitted.</remarks>
public static class V3AuthCodec
{
    private const int FromNetcdField = 100; // netcd's addition to etcd's requests, which etcd skips.

    public static V3AuthChange DecodeChange(EntryKind kind, ReadOnlyMemory<byte> body)
    {
        var change = new V3AuthChange(kind);
        var revoked = default(KeyRange);
        var reader = new ProtoReader(body.Span);
        while (reader.Next())
        {
            switch (kind, reader.Field)
            {
                case (_, 1) when kind is (>= EntryKind.UserAdd and <= EntryKind.UserRevokeRole) or EntryKind.Authenticate:
                    change = change with { User = AuthName.Decode(reader.Bytes()) };
                    break;
                case (_, 1) when kind is >= EntryKind.RoleAdd and <= EntryKind.RoleRevokePermission:
                case (EntryKind.UserGrantRole or EntryKind.UserRevokeRole, 2):
                    change = change with { Role = AuthName.Decode(reader.Bytes()) };
                    break;
                case (EntryKind.UserAdd or EntryKind.UserChangePassword or EntryKind.Authenticate, 2):
                    change = change with { Password = body[reader.BytesRange()] };
                    break;
                case (EntryKind.UserAdd, 3):
                    change = change with { NoPassword = DecodeNoPassword(reader.Bytes(), change.NoPassword) };
                    break;
                case (EntryKind.UserAdd, 4) or (EntryKind.UserChangePassword, 3):
                    change = change with { HashedPassword = AuthName.Decode(reader.Bytes()) };
                    break;
                case (EntryKind.RoleGrantPermission, 2):
                    change = change with { Permission = DecodePermission(reader.Bytes(), change.Permission.GetValueOrDefault()) };
                    break;
                case (EntryKind.RoleRevokePermission, 2):
                    revoked = revoked with { Key = body[reader.BytesRange()] };
                    break;
                case (EntryKind.RoleRevokePermission, 3):
                    revoked = revoked with { End = body[reader.BytesRange()] };
                    break;
                case (EntryKind.UserAdd or EntryKind.RoleAdd, FromNetcdField):
                    change = change with { IsFromNetcd = true };
                    reader.Skip();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return kind == EntryKind.RoleRevokePermission ? change with { Permission = new(V3PermissionType.Read, revoked) } : change;
    }

    /// <summary>Encodes a change as etcd would propose it.</summary>
    public static byte[] EncodeChange(V3AuthChange change) => Message(writer =>
    {
        WriteUnlessEmpty(writer, field: 1, AuthName.Encode(change.Kind >= EntryKind.RoleAdd ? change.Role : change.User));
        switch (change.Kind)
        {
            case EntryKind.UserAdd:
                WriteUnlessEmpty(writer, field: 2, change.Password.Span);
                writer.Bytes(field: 3, change.NoPassword ? [0x08, 1] : []);
                WriteUnlessEmpty(writer, field: 4, AuthName.Encode(change.HashedPassword));
                break;
            case EntryKind.UserChangePassword:
                WriteUnlessEmpty(writer, field: 2, change.Password.Span);
                WriteUnlessEmpty(writer, field: 3, AuthName.Encode(change.HashedPassword));
                break;
            case EntryKind.UserGrantRole or EntryKind.UserRevokeRole:
                WriteUnlessEmpty(writer, field: 2, AuthName.Encode(change.Role));
                break;
            case EntryKind.RoleGrantPermission when change.Permission is { } granted:
                writer.Bytes(field: 2, Encode(granted));
                break;
            case EntryKind.RoleRevokePermission when change.Permission is { Keys: var revoked }:
                WriteUnlessEmpty(writer, field: 2, revoked.Key.Span);
                WriteUnlessEmpty(writer, field: 3, revoked.End.Span);
                break;
        }
    });

    /// <summary>Sets <see cref="V3AuthChange.IsFromNetcd"/> in a request that creates a user or a role. Returns others unchanged.</summary>
    internal static ReadOnlySpan<byte> MarkAsFromNetcd(EntryKind kind, ReadOnlySpan<byte> request) =>
        kind is EntryKind.UserAdd or EntryKind.RoleAdd
            ? (byte[])[.. request, .. Message(static writer => writer.Varint(FromNetcdField, 1))]
            : request;

    internal static byte[] Encode(V3User user) => Message(writer =>
    {
        writer.Bytes(field: 1, AuthName.Encode(user.Name));
        WriteUnlessEmpty(writer, field: 2, Encoding.Latin1.GetBytes(user.PasswordHash));
        foreach (var role in user.Roles)
        {
            writer.Bytes(field: 3, AuthName.Encode(role));
        }

        writer.Bytes(field: 4, user.NoPassword ? [0x08, 1] : []);
    });

    internal static V3User DecodeUser(ReadOnlySpan<byte> data)
    {
        var user = new V3User(Name: "", PasswordHash: "", Roles: [], NoPassword: false);
        var roles = ImmutableArray.CreateBuilder<string>();
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    user = user with { Name = AuthName.Decode(reader.Bytes()) };
                    break;
                case 2:
                    user = user with { PasswordHash = Encoding.Latin1.GetString(reader.Bytes()) };
                    break;
                case 3:
                    roles.Add(AuthName.Decode(reader.Bytes()));
                    break;
                case 4:
                    user = user with { NoPassword = DecodeNoPassword(reader.Bytes(), user.NoPassword) };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return user with { Roles = roles.ToImmutable() };
    }

    internal static byte[] Encode(V3Role role) => Message(writer =>
    {
        writer.Bytes(field: 1, AuthName.Encode(role.Name));
        foreach (var permission in role.Permissions)
        {
            writer.Bytes(field: 2, Encode(permission));
        }
    });

    internal static V3Role DecodeRole(ReadOnlySpan<byte> data)
    {
        var (name, permissions) = ("", ImmutableArray.CreateBuilder<V3Permission>());
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    name = AuthName.Decode(reader.Bytes());
                    break;
                case 2:
                    permissions.Add(DecodePermission(reader.Bytes(), earlier: default));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new V3Role(name, permissions.ToImmutable());
    }

    internal static byte[] Message(Action<ProtoWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new ProtoWriter(output));
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Encode(V3Permission permission) => Message(writer =>
    {
        if (permission.Type != V3PermissionType.Read)
        {
            writer.Varint(field: 1, (ulong)(long)permission.Type);
        }

        WriteUnlessEmpty(writer, field: 2, permission.Keys.Key.Span);
        WriteUnlessEmpty(writer, field: 3, permission.Keys.End.Span);
    });

    /// <summary>Copies the keys: a permission outlives its entry. As in protobuf, a repeated message adds to the earlier one.</summary>
    private static V3Permission DecodePermission(ReadOnlySpan<byte> data, V3Permission earlier)
    {
        var (type, keys) = earlier;
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    type = (V3PermissionType)reader.Varint();
                    break;
                case 2:
                    keys = keys with { Key = reader.Bytes().ToArray() };
                    break;
                case 3:
                    keys = keys with { End = reader.Bytes().ToArray() };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new V3Permission(type, keys);
    }

    private static bool DecodeNoPassword(ReadOnlySpan<byte> options, bool noPassword)
    {
        var reader = new ProtoReader(options);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                noPassword = reader.Bool();
            }
            else
            {
                reader.Skip();
            }
        }

        return noPassword;
    }

    private static void WriteUnlessEmpty(ProtoWriter writer, int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            writer.Bytes(field, value);
        }
    }
}
