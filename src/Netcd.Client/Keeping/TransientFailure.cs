using System.Net;

namespace Netcd.Client.Keeping;

/// <summary>Distinguishes transient failures from permanent errors.</summary>
internal static class TransientFailure
{
    /// <summary>Returns whether a retry may succeed: no member responded, or the cluster had no leader.</summary>
    public static bool Matches(NetcdException failure) => failure is ClusterUnavailableException
        || failure.ErrorCode == NetcdErrorCode.RaftInternal
        || failure.StatusCode >= HttpStatusCode.InternalServerError;
}
