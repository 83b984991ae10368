namespace Netcd.Disk.Objects;

/// <summary>A place for immutable, named objects: a directory or a bucket. Thread-safe. Every call blocks.</summary>
/// <remarks>A name is a path with slashes. Every failure is an <see cref="IOException"/>.</remarks>
public interface IObjectStore : IDisposable
{
    /// <summary>The size that no object exceeds.</summary>
    const int ObjectBytesMax = 256 * 1024 * 1024;

    /// <summary>Stores an object atomically and durably. Returns false, and changes nothing, if the name exists.</summary>
    /// <remarks>A store without conditional writes replaces the object instead.</remarks>
    bool TryCreate(string name, ReadOnlyMemory<byte> content);

    /// <summary>Returns null if there is no such object.</summary>
    /// <exception cref="ColdObjectException">It is in an archive tier.</exception>
    byte[]? Read(string name);

    /// <summary>Lists the objects in and below a folder, in ordinal order.</summary>
    /// <param name="folder">The start of their names, up to a slash.</param>
    /// <param name="after">Only later names are listed.</param>
    IReadOnlyList<string> List(string folder, string after);

    /// <summary>Lists like <see cref="List"/>, with sizes. A bucket is asked for each page only when that is needed.</summary>
    IEnumerable<ListedObject> Scan(string folder, string after) =>
        List(folder, after).Select(static name => new ListedObject(name, Bytes: 0));

    /// <summary>Deletes an object, if it exists.</summary>
    void Delete(string name);
}
