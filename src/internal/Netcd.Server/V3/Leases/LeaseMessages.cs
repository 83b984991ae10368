using System.Buffers;
using Netcd.Raft;
using Netcd.Wire;

namespace Netcd.Server.V3.Leases;

/// <summary>The lease messages between etcd 3.4 members and their leader. The response for an unknown lease is empty.</summary>
public static class LeaseMessages
{
    /// <summary>The most leases in a renewal request. As many fit into one entry of lease checkpoints.</summary>
    public const int BatchLeasesMax = 1000;

    private const int MillisecondsLeftField = 100; // This and the following are netcd's additions, which etcd skips.
    private const int BatchField = 101;
    private const int SenderField = 102;
    private const int TermField = 103;

    /// <summary>Encodes a LeaseKeepAliveRequest. An etcd member renews only the first lease.</summary>
    public static ReadOnlyMemory<byte> WriteRenewRequest(RenewRequest request)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        WriteBatch(writer, firstField: 1, request.Leases);
        writer.Varint(SenderField, request.Sender.Id.Value);
        writer.Varint(TermField, request.Sender.Term);
        return output.WrittenMemory;
    }

    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static RenewRequest ReadRenewRequest(ReadOnlySpan<byte> message)
    {
        var (sender, term) = (MemberId.None, 0UL);
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case SenderField:
                    sender = new MemberId(fields.Varint());
                    break;
                case TermField:
                    term = fields.Varint();
                    break;
                default:
                    fields.Skip();
                    break;
            }
        }

        return new RenewRequest(ReadBatch(message, firstField: 1)) { Sender = (sender, term) };
    }

    /// <summary>Encodes a LeaseKeepAliveResponse, with a result for each lease of the request.</summary>
    public static ReadOnlyMemory<byte> WriteRenewResponse(long firstLease, LeaseTtl[] renewed)
    {
        if (renewed is [{ IsNotFound: true }])
        {
            return default;
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        writer.Varint(field: 2, (ulong)firstLease);
        WriteBatch(writer, firstField: 3, Array.ConvertAll(renewed, static time => time.GrantedSeconds));
        return output.WrittenMemory;
    }

    /// <summary>Decodes the TTLs of the renewed leases: at least one.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static LeaseTtl[] ReadRenewResponse(ReadOnlySpan<byte> message) =>
        Array.ConvertAll(ReadBatch(message, firstField: 3), LeaseTtl.Renewed);

    /// <summary>Encodes a LeaseInternalRequest that wraps a LeaseTimeToLiveRequest.</summary>
    public static ReadOnlyMemory<byte> WriteTtlRequest(long lease, bool withKeys)
    {
        var request = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(request);
        writer.Varint(field: 1, (ulong)lease);
        writer.Bool(field: 2, withKeys);
        return Wrap(request);
    }

    /// <summary>Decodes the ID of the requested lease, and whether its keys are requested.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static (long Lease, bool WithKeys) ReadTtlRequest(ReadOnlySpan<byte> message)
    {
        var (lease, withKeys) = (0L, false);
        var fields = new ProtoReader(Unwrap(message));
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 1:
                    lease = (long)fields.Varint();
                    break;
                case 2:
                    withKeys = fields.Bool();
                    break;
                default:
                    fields.Skip();
                    break;
            }
        }

        return (lease, withKeys);
    }

    /// <summary>Encodes a LeaseInternalResponse that wraps a LeaseTimeToLiveResponse, with an empty header as in etcd.</summary>
    public static ReadOnlyMemory<byte> WriteTtlResponse(long lease, LeaseTtl time)
    {
        ArgumentNullException.ThrowIfNull(time);
        var response = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(response);
        writer.Bytes(field: 1, value: []);
        writer.Varint(field: 2, (ulong)lease);
        writer.Varint(field: 3, (ulong)time.SecondsLeft);
        writer.Varint(field: 4, (ulong)time.GrantedSeconds);
        foreach (var key in time.Keys)
        {
            writer.Bytes(field: 5, key.Span);
        }

        if (time.MillisecondsLeft is { } ms)
        {
            writer.Varint(MillisecondsLeftField, (ulong)ms);
        }

        return Wrap(response);
    }

    /// <summary>Decodes the TTL of a lease.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static LeaseTtl ReadTtlResponse(ReadOnlySpan<byte> message)
    {
        var (left, granted, leftMs) = (0L, 0L, default(long?));
        var keys = new List<ReadOnlyMemory<byte>>();
        var fields = new ProtoReader(Unwrap(message));
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 3:
                    left = (long)fields.Varint();
                    break;
                case 4:
                    granted = (long)fields.Varint();
                    break;
                case 5:
                    keys.Add(fields.Bytes().ToArray());
                    break;
                case MillisecondsLeftField:
                    leftMs = (long)fields.Varint();
                    break;
                default:
                    fields.Skip();
                    break;
            }
        }

        return new LeaseTtl(left, granted, keys) { MillisecondsLeft = leftMs };
    }

    private static void WriteBatch(ProtoWriter writer, int firstField, ReadOnlySpan<long> numbers)
    {
        for (var i = 0; i < numbers.Length; i++)
        {
            writer.Varint(i == 0 ? firstField : BatchField, (ulong)numbers[i]);
        }
    }

    private static long[] ReadBatch(ReadOnlySpan<byte> message, int firstField)
    {
        List<long> numbers = [0];
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == firstField)
            {
                numbers[0] = (long)fields.Varint();
            }
            else if (fields.Field == BatchField)
            {
                numbers.Add((long)fields.Varint());
            }
            else
            {
                fields.Skip();
            }
        }

        return numbers.Count <= BatchLeasesMax ? [.. numbers] : throw new WireFormatException($"more than {BatchLeasesMax} leases");
    }

    private static ReadOnlyMemory<byte> Wrap(ArrayBufferWriter<byte> message)
    {
        var output = new ArrayBufferWriter<byte>();
        new ProtoWriter(output).Bytes(field: 1, message.WrittenSpan);
        return output.WrittenMemory;
    }

    private static ReadOnlySpan<byte> Unwrap(ReadOnlySpan<byte> message)
    {
        ReadOnlySpan<byte> inner = default;
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == 1)
            {
                inner = fields.Bytes();
            }
            else
            {
                fields.Skip();
            }
        }

        return inner;
    }
}
