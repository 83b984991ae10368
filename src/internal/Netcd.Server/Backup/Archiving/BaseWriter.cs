using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Values;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Server.Storage;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Streams both stores into the archive while they change, one part at a time.</summary>
internal sealed class BaseWriter(
    ArchiveStore archive, MvccReader store, Func<Task<BaseImage>> captureAsync, Func<CancellationToken, BaseUpload> startUpload,
    long leaseTtlSecondsMin, BackgroundPacer pacer, IMemberThreads threads, ILogger logger)
{
    /// <param name="chain">The chain to add the base to.</param>
    /// <param name="claim">The claim of its writer.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="cancellationToken">Abandons the base.</param>
    /// <exception cref="IOException">The object store has failed, or the member has nothing to save yet.</exception>
    public async Task<(BaseName Name, BaseManifest Manifest)> WriteAsync(
        OpenChain chain, WriterClaim claim, long nowMs, CancellationToken cancellationToken)
    {
        await using var upload = startUpload(cancellationToken);
        var (name, manifest) = await AddPartsAsync(upload, chain, nowMs, cancellationToken);
        manifest = manifest with { Writer = claim.Writer };
        await upload.FinishAsync(name.ManifestName, archive.Seal(name.ManifestName, bytesHint: 0, manifest.Write), claim);
        MemberLog.ArchiveBaseSaved(logger, chain.Name.TimelineId, name.Index);
        return (name, manifest);
    }

    /// <summary>Only this step holds the frozen stores and their values.</summary>
    private async Task<(BaseName, BaseManifest)> AddPartsAsync(
        BaseUpload upload, OpenChain chain, long nowMs, CancellationToken cancellationToken)
    {
        var head = chain.Head;
        using var pin = store.PinValues();
        var image = await captureAsync();
        return await threads.CallAsync(() => AddParts(upload, pin, chain, head, image, nowMs, cancellationToken));
    }

    private (BaseName, BaseManifest) AddParts(
        BaseUpload upload, ValuePin pin, OpenChain chain, ChainHead head, BaseImage image, long nowMs, CancellationToken cancellationToken)
    {
        Invariant.Holds(image.Index >= head.Last.Id.Index); // A restore reads only the segments after the head.
        Invariant.Holds(image.Index >= image.Last.Entry.Index);
        var last = image.Last.NotBefore(head.Last.TimeMs);
        var name = new BaseName(chain.Name, image.Index, nowMs);
        var manifest = image.WriteParts(
            (number, part, envelope) => upload.Add(name.PartName(number), part.Span, envelope, IsUrgent()),
            buckets => pacer.Pace(buckets, IsUrgent), cancellationToken);
        return (name, manifest with
        {
            Point = last.Point,
            Head = head with { Clocks = head.ClocksWith(last) },
            LeaseTtlSecondsMin = leaseTtlSecondsMin,
            HistoryStartMs = chain.HistoryStartMs,
        });

        bool IsUrgent() => pin.IsAwaited;
    }
}
