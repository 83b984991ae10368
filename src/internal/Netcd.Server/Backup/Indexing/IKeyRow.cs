namespace Netcd.Server.Backup.Indexing;

/// <summary>A row of a <see cref="KeyTable{TRow}"/>.</summary>
internal interface IKeyRow<TRow>
    where TRow : struct, IKeyRow<TRow>
{
    byte[] Key { get; }

    static abstract TRow Read(BinaryReader input);

    void Write(BinaryWriter output);
}
