using System.Text;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Leases;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Running;
using Netcd.Transport.Inquiry;

namespace Netcd.Simulation.Network;

/// <summary>Asks other machines, which answer after a while or, when they cannot be reached, not at all.</summary>
internal sealed class SimulatedInquiry(
    SimulatedNetwork network, int host, Process process, Func<int, Member?> memberOn) : IClusterInquiry
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(3);

    public Task<RemoteCluster?> GetMembersAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(peerUrl, timeout, InquiryAnswers.MembersOf);

    public Task<RemoteVersion?> GetVersionAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(peerUrl, timeout, InquiryAnswers.VersionOf);

    public Task<RemoteV3State?> GetV3StateAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult<RemoteV3State?>(null); // All are netcds.

    /// <summary>As the API writes it, as far as other members look at it.</summary>
    public Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) => AskAsync(
        peerUrl,
        timeout,
        static member => Encoding.UTF8.GetBytes($$"""{"v3Revision":{{member.V3.Revisions.CurrentRevision}}}"""));

    /// <summary>Serves forwarded lease requests as the peer API does.</summary>
    public Task<byte[]?> AskAboutLeaseAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> question, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var source = new TaskCompletionSource<byte[]?>();
        After(timeout, () => source.TrySetResult(null));
        network.Timeline.After(RoundTrip / 2, () =>
        {
            if (network.FindHost([peerUrl]) is { } to && network.Reach(host, to) is { } other && memberOn(to) is { } member)
            {
                other.Process.Begin(async () =>
                {
                    var answer = await (path == "/leases" ? RenewAsync(member, question) : ReadTimeToLiveAsync(member, question));
                    After(RoundTrip / 2, () => source.TrySetResult(answer));
                });
            }
        });
        return source.Task;

        void After(TimeSpan delay, Action action) => network.Timeline.After(delay, () => process.Do(action));
    }

    /// <summary>A netcd that leads does it unasked.</summary>
    public Task<bool> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) => Task.FromResult(false);

    public Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([peerUrl]);

    private async Task<byte[]?> RenewAsync(Member member, ReadOnlyMemory<byte> request)
    {
        var lease = LeaseMessages.ReadRenewal(request.Span);
        network.RenewalArrived?.Invoke(member, lease);
        var time = await network.Bug.OnRenewal(member, lease);
        return time is null ? null : time.IsGone ? [] : LeaseMessages.WriteRenewed(lease, time.SecondsLeft).ToArray();
    }

    private static async Task<byte[]?> ReadTimeToLiveAsync(Member member, ReadOnlyMemory<byte> request)
    {
        var (lease, withKeys) = LeaseMessages.ReadQuestion(request.Span);
        var time = await member.V3.LeaseTimes.ReadForMemberAsync(lease, withKeys, CancellationToken.None);
        return time is null ? null : time.IsGone ? [] : LeaseMessages.WriteTime(lease, time).ToArray();
    }

    private Task<T?> AskAsync<T>(string peerUrl, TimeSpan timeout, Func<Member, T> answer)
        where T : class
    {
        var source = new TaskCompletionSource<T?>();
        var to = network.FindHost([peerUrl]);
        var isCut = to is { } asked && (network[host, asked].IsCut || network[asked, host].IsCut);
        network.Timeline.After(isCut ? timeout : RoundTrip, () => process.Do(() => source.SetResult(
            to is { } target && network.Reach(host, target) is not null && memberOn(target) is { } member
                ? answer(member)
                : null)));
        return source.Task;
    }
}
