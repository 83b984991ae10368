using System.Runtime.InteropServices;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>
/// The clients use epoll and OpenSSL directly. SslStream would cost them more CPU for a handshake than the servers spend.
/// </summary>
internal static partial class Native
{
    public const int Readable = 0x1, Writable = 0x4;

    private const string C = "libc", Ssl = "libssl.so.3", Crypto = "libcrypto.so.3";

    [LibraryImport(C, EntryPoint = "epoll_create1")]
    public static partial int EpollCreate(int flags);

    /// <summary>The events are bytes, since their layout depends on the processor.</summary>
    [LibraryImport(C, EntryPoint = "epoll_ctl")]
    public static partial int EpollControl(int epoll, int operation, int socket, ReadOnlySpan<byte> wanted);

    [LibraryImport(C, EntryPoint = "epoll_wait")]
    public static partial int EpollWait(int epoll, Span<byte> events, int eventsMax, int timeoutMs);

    [LibraryImport(C, EntryPoint = "socket", SetLastError = true)]
    public static partial int Socket(int family, int type, int protocol);

    [LibraryImport(C, EntryPoint = "setsockopt")]
    public static partial int SetOption(int socket, int level, int name, in int value, int valueBytes);

    [LibraryImport(C, EntryPoint = "connect")]
    public static partial int Connect(int socket, ReadOnlySpan<byte> address, int addressBytes);

    [LibraryImport(C, EntryPoint = "close")]
    public static partial int Close(int socket);

    [LibraryImport(Crypto, EntryPoint = "ERR_clear_error")]
    public static partial void ClearErrors();

    [LibraryImport(Ssl, EntryPoint = "TLS_client_method")]
    public static partial nint ClientMethod();

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_new")]
    public static partial nint NewContext(nint method);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_use_certificate_chain_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int UseCertificate(nint context, string file);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_use_PrivateKey_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int UseKey(nint context, string file, int format);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_set_alpn_protos")]
    public static partial int OfferProtocols(nint context, ReadOnlySpan<byte> protocols, int protocolsBytes);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_ctrl")]
    public static partial long Configure(nint context, int command, long value, nint pointer);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_ctrl", StringMarshalling = StringMarshalling.Utf8)]
    public static partial long Configure(nint context, int command, long value, string text);

    [LibraryImport(Ssl, EntryPoint = "SSL_new")]
    public static partial nint NewTls(nint context);

    [LibraryImport(Ssl, EntryPoint = "SSL_set_fd")]
    public static partial int SetSocket(nint tls, int socket);

    [LibraryImport(Ssl, EntryPoint = "SSL_connect")]
    public static partial int Handshake(nint tls);

    [LibraryImport(Ssl, EntryPoint = "SSL_read")]
    public static partial int Read(nint tls, Span<byte> buffer, int bufferBytes);

    [LibraryImport(Ssl, EntryPoint = "SSL_write")]
    public static partial int Write(nint tls, ReadOnlySpan<byte> bytes, int count);

    [LibraryImport(Ssl, EntryPoint = "SSL_has_pending")]
    public static partial int HasPending(nint tls);

    [LibraryImport(Ssl, EntryPoint = "SSL_get_error")]
    public static partial int GetError(nint tls, int result);

    [LibraryImport(Ssl, EntryPoint = "SSL_free")]
    public static partial void FreeTls(nint tls);
}
