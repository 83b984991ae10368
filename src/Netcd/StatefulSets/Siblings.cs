extern alias V3Client;

using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.Server.Startup.Rejoining;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using V3Client::Netcd.Client.V3;

namespace Netcd.StatefulSets;

/// <summary>Reaches the other pods: their peer ports to ask, and their client ports to join as <c>--rejoin</c> does.</summary>
internal sealed class Siblings(
    ClusterInquiry inquiry, IPeerTls clientTls, LoginFile? login, MemberOptions options, IFileSystem files, ILogger logger) : ISiblings
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    public async Task<SiblingState> ProbeAsync(StatefulSetPod pod, string peerUrl, CancellationToken cancellationToken) =>
        await inquiry.GetPageAsync(peerUrl, WaitingPodApi.Path, ProbeTimeout, cancellationToken) switch
        {
            null => new SiblingState(pod),
            [] => new SiblingState(pod, await inquiry.GetMembersAsync(peerUrl, ProbeTimeout, cancellationToken)),
            var page => new SiblingState(pod, Volume: WaitingPodApi.Parse(pod, Encoding.UTF8.GetString(page))),
        };

    public async Task<Placement> RegisterAsync(string clientUrl, CancellationToken cancellationToken)
    {
        if (!HostUrl.TryParse(clientUrl, out var url, out var problem))
        {
            return new Placement.Wait($"a member advertises an invalid client URL: {problem}");
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var requestTimeout = RejoinClient.TimeoutFor(options.ElectionTimeout);
        timeout.CancelAfter(2 * requestTimeout); // The next attempt may go through another pod.
        try
        {
            // An outdated list could show this pod's former self as never started, and the pod would take its ID without its votes.
            var cluster = new V3RejoinClient(url, clientTls, login, requestTimeout) { IsLinearizable = true };
            var rejoiner = MemberRejoiner.ForPod(cluster, options, files, TimeProvider.System, logger);
            return new Placement.Start(options.Forcing, await rejoiner.PrepareAsync(timeout.Token));
        }
        catch (NetcdV3Exception failure)
        {
            return new Placement.Wait($"{url} did not admit it: {failure.Message}. " + (V3RejoinClient.IsDenied(failure)
                ? "Give root's current password in --root-password-file"
                : "If most members have lost their volumes, the quorum is gone: see \"netcdctl recover\" in docs/helm.md"));
        }
        catch (Exception failure) when (failure is MemberStartException or IOException)
        {
            return new Placement.Wait(failure.Message);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return new Placement.Wait($"{url} has not admitted it yet");
        }
    }
}
