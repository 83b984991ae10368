using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.SharedSource.Clients;

/// <summary>Asks a client's providers for its certificates, and keeps the last good ones if that fails. Thread-safe.</summary>
internal sealed class ClientTlsSource : IDisposable
{
    private const string Parameter = "options";

    private readonly object _gate = new();
    private readonly Func<X509Certificate2Collection>? _authorities;
    private readonly Func<X509Certificate2Collection>? _certificate;
    private X509Certificate2Collection? _chain;
    private volatile ClientTls _current;

    /// <exception cref="ArgumentException">The certificate has no private key.</exception>
    public ClientTlsSource(
        (X509Certificate2Collection? Fixed, Func<X509Certificate2Collection>? Provider) authorities,
        (X509Certificate2? Fixed, X509Certificate2Collection? Intermediates, Func<X509Certificate2Collection>? Provider) own)
    {
        (_authorities, _certificate) = (authorities.Provider, own.Provider);
        var trusted = authorities.Fixed ?? _authorities?.Invoke();
        _chain = own.Fixed is null ? _certificate?.Invoke() : null;
        _current = _chain is null
            ? new ClientTls(trusted, own.Fixed, TlsClientCertificate.Of(own.Fixed, own.Intermediates, Parameter))
            : Prepare(trusted, _chain);
    }

    /// <summary>Called when a provider fails. It must not throw.</summary>
    public Action<Exception>? OnFailure { get; init; }

    public bool CanChange => _authorities is not null || _certificate is not null;

    public ClientTls Current => _current;

    /// <summary>Returns the same instance for as long as the certificates are the same.</summary>
    public ClientTls Refresh()
    {
        lock (_gate)
        {
            Try(RefreshAuthorities);
            Try(RefreshCertificate);
            return _current;
        }
    }

    public void Dispose() => _current.Prepared?.Dispose();

    private static ClientTls Prepare(X509Certificate2Collection? authorities, X509Certificate2Collection chain) => chain is [var leaf, ..]
        ? new ClientTls(authorities, leaf, TlsClientCertificate.Of(leaf, [.. chain.Skip(1)], Parameter))
        : throw new ArgumentException("CertificateProvider has returned no certificate.");

    /// <summary>A provider may load the same certificates anew at each call.</summary>
    private static bool AreSame(X509Certificate2Collection first, X509Certificate2Collection? second) => first == second
        || (first.Count == second?.Count && first.Zip(second, static (a, b) => a.RawDataMemory.Span.SequenceEqual(b.RawDataMemory.Span))
            .All(static isSame => isSame));

    private void RefreshAuthorities()
    {
        if (_authorities?.Invoke() is { } trusted && !AreSame(trusted, _current.Authorities))
        {
            _current = _current with { Authorities = trusted };
        }
    }

    private void RefreshCertificate()
    {
        if (_certificate?.Invoke() is not { } chain || AreSame(chain, _chain))
        {
            return;
        }

        var old = _current;
        if (_chain is not null || chain is not [var leaf, ..] || leaf != old.Certificate)
        {
            _current = Prepare(old.Authorities, chain);
            old.Prepared?.Dispose();
        }

        _chain = chain;
    }

    private void Try(Action refresh)
    {
        try
        {
            refresh();
        }
#pragma warning disable CA1031 // The provider is the application's code, and its files may be half written.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            OnFailure?.Invoke(failure);
        }
    }
}
