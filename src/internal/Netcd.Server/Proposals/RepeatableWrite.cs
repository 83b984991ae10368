using Netcd.Server.Time;

namespace Netcd.Server.Proposals;

/// <summary>What it takes to propose a write again, once it is proven lost.</summary>
/// <param name="Data">The entry's data.</param>
/// <param name="CallerLeft">
/// Canceled once the caller has left. A repeat could then overwrite what it has written since. None for a write that outlives its caller.
/// </param>
internal sealed record RepeatableWrite(ReadOnlyMemory<byte> Data, CancellationToken CallerLeft)
{
    public bool HasCallerLeft(TimedRequest? request) =>
        CallerLeft.IsCancellationRequested || (CallerLeft.CanBeCanceled && request is { IsPastDeadline: true });
}
