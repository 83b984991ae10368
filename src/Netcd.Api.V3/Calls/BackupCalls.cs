using System.Security.Cryptography;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Sends the member's <c>db</c> file, for <c>etcdctl snapshot save</c>. Thread-safe.</summary>
internal sealed class BackupCalls(Member member)
{
    private const int BlobsWaitingMax = 8;

    /// <summary>Sends it in pieces, and then its SHA-256.</summary>
    public async Task SendAsync(V3Call call)
    {
        var cancellationToken = call.CancellationToken;
        var image = await member.V3.FreezeBackendAsync();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await KeyWork.ToReadAll(member.V3.Revisions);
        cancellationToken.ThrowIfCancellationRequested();
        var left = image.Measure();
        var blobs = Channel.CreateBounded<ByteString>(new BoundedChannelOptions(BlobsWaitingMax) { SingleReader = true, SingleWriter = true });

        // On a thread of its own, since a store is written without awaiting.
        var writing = Task.Factory.StartNew(
            () => Write(image, new BlobWriter(blobs.Writer, ending.Token), blobs.Writer),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        using var sum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            await foreach (var blob in blobs.Reader.ReadAllAsync(cancellationToken))
            {
                sum.AppendData(blob.Span);
                left -= blob.Length;
                await call.SendAndFlushAsync(new SnapshotResponse { RemainingBytes = (ulong)left, Blob = blob });
                await Task.Yield(); // A client that is as fast as the writer would keep this thread to the end.
            }

            await call.SendAndFlushAsync(new SnapshotResponse { Blob = ByteString.CopyFrom(sum.GetHashAndReset()) });
        }
        finally
        {
            await ending.CancelAsync();
            await writing;
        }
    }

    /// <summary>Never fails: the reader of the blobs gets the failure.</summary>
    private static void Write(Server.Snapshots.BackendImage image, BlobWriter output, ChannelWriter<ByteString> blobs)
    {
        Exception? failure = null;
        try
        {
            image.Write(output);
            output.Flush();
        }
        catch (OperationCanceledException gone)
        {
            failure = gone;
        }

        blobs.TryComplete(failure);
    }
}
