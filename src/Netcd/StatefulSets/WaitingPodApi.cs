using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.StatefulSets;

/// <summary>The peer API of a pod that is no member yet. It only says whether the pod has data. Thread-safe.</summary>
/// <param name="isEmpty">Null for a pod whose member is about to restart.</param>
internal sealed class WaitingPodApi(bool? isEmpty) : IHttpHandler
{
    public const string Path = "/netcd/waiting";

    public static bool SaysEmpty(ReadOnlySpan<byte> page) => page.SequenceEqual("empty\n"u8);

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (isEmpty is { } empty && Ascii.Equals(exchange.Path, Path))
        {
            TextPage.Write(exchange, statusCode: 200, empty ? "empty"u8 : "has old data"u8);
        }
        else
        {
            TextPage.Write(exchange, statusCode: 503, "this pod runs no member yet"u8);
        }

        return ValueTask.CompletedTask;
    }
}
