using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Stats;
using Netcd.Transport;

namespace Netcd.Server.Startup;

/// <summary>Tells the cluster this member's name and client URLs, for as long as it takes.</summary>
internal sealed class Publisher(
    ClusterMembership membership,
    AnnouncedVersion announced,
    Proposer proposals,
    LeaderObserver leaders,
    MemberLife life,
    MemberOptions options,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _leftAlone = new(options.Threads.Waiting);

    /// <summary>See <see cref="Member.LeftAlone"/>.</summary>
    public Task LeftAlone => _leftAlone.Task;

    /// <summary>Ends when they are applied; throws if the member stops before.</summary>
    public async Task RunAsync()
    {
        var publishing = PublishAsync();
        var version = membership.IsAlone ? RaiseVersionAsync() : Task.CompletedTask; // In one batch.
        await publishing;
        await version;
        var attributes = $"{{Name:{options.Name} ClientURLs:[{string.Join(' ', options.AdvertiseClientUrls)}]}}";
        Log.Published(logger, attributes, membership.ClusterId);
    }

    /// <summary>A new member has nothing to read, and one that has a leader is about to catch up: their clients go on waiting.</summary>
    private bool IsLeftAlone => leaders.Progress.Leader == MemberId.None && membership.Self is { HasPublished: true };

    private Task PublishAsync() => ProposeAsync(new KeyCommand
    {
        Method = KeyMethod.Put,
        Path = ClusterKeys.Attributes(membership.Id),
        Value = MemberJson.WriteAttributes(options.Name, options.AdvertiseClientUrls),
    });

    /// <summary>
    /// Sets the version of a cluster of one, or raises it after the directory went over to a later dialect. Nobody else
    /// has to agree, and it is never lowered.
    /// </summary>
    private async Task RaiseVersionAsync()
    {
        var own = announced.Cluster;
        if (EtcdVersion.TryParse(membership.Current.Version, out var known) && known >= own)
        {
            return;
        }

        if (known is null)
        {
            var shown = own.ToString(fieldCount: 2);
            Log.SetsInitialVersion(logger, shown);
        }

        await ProposeAsync(new KeyCommand
        {
            Method = KeyMethod.Put,
            Path = ClusterKeys.Version,
            Value = Encoding.UTF8.GetBytes(own.ToString()),
        });
    }

    /// <summary>Proposes until it is applied: each attempt takes as long as a client's request may.</summary>
    private async Task ProposeAsync(KeyCommand command)
    {
        while (true)
        {
            var result = await proposals.ProposeAsync(command, CancellationToken.None); // It ends with the member.
            if (result is not ProposalResult.Failed failed)
            {
                return;
            }

            if (failed == ProposalResult.NoSpace && membership.IsAlone)
            {
                // Nobody else can serve meanwhile, and an operator sees a start that fails sooner than one that waits.
                life.Fail(new MemberStartException($"the member could not publish itself: {failed.Cause}"));
                await life.Completion;
            }

            if (failed == ProposalResult.Stopped || life.Completion.IsCompleted)
            {
                await life.Completion; // It knows why, if it had to.
                throw new MemberStartException($"the member stopped before it had published itself: {failed.Cause}");
            }

            Log.PublishFailed(logger, failed.Cause);
            if (IsLeftAlone)
            {
                _leftAlone.TrySetResult();
            }

            if (failed == ProposalResult.TooManyRequests || failed == ProposalResult.NoSpace)
            {
                // These refusals come at once, so the next attempt has to wait.
                await Task.WhenAny(Task.Delay(RetryInterval, time, CancellationToken.None), life.Completion);
            }
        }
    }
}
