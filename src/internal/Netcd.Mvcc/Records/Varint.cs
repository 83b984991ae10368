using System.Runtime.CompilerServices;
using Netcd.Mvcc.Persistence;
using Netcd.Wire;

namespace Netcd.Mvcc.Records;

/// <summary>Protobuf varints in stored records.</summary>
internal static class Varint
{
    public static int BytesOf(long number) => ProtoWriter.VarintBytes((ulong)number);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Write(Span<byte> target, ref int at, long number) => at += ProtoWriter.PutVarint(target[at..], (ulong)number);

    /// <exception cref="MvccFormatException">There is no complete varint at that offset.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Read(ReadOnlySpan<byte> source, ref int at) =>
        ProtoReader.TryReadVarint(source, ref at, out var number) ? (long)number : throw Truncated();

    private static MvccFormatException Truncated() => new("a varint is truncated");
}
