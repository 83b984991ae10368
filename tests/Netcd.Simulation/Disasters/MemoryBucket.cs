using System.Collections.Immutable;
using Netcd.Disk.Objects;

namespace Netcd.Simulation.Disasters;

/// <summary>An object store that can be copied, and switched off.</summary>
internal sealed class MemoryBucket : IObjectStore
{
    private ImmutableSortedDictionary<string, byte[]> _objects = ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal);

    public bool IsDown { get; set; }

    private ImmutableSortedDictionary<string, byte[]> Objects => IsDown ? throw new IOException("The store does not respond.") : _objects;

    public MemoryBucket Copy() => new() { _objects = _objects };

    public bool TryCreate(string name, ReadOnlyMemory<byte> content)
    {
        var isNew = !Objects.ContainsKey(name);
        _objects = isNew ? _objects.Add(name, content.ToArray()) : _objects;
        return isNew;
    }

    public byte[]? Read(string name) => Objects.GetValueOrDefault(name)?.ToArray();

    public IReadOnlyList<string> List(string folder, string after) =>
        [.. Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)];

    public void Delete(string name) => _objects = Objects.Remove(name);

    public void Dispose()
    {
    }
}
