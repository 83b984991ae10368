using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Cluster;
using Netcd.Server.Startup.Rejoining;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Running;
using Netcd.Transport.Inquiry;

namespace Netcd.Simulation.Disasters;

/// <summary>Stands in for the client port through which <c>--rejoin</c> reaches a member.</summary>
internal sealed class SimulatedRejoin(Host target, SimulatedProcess caller) : IRejoinClient
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private Member? Serving =>
        target.ServingMember is { Published.IsCompleted: true } or { StartedWithoutQuorum.IsCompleted: true } ? target.Member : null;

    public Task<string?> PingAsync(CancellationToken cancellationToken) => Task.FromResult(Serving is null ? "it is down" : null);

    public Task<RemoteCluster> ListAsync(CancellationToken cancellationToken) => Task.FromResult(InquiryResponses.MembersOf(Serving!));

    public Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken) => CallAsync(
        async member => member.Cluster.Members.Values.Any(other => other.PeerUrls.Intersect(peerUrls).Any()) || await (asStandby
            ? member.Changes.AddLearnerAsync([.. peerUrls], cancellationToken)
            : member.Changes.AddAsync([.. peerUrls], isForced: false, cancellationToken)) is MembershipResult.Done);

    public Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken) => CallAsync(
        async serving => !serving.Cluster.Members.ContainsKey(member)
            || await serving.Changes.RemoveAsync(member, isForced: false, cancellationToken) is MembershipResult.Done);

    public Task<string?> CheckQuorumAsync(CancellationToken cancellationToken) =>
        CallAsync(async member => await member.Proposals.ConfirmLeadershipAsync(cancellationToken) is null);

    private Task<string?> CallAsync(Func<Member, Task<bool>> change)
    {
        var response = new TaskCompletionSource<string?>();
        caller.After(Timeout, () => response.TrySetResult("it does not respond"));
        if (Serving is { } member && target.Process is { } server)
        {
            server.After(Latency, () => server.Spawn(async () =>
            {
                var isDone = await change(member);
                caller.After(Latency, () => response.TrySetResult(isDone ? null : "it refuses"));
            }));
        }

        return response.Task;
    }
}
