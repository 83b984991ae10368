using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>A role of the v3 API (etcd's <c>authpb.Role</c>). Its permissions are sorted by key.</summary>
public sealed record V3Role(string Name, ImmutableArray<V3Permission> Permissions)
{
    /// <summary>Returns what to propose for a grant, so that it lowers READWRITE and leaves the same rights at all members.</summary>
    /// <remarks>
    /// A grant replaces only the first permission that starts at its key, and is otherwise added beside the old one. In a large role,
    /// an etcd may disagree on which is the first (decision 90). Where READ and WRITE add up, clients may rely on that.
    /// </remarks>
    /// <param name="granted">The new permission.</param>
    /// <param name="etcd">The release of the etcds that have shared the log; null for none.</param>
    public (V3Permission Granted, bool RevokesFirst) PlanGrant(V3Permission granted, Version? etcd)
    {
        var sameStart = Permissions.Where(other => other.Keys.Key.Span.SequenceEqual(granted.Keys.Key.Span)).ToList();
        var isFirstCertain = etcd is null || sameStart.Count == 1 || Permissions.Length <= GoPermissionSort.StableCountMax(etcd);
        var kept = sameStart.Skip(1).Where(GivesMore).ToList();
        return kept.Exists(static old => old.Type == V3PermissionType.ReadWrite) ? (granted, true)
            : isFirstCertain ? (granted, false)
            : kept.Count > 0 && Enum.IsDefined(granted.Type) ? (granted with { Type = V3PermissionType.ReadWrite }, false)
            : (granted, sameStart.Exists(GivesMore));

        bool GivesMore(V3Permission old) =>
            granted.Type != V3PermissionType.ReadWrite && old.IsOn(granted.Keys) && old.Type != granted.Type && Enum.IsDefined(old.Type);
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
