using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Gateway;
using Netcd.Api.V3.Methods;
using Netcd.GoText;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.OldData;
using Netcd.Mvcc.Requests;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Repair;
using Netcd.Server.V3.Leases;
using Netcd.Wire;

namespace Netcd.Fuzz.Targets;

/// <summary>The clients' requests, log entries, and the calls between members. The first byte of an input chooses the decoder.</summary>
internal sealed class ProtobufTarget : IFuzzTarget
{
    private const int TxnOperationsMax = 128;

    private static readonly LeaseTtl Ttl = new(SecondsLeft: 5, GrantedSeconds: 9, Keys: ["a"u8.ToArray()]);

    private readonly (Action<byte[]> Decode, ReadOnlyMemory<byte>[] Samples)[] _decoders =
    [
        (DecodeEntry, [.. SampleEntries()]),
        (static bytes => ConfChangeCodec.Decode(bytes), [SampleConfChange()]),
        (static bytes => LeaseMessages.ReadRenewRequest(bytes), [LeaseMessages.WriteRenewRequest(new([1, 2, 3]))]),
        (static bytes => LeaseMessages.ReadRenewResponse(bytes), [LeaseMessages.WriteRenewResponse(firstLease: 1, [Ttl, Ttl])]),
        (static bytes => LeaseMessages.ReadTtlRequest(bytes), [LeaseMessages.WriteTtlRequest(lease: 1, withKeys: true)]),
        (static bytes => LeaseMessages.ReadTtlResponse(bytes), [LeaseMessages.WriteTtlResponse(lease: 1, Ttl)]),
        (static bytes => PieceRequest.Decode(bytes), [new byte[] { 8, 1, 16, 2, 32, 3 }]),
        (static bytes => PieceRequest.DecodeResponse(bytes), [new byte[] { 10, 2, 16, 1, 16, 2, 24, 3, 34, 1, 0 }]),
        .. SampleMessages.Methods.Select(static method => ((Action<byte[]>)(bytes => DecodeRequest(method, bytes)), SamplesOf(method))),
    ];

    public IEnumerable<byte[]> Seeds => _decoders.SelectMany(
        static (decoder, number) => decoder.Samples.Select(sample => (byte[])[(byte)number, .. sample.Span]));

    /// <summary>The largest lengths and numbers, a group, and the tags of the fields that netcd adds.</summary>
    public IEnumerable<string> Words =>
    [
        "\xff\xff\xff\xff\x07", "\xff\xff\xff\xff\xff\xff\xff\xff\x7f", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", "\x7b\x7c",
        "\xa0\x06", "\xa2\x06", "\xa8\x06", "\xaa\x06",
    ];

    public void Run(byte[] input)
    {
        try
        {
            if (input is [var number, .. var message])
            {
                _decoders[number % _decoders.Length].Decode(message);
            }
        }
        catch (WireFormatException)
        {
        }
    }

    /// <summary>Decodes as <see cref="V3Call"/> and <see cref="MethodTable"/> do, which need a running member.</summary>
    private static void DecodeRequest(MethodDescriptor method, byte[] bytes)
    {
        try
        {
            WireTypeCheck.Check(method.InputType, bytes, depth: 0);
            switch (KindOf(method))
            {
                case EntryKind.Range:
                    KvRequestValidator.Check(MvccRequestCodec.DecodeRange(bytes));
                    break;
                case EntryKind.Put:
                    KvRequestValidator.Check(MvccRequestCodec.DecodePut(bytes));
                    break;
                case EntryKind.DeleteRange:
                    KvRequestValidator.Check(MvccRequestCodec.DecodeDeleteRange(bytes));
                    break;
                case EntryKind.Txn:
                    KvRequestValidator.Check(MvccRequestCodec.DecodeTxn(bytes), TxnOperationsMax);
                    break;
                case var kind when V3CommandCodec.IsAuthChange(kind):
                    V3AuthCodec.DecodeChange(kind, bytes);
                    break;
                default:
                    method.InputType.Parser.ParseFrom(bytes);
                    break;
            }
        }
        catch (Exception refusal) when (refusal is RpcException or InvalidProtocolBufferException)
        {
        }
    }

    private static void DecodeEntry(byte[] bytes)
    {
        var envelope = EntryEnvelope.Decode(bytes);
        V3CommandCodec.Decode(envelope);
        try
        {
            ClusterCommandCodec.Decode(envelope, V2CommandCodec.Decode(envelope));
        }
        catch (JsonException)
        {
        }

        AmbiguousEntry.Rewrite(bytes);
    }

    private static EntryKind KindOf(MethodDescriptor method) =>
        method.Name == "Compact" ? EntryKind.Compaction : Enum.TryParse(method.Name, out EntryKind kind) ? kind : EntryKind.None;

    private static ReadOnlyMemory<byte>[] SamplesOf(MethodDescriptor method)
    {
        byte[][] nested = KindOf(method) == EntryKind.Txn ? [SampleMessages.NestedTxn(GoJsonParser.DepthMax / 3)] : [];
        var reader = new JsonMessageReader(isProtoJson: false);
        return [.. nested.Prepend(SampleMessages.Json(method.InputType)).Select(json => reader.Read(method.InputType, json))];
    }

    private static IEnumerable<ReadOnlyMemory<byte>> SampleEntries()
    {
        var header = new EntryHeader(RequestId: 1);
        foreach (var method in SampleMessages.Methods.Where(static method => KindOf(method) != EntryKind.None))
        {
            foreach (var body in SamplesOf(method))
            {
                yield return EntryEnvelope.Encode(KindOf(method), body.Span, header);
            }
        }

        yield return EntryEnvelope.Encode(EntryKind.LeaseCheckpoint, [10, 4, 8, 1, 16, 30], header);
        yield return ClusterCommandCodec.Encode(new ClusterCommand.SetDowngrade(new(IsEnabled: true, "3.4.0")), requestId: 1);
        ClusterCommand[] commands =
        [
            new ClusterCommand.SetVersion("3.5.0"),
            new ClusterCommand.SetAttributes(new MemberId(1), MemberJson.WriteAttributes("a", ["http://a:2379"])),
        ];
        foreach (var command in commands)
        {
            yield return ClusterCommandCodec.Encode(command, requestId: 1);
            yield return V2CommandCodec.Encode(ClusterCommandCodec.ToV2Put(command));
        }
    }

    private static ReadOnlyMemory<byte> SampleConfChange()
    {
        var output = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(output, new ConfChange { Type = ConfChangeType.AddMember, Member = new(2), Context = "{}"u8.ToArray() });
        return output.WrittenMemory;
    }
}
