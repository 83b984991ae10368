using System.Diagnostics;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server.Startup.Pods;

namespace Netcd.StatefulSets;

/// <summary>The peer API of a pod that runs no member yet. It only says what the volume holds. Thread-safe.</summary>
/// <remarks>The response names the pod: DNS may still give the address of one pod for another, and they share a certificate.</remarks>
internal sealed class WaitingPodApi(StatefulSetPod self, VolumeContent volume) : IHttpHandler
{
    public const string Path = "/netcd/waiting";

    public static string Describe(StatefulSetPod pod, VolumeContent volume) => pod.PeerUrl + volume switch
    {
        VolumeContent.Empty => " is empty",
        VolumeContent.OldData => " has old data",
        VolumeContent.Member => " has a member",
        _ => throw new UnreachableException($"{volume} has no text."),
    };

    /// <summary>Returns null if the response is not that pod's.</summary>
    public static VolumeContent? Parse(StatefulSetPod pod, string response) =>
        Array.FindAll(Enum.GetValues<VolumeContent>(), volume => Describe(pod, volume) == response.TrimEnd()) is [var found] ? found : null;

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (Ascii.Equals(exchange.Path, Path))
        {
            TextPage.Write(exchange, statusCode: 200, Encoding.UTF8.GetBytes(Describe(self, volume)));
        }
        else
        {
            TextPage.Write(exchange, statusCode: 503, "this pod runs no member yet"u8);
        }

        return ValueTask.CompletedTask;
    }
}
