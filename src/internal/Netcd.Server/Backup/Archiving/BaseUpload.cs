using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Uploads the objects of one base. Disposing of it before the manifest deletes them: the bucket may be full.</summary>
/// <remarks>
/// A member keeps compacted values only briefly for a reader. So after a minute or a failure, or once a compaction waits, the remaining
/// parts go to the local disk first, and their upload may take any time.
/// </remarks>
internal sealed class BaseUpload(
    ArchiveStore archive, SpoolFile spool, IMemberThreads threads, TimeProvider time, TimeSpan firstRetryDelay,
    CancellationToken cancellationToken) : IAsyncDisposable
{
    private const int AttemptsMax = 6;

    private static readonly TimeSpan DirectTimeMax = TimeSpan.FromMinutes(1);

    private readonly long _startedAt = time.GetTimestamp();
    private readonly List<string> _uploaded = [];
    private int _partCount;
    private bool _hasFailed;
    private bool _isKept;

    /// <summary>Throws just before the manifest is stored if the writer may no longer store it. It may block.</summary>
    public Action? CheckWriter { get; init; }

    /// <summary>Uploads a part, or lets it wait. It blocks.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="content">Its content.</param>
    /// <param name="envelope">How to compress it.</param>
    /// <param name="isUrgent">Whether a compaction waits for the base's values.</param>
    public void Add(string name, ReadOnlySpan<byte> content, ObjectEnvelope envelope, bool isUrgent)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var stored = archive.Seal(name, content, envelope);
        _partCount++;
        if ((isUrgent || _hasFailed || time.GetElapsedTime(_startedAt) >= DirectTimeMax) && spool.TryAdd(name, stored.Span))
        {
            return;
        }

        try
        {
            Upload(name, stored);
        }
        catch (IOException) when (_uploaded.Count > 0) // A short outage must not cost the earlier parts.
        {
            _hasFailed = true;
            if (!spool.TryAdd(name, stored.Span))
            {
                throw;
            }
        }
    }

    /// <summary>Uploads the parts that wait, and then the manifest.</summary>
    /// <exception cref="ArchiveException">The writer's claim is gone. A clone may have the emptied timeline by now.</exception>
    public async Task FinishAsync(string name, ReadOnlyMemory<byte> manifest, WriterClaim claim)
    {
        while (await threads.CallAsync(spool.Take) is var (part, stored))
        {
            await RetryAsync(() => Upload(part, stored));
        }

        Invariant.Holds(_uploaded.Count == _partCount); // The retention takes a manifest for a whole base.
        var isClaimed = false;
        await RetryAsync(() => isClaimed = archive.ListClaims(WriterClaim.FolderOf(claim.Cluster, claim.History)).Contains(claim));
        if (!isClaimed)
        {
            throw new ArchiveException($"its object {claim} was deleted.");
        }

        if (CheckWriter is not null)
        {
            await RetryAsync(CheckWriter);
        }

        cancellationToken.ThrowIfCancellationRequested();
        _isKept = true; // Even a failed upload may create the manifest.
        await RetryAsync(() => Upload(name, manifest));
    }

    public async ValueTask DisposeAsync() => await threads.Run(() =>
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
    });

    private async Task RetryAsync(Action request)
    {
        for (var attempt = 1; ; attempt++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                await threads.Run(request);
                return;
            }
            catch (IOException) when (attempt < AttemptsMax)
            {
                await Task.Delay(firstRetryDelay * (1 << (attempt - 1)), time, cancellationToken);
            }
        }
    }

    private void Upload(string name, ReadOnlyMemory<byte> stored)
    {
        archive.Objects.TryCreate(name, stored); // If it exists, the response to an earlier attempt was lost.
        _uploaded.Add(name);
    }
}
