using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Windows;

namespace Netcd.Tests.Tls;

/// <summary>Tests the container in which Windows gets a key. Wine cannot load ECDSA keys, so only this covers them.</summary>
public sealed class Pkcs12WriterTests
{
    [Fact]
    public void An_ECDSA_key_is_linked_to_its_certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));

        using var loaded = X509CertificateLoader.LoadPkcs12(
            Pkcs12Writer.Encode(certificate.RawData, key.ExportPkcs8PrivateKey()), password: null);

        using var loadedKey = loaded.GetECDsaPrivateKey();
        Assert.Equal(certificate.RawData, loaded.RawData);
        Assert.Equal(key.ExportECPrivateKey(), loadedKey?.ExportECPrivateKey());
    }
}
