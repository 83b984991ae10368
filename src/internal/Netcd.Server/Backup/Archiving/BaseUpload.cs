using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Uploads the objects of one base. Disposing of it before <see cref="Finish"/> deletes them: the store may be full.</summary>
/// <remarks>
/// A member keeps compacted values only briefly for a reader. So after a minute, the remaining parts go to the local disk first, and
/// their upload may take any time.
/// </remarks>
internal sealed class BaseUpload(
    ArchiveStore archive, SpoolFile spool, TimeProvider clock, TimeSpan firstRetryDelay, CancellationToken cancellationToken) : IDisposable
{
    private const int AttemptsMax = 6;

    private static readonly TimeSpan DirectTimeMax = TimeSpan.FromMinutes(1);

    private readonly long _startedAt = clock.GetTimestamp();
    private readonly List<string> _uploaded = [];
    private bool _isKept;

    public void Add(string name, ReadOnlySpan<byte> content)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var stored = archive.Seal(name, content);
        if (clock.GetElapsedTime(_startedAt) < DirectTimeMax || !spool.TryAdd(name, stored.Span))
        {
            Upload(name, stored);
        }
    }

    /// <summary>Uploads the parts that wait, and then the manifest.</summary>
    public void Finish(string name, ReadOnlyMemory<byte> manifest)
    {
        while (spool.Take() is var (part, stored))
        {
            Upload(part, stored);
        }

        _isKept = true; // Even a failed upload may create the manifest.
        Upload(name, manifest);
    }

    public void Dispose()
    {
        spool.Dispose();
        try
        {
            foreach (var name in _isKept ? [] : _uploaded)
            {
                archive.Objects.Delete(name);
            }
        }
        catch (IOException)
        {
            // The retention removes them later.
        }
    }

    private void Upload(string name, ReadOnlyMemory<byte> stored)
    {
        for (var attempt = 1; ; attempt++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                archive.Objects.TryCreate(name, stored); // If it exists, the response to an earlier attempt was lost.
                _uploaded.Add(name);
                return;
            }
            catch (IOException) when (_uploaded.Count > 0 && attempt < AttemptsMax) // A short outage must not cost the earlier parts.
            {
                cancellationToken.WaitHandle.WaitOne(firstRetryDelay * (1 << (attempt - 1)));
            }
        }
    }
}
