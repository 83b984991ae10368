using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Wire;

namespace Netcd.Server.Entries;

/// <summary>Encodes and decodes a <see cref="ClusterCommand"/>: as an entry of etcd 3.5 and later, or as the v2 put before.</summary>
public static class ClusterCommandCodec
{
    /// <summary>Encodes the entry that etcd 3.5 and later apply.</summary>
    public static ReadOnlyMemory<byte> Encode(ClusterCommand command, ulong requestId)
    {
        var body = new ArrayBufferWriter<byte>();
        var kind = WriteBody(command, new ProtoWriter(body));
        return EntryEnvelope.Encode(kind, body.WrittenSpan, new EntryHeader(requestId));
    }

    /// <summary>Returns the put that etcd applies up to 3.6.</summary>
    public static V2Command ToV2Put(ClusterCommand command) => command switch
    {
        ClusterCommand.SetVersion set =>
            new V2Command { Method = V2Method.Put, Path = ClusterKeys.Version, Value = Encoding.UTF8.GetBytes(set.Version) },
        ClusterCommand.SetAttributes set =>
            new V2Command { Method = V2Method.Put, Path = ClusterKeys.Attributes(set.Member), Value = set.Json },
        ClusterCommand.SetDowngrade => throw new ArgumentOutOfRangeException(nameof(command), command, "A downgrade has no v2 form."),
    };

    /// <summary>Decodes an entry of either form. Returns null if it has another command.</summary>
    /// <exception cref="WireFormatException">The envelope or the request is malformed.</exception>
    public static ClusterCommand? Decode(ReadOnlyMemory<byte> data)
    {
        var entry = EntryEnvelope.Decode(data);
        return Decode(entry, V2CommandCodec.Decode(entry));
    }

    /// <summary>Decodes an entry whose v2 command, if it has one, is decoded already.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    public static ClusterCommand? Decode(EntryEnvelope entry, V2Command? v2) => entry.Kind switch
    {
        EntryKind.ClusterVersionSet => new ClusterCommand.SetVersion(ReadTexts(entry.Body.Span, field: 1).LastOrDefault("")),
        EntryKind.ClusterMemberAttrSet => ReadAttributes(entry.Body.Span),
        EntryKind.DowngradeInfoSet => new ClusterCommand.SetDowngrade(ReadNumber(entry.Body.Span, field: 1) == 0
            ? DowngradeJob.Ended
            : new DowngradeJob(IsEnabled: true, ReadTexts(entry.Body.Span, field: 2).LastOrDefault(""))),
        _ when v2 is not { Method: V2Method.Put, PrevExist: null, IsConditional: false } => null,
        _ when v2.Path == ClusterKeys.Version => new ClusterCommand.SetVersion(Encoding.UTF8.GetString(v2.Value)),
        _ => ClusterKeys.TryParseAttributes(v2.Path, out var member) ? new ClusterCommand.SetAttributes(member, v2.Value) : null,
    };

    private static EntryKind WriteBody(ClusterCommand command, ProtoWriter writer) => command switch
    {
        ClusterCommand.SetVersion set => WriteVersion(set, writer),
        ClusterCommand.SetAttributes set => WriteAttributes(set, writer),
        ClusterCommand.SetDowngrade set => WriteDowngrade(set.Job, writer),
    };

    private static EntryKind WriteVersion(ClusterCommand.SetVersion set, ProtoWriter writer)
    {
        writer.Bytes(1, Encoding.UTF8.GetBytes(set.Version));
        return EntryKind.ClusterVersionSet;
    }

    private static EntryKind WriteAttributes(ClusterCommand.SetAttributes set, ProtoWriter writer)
    {
        writer.Varint(1, set.Member.Value);
        writer.Bytes(2, EncodeAttributes(MemberJson.Read(set.Json, new MemberRecord { Id = set.Member })));
        return EntryKind.ClusterMemberAttrSet;
    }

    /// <summary>The end of a downgrade has no field.</summary>
    private static EntryKind WriteDowngrade(DowngradeJob job, ProtoWriter writer)
    {
        if (job.IsEnabled)
        {
            writer.Bool(1, value: true);
            writer.Bytes(2, Encoding.UTF8.GetBytes(job.TargetVersion));
        }

        return EntryKind.DowngradeInfoSet;
    }

    private static ReadOnlySpan<byte> EncodeAttributes(MemberRecord member)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        writer.Bytes(1, Encoding.UTF8.GetBytes(member.Name));
        foreach (var url in member.ClientUrls)
        {
            writer.Bytes(2, Encoding.UTF8.GetBytes(url));
        }

        return output.WrittenSpan;
    }

    private static ClusterCommand.SetAttributes ReadAttributes(ReadOnlySpan<byte> request)
    {
        var reader = new ProtoReader(request);
        ReadOnlySpan<byte> attributes = [];
        while (reader.Next())
        {
            if (reader.Field == 2)
            {
                attributes = reader.Bytes();
            }
            else
            {
                reader.Skip();
            }
        }

        var json = MemberJson.WriteAttributes(ReadTexts(attributes, field: 1).LastOrDefault(""), ReadTexts(attributes, field: 2));
        return new ClusterCommand.SetAttributes(new MemberId(ReadNumber(request, field: 1)), json);
    }

    private static ulong ReadNumber(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        var number = 0UL;
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                number = reader.Varint();
            }
            else
            {
                reader.Skip();
            }
        }

        return number;
    }

    private static ImmutableArray<string> ReadTexts(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        var texts = ImmutableArray.CreateBuilder<string>();
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                texts.Add(Encoding.UTF8.GetString(reader.Bytes()));
            }
            else
            {
                reader.Skip();
            }
        }

        return texts.ToImmutable();
    }
}
