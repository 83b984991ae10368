using System.Globalization;
using System.Text;
using Google.Protobuf;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Api.V3.Concurrency;

/// <summary>A key that holds or waits for a lock, or leads or campaigns in an election. The lowest create revision wins.</summary>
internal readonly record struct Contender(ByteString Key, long CreateRevision)
{
    public static IComparer<Contender> Order { get; } = Comparer<Contender>.Create(static (left, right) =>
        left.CreateRevision.CompareTo(right.CreateRevision) is not 0 and var order
            ? order
            : left.Key.Span.SequenceCompareTo(right.Key.Span));

    public static Contender Of(KeyRecord record) => new(ByteString.CopyFrom(record.Key), record.Header.CreateRevision);

    /// <summary>The range of all keys that start with <c>name/</c>.</summary>
    public static KeyRange RangeOf(ByteString name) => new((byte[])[.. name.Span, (byte)'/'], (byte[])[.. name.Span, (byte)'0']);

    /// <summary>The key <c>name/lease</c>, with the ID in hexadecimal as Go prints it: a negative one has a sign.</summary>
    public static ByteString KeyOf(ByteString name, long lease)
    {
        var suffix = string.Create(CultureInfo.InvariantCulture, $"/{(lease < 0 ? "-" : "")}{(ulong)Int128.Abs(lease):x}");
        return ByteString.CopyFrom([.. name.Span, .. Encoding.ASCII.GetBytes(suffix)]);
    }
}
