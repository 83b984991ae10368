using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;

namespace Netcd.Server.V3.Corruption;

/// <summary>Compares this member's samples with those of each netcd that has any. Reports a difference, but raises no alarm.</summary>
internal sealed class StateComparison(
    StateSampler own,
    PeerProber prober,
    PeerStatusReader statuses,
    MvccReader store,
    Func<CancellationToken, Task<bool>> tryCatchUp,
    ILogger logger)
{
    /// <summary>Three rounds fit into a minute, since one may find no common index.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<MemberId, (ulong Index, bool Differs, KeyComparison Keys)> _results = new();

    /// <summary>Whether a peer differed at the last comparison; null if there was none. Thread-safe.</summary>
    public bool? Differs(MemberId peer) => _results.TryGetValue(peer, out var last) ? last.Differs : null;

    /// <summary>Whether the keys of a peer differed at its last comparison. Thread-safe.</summary>
    public bool HasClaims
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Returns what the last comparison says of a peer's keys; null if there was none. Thread-safe.</summary>
    public KeyComparison? KeysOf(MemberId peer) => _results.GetValueOrDefault(peer).Keys;

    /// <summary>Runs one round. A peer that is down keeps its last result.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var peer in prober.Read().Others)
        {
            if (peer.ConnectedProgram is { Status.StateSamples: not null })
            {
                await CompareAsync(peer.Record, cancellationToken);
            }
            else if (peer.ConnectedProgram is not null)
            {
                _results.TryRemove(peer.Id, out _); // It was rolled back, so no later round could end the report.
            }
        }

        HasClaims = _results.Values.Any(static result => result.Keys.Claims.Count > 0);
    }

    private async Task CompareAsync(MemberRecord peer, CancellationToken cancellationToken)
    {
        if (await statuses.ReadAsync(peer, ageMax: TimeSpan.Zero, Timeout) is not { Netcd: { StateSamples: { } samples } status }
            || status.ReportedBy != peer.Id.ToString() || StateSample.Parse(samples) is not ([var newest, ..] and var theirs))
        {
            return;
        }

        var common = own.Read().Join(theirs, static one => one.Index, static one => one.Index, ValueTuple.Create).ToList();
        var (ours, matching) = common.FirstOrDefault();

        // After a read index, this member has all that the peer had. Unless the majority has lost entries, as with old disk images.
        if (ours.Index != newest.Index && IsAhead(newest) && await tryCatchUp(cancellationToken) && IsAhead(newest))
        {
            var difference = $"revision {newest.Revision} there, {store.CurrentRevision} here after all committed entries";
            Report(peer, newest.Index, difference, KeyComparison.Different());
        }
        else if (ours.Index > 0)
        {
            var difference = ours.FindDifference(matching);

            // An old sample may be from before the difference, and must not end its report.
            if (difference is not null || ours.Index == newest.Index || ours.Index >= _results.GetValueOrDefault(peer.Id).Index)
            {
                // Busy peers have different newest samples in common with this member, so each that differs is a claim.
                var claims = from pair in common where pair.Item1.Keys != pair.Item2.Keys select pair.Item2.Keys;
                var keys = ours.Keys == matching.Keys ? KeyComparison.Equal
                    : KeyComparison.Different(await statuses.IsForeignAsync(peer, Timeout) ? [] : claims);
                Report(peer, ours.Index, difference, keys);
            }
        }
    }

    private bool IsAhead(StateSample theirs) => theirs.Revision > (ulong)store.CurrentRevision;

    private void Report(MemberRecord peer, ulong index, string? difference, KeyComparison keys)
    {
        var hasDiffered = Differs(peer.Id) == true;
        if (difference is not null && !hasDiffered)
        {
            MemberLog.StateDiffers(logger, peer.Id, peer.Name, index, difference);
        }
        else if (difference is null && hasDiffered)
        {
            MemberLog.StateAgreesAgain(logger, peer.Id, peer.Name, index);
        }

        _results[peer.Id] = (index, difference is not null, keys);
    }
}
