using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Platform.Tls;

/// <summary>The functions of OpenSSL 1.1.1 and later, from the library that the runtime has loaded. So both can share objects.</summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class OpenSsl
{
    private const string Library = "libssl";

    private static readonly Lazy<bool> IsResolving = new(static () =>
    {
        var major = SafeEvpPKeyHandle.OpenSslVersion >> 28;
        var library = NativeLibrary.Load(major == 1 ? "libssl.so.1.1" : $"libssl.so.{major}");
        NativeLibrary.SetDllImportResolver(typeof(OpenSsl).Assembly, (name, _, _) => name == Library ? library : 0);
        return true;
    });

    /// <summary>Call it before any function.</summary>
    public static void Load() => _ = IsResolving.Value;

    /// <summary>Empties this thread's error queue, and returns the errors of TLS. The runtime leaves others there.</summary>
    public static string TakeErrors()
    {
        List<string> errors = [];
        Span<byte> text = stackalloc byte[256];
        while (ERR_get_error() is not 0 and var error)
        {
            ERR_error_string_n(error, text, text.Length);
            errors.Add(Encoding.ASCII.GetString(text[..text.IndexOf((byte)0)]));
        }

        return string.Join("; ", errors.Where(static error => error.Contains(":SSL routines:", StringComparison.Ordinal)));
    }

    /// <exception cref="AuthenticationException">The result is 0 or null.</exception>
    public static nint Require(nint result, string subject) =>
        result != 0 ? result : throw new AuthenticationException($"OpenSSL cannot set up {subject}: {TakeErrors()}");

    [LibraryImport(Library)]
    public static partial nint TLS_method();

    [LibraryImport(Library)]
    public static partial nint SSL_CTX_new(nint method);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_free(nint context);

    [LibraryImport(Library)]
    public static partial nint SSL_CTX_ctrl(nint context, int command, nint value, nint pointer);

    [LibraryImport(Library)]
    public static partial ulong SSL_CTX_set_options(nint context, ulong options);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_set_security_level(nint context, int level);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_use_certificate(nint context, nint certificate);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_use_PrivateKey(nint context, SafeHandle key);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_check_private_key(nint context);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_add_client_CA(nint context, nint certificate);

    [LibraryImport(Library)]
    public static partial nint SSL_CTX_get_ciphers(nint context);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SSL_CTX_set_cipher_list(nint context, string names);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SSL_CTX_set_ciphersuites(nint context, string names);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_set_session_id_context(nint context, ReadOnlySpan<byte> id, int length);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_set_cert_verify_callback(nint context, void* callback, nint argument);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_set_alpn_select_cb(nint context, void* callback, nint argument);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_set_client_hello_cb(nint context, void* callback, nint argument);

    [LibraryImport(Library)]
    public static partial int SSL_CTX_set_session_ticket_cb(nint context, void* onCreated, void* onDecrypted, nint argument);

    [LibraryImport(Library)]
    public static partial nint SSL_CIPHER_get_name(nint cipher);

    [LibraryImport(Library)]
    public static partial ushort SSL_CIPHER_get_protocol_id(nint cipher);

    [LibraryImport(Library)]
    public static partial nint SSL_new(SafeHandle context);

    [LibraryImport(Library)]
    public static partial void SSL_free(nint ssl);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint SSL_ctrl(nint ssl, int command, nint value, string? text);

    [LibraryImport(Library)]
    public static partial void SSL_set_bio(nint ssl, nint input, nint output);

    [LibraryImport(Library)]
    public static partial void SSL_set_accept_state(nint ssl);

    [LibraryImport(Library)]
    public static partial void SSL_set_connect_state(nint ssl);

    [LibraryImport(Library)]
    public static partial void SSL_set_verify(nint ssl, int mode, nint callback);

    [LibraryImport(Library)]
    public static partial int SSL_set_num_tickets(nint ssl, nint count);

    [LibraryImport(Library)]
    public static partial int SSL_set_alpn_protos(nint ssl, ReadOnlySpan<byte> protocols, int length);

    [LibraryImport(Library)]
    public static partial int SSL_client_hello_get0_ext(nint ssl, int type, out nint data, out nint length);

    [LibraryImport(Library)]
    public static partial int SSL_do_handshake(nint ssl);

    [LibraryImport(Library)]
    public static partial int SSL_read(nint ssl, Span<byte> buffer, int length);

    [LibraryImport(Library)]
    public static partial int SSL_write(nint ssl, ReadOnlySpan<byte> data, int length);

    [LibraryImport(Library)]
    public static partial int SSL_has_pending(nint ssl);

    [LibraryImport(Library)]
    public static partial int SSL_shutdown(nint ssl);

    [LibraryImport(Library)]
    public static partial int SSL_get_shutdown(nint ssl);

    [LibraryImport(Library)]
    public static partial nint SSL_get_servername(nint ssl, int type);

    [LibraryImport(Library)]
    public static partial nint SSL_get_session(nint ssl);

    [LibraryImport(Library)]
    public static partial nint SSL_SESSION_get0_peer(nint session);

    [LibraryImport(Library)]
    public static partial int SSL_SESSION_set1_ticket_appdata(nint session, ReadOnlySpan<byte> data, nint length);

    [LibraryImport(Library)]
    public static partial int SSL_SESSION_get0_ticket_appdata(nint session, out byte* data, out nint length);

    [LibraryImport(Library)]
    public static partial nint X509_STORE_CTX_get0_untrusted(nint store);

    [LibraryImport(Library)]
    public static partial void X509_STORE_CTX_set_error(nint store, int error);

    [LibraryImport(Library)]
    public static partial nint d2i_AutoPrivateKey(nint reused, byte** data, nint length);

    [LibraryImport(Library)]
    public static partial int OPENSSL_sk_num(nint stack);

    [LibraryImport(Library)]
    public static partial nint OPENSSL_sk_value(nint stack, int index);

    [LibraryImport(Library)]
    public static partial int BIO_get_new_index();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint BIO_meth_new(int type, string name);

    [LibraryImport(Library)]
    public static partial int BIO_meth_set_read(nint method, void* callback);

    [LibraryImport(Library)]
    public static partial int BIO_meth_set_write(nint method, void* callback);

    [LibraryImport(Library)]
    public static partial int BIO_meth_set_ctrl(nint method, void* callback);

    [LibraryImport(Library)]
    public static partial nint BIO_new(nint method);

    [LibraryImport(Library)]
    public static partial void BIO_set_init(nint bio, int isReady);

    [LibraryImport(Library)]
    public static partial void BIO_set_flags(nint bio, int flags);

    [LibraryImport(Library)]
    public static partial nuint ERR_get_error();

    [LibraryImport(Library)]
    public static partial void ERR_clear_error();

    [LibraryImport(Library)]
    public static partial void ERR_error_string_n(nuint error, Span<byte> text, nint length);
}
