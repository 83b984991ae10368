using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc.Values;
using Netcd.Server.Snapshots;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Streams the member's <c>db</c> file for <c>etcdctl snapshot save</c>. Thread-safe.</summary>
internal sealed class BackupCalls(Member member, ResponseHeaders headers, CallAuthorizer authorizer)
{
    /// <summary>Streams the file in chunks, followed by its SHA-256. The first message names the revision.</summary>
    public async Task SendAsync(V3Call call)
    {
        var cancellationToken = call.CancellationToken;
        var startedAt = member.Clock.GetTimestamp();
        var (image, values, remaining) = await FreezeAsync(call);
        var version = member.StorageVersion?.ToString() ?? "";
        var versionBytes = Encoding.UTF8.GetBytes(version);
        var header = headers.At(image.Revision);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var download = member.V3.CreateDownload(cancellation.Token);
        var writing = download.RunAsync(image, values);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            await foreach (var part in download.Parts.ReadAllAsync(cancellationToken))
            {
                hash.AppendData(part);
                for (var start = 0; start < part.Count; start += SnapshotDownload.BlobBytes)
                {
                    await call.SendAsync(Encode(part.Slice(start, Math.Min(SnapshotDownload.BlobBytes, part.Count - start))));
                }

                ArrayPool<byte>.Shared.Return(part.Array!); // It has one.
                await call.FlushAsync();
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

        V3Response Encode(ArraySegment<byte> blob)
        {
            remaining -= blob.Count;
            if (header is null)
            {
                return new BlobResponse(remaining, blob, versionBytes);
            }

            var first = new SnapshotResponse
            {
                Header = header,
                RemainingBytes = (ulong)remaining,
                Blob = UnsafeByteOperations.UnsafeWrap(blob),
                Version = version,
            };
            header = null;
            return new MessageResponse(first);
        }
    }

    /// <summary>Returns an image with its size, and the pin of its values, which the caller owns.</summary>
    private async Task<(BackendImage Image, ValuePin Values, long Bytes)> FreezeAsync(V3Call call)
    {
        var values = member.V3.Store.PinValues().Tighten();
        try
        {
            var image = await member.V3.FreezeBackendAsync();
            await authorizer.RecheckAsync(call); // The image may be newer than the users that admitted the call.
            await member.Threads.SwitchFor(KvWorkEstimate.ForFullScan(member.V3.Store), call.CancellationToken);
            return (image, values, image.Measure());
        }
        catch
        {
            values.Dispose();
            throw;
        }
    }
}
