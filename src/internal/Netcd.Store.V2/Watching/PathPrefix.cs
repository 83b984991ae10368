namespace Netcd.Store.V2.Watching;

/// <summary>
/// A path prefix and its incremental hash. A longer prefix's hash continues from a shorter one's, so looking up every ancestor of a key
/// takes one pass over its bytes and no allocation.
/// </summary>
internal readonly ref struct PathPrefix
{
    private PathPrefix(ReadOnlySpan<byte> path, uint hash)
    {
        Path = path;
        Hash = hash;
    }

    public ReadOnlySpan<byte> Path { get; }

    public uint Hash { get; }

    public static PathPrefix Of(ReadOnlySpan<byte> path) => default(PathPrefix).ExtendedTo(path);

    /// <summary>Extends this prefix to <paramref name="path"/>, which must start with it.</summary>
    public PathPrefix ExtendedTo(ReadOnlySpan<byte> path)
    {
        var hash = Hash;
        foreach (var b in path[Path.Length..])
        {
            hash = (hash ^ b) * 16777619; // FNV-1a.
        }

        return new PathPrefix(path, hash);
    }
}
