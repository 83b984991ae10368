using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;

namespace Netcd.Host.Tls;

/// <summary>Keeps one context until the files change, and for a day at most. A new one ends all sessions. Thread-safe.</summary>
internal sealed class TlsContextCache(TlsPolicy policy, TimeProvider time)
{
    /// <summary>Go changes the keys of its tickets as often.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    private volatile Entry? _entry;

    public TlsContext For(TlsMaterial material, TlsIdentity? own) =>
        _entry is { } entry && ReferenceEquals(entry.Material, material) && time.GetElapsedTime(entry.CreatedAt) < AgeMax
            ? entry.Context
            : (_entry = new Entry(material, Create(material, own), time.GetTimestamp())).Context;

    private TlsContext Create(TlsMaterial material, TlsIdentity? own) => new(own, policy.Protocols, policy.CipherSuites)
    {
        ClientCas = policy.SkipsVerification
            ? []
            : [.. material.Authorities.Where(
                ca => !CertificateChecks.IsAmong(ca, material.Distrusted?[CertificateChecks.ClientUse] ?? []))],
    };

    private sealed record Entry(TlsMaterial Material, TlsContext Context, long CreatedAt);
}
