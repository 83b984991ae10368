using Netcd.Mvcc.Persistence;
using Netcd.Wire;

namespace Netcd.Mvcc.Records;

/// <summary>Protobuf varints in stored records.</summary>
internal static class Varint
{
    public static int BytesOf(long number) => ProtoWriter.VarintBytes((ulong)number);

    public static void Write(Span<byte> target, ref int at, long number) => at += ProtoWriter.PutVarint(target[at..], (ulong)number);

    /// <exception cref="MvccFormatException">There is no complete varint at that offset.</exception>
    public static long Read(ReadOnlySpan<byte> source, ref int at) => ProtoReader.TryReadVarint(source, ref at, out var number)
        ? (long)number
        : throw new MvccFormatException("a varint is truncated");
}
