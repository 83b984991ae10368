using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;

namespace Netcd.Server.Compatibility.Proposing;

/// <summary>Decides whether an entry must carry a secret in clear text, which only an etcd member needs. Thread-safe.</summary>
public sealed class SecretReaders
{
    /// <summary>The first release that takes a password's hash from the entry.</summary>
    private static readonly Version ReadsHashes = new(3, 5);

    private readonly PeerProber _prober;
    private readonly EtcdReleaseHistory _history;

    internal SecretReaders(PeerProber prober, EtcdReleaseHistory history) => (_prober, _history) = (prober, history);

    /// <summary>Whether a member hashes each new password itself, as etcd 3.4 does.</summary>
    public async ValueTask<bool> NeedPasswordAsync(CancellationToken cancellationToken) =>
        await FindOldestEtcdAsync(cancellationToken) is { } etcd && etcd < ReadsHashes;

    /// <summary>Whether a member accepts a simple token only if it has read it in the log, as every etcd does.</summary>
    public async ValueTask<bool> NeedTokenAsync(CancellationToken cancellationToken) =>
        await FindOldestEtcdAsync(cancellationToken) is not null;

    /// <summary>A peer that has just connected may be another program now, so its first probe is awaited.</summary>
    private async ValueTask<Version?> FindOldestEtcdAsync(CancellationToken cancellationToken)
    {
        var probes =
            from peer in _prober.Read().Others
            where peer is { IsAbsent: false, IsPending: true } && (peer.HasReconnected || peer.FailedProbes == 0)
            select _prober.ProbeAsync(peer.Id);
        await Task.WhenAll(probes).WaitAsync(cancellationToken);
        return _prober.Read().Others.Min(peer => peer switch
        {
            { Program: { } program } => program.IsEtcd3 ? program.Release : null,
            { Support: V3Support.Etcd or V3Support.Unknown } => _history.Present,
            _ => null,
        });
    }
}
