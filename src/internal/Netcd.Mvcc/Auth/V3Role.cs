using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>A role of the v3 API (etcd's <c>authpb.Role</c>). Its permissions are sorted by key.</summary>
public sealed record V3Role(string Name, ImmutableArray<V3Permission> Permissions)
{
    /// <summary>Whether a grant may leave the role with rights on that range which the grant does not name, at any member.</summary>
    /// <remarks>
    /// A grant replaces only the first permission that starts at its key, and is otherwise added beside the old one. In a large role,
    /// an etcd may disagree on which is the first (decision 90).
    /// </remarks>
    /// <param name="granted">The new permission.</param>
    /// <param name="etcd">The release of the etcds that have shared the log; null for none.</param>
    public bool MayKeepMoreThan(V3Permission granted, Version? etcd)
    {
        var sameStart = Permissions.Where(other => other.Keys.Key.Span.SequenceEqual(granted.Keys.Key.Span)).ToList();
        var isFirstCertain = etcd is null || sameStart.Count == 1 || Permissions.Length <= GoPermissionSort.StableCountMax(etcd);
        return granted.Type != V3PermissionType.ReadWrite && sameStart.Skip(isFirstCertain ? 1 : 0)
            .Any(kept => kept.IsOn(granted.Keys) && kept.Type != granted.Type && Enum.IsDefined(kept.Type));
    }
}

/// <summary>A permission on a key or a range (etcd's <c>authpb.Permission</c>).</summary>
public readonly record struct V3Permission(V3PermissionType Type, KeyRange Keys)
{
    public bool IsOn(KeyRange keys) => Keys.Key.Span.SequenceEqual(keys.Key.Span) && Keys.End.Span.SequenceEqual(keys.End.Span);
}

public enum V3PermissionType
{
    Read,
    Write,
    ReadWrite,
}
