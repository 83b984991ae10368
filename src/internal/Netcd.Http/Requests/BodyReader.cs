using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Connections;
using Netcd.Http.Accepting;
using Netcd.Http.Connections;

namespace Netcd.Http.Requests;

/// <summary>Reads the body of a connection's current request.</summary>
internal sealed class BodyReader(
    PipeReader input, PipeWriter output, StallTimeout timeout, IdleTracker idle, BodyAdmission? admit)
{
    /// <summary>Smaller bodies need no admission.</summary>
    private const int SmallBytesMax = 256 << 10;

    /// <summary>Go drains up to this much of a body that the handler left unread, to keep the connection alive.</summary>
    public const int UnreadBytesMax = 256 << 10;

    private const int InitialArrayBytes = 64 << 10;

    /// <summary>Larger arrays are rare, and a pool would round them up and retain them.</summary>
    private const int PooledBytesMax = 1 << 20;

    /// <summary>The bytes to read before yielding the thread. The worst case for other connections is a body of one-byte chunks.</summary>
    private const int YieldAfterBytes = 256 << 10;

    private BodyDecoder _decoder;
    private bool _mustSendContinue;
    private bool _isSecret;
    private int _reservedBytes;
    private IDisposable? _reservation;
    private byte[] _bytes = [];

    /// <summary>Whether the whole body was read, so the next request can follow.</summary>
    public bool IsDone => _decoder.IsDone;

    /// <summary>Whether the client sent Expect: 100-continue. Without that response, it may or may not send the body.</summary>
    public bool Expected100 { get; private set; }

    /// <summary>Whether the rest of the body was not drained, so the client may keep sending for a long time.</summary>
    public bool IsTooLongToSkip { get; private set; }

    /// <summary>Whether the body was rejected for lack of memory.</summary>
    public bool WasOutOfMemory { get; private set; }

    public void Start(HeaderSummary facts)
    {
        _decoder.Start(facts);
        _mustSendContinue = Expected100 = facts.ExpectsContinue;
        IsTooLongToSkip = WasOutOfMemory = _isSecret = false;
    }

    /// <summary>Zeroes what is read from now on: the receive buffer at once, and the copy on release.</summary>
    public void MarkSecret() => _isSecret = true;

    /// <summary>Reads the body to its end, or to one byte past <paramref name="bytesMax"/>.</summary>
    public ValueTask<RequestBody> ReadAsync(int bytesMax) => ReadAsync(bytesMax, keepBytes: true);

    /// <summary>Reads and discards the body. The result says only whether it was complete.</summary>
    public ValueTask<RequestBody> DiscardAsync(int bytesMax) => ReadAsync(bytesMax, keepBytes: false);

    private ValueTask<RequestBody> ReadAsync(int bytesMax, bool keepBytes) => IsDone
        ? ValueTask.FromResult(new RequestBody(BodyStatus.Complete, Bytes: default, Error: null)) // There is no body.
        : ReadAllAsync(bytesMax, keepBytes);

    private async ValueTask<RequestBody> ReadAllAsync(int bytesMax, bool keepBytes)
    {
        var length = 0;
        var bytesSinceYield = 0L;
        while (true)
        {
            if (keepBytes && !await TryReserveMemoryAsync(length, bytesMax))
            {
                WasOutOfMemory = true;
                Abandon();
                return new RequestBody(BodyStatus.Failed, Bytes: default, "not enough memory for this request body, try again later");
            }

            await SendContinueAsync();
            var read = await ReceiveAsync(CancellationToken.None);
            var rest = read.Buffer;
            bytesSinceYield += rest.Length;
            var step = BodyStep.Failed;
            try
            {
                while (true)
                {
                    step = _decoder.Next(ref rest, read.IsCompleted, bytesMax + 1L - length, out var data);
                    if (step != BodyStep.Data)
                    {
                        break;
                    }

                    if (keepBytes)
                    {
                        EnsureCapacity(length, (int)data.Length);
                        data.CopyTo(_bytes.AsSpan(length));
                    }

                    length += (int)data.Length;
                    if (length > bytesMax)
                    {
                        break;
                    }
                }
            }
            finally
            {
                Advance(read.Buffer, rest, step, wipes: _isSecret || !keepBytes); // Even if allocating the buffer failed.
            }

            switch (step)
            {
                case BodyStep.NeedMore when bytesSinceYield >= YieldAfterBytes:
                    bytesSinceYield = 0;
                    await Task.Yield();
                    continue;
                case BodyStep.NeedMore:
                    continue;
                case BodyStep.Complete:
                    return new RequestBody(BodyStatus.Complete, _bytes.AsMemory(0, keepBytes ? length : 0), Error: null);
                case BodyStep.Data:
                    return new RequestBody(BodyStatus.TooLarge, _bytes.AsMemory(0, keepBytes ? length : 0), "http: POST too large");
                case BodyStep.Failed:
                default:
                    return new RequestBody(BodyStatus.Failed, _bytes.AsMemory(0, keepBytes ? length : 0), _decoder.Error);
            }
        }
    }

    /// <summary>Reads the next part of the body. Returns 0 at its end.</summary>
    /// <exception cref="IOException">The body is malformed. The message is Go's.</exception>
    public async ValueTask<int> ReadPartAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (IsDone || buffer.IsEmpty)
        {
            return 0;
        }

        await SendContinueAsync();
        while (true)
        {
            var read = await ReceiveAsync(cancellationToken);
            var rest = read.Buffer;
            var step = _decoder.Next(ref rest, read.IsCompleted, buffer.Length, out var data);
            data.CopyTo(buffer.Span);
            var length = (int)data.Length;
            Advance(read.Buffer, rest, step, _isSecret);
            switch (step)
            {
                case BodyStep.NeedMore:
                    continue;
                case BodyStep.Data:
                    return length;
                case BodyStep.Complete:
                    return 0;
                case BodyStep.Failed:
                default:
                    throw new IOException(_decoder.Error);
            }
        }
    }

    /// <summary>Leaves the rest unread, whatever its length. The connection closes after this exchange.</summary>
    public void Abandon() => IsTooLongToSkip = !IsDone;

    /// <summary>Drains the part of the body that the handler left unread.</summary>
    /// <returns>False if that part is too long or malformed, so the connection cannot be reused.</returns>
    public async ValueTask<bool> SkipAsync()
    {
        if (IsTooLongToSkip || _decoder.KnownRemaining >= UnreadBytesMax)
        {
            IsTooLongToSkip = true;
            return false;
        }

        var left = UnreadBytesMax + 1L;
        while (true)
        {
            var read = await ReceiveAsync(CancellationToken.None);
            var rest = read.Buffer;
            BodyStep step;
            do
            {
                step = _decoder.Next(ref rest, read.IsCompleted, left, out var data);
                left -= data.Length;
            }
            while (step == BodyStep.Data && left > 0);

            Advance(read.Buffer, rest, step, wipes: true); // No handler has said whether it is secret, so assume that it is.
            if (step != BodyStep.NeedMore)
            {
                IsTooLongToSkip = step == BodyStep.Data;
                return step == BodyStep.Complete;
            }
        }
    }

    public void Release()
    {
        ReturnArray();
        _reservation?.Dispose();
        _reservation = null;
        _reservedBytes = 0;
    }

    private void ReturnArray()
    {
        if (_isSecret)
        {
            CryptographicOperations.ZeroMemory(_bytes);
        }
        else if (_bytes.Length is > 0 and <= PooledBytesMax)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = [];
    }

    /// <summary>Reserves memory once the body turns out to be large. Returns false if none becomes available in time.</summary>
    private ValueTask<bool> TryReserveMemoryAsync(int length, int bytesMax)
    {
        var knownBytes = (int)Math.Min(length + _decoder.KnownRemaining, bytesMax);
        return _reservedBytes > 0 || knownBytes <= SmallBytesMax
            ? ValueTask.FromResult(result: true)
            : ReserveAsync(_decoder.KnownRemaining > 0 ? knownBytes : bytesMax);

        async ValueTask<bool> ReserveAsync(int bytes)
        {
            _reservation = admit is null ? null : await admit(bytes);
            var isReserved = admit is null || _reservation is not null;
            _reservedBytes = isReserved ? bytes : 0;
            return isReserved;
        }
    }

    private void Advance(in ReadOnlySequence<byte> all, in ReadOnlySequence<byte> rest, BodyStep step, bool wipes)
    {
        if (wipes)
        {
            all.Slice(0, rest.Start).Wipe();
        }

        input.AdvanceTo(rest.Start, step == BodyStep.NeedMore ? rest.End : rest.Start);
    }

    /// <summary>
    /// Waits for more input. The connection is closed if the client stalls for too long, or earlier if another connection needs its
    /// slot.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReceiveAsync(CancellationToken cancellationToken)
    {
        var reading = input.ReadAsync(cancellationToken);
        if (reading.IsCompleted)
        {
            return await reading;
        }

        ReadResult read;
        bool isOpen;
        timeout.Start();
        idle.MarkIdle();
        try
        {
            read = await reading;
        }
        finally
        {
            timeout.Stop();
            isOpen = idle.TryMarkBusy();
        }

        return isOpen
            ? read
            : throw new ConnectionAbortedException("The client timed out in the middle of its request.");
    }

    private async ValueTask SendContinueAsync()
    {
        if (_mustSendContinue)
        {
            _mustSendContinue = false;
            output.Write("HTTP/1.1 100 Continue\r\n\r\n"u8);
            await output.FlushAsync();
        }
    }

    /// <summary>Grows the buffer as data arrives. Trusts Content-Length only if that much memory was reserved.</summary>
    private void EnsureCapacity(int length, int more)
    {
        if (length + more <= _bytes.Length)
        {
            return;
        }

        var size = _decoder.KnownRemaining > 0 && _reservedBytes > 0 ? Math.Max(length + more, _reservedBytes + 1)
            : _bytes.Length == 0 ? more
            : Math.Max(length + more, Math.Max(InitialArrayBytes, _bytes.Length * 2));
        var larger = _isSecret || size > PooledBytesMax
            ? GC.AllocateUninitializedArray<byte>(size, pinned: _isSecret) // The GC would leave a copy behind when it moves the array.
            : ArrayPool<byte>.Shared.Rent(size);
        _bytes.AsSpan(0, length).CopyTo(larger);
        ReturnArray();
        _bytes = larger;
    }
}
