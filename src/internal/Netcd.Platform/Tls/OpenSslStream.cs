using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Security.Authentication;

namespace Netcd.Platform.Tls;

/// <summary>TLS on Linux: moves the records of an <see cref="OpenSslConnection"/> to and from a stream.</summary>
[SupportedOSPlatform("linux")]
internal sealed class OpenSslStream(Stream transport, TlsHandshake handshake) : Stream, ITlsSession
{
    private const int ReadBytes = 32 << 10;

    /// <summary>A handshake holds its buffer while it waits.</summary>
    private const int HandshakeReadBytes = 2 << 10;

    /// <summary>Seven records fill an array of 128 KiB.</summary>
    private const int WriteBytesMax = 7 * (16 << 10);

    private readonly OpenSslConnection _connection = new(handshake);
    private readonly bool _isServer = handshake.TargetHost is null; // It has many connections, and waits without a buffer.
    private byte[]? _received;

    public Stream Stream => this;

    public string ServerName => _connection.ServerName;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public async Task HandshakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (!_connection.TryFinishHandshake())
            {
                await SendAsync(_connection.TakeOutput(), cancellationToken).ConfigureAwait(false);
                _received ??= ArrayPool<byte>.Shared.Rent(HandshakeReadBytes);
                var count = await transport.ReadAsync(_received, cancellationToken).ConfigureAwait(false);
                _connection.Input = count > 0 ? _received.AsMemory(0, count) : throw new IOException("unexpected EOF");
            }
        }
        catch (AuthenticationException)
        {
            await SendAsync(_connection.TakeOutput(), cancellationToken).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await SendAsync(_connection.TakeOutput(), cancellationToken).ConfigureAwait(false);
    }

    public Task ShutdownAsync() => SendAsync(_connection.Shutdown(), CancellationToken.None).AsTask();

    /// <summary>With an empty buffer it only waits for bytes, and holds no memory meanwhile.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        !buffer.IsEmpty ? DecryptAsync(buffer, cancellationToken)
        : _connection.MayDecrypt ? new(0)
        : transport.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (var start = 0; start < buffer.Length; start += WriteBytesMax)
        {
            await SendAsync(EncryptPart(buffer.Span[start..]), cancellationToken).ConfigureAwait(false);
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        for (var start = 0; start < buffer.Length; start += WriteBytesMax)
        {
            var records = EncryptPart(buffer[start..]);
            transport.Write(records);
            ArrayPool<byte>.Shared.Return(records.Array!);
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => transport.FlushAsync(cancellationToken);

    public override void Flush() => transport.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>Leaves the read buffer to the garbage collector, since a read may still have it.</summary>
    protected override void Dispose(bool disposing)
    {
        transport.Dispose();
        _connection.Dispose();
        base.Dispose(disposing);
    }

    private ArraySegment<byte> EncryptPart(ReadOnlySpan<byte> rest) => _connection.Encrypt(rest[..Math.Min(rest.Length, WriteBytesMax)]);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> DecryptAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int? plainBytes;
        while ((plainBytes = _connection.MayDecrypt ? _connection.Decrypt(buffer.Span) : null) is null)
        {
            if (_isServer)
            {
                ReleaseInput();
                _ = await transport.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            }

            _received ??= ArrayPool<byte>.Shared.Rent(ReadBytes);
            _connection.Input = _received.AsMemory(0, await transport.ReadAsync(_received, cancellationToken).ConfigureAwait(false));
            if (_connection.Input.IsEmpty)
            {
                break; // Many clients send no close_notify. HTTP's framing shows a truncation.
            }
        }

        ReleaseInput();
        return plainBytes ?? 0;
    }

    private void ReleaseInput()
    {
        if (_received is { } consumed && _connection.Input.IsEmpty)
        {
            (_received, _connection.Input) = (null, default);
            ArrayPool<byte>.Shared.Return(consumed);
        }
    }

    private async ValueTask SendAsync(ArraySegment<byte> records, CancellationToken cancellationToken)
    {
        if (records.Array is { } array)
        {
            await transport.WriteAsync(records, cancellationToken).ConfigureAwait(false);
            ArrayPool<byte>.Shared.Return(array);
        }
    }
}
