using System.Security.Cryptography;
using Netcd.Platform;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>Writes an arriving snapshot to an empty file. It hashes the bytes and sends them to the disk meanwhile.</summary>
internal sealed class SnapshotFileStream(FileStream file) : WriteOnlyStream
{
    private const int BufferBytes = 256 * 1024;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly byte[] _buffer = new byte[BufferBytes + SHA256.HashSizeInBytes]; // Its last bytes may be the stored hash.
    private int _count;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var part = buffer[..Math.Min(buffer.Length, _buffer.Length - _count)];
            part.CopyTo(_buffer.AsSpan(_count));
            _count += part.Length;
            buffer = buffer[part.Length..];
            if (_count == _buffer.Length)
            {
                WriteContent();
            }
        }
    }

    /// <summary>Blocks, which saves a change of threads for each message.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    /// <summary>Writes the rest. Returns whether the bytes end with the SHA-256 of those before it.</summary>
    public bool Finish()
    {
        WriteContent();
        file.Write(_buffer.AsSpan(0, _count));
        return _buffer.AsSpan(0, _count).SequenceEqual(_hash.GetHashAndReset());
    }

    protected override void Dispose(bool disposing)
    {
        _hash.Dispose();
        base.Dispose(disposing);
    }

    private void WriteContent()
    {
        var content = _buffer.AsSpan(0, Math.Max(_count - SHA256.HashSizeInBytes, 0));
        _hash.AppendData(content);
        file.Write(content);
        if (content.Length == BufferBytes && file.Position % SystemFiles.WriteBehindBytes == 0)
        {
            SystemFiles.Current.WriteBehind(file.SafeFileHandle, file.Position - SystemFiles.WriteBehindBytes, file.Position);
        }

        _buffer.AsSpan(content.Length.._count).CopyTo(_buffer);
        _count -= content.Length;
    }
}
