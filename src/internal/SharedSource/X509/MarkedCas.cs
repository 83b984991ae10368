using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Trusted CAs that bring their file's marks of distrust along, through the options of a client.</summary>
/// <remarks>Each assembly has its own copy of this class, so the marks are asked for as a service.</remarks>
internal sealed class MarkedCas(X509Certificate2Collection trusted, ILookup<string, X509Certificate2> distrusted)
    : X509Certificate2Collection(trusted), IServiceProvider
{
    public static ILookup<string, X509Certificate2>? FindDistrusted(X509Certificate2Collection? cas) =>
        (cas as IServiceProvider)?.GetService(typeof(ILookup<string, X509Certificate2>)) as ILookup<string, X509Certificate2>;

    public object? GetService(Type serviceType) => serviceType == typeof(ILookup<string, X509Certificate2>) ? distrusted : null;
}
