using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Concurrency;

/// <summary>A lock that this process has acquired. Disposing releases it; without a member, as soon as there is one.</summary>
public interface IV3Lock : IAsyncDisposable
{
    /// <summary>The key that represents the holder: the name, a slash, and the lease ID in hex.</summary>
    V3Bytes Key { get; }

    /// <summary>The holder's lease. Keys attached to it are deleted on release.</summary>
    long LeaseId { get; }

    /// <summary>The create revision of <see cref="Key"/>. It grows with each holder, so a resource can reject a former one.</summary>
    long FencingToken { get; }

    /// <summary>Whether the lock is not lost. It reads the clocks, so it is correct right after a pause of the process.</summary>
    bool IsHeld { get; }

    /// <summary>Canceled before the lease can have expired, when <see cref="Key"/> is seen deleted, and on disposal.</summary>
    CancellationToken Lost { get; }

    /// <summary>A condition that makes a transaction fail once the lock has passed on.</summary>
    V3Condition IsOwner { get; }
}
