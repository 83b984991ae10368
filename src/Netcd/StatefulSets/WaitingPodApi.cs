using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.StatefulSets;

/// <summary>The peer API of a pod that is no member yet. It only says whether the pod has data. Thread-safe.</summary>
/// <remarks>The response names the pod: DNS may still give the address of one pod for another, and they share a certificate.</remarks>
/// <param name="self">This pod.</param>
/// <param name="isEmpty">Null for a pod whose member is about to restart.</param>
internal sealed class WaitingPodApi(StatefulSetPod self, bool? isEmpty) : IHttpHandler
{
    public const string Path = "/netcd/waiting";

    public static string Describe(StatefulSetPod pod, bool isEmpty) => $"{pod.PeerUrl} {(isEmpty ? "is empty" : "has old data")}";

    /// <summary>Returns whether a response says that a pod is empty; null if it is not that pod's.</summary>
    public static bool? Parse(StatefulSetPod pod, string response) =>
        response.TrimEnd() == Describe(pod, isEmpty: true) ? true : response.TrimEnd() == Describe(pod, isEmpty: false) ? false : null;

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (isEmpty is { } empty && Ascii.Equals(exchange.Path, Path))
        {
            TextPage.Write(exchange, statusCode: 200, Encoding.UTF8.GetBytes(Describe(self, empty)));
        }
        else
        {
            TextPage.Write(exchange, statusCode: 503, "this pod runs no member yet"u8);
        }

        return ValueTask.CompletedTask;
    }
}
