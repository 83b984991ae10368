using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.Server.Startup.Rejoining;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Disasters;

/// <summary>Runs the rules of <c>--statefulset</c> for one start of a host. It stands in for Kubernetes and the pods' ports.</summary>
internal sealed class SimulatedPod(List<Host> hosts, Host self, SimulatedProcess process, TimeProvider time) : IStatefulSetApi, ISiblings
{
    private readonly MemberOptions _options = self.Options with { InitialCluster = [new(self.Name, [Host.UrlOf(self.Name)])] };

    public Task<MemberOptions> PlaceAsync() =>
        new PodStart(StatefulSetPod.Parse(self.Name, Host.UrlOf(self.Name))!, _options, self.Files, time, NullLogger.Instance)
        {
            Volume = VolumeOf(self),
        }.PlaceAsync(this, this, restore: static () => null);

    public Task<ApiResult<int>> ReadReplicasAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new ApiResult<int>(hosts.Count, Failure: null));

    public Task<ApiResult<IReadOnlyDictionary<int, VolumeClaim>>> ListClaimsAsync(CancellationToken cancellationToken) => Task.FromResult(
        new ApiResult<IReadOnlyDictionary<int, VolumeClaim>>(
            hosts.ToDictionary(static host => host.Number, static host => new VolumeClaim(host.Name, IsBlank: false)), Failure: null));

    public Task<SiblingState> ProbeAsync(StatefulSetPod pod, string peerUrl, CancellationToken cancellationToken) =>
        Task.FromResult(hosts.Find(host => Host.UrlOf(host.Name) == peerUrl) switch
        {
            { Process.IsFrozen: true } => new SiblingState(pod),
            { Member: { } member } => new SiblingState(pod, InquiryResponses.MembersOf(member)),
            { IsOn: true } waiting when waiting.Name == pod.Name => new SiblingState(pod, Volume: VolumeOf(waiting)),
            _ => new SiblingState(pod),
        });

    public async Task<Placement> RegisterAsync(string clientUrl, CancellationToken cancellationToken)
    {
        var cluster = new SimulatedRejoin(hosts.Single(host => host.Options.AdvertiseClientUrls.Contains(clientUrl)), process);
        try
        {
            var rejoiner = MemberRejoiner.ForPod(cluster, _options, self.Files, time, NullLogger.Instance);
            return new Placement.Start(_options.Forcing, await rejoiner.PrepareAsync(cancellationToken));
        }
        catch (MemberStartException failure)
        {
            return new Placement.Wait(failure.Message);
        }
    }

    private static VolumeContent VolumeOf(Host host)
    {
        var directory = new OfflineDataDirectory(host.Files, DisasterCluster.Directory);
        return directory.HasMember() ? VolumeContent.Member : directory.IsEmpty() ? VolumeContent.Empty : VolumeContent.OldData;
    }
}
