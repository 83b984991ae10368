using System.Runtime.CompilerServices;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.Admission;

namespace Netcd.Server.V3.Auth;

/// <summary>Presents the v3 users to the password authenticator. Thread-safe.</summary>
internal sealed class V3UserDirectory(MvccReader store) : IUserDirectory
{
    private readonly ConditionalWeakTable<V3User, UserRecord> _records = [];

    public UserRecord? FindUser(ReadOnlySpan<byte> name) =>
        store.Auth.Users.TryGetValue(AuthName.Decode(name), out var user) && user.PasswordHash.Length > 0
            ? _records.GetValue(
                user, static user => new(new UserAccount { Name = user.Name, PasswordHash = user.PasswordHash, Roles = user.Roles }))
            : null;

    public UserRecord? PeekUser(ReadOnlySpan<byte> name) => FindUser(name);
}
