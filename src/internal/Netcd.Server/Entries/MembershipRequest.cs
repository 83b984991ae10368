using System.Collections.Immutable;
using System.Text;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Entries;

/// <summary>
/// Decodes the two requests for which a 3.5 cluster has dedicated messages. In earlier versions, and in the v2 store of every version,
/// they are puts of the cluster's own keys, so they are decoded as such puts.
/// </summary>
internal static class MembershipRequest
{
    public static V2Command Decode(EntryEnvelope entry) => entry.Kind == EntryKind.ClusterVersionSet
        ? Put(entry.Header.RequestId, ClusterKeys.Version, ReadText(entry.Body.Span))
        : ReadAttributes(entry.Body.Span, entry.Header.RequestId);

    private static V2Command ReadAttributes(ReadOnlySpan<byte> request, ulong requestId)
    {
        var reader = new ProtoReader(request);
        var member = MemberId.None;
        var attributes = MemberJson.WriteAttributes("", []);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    member = new MemberId(reader.Varint());
                    break;
                case 2:
                    attributes = ToJson(reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return Put(requestId, ClusterKeys.Attributes(member), attributes);
    }

    private static byte[] ToJson(ReadOnlySpan<byte> attributes)
    {
        var reader = new ProtoReader(attributes);
        var name = "";
        var clientUrls = ImmutableArray.CreateBuilder<string>();
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    name = Encoding.UTF8.GetString(reader.Bytes());
                    break;
                case 2:
                    clientUrls.Add(Encoding.UTF8.GetString(reader.Bytes()));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return MemberJson.WriteAttributes(name, clientUrls.ToImmutable());
    }

    private static byte[] ReadText(ReadOnlySpan<byte> request)
    {
        var reader = new ProtoReader(request);
        byte[] text = [];
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                text = reader.Bytes().ToArray();
            }
            else
            {
                reader.Skip();
            }
        }

        return text;
    }

    private static V2Command Put(ulong requestId, KeyPath path, byte[] value) =>
        new() { RequestId = requestId, Method = V2Method.Put, Path = path, Value = value };
}
