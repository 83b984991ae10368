using System.Net.Security;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using static Netcd.Platform.Tls.OpenSsl;

namespace Netcd.Platform.Tls;

/// <summary>An <c>SSL_CTX</c>. Its connections keep it alive. It has the keys of its session tickets.</summary>
[SupportedOSPlatform("linux")]
internal sealed class OpenSslContext : SafeHandleZeroOrMinusOneIsInvalid
{
    // SSL_CTRL_*, SSL_MODE_* and SSL_OP_* of ssl.h.
    private const int SetMode = 33, SetReadAhead = 41, SetSessionCache = 44, AddToChain = 89, SetMinVersion = 123, SetMaxVersion = 124;
    private const int NoAutoChain = 0x8, ReleaseBuffers = 0x10;
    private const ulong NoCompression = 1 << 17, ServerPreference = 1 << 22, NoRenegotiation = 1 << 30;
    private const int Tls12 = 0x303, Tls13 = 0x304;

    /// <summary>Java refuses a handshake message of more than 32 KiB.</summary>
    private const int CaNamesBytesMax = 30_000;

    /// <summary>Go's and .NET's for TLS 1.2. OpenSSL's own include suites without forward secrecy.</summary>
    private const string DefaultSuites = "ECDHE+AES128+AESGCM:ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES:!AESCCM";

    private const string Tls13Suites = "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";

    public OpenSslContext(TlsContext settings)
        : base(ownsHandle: true)
    {
        Load();
        SetHandle(Require(SSL_CTX_new(TLS_method()), "a context"));
        _ = SSL_CTX_set_options(handle, NoCompression | NoRenegotiation | ServerPreference);
        _ = SSL_CTX_ctrl(handle, SetMode, NoAutoChain | ReleaseBuffers, pointer: 0);
        _ = SSL_CTX_ctrl(handle, SetReadAhead, value: 1, pointer: 0);
        _ = SSL_CTX_ctrl(handle, SetSessionCache, value: 0, pointer: 0); // Tickets take no memory here.
        Require(SSL_CTX_set_session_id_context(handle, "netcd"u8, "netcd"u8.Length), "sessions");
        SetSuites(settings.CipherSuites?.AllowedCipherSuites.ToArray(), out var hasOlderSuites);
#pragma warning disable CA5398 // They are the caller's choice.
        var (has12, has13) = (settings.Protocols.HasFlag(SslProtocols.Tls12), settings.Protocols.HasFlag(SslProtocols.Tls13));
#pragma warning restore CA5398
        Require(SSL_CTX_ctrl(handle, SetMinVersion, has12 && hasOlderSuites ? Tls12 : Tls13, pointer: 0), "the TLS versions");
        Require(SSL_CTX_ctrl(handle, SetMaxVersion, has13 ? Tls13 : Tls12, pointer: 0), "the TLS versions");
        OpenSslHandshake.SetCallbacks(handle);
        SetClientCas(settings.ClientCas);
        if (settings.Own is { } own)
        {
            SetIdentity(own);
        }
    }

    protected override bool ReleaseHandle()
    {
        SSL_CTX_free(handle);
        return true;
    }

    /// <summary>Names all or none. With a part of them, the clients of the other CAs would send no certificate.</summary>
    private void SetClientCas(IReadOnlyList<X509Certificate2> cas)
    {
        foreach (var ca in cas.Sum(static one => one.SubjectName.RawData.Length + sizeof(ushort)) <= CaNamesBytesMax ? cas : [])
        {
            Require(SSL_CTX_add_client_CA(handle, ca.Handle), "the name of a CA");
        }

        GC.KeepAlive(cas);
    }

    private void SetIdentity(TlsIdentity own)
    {
        if (own.Intermediates.Append(own.Certificate).Any(static one => one.GetRSAPublicKey()?.KeySize < 2048))
        {
            SSL_CTX_set_security_level(handle, level: 1); // Allows 1024 bits, as Go does.
        }

        using var key = KeyOf(own);
        Require(SSL_CTX_use_certificate(handle, own.Certificate.Handle), "the certificate");
        Require(SSL_CTX_use_PrivateKey(handle, key), "the key");
        Require(SSL_CTX_check_private_key(handle), "the key");
        foreach (var intermediate in own.Intermediates)
        {
            Require(SSL_CTX_ctrl(handle, AddToChain, value: 1, intermediate.Handle), "an intermediate certificate");
        }

        GC.KeepAlive(own);
    }

    private static unsafe SafeEvpPKeyHandle KeyOf(TlsIdentity own)
    {
        if (own.Key is { } encoded)
        {
            fixed (byte* start = encoded)
            {
                var next = start;
                return new SafeEvpPKeyHandle(Require(d2i_AutoPrivateKey(reused: 0, &next, encoded.Length), "the key"), ownsHandle: true);
            }
        }

        using var key = (AsymmetricAlgorithm?)own.Certificate.GetRSAPrivateKey() ?? own.Certificate.GetECDsaPrivateKey();
        return (key as RSAOpenSsl)?.DuplicateKeyHandle() ?? (key as ECDsaOpenSsl)?.DuplicateKeyHandle()
            ?? throw new AuthenticationException("The certificate has no RSA or ECDSA key.");
    }

    /// <summary>Without a choice, a list in the system's configuration holds, as it does for <see cref="SslStream"/>.</summary>
    private void SetSuites(TlsCipherSuite[]? chosen, out bool hasOlderSuites)
    {
        var configured = ListSuites();
        Require(SSL_CTX_set_cipher_list(handle, chosen is null ? "DEFAULT" : "ALL"), "the cipher suites");
        if (chosen is not null)
        {
            Require(SSL_CTX_set_ciphersuites(handle, Tls13Suites), "the cipher suites"); // "ALL" leaves the system's.
        }

        var known = ListSuites();
        var suites = chosen?.SelectMany(id => known.Where(suite => suite.Id == id)).ToArray()
            ?? [.. configured.OrderBy(static suite => suite.Id != TlsCipherSuite.TLS_AES_128_GCM_SHA256)]; // The cheapest, and Go's first.
        var older = chosen is null && configured.SequenceEqual(known) ? DefaultSuites : Join(isTls13: false);
        hasOlderSuites = older.Length > 0;
        Require(SSL_CTX_set_ciphersuites(handle, Join(isTls13: true)), "the cipher suites");
        Require(SSL_CTX_set_cipher_list(handle, hasOlderSuites ? older : DefaultSuites), "the cipher suites");

        string Join(bool isTls13) => string.Join(
            ':', suites.Select(static suite => suite.Name).Where(name => name.StartsWith("TLS_", StringComparison.Ordinal) == isTls13));
    }

    private (TlsCipherSuite Id, string Name)[] ListSuites()
    {
        var stack = SSL_CTX_get_ciphers(handle);
        return
        [
            .. from index in Enumerable.Range(start: 0, OPENSSL_sk_num(stack))
               let cipher = OPENSSL_sk_value(stack, index)
               select ((TlsCipherSuite)SSL_CIPHER_get_protocol_id(cipher), Marshal.PtrToStringUTF8(SSL_CIPHER_get_name(cipher))!),
        ];
    }
}
