using System.Text;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.V3.Leases;
using Netcd.Simulation.Running;
using Netcd.Transport.Inquiry;

namespace Netcd.Simulation.Network;

/// <summary>Queries other hosts. They respond after a delay, or not at all if they are unreachable.</summary>
internal sealed class SimulatedInquiry(
    HostNetwork network, int host, SimulatedProcess process, Func<int, Member?> memberOn) : IClusterInquiry
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(3);

    /// <summary>Whether a member's status has its backup's tag.</summary>
    public bool TellsBackup { get; init; }

    /// <summary>Returns whether a host lets queries time out although it is reachable.</summary>
    public Func<int, bool> IsSilent { get; init; } = static _ => false;

    /// <summary>Whether members respond to the probe before a second learner is added.</summary>
    public bool AllowsSecondLearner { get; init; }

    public Task<RemoteCluster?> GetMembersAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(peerUrl, timeout, InquiryResponses.MembersOf);

    public Task<RemoteVersion?> GetVersionAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(peerUrl, timeout, InquiryResponses.VersionOf);

    public Task<RemoteHash?> GetHashAsync(
        string peerUrl, ClusterId cluster, long revision, TimeSpan timeout, CancellationToken cancellationToken) =>
        AllowsSecondLearner && revision < 0
            ? QueryAsync(peerUrl, timeout, static _ => new RemoteHash(Hash: 0, Compacted: 0, Revision: 0))
            : Task.FromResult<RemoteHash?>(null); // The simulator compares the stores itself.

    /// <summary>Returns the fields of the API's status response that other members read.</summary>
    public Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) => QueryAsync(
        peerUrl,
        timeout,
        member => Encoding.UTF8.GetBytes(
            $$"""{"answeredBy":"{{member.Id}}","""
            + (TellsBackup ? $"\"backup\":\"{member.BackupAnnouncement}\"," : "")
            + (member.V3.IsKept ? $"\"stateSamples\":\"{StateSample.Format(member.V3.Sampler.Read())}\"," : "")
            + $"\"historyId\":\"{member.History.Own}\","
            + (member.HasRunBefore ? "\"hasRunBefore\":true," : "")
            + $"\"restoredFrom\":\"{string.Join(',', member.RestoredFrom)}\","
            + (member.LastEntry is { } last ? $"\"lastTerm\":{last.Term},\"lastIndex\":{last.Index}," : "")
            + $"\"backupIndex\":{member.BackupIndex},"
            + (member.IsStateDamaged ? "\"stateDamaged\":true," : "")
            + $"\"commitIndex\":{member.Progress.CommitIndex}," + $$"""
            "v3Revision":{{member.V3.Store.CurrentRevision}}}
            """));

    /// <summary>A host responds if its member runs, or waits for a repair.</summary>
    public Task<byte[]?> GetPiecesAsync(string peerUrl, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var source = new TaskCompletionSource<byte[]?>();
        process.After(timeout, () => source.TrySetResult(null));
        network.Timeline.After(RoundTrip / 2, () =>
        {
            if (network.FindHost([peerUrl]) is not { } to || network[host, to].IsCut || network[to, host].IsCut)
            {
                return;
            }

            var (server, respond) = memberOn(to) is { } member
                ? (network.FindReachable(host, to)?.Process, member.ServePieces)
                : network.Waiting.GetValueOrDefault(to);
            if (server is null or { IsDead: true })
            {
                process.After(RoundTrip / 2, () => source.TrySetResult(null));
                return;
            }

            server.Spawn(async () =>
            {
                var response = await respond(request);
                process.After(RoundTrip / 2, () => source.TrySetResult(response));
            });
        });
        return source.Task;
    }

    /// <summary>Serves forwarded lease requests as the peer API does.</summary>
    public Task<byte[]?> SendLeaseRequestAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var source = new TaskCompletionSource<byte[]?>();
        After(timeout, () => source.TrySetResult(null));
        cancellationToken.Register(() => source.TrySetCanceled(cancellationToken));
        network.Timeline.After(RoundTrip / 2, () =>
        {
            if (network.FindHost([peerUrl]) is { } to && network.FindReachable(host, to) is { } other && memberOn(to) is { } member)
            {
                other.Process.Spawn(async () =>
                {
                    var response = await (path == "/leases" ? RenewAsync(member, request) : ReadTimeToLiveAsync(member, request));
                    After(RoundTrip / 2, () => source.TrySetResult(response));
                });
            }
        });
        return source.Task;

        void After(TimeSpan delay, Action action) => network.Timeline.After(delay, () => process.Execute(action));
    }

    /// <summary>A netcd leader promotes learners automatically.</summary>
    public Task<bool?> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) => Task.FromResult<bool?>(false);

    public Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([peerUrl]);

    private async Task<byte[]?> RenewAsync(Member member, ReadOnlyMemory<byte> request)
    {
        var renewals = LeaseMessages.ReadRenewRequest(request.Span);
        Array.ForEach(renewals.Leases, lease => network.RenewalArrived?.Invoke(member, lease));
        return await network.Bug.OnRenewal(member, renewals) is { } renewed
            ? LeaseMessages.WriteRenewResponse(renewals.Leases[0], renewed).ToArray()
            : null;
    }

    internal static async Task<byte[]?> ReadTimeToLiveAsync(Member member, ReadOnlyMemory<byte> request)
    {
        var (lease, withKeys) = LeaseMessages.ReadTtlRequest(request.Span);
        var time = await member.V3.LeaseTimes.ReadForPeerAsync(lease, withKeys, CancellationToken.None);
        return time is null ? null : time.IsNotFound ? [] : LeaseMessages.WriteTtlResponse(lease, time).ToArray();
    }

    private Task<T?> QueryAsync<T>(string peerUrl, TimeSpan timeout, Func<Member, T> respond)
        where T : class
    {
        var source = new TaskCompletionSource<T?>();
        var to = network.FindHost([peerUrl]);
        var isCut = to is { } peer && (network[host, peer].IsCut || network[peer, host].IsCut);
        var isSilent = to is { } asked && IsSilent(asked);
        network.Timeline.After(isCut || isSilent ? timeout : RoundTrip, () => process.Execute(() => source.SetResult(
            !isSilent && to is { } target && network.FindReachable(host, target) is not null && memberOn(target) is { } member
                ? respond(member)
                : null)));
        return source.Task;
    }
}
