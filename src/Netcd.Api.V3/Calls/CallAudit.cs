using System.Buffers;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.GoText;
using Netcd.Server;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// One line of the audit log for each call, in the form that requests of the v2 API have there. It names keys, and never a value.
/// Thread-safe.
/// </summary>
internal sealed class CallAudit(TimeProvider time, Action<string> write)
{
    private const int TextBytesMax = 1024; // As for the v2 API.
    private const int KeysMax = 128; // As many as a list of a transaction has.

    /// <summary>Notes a call that has ended.</summary>
    /// <param name="method">The method that was called.</param>
    /// <param name="origin">The caller's address and certificate.</param>
    /// <param name="names">The caller of a call that is for root; null for other calls.</param>
    /// <param name="request">What was asked for; null if that came in a stream.</param>
    /// <param name="code">The status that the call ended with.</param>
    public void Write(MethodCounts method, CallOrigin origin, CallerNames? names, IMessage? request, StatusCode code)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"time\":"u8);
        json.Time(time.NowNs());
        json.Raw(",\"remote\":"u8);
        json.Text(Encoding.UTF8.GetBytes(origin.Remote?.ToString() ?? ""));
        var login = request as AuthenticateRequest;
        var isCut = WriteName(ref json, ",\"commonName\":"u8, origin.CommonName)
            | WriteName(ref json, ",\"user\":"u8, code == StatusCode.OK && login is not null ? login.Name : names?.User)
            | WriteName(ref json, ",\"refusedUser\":"u8, code == StatusCode.OK ? null : login?.Name ?? names?.RefusedUser);
        json.Raw(",\"method\":\"POST\",\"path\":"u8);
        json.Text(Encoding.UTF8.GetBytes($"/{method.Service}/{method.Method}"));
        isCut |= WriteKeys(ref json, request);
        json.Raw(isCut ? ",\"truncated\":true,\"status\":"u8 : ",\"status\":"u8);
        json.Number((long)HttpStatus.Of(code));
        if (code != StatusCode.OK)
        {
            json.Raw(",\"grpcCode\":"u8);
            json.Number((long)code);
        }

        json.Raw("}\n"u8);
        json.Flush();
        write(Encoding.UTF8.GetString(output.WrittenSpan));
    }

    /// <returns>Whether it was cut.</returns>
    private static bool WriteName(ref GoJsonWriter json, ReadOnlySpan<byte> field, string? name)
    {
        if (name is null)
        {
            return false;
        }

        json.Raw(field);
        return json.CutText(Encoding.UTF8.GetBytes(name), TextBytesMax);
    }

    /// <returns>Whether something was left out.</returns>
    private static bool WriteKeys(ref GoJsonWriter json, IMessage? request)
    {
        ByteString[] keys = [.. KeysOf(request).Take(KeysMax + 1)];
        if (keys.Length == 0)
        {
            return false;
        }

        var isCut = keys.Length > KeysMax;
        json.Raw(",\"keys\":"u8);
        for (var i = 0; i < Math.Min(keys.Length, KeysMax); i++)
        {
            json.Raw(i == 0 ? "["u8 : ","u8);
            isCut |= json.CutText(keys[i].Span, TextBytesMax);
        }

        json.Raw("]"u8);
        return isCut;
    }

    private static IEnumerable<ByteString> KeysOf(IMessage? request) => request switch
    {
        RangeRequest range => [range.Key],
        PutRequest put => [put.Key],
        DeleteRangeRequest deletion => [deletion.Key],
        TxnRequest txn => KeysOf(txn.Success).Concat(KeysOf(txn.Failure)),
        _ => [],
    };

    private static IEnumerable<ByteString> KeysOf(RepeatedField<RequestOp> operations) => operations.SelectMany(static operation => KeysOf(
        operation.RequestRange ?? operation.RequestPut ?? operation.RequestDeleteRange ?? (IMessage?)operation.RequestTxn));
}
