using System.Buffers;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Authentication;
using Microsoft.Win32.SafeHandles;
using static Netcd.Platform.Tls.OpenSsl;

namespace Netcd.Platform.Tls;

/// <summary>An <c>SSL</c> that reads and writes ciphertext in memory. It holds no buffer while it is idle. Thread-safe.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslConnection : SafeHandleZeroOrMinusOneIsInvalid
{
    // From bio.h and ssl.h.
    private const int SourceAndSink = 0x400, RetryRead = 0x9, FlushCommand = 11, ReceivedShutdown = 2;

    /// <summary>RFC 5246 §6.2.1. TLS 1.3 hides the type.</summary>
    private const byte AlertRecord = 21;

    /// <summary>What reads may leave for the next write, such as responses to key updates.</summary>
    private const int UnsentBytesMax = 4096;

    private static readonly Lazy<nint> BioMethod = new(CreateBioMethod);

    [ThreadStatic]
    private static OpenSslConnection? _current;

    private readonly Lock _lock = new();
    private OpenSslHandshake? _handshake;
    private ArraySegment<byte> _output;
    private int _expectedBytes;
    private bool _needsInput;
    private bool _hasPending;
    private string? _failure;

    public OpenSslConnection(TlsHandshake settings)
        : base(ownsHandle: true)
    {
        SetHandle(Require(SSL_new(settings.Context.Native), "a connection"));
        var bio = Require(BIO_new(BioMethod.Value), "a connection");
        BIO_set_init(bio, isReady: 1);
        BIO_set_flags(bio, RetryRead); // No other call fails.
        SSL_set_bio(handle, bio, bio);
        _handshake = new OpenSslHandshake(handle, settings);
    }

    /// <summary>The received bytes that OpenSSL has not taken. Only the reader uses it.</summary>
    public ReadOnlyMemory<byte> Input { get; set; }

    /// <summary>Whether <see cref="Decrypt"/> may get on without more input.</summary>
    public bool MayDecrypt => _hasPending || !Input.IsEmpty;

    public string ServerName
    {
        get
        {
            using var scope = Enter();
            return Marshal.PtrToStringUTF8(SSL_get_servername(handle, type: 0)) ?? "";
        }
    }

    /// <summary>Returns false if the handshake needs input. Send <see cref="TakeOutput"/> afterwards, also if it fails.</summary>
    public bool TryFinishHandshake()
    {
        using var scope = Enter();
        if (_handshake?.TryFinish() == false)
        {
            return _needsInput ? false : throw new AuthenticationException(_failure = TakeErrors() is not "" and var text ? text : "EOF");
        }

        (_handshake, _hasPending) = (null, true);
        return true;
    }

    /// <summary>Returns the number of plain bytes: 0 after close_notify, and null if it needs input.</summary>
    public int? Decrypt(Span<byte> buffer)
    {
        using var scope = Enter();
        ThrowIfUnusable();
        var count = SSL_read(handle, buffer, buffer.Length);
        _hasPending = count > 0 ? SSL_has_pending(handle) != 0 : !_needsInput;
        if (count <= 0 && !_needsInput)
        {
            var errors = TakeErrors();
            return errors is "" && (SSL_get_shutdown(handle) & ReceivedShutdown) != 0 ? 0 : throw Fail(errors);
        }

        return _output is [AlertRecord, ..] or { Count: > UnsentBytesMax } ? throw Fail("local error: tls: no renegotiation")
            : count > 0 ? count
            : null;
    }

    /// <summary>Returns the records to send, as <see cref="TakeOutput"/> does.</summary>
    public ArraySegment<byte> Encrypt(ReadOnlySpan<byte> data)
    {
        using var scope = Enter();
        ThrowIfUnusable();
        _expectedBytes = data.Length;
        return SSL_write(handle, data, data.Length) == data.Length ? TakeOutput() : throw Fail(TakeErrors());
    }

    /// <summary>Returns close_notify, or the alert of a failure, as <see cref="TakeOutput"/> does.</summary>
    public ArraySegment<byte> Shutdown()
    {
        using var scope = Enter();
        if (_failure is null && SSL_shutdown(handle) < 0)
        {
            ERR_clear_error();
        }

        return TakeOutput();
    }

    /// <summary>Returns the unsent records, in an array of the shared pool if there are any.</summary>
    public ArraySegment<byte> TakeOutput()
    {
        using var scope = _lock.EnterScope();
        (var output, _output, _expectedBytes) = (_output, default(ArraySegment<byte>), 0);
        return output;
    }

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            base.Dispose(disposing);
        }
    }

    protected override bool ReleaseHandle()
    {
        SSL_free(handle);
        return true;
    }

    private static nint CreateBioMethod()
    {
        var method = Require(BIO_meth_new(BIO_get_new_index() | SourceAndSink, "netcd"), "a connection");
        _ = BIO_meth_set_read(method, (delegate* unmanaged<nint, byte*, int, int>)&OnRead);
        _ = BIO_meth_set_write(method, (delegate* unmanaged<nint, byte*, int, int>)&OnWrite);
        _ = BIO_meth_set_ctrl(method, (delegate* unmanaged<nint, int, nint, nint, nint>)&OnControl);
        return method;
    }

    [UnmanagedCallersOnly]
    private static int OnRead(nint bio, byte* buffer, int length)
    {
        var connection = _current!; // OpenSSL reads and writes only within our calls.
        var count = Math.Min(length, connection.Input.Length);
        connection.Input.Span[..count].CopyTo(new Span<byte>(buffer, count));
        connection.Input = connection.Input[count..];
        connection._needsInput = count == 0;
        return count > 0 ? count : -1;
    }

    [UnmanagedCallersOnly]
    private static int OnWrite(nint bio, byte* data, int length)
    {
        try
        {
            _current!.Append(new ReadOnlySpan<byte>(data, length));
            return length;
        }
        catch (OutOfMemoryException)
        {
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static nint OnControl(nint bio, int command, nint value, nint pointer) => command == FlushCommand ? 1 : 0;

    private void Append(ReadOnlySpan<byte> records)
    {
        var (array, count) = (_output.Array ?? [], _output.Count + records.Length);
        if (count > array.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(count, _expectedBytes + (_expectedBytes / 128)));
            _output.AsSpan().CopyTo(larger);
            ArrayPool<byte>.Shared.Return(array);
            array = larger;
        }

        records.CopyTo(array.AsSpan(_output.Count));
        _output = new ArraySegment<byte>(array, offset: 0, count);
    }

    private Lock.Scope Enter()
    {
        var scope = _lock.EnterScope();
        if (IsClosed)
        {
            scope.Dispose();
            throw new IOException("use of closed network connection");
        }

        (_current, _needsInput) = (this, false);
        return scope;
    }

    private void ThrowIfUnusable()
    {
        if (_failure is not null || _handshake is not null)
        {
            throw new IOException(_failure ?? "tls: the handshake is not complete");
        }
    }

    private IOException Fail(string errors) => new(_failure = errors is "" ? "tls: the connection has failed" : errors);
}
