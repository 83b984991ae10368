using System.Buffers;
using Netcd.Wire;

namespace Netcd.Server.Leases;

/// <summary>What members of etcd 3.4 say to their leader about leases, and it to them. A lease that is gone has no answer.</summary>
public static class LeaseMessages
{
    /// <summary>A LeaseKeepAliveRequest.</summary>
    public static ReadOnlyMemory<byte> WriteRenewal(long lease)
    {
        var output = new ArrayBufferWriter<byte>();
        new ProtoWriter(output).Varint(field: 1, (ulong)lease);
        return output.WrittenMemory;
    }

    /// <summary>The lease that is to live on.</summary>
    /// <exception cref="WireFormatException">It is no such message.</exception>
    public static long ReadRenewal(ReadOnlySpan<byte> message)
    {
        var lease = 0L;
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == 1)
            {
                lease = (long)fields.Varint();
            }
            else
            {
                fields.Skip();
            }
        }

        return lease;
    }

    /// <summary>A LeaseKeepAliveResponse.</summary>
    public static ReadOnlyMemory<byte> WriteRenewed(long lease, long seconds)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        writer.Varint(field: 2, (ulong)lease);
        writer.Varint(field: 3, (ulong)seconds);
        return output.WrittenMemory;
    }

    /// <summary>For how many seconds a lease lives on.</summary>
    /// <exception cref="WireFormatException">It is no such message.</exception>
    public static LeaseTime ReadRenewed(ReadOnlySpan<byte> message)
    {
        var seconds = 0L;
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == 3)
            {
                seconds = (long)fields.Varint();
            }
            else
            {
                fields.Skip();
            }
        }

        return new LeaseTime(seconds, seconds, Keys: []);
    }

    /// <summary>A LeaseInternalRequest, which has a LeaseTimeToLiveRequest in it.</summary>
    public static ReadOnlyMemory<byte> WriteQuestion(long lease, bool withKeys)
    {
        var question = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(question);
        writer.Varint(field: 1, (ulong)lease);
        writer.Bool(field: 2, withKeys);
        return Wrapped(question);
    }

    /// <summary>The lease whose time is asked for, and whether its keys are.</summary>
    /// <exception cref="WireFormatException">It is no such message.</exception>
    public static (long Lease, bool WithKeys) ReadQuestion(ReadOnlySpan<byte> message)
    {
        var (lease, withKeys) = (0L, false);
        var fields = new ProtoReader(Unwrapped(message));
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

    /// <summary>A LeaseInternalResponse, which has a LeaseTimeToLiveResponse in it, with an empty header as in etcd.</summary>
    public static ReadOnlyMemory<byte> WriteTime(long lease, LeaseTime time)
    {
        ArgumentNullException.ThrowIfNull(time);
        var answer = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(answer);
        writer.Bytes(field: 1, value: []);
        writer.Varint(field: 2, (ulong)lease);
        writer.Varint(field: 3, (ulong)time.SecondsLeft);
        writer.Varint(field: 4, (ulong)time.GrantedSeconds);
        foreach (var key in time.Keys)
        {
            writer.Bytes(field: 5, key.Span);
        }

        return Wrapped(answer);
    }

    /// <summary>The time of a lease.</summary>
    /// <exception cref="WireFormatException">It is no such message.</exception>
    public static LeaseTime ReadTime(ReadOnlySpan<byte> message)
    {
        var (left, granted) = (0L, 0L);
        var keys = new List<ReadOnlyMemory<byte>>();
        var fields = new ProtoReader(Unwrapped(message));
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
                default:
                    fields.Skip();
                    break;
            }
        }

        return new LeaseTime(left, granted, keys);
    }

    private static ReadOnlyMemory<byte> Wrapped(ArrayBufferWriter<byte> message)
    {
        var output = new ArrayBufferWriter<byte>();
        new ProtoWriter(output).Bytes(field: 1, message.WrittenSpan);
        return output.WrittenMemory;
    }

    private static ReadOnlySpan<byte> Unwrapped(ReadOnlySpan<byte> message)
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
