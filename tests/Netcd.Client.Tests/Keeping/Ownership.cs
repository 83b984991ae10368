using Netcd.Client.Elections;
using Netcd.Client.Locks;

namespace Netcd.Client.Tests.Keeping;

/// <summary>One period of holding a lock or leadership.</summary>
/// <param name="Handle">Disposing it releases ownership.</param>
/// <param name="IsHeld">Returns whether ownership is currently guaranteed.</param>
/// <param name="Token">The fencing token, which increases with each acquisition.</param>
/// <param name="Lost">Canceled when another process may have taken over.</param>
internal sealed record Ownership(IAsyncDisposable Handle, Func<bool> IsHeld, ulong Token, CancellationToken Lost)
{
    /// <summary>The directory of the lock or election.</summary>
    public const string Directory = "/turns";

    private const string Name = "h"; // The same for all processes, so that nothing depends on it.

    public static async Task<Ownership> AcquireLockAsync(NetcdClient client, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        var held = await new DistributedLock(client, Directory, new LockOptions { TimeToLive = timeToLive, Holder = Name }).AcquireAsync(
            cancellationToken);
        return new Ownership(held, () => held.IsHeld, held.FencingToken, held.Lost);
    }

    public static async Task<Ownership> CampaignAsync(NetcdClient client, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        var leadership = await new Election(client, Directory, timeToLive).CampaignAsync(Name, cancellationToken);
        return new Ownership(leadership, () => leadership.IsLeader, leadership.Term, leadership.Lost);
    }
}
