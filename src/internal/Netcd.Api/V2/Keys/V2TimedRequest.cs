using System.Text;
using Netcd.Http;
using Netcd.Server.Entries;
using Netcd.Server.Time;
using Netcd.Store.V2;

namespace Netcd.Api.V2.Keys;

/// <summary>The timing of a connection's current keys request. The requests of one connection share it, one after another.</summary>
internal sealed class V2TimedRequest(HttpExchange exchange) : TimedRequest
{
    private int _valueBytes; // Not the request, or an idle connection would keep its value.
    private bool _isRecursive;
    private bool _isQuorum;

    public override bool IsKeyRequest => true;

    public static V2TimedRequest Of(HttpExchange exchange) => (V2TimedRequest)(exchange.ConnectionTag ??= new V2TimedRequest(exchange));

    public V2TimedRequest With(V2Request request)
    {
        (_valueBytes, _isRecursive, _isQuorum) = (request.Value.Length, request.Recursive, request.Quorum);
        return this;
    }

    public override RequestSummary Summarize()
    {
        var method = Encoding.ASCII.GetString(exchange.MethodText);
        var key = exchange.Path[V2KeysEndpoint.Prefix.Length..];
        var isRead = exchange.Method is RequestMethod.Get or RequestMethod.Head;
        var content = RequestText.OfV2(
            EntryId, isRead && _isQuorum ? "QGET" : method, KeySpaces.Client.Append(key).Span, _valueBytes, _isRecursive);
        return new RequestSummary($"{method} /v2/keys", content, $"status:{exchange.StatusCode} size:{exchange.ResponseBytes}")
        {
            IsRead = isRead,
            Remote = exchange.RemoteEndPoint,
            User = exchange.User,
            CommonName = exchange.ClientCommonName,
            RequestCount = isRead ? 0 : 1,
            RequestBytes = key.Length + _valueBytes,
            ResponseBytes = exchange.ResponseBytes,
        };
    }
}
