using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>A role of the v3 API (etcd's <c>authpb.Role</c>). Its permissions are sorted by key.</summary>
public sealed record V3Role(string Name, ImmutableArray<V3Permission> Permissions);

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
