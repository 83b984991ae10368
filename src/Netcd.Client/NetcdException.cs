using System.Net;

namespace Netcd.Client;

/// <summary>Thrown when a member rejects a request, or no member responds.</summary>
public class NetcdException : Exception
{
    internal NetcdException(string message, Exception? inner)
        : base(message, inner)
    {
    }

    /// <summary>The v2 error code.</summary>
    public NetcdErrorCode ErrorCode { get; internal init; }

    /// <summary>The member's error message, such as <c>Key not found</c>; empty if no member responded.</summary>
    public string ServerMessage { get; internal init; } = "";

    /// <summary>The cause of the error, such as the key; empty if the member gave none.</summary>
    public string Reason { get; internal init; } = "";

    /// <summary>The store index at the time of the error; 0 if unknown.</summary>
    public ulong Index { get; internal init; }

    /// <summary>The HTTP status of the response; null if there was no response.</summary>
    public HttpStatusCode? StatusCode { get; internal init; }

    /// <summary>
    /// Whether the outcome is unknown: the requested change may have been applied, or may be applied later. False means that it was not
    /// and will not be applied.
    /// </summary>
    public bool MayBeDone { get; internal init; }
}
