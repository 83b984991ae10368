using Netcd.Api.V2.Keys;
using Netcd.Http;

namespace Netcd.Api.Audit;

/// <summary>The audit record of one request. It is attached to the exchange while auditing is on.</summary>
internal sealed class AuditEntry(AuditLog log)
{
    private bool _isWritten;

    /// <summary>The user whose password was verified; null if there is none.</summary>
    public string? User { get; set; }

    /// <summary>
    /// The user whose password was rejected, or not verified because the queue was full or the client disconnected; null if there is
    /// none.
    /// </summary>
    public string? RefusedUser { get; set; }

    /// <summary>Whether the client disconnected before it got a response. The status is then logged as 0.</summary>
    public bool IsAborted { get; set; }

    public bool Recursive { get; private set; }

    public bool Wait { get; private set; }

    public bool Quorum { get; private set; }

    /// <summary>The v2 error code; 0 if there is none.</summary>
    public int ErrorCode { get; private set; }

    /// <summary>The store index in the response; 0 if there is none.</summary>
    public ulong Index { get; private set; }

    /// <summary>Returns the entry of a request, or null if auditing is off.</summary>
    public static AuditEntry? Of(HttpExchange exchange) => exchange.Tag as AuditEntry;

    /// <summary>Records the options of a request, but never a value.</summary>
    public void RecordOptions(V2Request request) =>
        (Recursive, Wait, Quorum) = (request.Recursive, request.Wait, request.Quorum);

    public void RecordIndex(ulong index) => Index = index;

    public void RecordError(int errorCode, ulong index) => (ErrorCode, Index) = (errorCode, index);

    /// <summary>Writes the entry to the log. Idempotent.</summary>
    public void Write(HttpExchange exchange)
    {
        if (!_isWritten)
        {
            _isWritten = true;
            log.Write(exchange, this);
        }
    }
}
