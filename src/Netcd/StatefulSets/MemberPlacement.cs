using Microsoft.Extensions.Logging;
using Netcd.Rejoining;
using Netcd.Server.Options;

namespace Netcd.StatefulSets;

/// <summary>Decides whether a pod founds the cluster, joins it, or waits.</summary>
/// <remarks>
/// Only pod 0 founds, alone, and only when every pod that has a volume has said that it is empty. Any cluster that exists has a member
/// on one of those volumes, which does not say so.
/// </remarks>
internal sealed class MemberPlacement(
    StatefulSetPod self, MemberOptions options, IStatefulSetApi kubernetes, ISiblings siblings, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(1);

    /// <summary>Whether the volume holds no data of an earlier member.</summary>
    public required bool IsEmpty { get; init; }

    /// <summary>Runs before the cluster is founded, to restore a backup. It throws an <see cref="IOException"/> to object.</summary>
    public required Action PrepareFounding { get; init; }

    /// <summary>Waits until a pod without a member has a place, and returns the options to start with.</summary>
    public async Task<MemberOptions> PlaceAsync(CancellationToken cancellationToken)
    {
        var (said, saidAt) = ("", 0L);
        for (var round = 0; ; round++)
        {
            try
            {
                return await TryPlaceAsync(round, cancellationToken);
            }
            catch (IOException doubt)
            {
                if (doubt.Message != said || time.GetElapsedTime(saidAt) >= ReminderInterval)
                {
                    (said, saidAt) = (doubt.Message, time.GetTimestamp());
                    HostLog.PodWaits(logger, said);
                }
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }
    }

    /// <summary>
    /// Returns the options of a pod that has a member. They matter only if its first join was interrupted, so a restart needs neither
    /// Kubernetes nor another pod.
    /// </summary>
    public async Task<MemberOptions> ResumeAsync(CancellationToken cancellationToken)
    {
        var probed = await ProbeAsync(Enumerable.Range(0, 3), cancellationToken);
        var listing = probed.Select(static sibling => sibling.Cluster)
            .FirstOrDefault(cluster => cluster?.Members.Any(member => member.PeerUrls.Contains(self.PeerUrl)) == true);
        return listing is null
            ? options
            : MemberRejoiner.JoinOptionsOf(
                options, listing.Members.Select(member => new ListedMember(member.Id, member.Name, member.PeerUrls)));
    }

    /// <param name="round">Selects the pod to join through, so that one that cannot serve blocks nobody.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="IOException">The reason to wait.</exception>
    internal async Task<MemberOptions> TryPlaceAsync(int round, CancellationToken cancellationToken)
    {
        var replicas = await kubernetes.ReadReplicasAsync(cancellationToken);
        if (self.Ordinal >= replicas)
        {
            throw new IOException($"{self.Set} is scaled to {replicas} pods, which leaves out this one");
        }

        var claims = await kubernetes.ListClaimsAsync(cancellationToken);
        var probed = await ProbeAsync(Enumerable.Range(0, replicas).Union(claims.Keys), cancellationToken);
        var running = Array.FindAll(probed, static sibling => sibling.Cluster is not null);
        if (running.Length > 0)
        {
            return await JoinAsync(running, round, cancellationToken);
        }

        if (self.Ordinal > 0)
        {
            throw new IOException($"no member is running. Those with data must start, or {self.Sibling(0).Name} must found the cluster");
        }

        var doubts = probed.Prepend(new SiblingState(self, IsEmpty: IsEmpty)).Where(static pod => pod.IsEmpty != true).Select(DoubtOf);
        if (string.Join("; ", doubts) is { Length: > 0 } doubt)
        {
            throw new IOException($"no member is running, and a new cluster could hide data: {doubt}");
        }

        PrepareFounding();
        HostLog.PodFounds(logger, self.Set);
        return options;

        string DoubtOf(SiblingState sibling)
        {
            var (name, claim) = (sibling.Pod.Name, claims.GetValueOrDefault(sibling.Pod.Ordinal, "of that pod"));
            return sibling.IsEmpty == false ? $"{name} keeps the data of a former member (restore it, or delete the claim {claim})"
                : sibling.Pod.Ordinal >= replicas ? $"the claim {claim} has no pod (scale up to {name}, or delete the claim)"
                : $"{name} has not said that its volume is empty";
        }
    }

    private Task<SiblingState[]> ProbeAsync(IEnumerable<int> ordinals, CancellationToken cancellationToken) => Task.WhenAll(
        ordinals.Where(ordinal => ordinal != self.Ordinal).Order()
            .Select(ordinal => siblings.ProbeAsync(self.Sibling(ordinal), cancellationToken)));

    private Task<MemberOptions> JoinAsync(SiblingState[] running, int round, CancellationToken cancellationToken)
    {
        if (running.DistinctBy(static sibling => sibling.Cluster!.Id).Skip(1).Any())
        {
            var clusters = string.Join(", ", running.Select(static sibling => $"{sibling.Pod.Name} in {sibling.Cluster!.Id}"));
            throw new IOException($"the running pods belong to different clusters ({clusters}). Delete the claims of the wrong one");
        }

        string[] voters =
        [
            .. running.SelectMany(static sibling => sibling.Cluster!.Members
                .Where(member => !member.IsLearner && member.PeerUrls.Contains(sibling.Pod.PeerUrl))
                .SelectMany(static member => member.ClientUrls)),
        ];
        return voters.Length > 0
            ? siblings.RegisterAsync(voters[round % voters.Length], cancellationToken)
            : throw new IOException($"{running[0].Pod.Name} is running, but no voter serves clients yet");
    }
}
