namespace Netcd.Server.Backup.Indexing;

/// <summary>Encodes the keys and lists in an index or a digest. Each is stored behind its length as a varint.</summary>
internal static class Fields
{
    public static void WriteKey(this BinaryWriter output, byte[] key)
    {
        output.Write7BitEncodedInt(key.Length);
        output.Write(key);
    }

    public static byte[] ReadKey(this BinaryReader input) => input.ReadBytes(ReadLength(input));

    public static void WriteList<T>(this BinaryWriter output, IReadOnlyCollection<T> items, Action<T> write)
    {
        output.Write7BitEncodedInt(items.Count);
        foreach (var item in items)
        {
            write(item);
        }
    }

    public static T[] ReadList<T>(this BinaryReader input, Func<BinaryReader, T> read) =>
        [.. Enumerable.Range(0, ReadLength(input)).Select(_ => read(input))];

    private static int ReadLength(BinaryReader input)
    {
        var length = input.Read7BitEncodedInt();
        return length >= 0 && length <= input.BaseStream.Length - input.BaseStream.Position ? length : throw new EndOfStreamException();
    }
}
