using System.Collections.Immutable;

namespace Netcd.TestKit.Files;

/// <summary>One simulated file or directory: its visible content, its durable content, and the unsynced changes between the two.</summary>
internal sealed class MemoryNode(bool isDirectory)
{
    public const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];
    private readonly List<Change> _dropped = []; // Changes dropped by a failed sync.
    private readonly GrowableBuffer _content = new();
    private readonly GrowableBuffer _durable = new();
    private long _settledCount; // The changes that were synced or dropped.

    public MemoryNode(bool isDirectory, ReadOnlySpan<byte> content)
        : this(isDirectory)
    {
        _content.Write(0, content);
        _durable.Write(0, content);
    }

    public bool IsDirectory { get; } = isDirectory;

    /// <summary>The open file that holds the lock.</summary>
    public MemoryFile? LockedBy { get; set; }

    /// <summary>The offsets of the sectors that cannot be read.</summary>
    public ImmutableList<long> BadSectors { get; set; } = [];

    public ReadOnlySpan<byte> Content => _content.Span;

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        _content.Write((int)offset, data);
        _unsynced.Add(new Change((int)offset, data.ToArray(), Length: 0));
    }

    public void SetLength(long length)
    {
        _content.SetLength((int)length);
        _unsynced.Add(new Change(Offset: 0, Data: null, (int)length));
    }

    public void Sync() => BeginSync()();

    /// <summary>Returns the end of a sync, which makes the changes until now durable.</summary>
    public Action BeginSync()
    {
        var end = _settledCount + _unsynced.Count;
        return () =>
        {
            var count = (int)Math.Max(0, end - _settledCount); // A later sync may have ended first.
            foreach (var change in _unsynced.Take(count))
            {
                change.ApplyTo(_durable);
            }

            _unsynced.RemoveRange(index: 0, count);
            _settledCount += count;
            _dropped.Clear();
        };
    }

    /// <summary>Simulates a failed fsync. Linux marks the unwritten pages clean, so no later sync retries them.</summary>
    public void FailSync()
    {
        _dropped.AddRange(_unsynced);
        _settledCount += _unsynced.Count;
        _unsynced.Clear();
    }

    public MemoryNode AfterCrash(CrashKind kind, Random random) => kind == CrashKind.KillProcess ? Copy() : new(IsDirectory, kind switch
    {
        CrashKind.LoseUnsynced => _durable.Span,
        CrashKind.TearSectors => Tear(random),
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    });

    /// <summary>Copies the node with its unsynced changes, which the OS keeps when only the process dies.</summary>
    private MemoryNode Copy()
    {
        var copy = new MemoryNode(IsDirectory);
        copy._content.Write(0, _content.Span);
        copy._durable.Write(0, _durable.Span);
        copy._unsynced.AddRange(_unsynced);
        copy._dropped.AddRange(_dropped);
        return copy;
    }

    /// <summary>Gives each sector, and the length, a random version: the durable one, or the one after any unsynced change.</summary>
    private byte[] Tear(Random random)
    {
        var versions = Versions();
        var content = new byte[versions[random.Next(versions.Count)].Length];
        for (var start = 0; start < content.Length; start += SectorBytes)
        {
            var version = versions[random.Next(versions.Count)];
            var count = Math.Min(SectorBytes, Math.Min(content.Length, version.Length) - start);
            if (count > 0)
            {
                version.AsSpan(start, count).CopyTo(content.AsSpan(start));
            }
        }

        return content;
    }

    /// <summary>The content after the last sync, and after each change since.</summary>
    private List<byte[]> Versions()
    {
        var changing = new GrowableBuffer();
        changing.Write(0, _durable.Span);
        List<byte[]> versions = [changing.Span.ToArray()];
        foreach (var change in _dropped.Concat(_unsynced))
        {
            change.ApplyTo(changing);
            versions.Add(changing.Span.ToArray());
        }

        return versions;
    }

    /// <param name="Offset">The offset of a write.</param>
    /// <param name="Data">The written data, or null for a length change.</param>
    /// <param name="Length">The new length.</param>
    private readonly record struct Change(int Offset, byte[]? Data, int Length)
    {
        public void ApplyTo(GrowableBuffer bytes)
        {
            if (Data is null)
            {
                bytes.SetLength(Length);
            }
            else
            {
                bytes.Write(Offset, Data);
            }
        }
    }

    /// <summary>A byte buffer with amortized growth.</summary>
    private sealed class GrowableBuffer
    {
        private byte[] _buffer = [];
        private int _length;

        public ReadOnlySpan<byte> Span => _buffer.AsSpan(0, _length);

        public void Write(int offset, ReadOnlySpan<byte> data)
        {
            if (offset + data.Length > _length)
            {
                SetLength(offset + data.Length);
            }

            data.CopyTo(_buffer.AsSpan(offset));
        }

        public void SetLength(int length)
        {
            if (length > _buffer.Length)
            {
                Array.Resize(ref _buffer, Math.Max(length, 2 * _buffer.Length));
            }

            if (length < _length)
            {
                _buffer.AsSpan(length, _length - length).Clear();
            }

            _length = length;
        }
    }
}
