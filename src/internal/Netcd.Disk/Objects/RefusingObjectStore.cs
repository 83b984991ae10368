namespace Netcd.Disk.Objects;

/// <summary>A store that is empty, and refuses every object with a reason.</summary>
public sealed class RefusingObjectStore(string reason) : IObjectStore
{
    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => throw new IOException(reason);

    public byte[]? Read(string name) => null;

    public IReadOnlyList<string> List(string folder, string after) => [];

    public void Delete(string name)
    {
    }

    public void Dispose()
    {
    }
}
