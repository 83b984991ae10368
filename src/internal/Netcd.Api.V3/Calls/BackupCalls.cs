using System.Security.Cryptography;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Streams the member's <c>db</c> file for <c>etcdctl snapshot save</c>. Thread-safe.</summary>
internal sealed class BackupCalls(Member member, CallAuthorizer authorizer)
{
    private const int QueuedBlobsMax = 8;

    /// <summary>Streams the file in chunks, followed by its SHA-256.</summary>
    public async Task SendAsync(V3Call call)
    {
        var cancellationToken = call.CancellationToken;
        var startedAt = member.Clock.GetTimestamp();
        using var values = member.V3.Store.HoldValues();
        var image = await member.V3.FreezeBackendAsync();
        await authorizer.RecheckAsync(call); // The image may be newer than the users that admitted the call.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await KvWorkEstimate.ForFullScan(member.V3.Store);
        cancellationToken.ThrowIfCancellationRequested();
        var version = member.StorageVersion?.ToString() ?? "";
        var remaining = image.Measure();
        var blobs = Channel.CreateBounded<ByteString>(
            new BoundedChannelOptions(QueuedBlobsMax) { SingleReader = true, SingleWriter = true });

        // Use a dedicated thread, because the image is written synchronously and the writer blocks.
        var writing = Task.Factory.StartNew(
            () => Write(image, new BlobWriter(blobs.Writer, cancellation.Token), blobs.Writer),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            await foreach (var blob in blobs.Reader.ReadAllAsync(cancellationToken))
            {
                hash.AppendData(blob.Span);
                remaining -= blob.Length;
                await call.SendAndFlushAsync(new SnapshotResponse { RemainingBytes = (ulong)remaining, Blob = blob, Version = version });
                await Task.Yield(); // Otherwise a client that keeps up with the writer would hold this thread until the end.
            }

            await call.SendAndFlushAsync(new SnapshotResponse { Blob = ByteString.CopyFrom(hash.GetHashAndReset()), Version = version });
        }
        finally
        {
            await cancellation.CancelAsync();
            await writing;
            member.V3.MvccCounters.Times.RecordSnapshot(member.Clock.GetElapsedTime(startedAt));
        }
    }

    /// <summary>Writes the image. A cancellation or a failed read goes to the reader of the channel.</summary>
    private static void Write(Server.Snapshots.BackendImage image, BlobWriter output, ChannelWriter<ByteString> blobs)
    {
        Exception? failure = null;
        try
        {
            image.Write(output);
            output.Flush();
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException)
        {
            failure = ended;
        }

        blobs.TryComplete(failure);
    }
}
