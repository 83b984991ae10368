using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.Repair;

/// <summary>Sends revisions of <c>db</c> and entries of the WAL to a member whose own are damaged. Thread-safe.</summary>
/// <remarks>It needs only the files, and sends only what is intact. So a member that cannot start helps the others too.</remarks>
internal sealed class PieceSource(IntactPieces pieces, ClusterId cluster, Func<PieceRequest, bool> isAdmitted, IMemberThreads threads)
{
    /// <summary>Further requests are refused while so many are being served. Their senders repeat them.</summary>
    private const int RequestsMax = 8;

    private int _requests;

    /// <summary>Returns the response, or null if the request is not from a member of this cluster, or cannot be served now.</summary>
    public async Task<byte[]?> ServeAsync(ReadOnlyMemory<byte> body)
    {
        byte[]? response = null;
        try
        {
            if (Interlocked.Increment(ref _requests) <= RequestsMax && PieceRequest.Decode(body.Span) is var request
                && request.Sender.Cluster == cluster && isAdmitted(request))
            {
                await threads.Run(() => response = request.Serve(pieces));
            }
        }
        catch (Exception failure) when (failure is IOException or WireFormatException)
        {
            // A file was replaced meanwhile, or cannot be read. The scrub reports the latter.
        }
        finally
        {
            Interlocked.Decrement(ref _requests);
        }

        return response;
    }
}
