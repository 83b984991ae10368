using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>A role of the v3 API (etcd's <c>authpb.Role</c>). Its permissions are sorted by key.</summary>
public sealed record V3Role(string Name, ImmutableArray<V3Permission> Permissions)
{
    /// <summary>Whether the range of a grant must be revoked first, so that the grant lowers the permission at all members.</summary>
    /// <remarks>
    /// A grant replaces only the first permission that starts at its key, and is otherwise added beside the old one. In a large role,
    /// an etcd may disagree on which is the first (decision 90).
    /// </remarks>
    /// <param name="granted">The new permission.</param>
    /// <param name="etcd">The release of the etcds that have shared the log; null for none.</param>
    public bool MustRevokeBefore(V3Permission granted, Version? etcd)
    {
        var sameStart = Permissions.Where(other => other.Keys.Key.Span.SequenceEqual(granted.Keys.Key.Span)).ToList();
        if (granted.Type == V3PermissionType.ReadWrite || sameStart.Count <= 1)
        {
            return false; // It lowers nothing, or there is no order to depend on.
        }

        var isFirstCertain = etcd is null || Permissions.Length <= GoPermissionSort.StableCountMax(etcd);
        return sameStart.Skip(isFirstCertain ? 1 : 0).Any(old => old.IsOn(granted.Keys) && old.Type != granted.Type);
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
