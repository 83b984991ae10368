using System.Formats.Asn1;
using System.Net;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using static Netcd.Platform.Tls.OpenSsl;

namespace Netcd.Platform.Tls;

/// <summary>Makes the decisions of one handshake for OpenSSL: on the certificate, a session ticket and the protocol.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslHandshake
{
    // From ssl.h, tls1.h and x509_vfy.h.
    private const int VerifyPeer = 1, FailWithoutCertificate = 2, SetHostName = 55, PskModesExtension = 45;
    private const int ExtensionOk = 0, ExtensionFatal = 2, ExtensionIgnored = 3;
    private const int TicketValid = 5, TicketValidButOld = 6, ReplaceTicket = 2, UseAndRenewTicket = 4;
    private const int HasExpired = 10, IssuerUnknown = 20, Rejected = 28;

    /// <summary>A ticket carries the client's certificates, and must stay below 64 KiB.</summary>
    private const int TicketChainBytesMax = 16 << 10;

    [ThreadStatic]
    private static OpenSslHandshake? _current;

    private readonly nint _ssl;
    private readonly TlsHandshake _settings;
    private X509Certificate2? _verified;
    private Exception? _failure;
    private bool _hasHello;

    public OpenSslHandshake(nint ssl, TlsHandshake settings)
    {
        (_ssl, _settings) = (ssl, settings);
        SSL_set_verify(ssl, NeedsCertificate ? VerifyPeer | FailWithoutCertificate : 0, callback: 0);
        if (settings.TargetHost is not { } host)
        {
            SSL_set_accept_state(ssl);
            return;
        }

        SSL_set_connect_state(ssl);
        if (!IPAddress.TryParse(host, out _))
        {
            Require(SSL_ctrl(ssl, SetHostName, value: 0, host.TrimEnd('.')), "the server name");
        }

        if (settings.OffersHttp2)
        {
            _ = SSL_set_alpn_protos(ssl, Http2, Http2.Length);
        }
    }

    private static ReadOnlySpan<byte> Http2 => "\u0002h2"u8;

    private static ReadOnlySpan<byte> Http11 => "\bhttp/1.1"u8;

    /// <summary>OpenSSL calls back only within <see cref="TryFinish"/>, since it does not renegotiate.</summary>
    private static OpenSslHandshake? Current => _current;

    private bool NeedsCertificate => _settings is not { TargetHost: null, Verifier: null };

    public static void SetCallbacks(nint context)
    {
        SSL_CTX_set_client_hello_cb(context, (delegate* unmanaged<nint, nint, nint, int>)&OnHello, argument: 0);
        SSL_CTX_set_alpn_select_cb(context, (delegate* unmanaged<nint, byte**, byte*, byte*, int, nint, int>)&OnProtocols, argument: 0);
        SSL_CTX_set_cert_verify_callback(context, (delegate* unmanaged<nint, nint, int>)&OnCertificates, argument: 0);
        var onTicket = (delegate* unmanaged<nint, nint, nint, nint, int, nint, int>)&OnTicket;
        Require(SSL_CTX_set_session_ticket_cb(context, onCreated: null, onTicket, argument: 0), "sessions");
    }

    /// <summary>Returns false if the handshake needs input or has failed.</summary>
    public bool TryFinish()
    {
        _current = this;
        var isDone = SSL_do_handshake(_ssl) == 1;
        _current = null;
        if (_hasHello && SSL_get_session(_ssl) != 0) // A refused hello may have none.
        {
            KeyShareRetry.ReadPolicy(_ssl);
        }

        if (_failure is not null)
        {
            ERR_clear_error();
            throw new AuthenticationException("x509: malformed certificate", _failure);
        }

        return isDone && NeedsCertificate && _verified?.Handle != SSL_SESSION_get0_peer(SSL_get_session(_ssl))
            ? throw new AuthenticationException("tls: the session's certificate was not verified")
            : isDone;
    }

    /// <summary>A ticket is costly to make, so only a client that can resume gets one, and not in a backlog.</summary>
    [UnmanagedCallersOnly]
    private static int OnHello(nint ssl, nint alert, nint argument)
    {
        if (Current is not { _settings.IsBacklogged: true } current)
        {
            return SSL_set_num_tickets(ssl, SSL_client_hello_get0_ext(ssl, PskModesExtension, out _, out _));
        }

        // A second hello has the group that was requested. In TLS 1.2 the groups also limit the client's certificate.
        if (!current._hasHello && current._settings.Context.Protocols.HasFlag(SslProtocols.Tls13))
        {
            current._hasHello = true;
            KeyShareRetry.RequestIfCheaper(ssl);
        }

        return SSL_set_num_tickets(ssl, count: 0);
    }

    /// <summary>Prefers HTTP/2, as etcd does: proxies offer both protocols for gRPC. OpenSSL has checked the list's lengths.</summary>
    [UnmanagedCallersOnly]
    private static int OnProtocols(nint ssl, byte** chosen, byte* chosenLength, byte* offered, int offeredLength, nint argument)
    {
        if (Current is not { _settings.OffersHttp2: true })
        {
            return ExtensionIgnored;
        }

        var result = ExtensionFatal;
        for (var next = offered; next < offered + offeredLength; next += *next + 1)
        {
            var protocol = new ReadOnlySpan<byte>(next, *next + 1);
            if (protocol.SequenceEqual(Http2) || (protocol.SequenceEqual(Http11) && result != ExtensionOk))
            {
                *chosen = next + 1;
                *chosenLength = *next;
                result = ExtensionOk;
            }
        }

        return result;
    }

    [UnmanagedCallersOnly]
    private static int OnCertificates(nint store, nint argument)
    {
        var verdict = Current?.Verify(() => ReadSent(X509_STORE_CTX_get0_untrusted(store)), isResumed: false);
        X509_STORE_CTX_set_error(store, verdict switch
        {
            CertificateVerdict.Valid => 0,
            CertificateVerdict.Expired => HasExpired,
            CertificateVerdict.UnknownCa => IssuerUnknown,
            _ => Rejected,
        });
        return verdict == CertificateVerdict.Valid ? 1 : 0;
    }

    /// <summary>Resumes a session only if its certificates would pass now.</summary>
    [UnmanagedCallersOnly]
    private static int OnTicket(nint ssl, nint session, nint keyName, nint keyNameLength, int status, nint argument) =>
        status is TicketValid or TicketValidButOld && Current is { } handshake
        && (!handshake.NeedsCertificate || handshake.Verify(() => ReadTicket(session), isResumed: true) == CertificateVerdict.Valid)
            ? UseAndRenewTicket
            : ReplaceTicket;

    /// <summary>Shares OpenSSL's objects, since parsing a certificate costs more than verifying its signature.</summary>
    private static List<X509Certificate2> ReadSent(nint stack) =>
        [.. Enumerable.Range(start: 0, OPENSSL_sk_num(stack)).Select(index => new X509Certificate2(OPENSSL_sk_value(stack, index)))];

    private static List<X509Certificate2> ReadTicket(nint session)
    {
        _ = SSL_SESSION_get0_ticket_appdata(session, out var data, out var length);
        if (length == 0)
        {
            return [];
        }

        List<X509Certificate2> chain = [new X509Certificate2(SSL_SESSION_get0_peer(session))];
        var intermediates = new AsnReader(new ReadOnlySpan<byte>(data, (int)length).ToArray(), AsnEncodingRules.BER).ReadSequence();
        while (intermediates.HasData)
        {
            chain.Add(X509CertificateLoader.LoadCertificate(intermediates.ReadOctetString()));
        }

        return chain;
    }

    /// <summary>OpenSSL's own ticket has only the leaf.</summary>
    private void AddToTicket(List<X509Certificate2> chain)
    {
        if (chain.Sum(static one => one.RawDataMemory.Length) > TicketChainBytesMax)
        {
            _ = SSL_set_num_tickets(_ssl, count: 0);
            return;
        }

        var writer = new AsnWriter(AsnEncodingRules.BER);
        using (writer.PushSequence())
        {
            chain[1..].ForEach(one => writer.WriteOctetString(one.RawDataMemory.Span));
        }

        _ = SSL_SESSION_set1_ticket_appdata(SSL_get_session(_ssl), writer.Encode(), writer.GetEncodedLength());
    }

    private CertificateVerdict Verify(Func<List<X509Certificate2>> read, bool isResumed)
    {
        _verified = null;
        try
        {
            var chain = read();
            var verdict = _settings.Verifier?.Verify(chain.FirstOrDefault(), [.. chain.Skip(1)], chain: null) ?? CertificateVerdict.Bad;
            _verified = verdict == CertificateVerdict.Valid ? chain[0] : null;
            if (_verified is not null && !isResumed)
            {
                AddToTicket(chain);
            }

            return verdict;
        }
#pragma warning disable CA1031 // No exception may unwind through OpenSSL. TryFinish throws it.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _failure = failure;
            return CertificateVerdict.Bad;
        }
        finally
        {
            ERR_clear_error(); // Of signatures that were tried in vain.
        }
    }
}
