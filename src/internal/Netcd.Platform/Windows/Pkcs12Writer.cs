using System.Formats.Asn1;

namespace Netcd.Platform.Windows;

/// <summary>Encodes a certificate and its key as unencrypted PKCS #12 (RFC 7292), the only form in which Windows imports both.</summary>
internal static class Pkcs12Writer
{
    private const int Version = 3;
    private const string Data = "1.2.840.113549.1.7.1";
    private const string KeyBag = "1.2.840.113549.1.12.10.1.1";
    private const string CertificateBag = "1.2.840.113549.1.12.10.1.3";
    private const string X509Certificate = "1.2.840.113549.1.9.22.1";
    private const string LocalKeyId = "1.2.840.113549.1.9.21";

    private static readonly Asn1Tag Content = new(TagClass.ContextSpecific, 0);

    public static byte[] Encode(byte[] certificate, byte[] pkcs8Key)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(Version);
            WriteData(() => WriteData(() =>
            {
                WriteBag(CertificateBag, () => WriteTyped(X509Certificate, () => writer.WriteOctetString(certificate)));
                WriteBag(KeyBag, () => writer.WriteEncodedValue(pkcs8Key));
            }));
        }

        var encoded = writer.Encode();
        writer.Reset(); // Clears its copy of the key.
        return encoded;

        void WriteData(Action writeItems) => WriteTyped(Data, () =>
        {
            using (writer.PushOctetString())
            using (writer.PushSequence())
            {
                writeItems();
            }
        });

        // Both bags have the same key ID, which links them.
        void WriteBag(string type, Action writeValue) => WriteTyped(type, writeValue, () =>
        {
            using (writer.PushSetOf())
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(LocalKeyId);
                using (writer.PushSetOf())
                {
                    writer.WriteOctetString([1]);
                }
            }
        });

        void WriteTyped(string type, Action writeValue, Action? writeAttributes = null)
        {
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(type);
                using (writer.PushSequence(Content))
                {
                    writeValue();
                }

                writeAttributes?.Invoke();
            }
        }
    }
}
