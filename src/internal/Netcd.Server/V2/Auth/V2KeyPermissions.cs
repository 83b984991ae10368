using System.Collections.Immutable;
using System.Text;

namespace Netcd.Server.V2.Auth;

/// <summary>Patterns of the keys that may be read and written. Immutable.</summary>
/// <remarks>A list that was never set is the default array rather than an empty one. etcd shows it as <c>null</c>.</remarks>
public sealed class V2KeyPermissions
{
    public static readonly V2KeyPermissions None = new();

    private readonly ImmutableArray<byte[]> _readPatterns = [];
    private readonly ImmutableArray<byte[]> _writePatterns = [];

    public ImmutableArray<string> Read
    {
        get;
        init => (field, _readPatterns) = (value, PatternsOf(value));
    }

    public ImmutableArray<string> Write
    {
        get;
        init => (field, _writePatterns) = (value, PatternsOf(value));
    }

    public bool IsEmpty => _readPatterns.IsEmpty && _writePatterns.IsEmpty;

    /// <summary>A pattern that ends in <c>*</c> matches by prefix. Any other pattern matches only that key, and nothing below it.</summary>
    public bool Allows(ReadOnlySpan<byte> key, bool recursive, bool isWrite)
    {
        // Use spans, so that the slice pattern below does not copy.
        foreach (ReadOnlySpan<byte> pattern in isWrite ? _writePatterns : _readPatterns)
        {
            var matches = pattern is [.. var prefix, (byte)'*']
                ? key.StartsWith(prefix)
                : !recursive && pattern.Length > 0 && key.SequenceEqual(pattern);
            if (matches)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Grants, then revokes. Revoking a permission that is not granted has no effect.</summary>
    /// <param name="grant">The permissions to add, or null for none.</param>
    /// <param name="revoke">The permissions to remove, or null for none.</param>
    /// <param name="changed">The new permissions, in byte order.</param>
    /// <param name="problem">The error, if a permission is already granted.</param>
    public bool TryChange(V2KeyPermissions? grant, V2KeyPermissions? revoke, out V2KeyPermissions changed, out string problem)
    {
        changed = this;
        problem = "";
        if (grant is not null)
        {
            if (!NameSet.TryChange(Read, grant.Read, removed: [], out var read, out var duplicateRead, out _))
            {
                problem = $"Granting duplicate read permission {duplicateRead}";
                return false;
            }

            if (!NameSet.TryChange(Write, grant.Write, removed: [], out var write, out var duplicateWrite, out _))
            {
                problem = $"Granting duplicate write permission {duplicateWrite}";
                return false;
            }

            changed = new V2KeyPermissions { Read = read, Write = write };
        }

        if (revoke is not null)
        {
            NameSet.TryChange(changed.Read, added: [], revoke.Read, out var read, out _, out _);
            NameSet.TryChange(changed.Write, added: [], revoke.Write, out var write, out _, out _);
            changed = new V2KeyPermissions { Read = read, Write = write };
        }

        return true;
    }

    /// <summary>Whether both have the same patterns in the same order. An unset list differs from an empty one.</summary>
    public bool IsSameAs(V2KeyPermissions other) =>
        NameSet.AreSame(Read, other.Read) && NameSet.AreSame(Write, other.Write);

    private static ImmutableArray<byte[]> PatternsOf(ImmutableArray<string> texts) =>
        texts.IsDefault ? [] : [.. texts.Select(Encoding.UTF8.GetBytes)];
}
