namespace Netcd.Host.Tls;

/// <summary>Provides the TLS rules and certificates of one kind of port. Thread-safe.</summary>
public interface ITlsSource
{
    TlsPolicy Policy { get; }

    /// <summary>The certificates to use now. Each handshake reads this, so they can be renewed.</summary>
    TlsMaterial Current { get; }
}
