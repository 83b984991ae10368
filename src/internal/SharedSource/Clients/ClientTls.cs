using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.SharedSource.Clients;

/// <summary>The certificates with which a client makes connections, until its providers return others. Immutable.</summary>
/// <param name="Authorities">The trusted CAs; null for the system's.</param>
/// <param name="Certificate">The client certificate; null for none.</param>
/// <param name="Prepared">The client certificate for the system's TLS.</param>
internal sealed record ClientTls(X509Certificate2Collection? Authorities, X509Certificate2? Certificate, TlsClientCertificate? Prepared);
