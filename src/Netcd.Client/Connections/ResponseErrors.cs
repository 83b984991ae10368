using System.Net;

namespace Netcd.Client.Connections;

/// <summary>Converts error responses to exceptions.</summary>
internal static class ResponseErrors
{
    public static void ThrowIfError(ClusterResponse response, ClusterRequest request)
    {
        if (!response.IsSuccess)
        {
            throw ToException(response, request);
        }
    }

    public static NetcdException ToException(ClusterResponse response, ClusterRequest request)
    {
        var error = ErrorJson.Read(response.Body);
        var message = error.Message.Length > 0 ? error.Message : $"{(int)response.Status} {response.Status}";
        return new NetcdException(error.Cause.Length > 0 ? $"{message} ({error.Cause})" : message, inner: null)
        {
            ErrorCode = error.Code,
            ServerMessage = error.Message,
            Reason = error.Cause,
            Index = error.Index,
            StatusCode = response.Status,

            // The member timed out waiting for the cluster, but its proposal may still be committed.
            MayBeDone = request.IsWrite
                && (error.Code == NetcdErrorCode.RaftInternal || response.Status >= HttpStatusCode.InternalServerError),
        };
    }
}
