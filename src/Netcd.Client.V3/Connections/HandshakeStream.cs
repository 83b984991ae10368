namespace Netcd.Client.V3.Connections;

/// <summary>Delays the completion of an HTTP/2 connection until the member has sent its first bytes.</summary>
/// <remarks>
/// The kernel accepts connections for a frozen process, and TLS 1.3 refuses a client certificate after the handshake. Without this
/// delay a write would be sent on such a connection, and could not fail over.
/// </remarks>
/// <param name="inner">The connection, after TLS.</param>
/// <param name="usesTls">Whether the endpoint uses TLS.</param>
/// <param name="hasCertificate">Whether the client has a certificate.</param>
internal sealed class HandshakeStream(Stream inner, bool usesTls, bool hasCertificate) : Stream
{
    private const string Closed = "The connection was closed during the HTTP/2 handshake";

    private readonly TaskCompletionSource<IOException?> _firstRead = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _firstRead.Task.IsCompleted ? inner.ReadAsync(buffer, cancellationToken) : ReadFirstAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _firstRead.Task is { IsCompleted: true, Result: null }
            ? inner.WriteAsync(buffer, cancellationToken)
            : WritePrefaceAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _firstRead.TrySetResult(new IOException($"{Closed}."));
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadFirstAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var count = 0;
        IOException? refusal;
        try
        {
            count = await inner.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            if (buffer.IsEmpty)
            {
                return count;
            }

            // The first frame is SETTINGS, whose length is small: its first byte is zero.
            refusal = count == 0 ? Refusal(Closed)
                : buffer.Span[0] != 0 ? new IOException("The member does not speak HTTP/2 on this port.")
                : null;
        }
        catch (IOException failure)
        {
            refusal = Refusal(failure.GetBaseException().Message);
        }

        // The read and the write fail alike, because HttpClient reports whichever it notices first.
        _firstRead.TrySetResult(refusal);
        return refusal is null ? count : throw refusal;
    }

    private async ValueTask WritePrefaceAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_firstRead.Task is not { IsCompleted: true, Result: not null })
        {
            try
            {
                await inner.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException closed)
            {
                _firstRead.TrySetResult(Refusal(closed.GetBaseException().Message));
            }
        }

        if (await _firstRead.Task.WaitAsync(cancellationToken).ConfigureAwait(false) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Explains a connection that ends before its first frame. It has no inner exception: callers show the innermost.</summary>
    private IOException Refusal(string cause) => new($"{cause.TrimEnd('.')}. " + (
        !usesTls ? "The member may require TLS."
        : hasCertificate ? "The member may not accept the client certificate: check its issuer and expiry."
        : "The member probably wants a client certificate: set the option Certificate, or netcdctl's --cert and --key.")
        + " A netcd also does this while its disk is full.");
}
