using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Server.Admission;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.V2.Auth;

/// <summary>Reads the current users and roles from the store. Thread-safe.</summary>
/// <remarks>
/// Every request reads the store, so a change takes effect as soon as it is applied. Only the parsed form is cached, weakly keyed by
/// the stored value, so it is collected with that value.
/// </remarks>
public sealed class V2AuthRecords(V2StoreReader store) : IUserDirectory
{
    private readonly ConditionalWeakTable<byte[], UserRecord> _users = [];
    private readonly ConditionalWeakTable<byte[], V2Role> _roles = [];

    /// <summary>Whether authentication is enabled. As in etcd, this and the other reads here count as gets in the statistics.</summary>
    public bool IsEnabled => IsOn(store.Find(V2AuthKeys.Enabled));

    /// <summary>Whether authentication is enabled. For the member's internal use, so it does not count in the statistics.</summary>
    public static bool IsEnabledIn(V2StoreReader store) => IsOn(store.Peek(V2AuthKeys.Enabled));

    /// <summary>Whether the store has the switch, which is created after the directories of users and roles.</summary>
    public bool HasDirectories => store.Peek(V2AuthKeys.Enabled) is not null;

    /// <summary>The user names in byte order, without hidden ones (<c>_x</c>). Empty if nothing was ever stored.</summary>
    public IReadOnlyList<byte[]> UserNames => NamesIn(V2AuthKeys.Users);

    /// <summary>The names of the stored roles in byte order. The built-in <c>root</c> is not among them.</summary>
    public IReadOnlyList<byte[]> RoleNames => NamesIn(V2AuthKeys.Roles);

    public UserRecord? FindUser(ReadOnlySpan<byte> name) =>
        Find(V2AuthKeys.Users, name) is { } value ? GetOrParse(_users, value, ParseUser) : null;

    /// <summary>
    /// Finds the first user named by the common names of a client's certificate chain. As in etcd 3.4, a client without its own user
    /// acts as its CA's user.
    /// </summary>
    public UserAccount? FindFirstUser(ImmutableArray<string> commonNames)
    {
        foreach (var name in commonNames)
        {
            if (FindUser(Encoding.UTF8.GetBytes(name)) is { } found)
            {
                return found.User;
            }
        }

        return null;
    }

    /// <summary>Like <see cref="FindUser"/>, but not counted in the statistics. For rechecking a user.</summary>
    public UserRecord? PeekUser(ReadOnlySpan<byte> name) =>
        V2AuthKeys.TryGetPath(V2AuthKeys.Users, name, out var path) && store.Peek(path)?.Value is { } value
            ? GetOrParse(_users, value, ParseUser)
            : null;

    /// <summary>Returns a user's modified index, or 0 if there is no such user. Not counted in the statistics.</summary>
    internal ulong VersionOfUser(ReadOnlySpan<byte> name) => VersionOf(V2AuthKeys.Users, name);

    /// <inheritdoc cref="VersionOfUser"/>
    internal ulong VersionOfRole(ReadOnlySpan<byte> name) => VersionOf(V2AuthKeys.Roles, name);

    public V2Role? FindRole(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("root"u8) ? V2Role.Root
        : Find(V2AuthKeys.Roles, name) is { } value ? GetOrParse(_roles, value, V2AuthJson.ReadRole)
        : null;

    /// <summary>A token for the current state of all users and roles. See <see cref="IsUnchangedSince"/>.</summary>
    public StoreNode? Version => store.Peek(KeySpaces.Auth);

    /// <summary>Whether no user, role or setting has changed since <see cref="Version"/> was <paramref name="version"/>.</summary>
    public bool IsUnchangedSince(StoreNode? version) => Version switch
    {
        null => version is null,
        { } now => version is { } then && now.IsSameVersionAs(then),
    };

    private static bool IsOn(StoreNode? node) => node?.Value is { } value && value.AsSpan().SequenceEqual("true"u8);

    private static UserRecord? ParseUser(byte[] value) => V2AuthJson.ReadUser(value) is { } user ? new UserRecord(user) : null;

    private static T? GetOrParse<T>(ConditionalWeakTable<byte[], T> table, byte[] value, Func<byte[], T?> parse)
        where T : class
    {
        if (table.TryGetValue(value, out var cached))
        {
            return cached;
        }

        return parse(value) is { } parsed ? table.GetOrAdd(value, parsed) : null;
    }

    private ulong VersionOf(KeyPath directory, ReadOnlySpan<byte> name) =>
        V2AuthKeys.TryGetPath(directory, name, out var path) ? store.Peek(path)?.ModifiedIndex ?? 0 : 0;

    private byte[]? Find(KeyPath directory, ReadOnlySpan<byte> name) =>
        V2AuthKeys.IsValidName(name) ? store.FindValue(directory, name) : null;

    private IReadOnlyList<byte[]> NamesIn(KeyPath directory) => store.Find(directory) is { } node
        ? [.. node.Children.Select(child => child.Path.Name.ToArray()).Where(name => name is not [(byte)'_', ..])]
        : [];
}
