namespace Netcd.Disk.Objects.Reading;

/// <summary>One read that a download thread or its reader does, whichever comes first. Thread-safe.</summary>
internal sealed class Download(IObjectStore store, ListedObject listed)
{
    private readonly Lazy<byte[]?> _content = new(() => store.Read(listed.Name));
    private volatile bool _isAbandoned;

    public string Name => listed.Name;

    public long Bytes => listed.Bytes;

    public void Prefetch()
    {
        try
        {
            _ = _isAbandoned ? null : _content.Value;
        }
        catch (Exception)
        {
            // The top of a thread. Finish throws it again, and an object that nobody needs may fail.
        }
    }

    public void Abandon() => _isAbandoned = true;

    /// <summary>Blocks until the object is there.</summary>
    public byte[]? Finish() => _content.Value;
}
