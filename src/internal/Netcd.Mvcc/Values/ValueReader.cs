namespace Netcd.Mvcc.Values;

/// <summary>Reads the values that are not part of their record: the newest from memory, the others from the file. Thread-safe.</summary>
internal sealed class ValueReader
{
    public ValueRing Recent { get; } = new();

    public SharedValues Shared { get; } = new();

    /// <summary>Null as long as nothing is saved.</summary>
    public IValueFile? File
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="IValueFile.TryRead"/>
    public bool TryRead(Revision revision, uint position, Span<byte> stored, bool mayBlock) =>
        Recent.TryCopy(revision.Main, position, offset: 0, stored)
        || (File ?? throw new InvalidOperationException("The store has no file.")).TryRead(revision, stored, mayBlock);
}
