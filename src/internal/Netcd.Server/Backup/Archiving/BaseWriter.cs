using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc.Persistence;
using Netcd.Raft;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.State;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Streams both stores of a running member into the archive, one part at a time. It blocks.</summary>
internal sealed class BaseWriter(
    ArchiveStore archive, AppliedState state, RaftNode node, AppliedTail tail, DriverInbox inbox, MemberLifetime lifetime,
    Func<CancellationToken, BaseUpload> startUpload, long leaseTtlSecondsMin, ILogger logger)
{
    private const int PartBytes = 4 * 1024 * 1024;

    /// <param name="chain">The chain to add the base to. Only its constant properties are read.</param>
    /// <param name="head">Its end.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="cancellationToken">Abandons the base.</param>
    /// <exception cref="IOException">The store has failed, or the member has nothing to save yet.</exception>
    public (BaseName Name, BaseManifest Manifest) Write(OpenChain chain, ChainHead head, long nowMs, CancellationToken cancellationToken)
    {
        using var upload = startUpload(cancellationToken);
        var (name, manifest) = AddParts(upload, chain, head, nowMs, cancellationToken);
        var stored = archive.Seal(name.ManifestName, bytesHint: 0, manifest.Write);
        upload.Finish(name.ManifestName, stored);

        // A second creation must fail. This finds a server that would let two writers overwrite each other.
        if (archive.Objects.TryCreate(name.ManifestName, stored))
        {
            MemberLog.ArchiveOverwrites(logger);
        }

        MemberLog.ArchiveBaseSaved(logger, chain.Name.HistoryId, name.Index);
        return (name, manifest);
    }

    /// <summary>Only this step holds the frozen stores and their values.</summary>
    private (BaseName, BaseManifest) AddParts(
        BaseUpload upload, OpenChain chain, ChainHead head, long nowMs, CancellationToken cancellationToken)
    {
        using var hold = state.V3Store.HoldValues();
        Image? captured = null;
        inbox.Post(() => captured = Capture());
        lifetime.DrainInboxAsync().Wait(cancellationToken);
        var image = captured ?? throw new IOException("the member has not caught up with its own files yet.");
        var point = image.Point with { TimeMs = Math.Max(image.Point.TimeMs, head.Last.TimeMs) };
        var name = new BaseName(chain.Name, image.Index, Math.Max(nowMs, point.TimeMs));
        var (parts, bytes) = (0, 0L);
        var output = new ChunkWriter(PartBytes, part =>
        {
            upload.Add(name.PartName(parts++), part.Span);
            bytes += part.Length;
        });
        image.State.WriteTo(output);
        output.Flush();
        var v2Parts = parts;
        SnapshotBackend.Write(
            image.Index, image.Cluster, [.. image.State.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)], output);
        output.Flush();
        var hash = StateHashes.OfState(image.V2Roots, image.State.ReplicatedBuckets, cancellationToken);
        return (name, new BaseManifest(point, head, v2Parts, parts, bytes, leaseTtlSecondsMin, hash, chain.HistoryStartMs));
    }

    private Image? Capture() => node.AppliedIndex >= state.ConsistentIndex && tail.Last is { } last
        ? new Image(
            node.AppliedIndex, last with { Revision = state.V3Store.CurrentRevision }, state.Freeze(),
            state.Cluster.ToBackend(node.LastApplied.Term), StateHashes.V2RootsOf(state.V2Store))
        : null;

    private sealed record Image(ulong Index, ArchivePoint Point, FrozenState State, BackendMembership Cluster, StoreNode[] V2Roots);
}
