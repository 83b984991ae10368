using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;
using Netcd.TestKit;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>Draws requests from the protocol's descriptors, so that no field is forgotten. Any may be unset, and any list empty.</summary>
/// <remarks>There are few keys, leases and names, so that requests meet. Ranges may be open, empty or inverted.</remarks>
internal sealed class DrawnRequests(SeededRandom random)
{
    private const int DepthMax = 5;

    private static readonly string[] Keys = ["a", "ab", "b", "c", "d", "e", "f", "g"];

    /// <summary>Revisions are drawn around this one.</summary>
    public long Revision { get; set; } = 1;

    /// <summary>Lists the operations of both branches, at every level.</summary>
    public static IEnumerable<RequestOp> OperationsOf(TxnRequest txn) =>
        txn.Success.Concat(txn.Failure).SelectMany(static one => one.RequestTxn is { } nested ? OperationsOf(nested).Prepend(one) : [one]);

    public T Next<T>()
        where T : IMessage, new() => (T)Next(new T().Descriptor);

    public IMessage Next(MessageDescriptor type) => Next(type, depth: 0);

    /// <summary>Draws a request that reads or changes keys. Its leases outlast a test.</summary>
    public IMessage NextForKeys() => random.Below(40) switch
    {
        < 12 => Next<PutRequest>(),
        < 20 => Next<RangeRequest>(),
        < 22 => Next<DeleteRangeRequest>(),
        < 36 => Next<TxnRequest>(),
        < 38 => new LeaseGrantRequest { ID = 1 + random.Below(4), TTL = 100_000 },
        38 => Next<LeaseRevokeRequest>(),
        _ => Next<CompactionRequest>(),
    };

    public ByteString NextKey() => ByteString.CopyFromUtf8(random.Pick(Keys));

    /// <summary>The share of requests that set a field. Most must be valid, and few may filter all keys away.</summary>
    private static int PercentOf(FieldDescriptor field) => field.Name switch
    {
        "key" or "perm" or "name" or "user" or "role" => 98,
        "value" or "range_end" or "limit" or "ID" or "TTL" => 65,
        _ when field.FieldType == FieldType.Enum => 100,
        _ when field.Name.StartsWith("ignore_", StringComparison.Ordinal) || field.Name is ['m', _, _, '_', ..] => 8,
        _ when field.ContainingType.Name is "RangeRequest" or "PutRequest" => 20,
        _ => 50,
    };

    private IMessage Next(MessageDescriptor type, int depth)
    {
        var message = type.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in type.Fields.InFieldNumberOrder().Where(static field => field.ContainingOneof is null))
        {
            for (var left = field.IsRepeated && depth < DepthMax ? random.Pick([0, 0, 1, 1, 2, 3]) : 0; left > 0; left--)
            {
                ((IList)field.Accessor.GetValue(message)).Add(ValueOf(field, depth));
            }

            if (!field.IsRepeated && random.Below(100) < PercentOf(field))
            {
                field.Accessor.SetValue(message, ValueOf(field, depth));
            }
        }

        foreach (var choice in type.Oneofs.Where(_ => !random.OneIn(50)))
        {
            var index = message is Compare compare && !random.OneIn(8) ? (int)compare.Target : random.Below(choice.Fields.Count);
            var field = choice.Fields[index];
            field.Accessor.SetValue(message, ValueOf(field, depth));
        }

        return message;
    }

    private object ValueOf(FieldDescriptor field, int depth) => (field.FieldType, field.Name) switch
    {
        (FieldType.Message, _) => Next(field.MessageType, depth + 1),
        (FieldType.Bool, _) => true,
        (FieldType.Enum, _) => Enum.ToObject(field.EnumType.ClrType, random.Below(field.EnumType.Values.Count)),
        (FieldType.Bytes, "range_end") when random.OneIn(2) => ByteString.CopyFromUtf8(random.Pick(["\0", "z"])),
        (FieldType.Bytes, _) => NextKey(),
        (FieldType.Int64, "limit") => random.Pick<long>([-1, 1, 1, 2, 3, long.MaxValue]),
        (FieldType.Int64, var name) when name.Contains("rev", StringComparison.Ordinal) =>
            random.OneIn(8) ? -1L - random.Below(3) : Math.Max(Revision + 2 - random.Below(12), 0),
        (FieldType.Int64, _) => 1L + random.Below(4),
        (FieldType.UInt64, _) => 1UL + (ulong)random.Below(3),
        (FieldType.String, "peerURLs") => $"http://new{random.Below(9)}:2380",
        (FieldType.String, "hashedPassword") => "JDJhJDA0JGFiY2RlZmdoaWprbG1ub3BxcnN0dXUzNjlMWWpKbGVnUWVHRDBDV3NqczU4ZkFTZVBLaldx",
        (FieldType.String, _) => random.Pick(["u", "v"]),
        _ => throw new NotSupportedException($"Say how to draw {field.FullName}."),
    };
}
