using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Packages.Tests;

/// <summary>Sets up v3 authentication with root and one user of limited permissions.</summary>
internal static class V3Users
{
    public const string User = "app";
    public const string Password = "se;cret";
    public const string Prefix = "/app/";

    public static NetcdV3ClientOptions AsUser(NetcdV3ClientOptions options) => options with { UserName = User, Password = Password };

    public static NetcdV3ClientOptions AsRoot(NetcdV3ClientOptions options) => options with { UserName = "root", Password = Password };

    public static async Task EnableAsync(NetcdV3Client client)
    {
        foreach (var name in (string[])["root", User])
        {
            await client.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = name });
            await client.Auth.UserAddAsync(new AuthUserAddRequest { Name = name, Password = Password });
            await client.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        await GrantAsync(client, Prefix);
        await client.Auth.EnableAsync();
    }

    public static Task GrantAsync(NetcdV3Client client, string prefix) =>
        client.Auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest
        {
            Name = User,
            Perm = new Permission
            {
                PermType = Permission.Types.Type.Readwrite,
                Key = ByteString.CopyFromUtf8(prefix),
                RangeEnd = V3KeyRange.Prefix(prefix).End,
            },
        });
}
