namespace Netcd.Api.V2.Keys;

/// <summary>An error of the v2 keys API that does not come from the store. Its <c>index</c> is always 0.</summary>
internal sealed record V2Error(int Code, string Message, string Cause)
{
    /// <summary>Returns the HTTP status for any v2 error code, including those of the store.</summary>
    public static int StatusOf(int code) => code switch
    {
        V2Errors.KeyNotFound => 404,
        V2Errors.NotAFile or V2Errors.DirectoryNotEmpty or V2Errors.QuotaExceeded => 403,
        V2Errors.CompareFailed or V2Errors.KeyExists => 412,
        V2Errors.Unauthorized => 401,
        V2Errors.RaftInternal or V2Errors.LeaderElection => 500,
        _ => 400,
    };
}
