namespace Netcd.Http.Requests;

/// <summary>Why a request head is rejected. Go's net/http has a different response for each.</summary>
internal enum HeadError
{
    None,

    /// <summary>The connection closed between requests, so there is nothing to respond to.</summary>
    Ended,
    Malformed,
    TooLarge,
    UnsupportedTransferEncoding,
    UnsupportedVersion,
    MissingHost,
    MalformedHost,
    InvalidHeaderName,
    InvalidHeaderValue,
}
