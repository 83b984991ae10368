using System.Diagnostics.CodeAnalysis;
using Netcd.Server.Logging;

namespace Netcd.Server.Lifecycle;

/// <summary>Says whether the member disconnects its clients. Guards set it on the driver thread, and any thread may read it.</summary>
/// <remarks>An error would not do: Patroni and Go's client leave a member only when its connections fail.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer, and callers may hold its token after a stop.")]
public sealed class ClientLockout
{
    private readonly HashSet<Guard> _guards = [];
    private volatile CancellationTokenSource _nextStart = new();
    private volatile bool _isActive;
    private volatile bool _hasOtherKeys;

    public bool IsActive => _isActive;

    /// <summary>Whether the cause is that a quorum has other keys. Such a member is not healthy either.</summary>
    public bool HasOtherKeys => _hasOtherKeys;

    /// <summary>What an operator's request gets if the lockout leaves no other way to learn its cause.</summary>
    public ReadOnlySpan<byte> Reason => HasOtherKeys
        ? "netcd: a quorum has other keys than this member, so it serves no client; see NetcdKeysDiffer in runbooks.md"u8
        : "netcd: this member's disk is full, so it serves no client; free some space, or use another member"u8;

    /// <summary>Canceled when the next lockout begins. Register on it before reading <see cref="IsActive"/>.</summary>
    public CancellationToken NextStart => _nextStart.Token;

    internal bool IsBy(Guard guard) => _guards.Contains(guard);

    internal void Begin(Guard guard)
    {
        _guards.Add(guard);
        Publish();
        var started = _nextStart;
        _nextStart = new CancellationTokenSource();
        started.Cancel();
    }

    internal void End(Guard guard)
    {
        _guards.Remove(guard);
        Publish();
    }

    private void Publish() => (_hasOtherKeys, _isActive) = (IsBy(Guard.OtherKeys), _guards.Count > 0);
}
