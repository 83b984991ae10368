using System.Collections.Concurrent;
using Netcd.TestKit.Histories;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>The grants of one lock. Checks mutual exclusion by their revisions. Thread-safe.</summary>
internal sealed class LockHistory
{
    private readonly ConcurrentQueue<Hold> _holds = [];

    public bool IsEmpty => _holds.IsEmpty;

    public void Add(Hold hold) => _holds.Enqueue(hold);

    public Verdict Check()
    {
        Hold[] holds = [.. _holds.OrderBy(static hold => hold.Created)];
        var overtaking = holds.Where(static hold => hold.FirstKey != hold.Key)
            .Select(static hold => $"the lock was granted to a key that was not the oldest: {hold}");
        var overlapping = holds.Zip(holds.Skip(1)).Where(static pair => pair.Second.Granted <= pair.First.Written)
            .Select(static pair => $"two clients held the lock at once: {pair.First} and {pair.Second}");
        return new Verdict { Violation = holds.Length == 0 ? "no client got the lock" : overtaking.Concat(overlapping).FirstOrDefault() };
    }

    public override string ToString() =>
        $"{_holds.Count} locks held, {_holds.Count(static hold => hold.Granted > hold.Created)} of them after a wait";

    /// <summary>One grant.</summary>
    /// <param name="Key">The key in the response.</param>
    /// <param name="Granted">The revision in the response.</param>
    /// <param name="FirstKey">The oldest key of the lock at that revision.</param>
    /// <param name="Created">Its create revision.</param>
    /// <param name="Written">The revision of the holder's write under the lock, or <paramref name="Granted"/> if it was too late.</param>
    internal sealed record Hold(string Key, ulong Granted, string FirstKey, ulong Created, ulong Written);
}
