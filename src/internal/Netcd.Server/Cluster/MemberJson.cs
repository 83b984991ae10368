using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Netcd.GoText;
using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>The JSON of members in the log and the store, byte for byte as etcd writes it.</summary>
public static class MemberJson
{
    /// <summary>The context of the configuration change that adds a member.</summary>
    public static byte[] WriteContext(MemberRecord member)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"id\":"u8);
        json.Number(member.Id.Value);
        json.Raw(",\"peerURLs\":"u8);
        PutList(ref json, member.PeerUrls);
        PutLearner(ref json, member.IsLearner);
        PutAttributes(ref json, member.Name, member.ClientUrls, first: false);
        json.Raw("}"u8);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <summary>The context that adds a learner, with the limit by which every netcd applies it. etcd drops that field.</summary>
    public static byte[] WriteContext(MemberRecord learner, int learnersMax) =>
        [.. WriteContext(learner).AsSpan(..^1), .. Encoding.ASCII.GetBytes($",\"netcdMaxLearners\":{learnersMax}}}")];

    /// <summary>Reads that limit. Returns null if the context has none.</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public static int? ReadLearnersMax(ReadOnlyMemory<byte> json) => Parse(
        json, static root => root.TryGetProperty("netcdMaxLearners", out var limit) && limit.TryGetInt32(out var max) ? max : (int?)null);

    /// <summary>The context of the configuration change that promotes a learner (etcd 3.4).</summary>
    public static byte[] WritePromotion(MemberId member) =>
        Encoding.ASCII.GetBytes($"{{\"id\":{member.Value},\"peerURLs\":null,\"isPromote\":true}}");

    /// <summary>The value of <c>raftAttributes</c>: what Raft and the transport need to know about a member.</summary>
    public static byte[] WriteRaftAttributes(MemberRecord member)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"peerURLs\":"u8);
        PutList(ref json, member.PeerUrls);
        PutLearner(ref json, member.IsLearner);
        json.Raw("}"u8);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <summary>The value of <c>attributes</c>: what the member publishes at startup.</summary>
    public static byte[] WriteAttributes(string name, ImmutableArray<string> clientUrls)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{"u8);
        PutAttributes(ref json, name, clientUrls, first: true);
        json.Raw("}"u8);
        json.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Reads any of the three forms and merges it into the known record.</summary>
    /// <exception cref="JsonException">The text is not JSON, or does not describe a member.</exception>
    public static MemberRecord Read(ReadOnlyMemory<byte> json, MemberRecord known) => Parse(json, root => known with
    {
        Name = root.TryGetProperty("name", out var name) ? name.GetString() ?? "" : known.Name,
        PeerUrls = root.TryGetProperty("peerURLs", out var peerUrls) ? ReadList(peerUrls) : known.PeerUrls,
        ClientUrls = root.TryGetProperty("clientURLs", out var clientUrls) ? ReadList(clientUrls) : known.ClientUrls,
        IsLearner = root.TryGetProperty("isLearner", out var learner) ? learner.GetBoolean() : known.IsLearner,
    });

    /// <summary>Whether a change's context promotes a learner (etcd 3.4).</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public static bool IsPromotion(ReadOnlyMemory<byte> json) =>
        Parse(json, static root => root.TryGetProperty("isPromote", out var isPromotion) && isPromotion.GetBoolean());

    /// <summary>Reports a wrong type or invalid UTF-8 as a <see cref="JsonException"/>, like a syntax error.</summary>
    private static T Parse<T>(ReadOnlyMemory<byte> json, Func<JsonElement, T> read)
    {
        using var document = JsonDocument.Parse(json);
        try
        {
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? read(document.RootElement)
                : throw new JsonException("A member is a JSON object.");
        }
        catch (InvalidOperationException mismatch)
        {
            throw new JsonException($"A member has an invalid field: {mismatch.Message}", mismatch);
        }
    }

    private static ImmutableArray<string> ReadList(JsonElement list) =>
        list.ValueKind == JsonValueKind.Null ? [] : [.. list.EnumerateArray().Select(url => url.GetString() ?? "")];

    private static void PutLearner(ref GoJsonWriter json, bool isLearner)
    {
        if (isLearner)
        {
            json.Raw(",\"isLearner\":true"u8);
        }
    }

    private static void PutAttributes(
        ref GoJsonWriter json, string name, ImmutableArray<string> clientUrls, bool first)
    {
        if (name.Length > 0)
        {
            json.Raw(first ? "\"name\":"u8 : ",\"name\":"u8);
            PutText(ref json, name);
            first = false;
        }

        if (!clientUrls.IsEmpty)
        {
            json.Raw(first ? "\"clientURLs\":"u8 : ",\"clientURLs\":"u8);
            PutList(ref json, clientUrls);
        }
    }

    private static void PutList(ref GoJsonWriter json, ImmutableArray<string> urls)
    {
        json.Raw("["u8);
        for (var i = 0; i < urls.Length; i++)
        {
            json.Raw(i == 0 ? ""u8 : ","u8);
            PutText(ref json, urls[i]);
        }

        json.Raw("]"u8);
    }

    private static void PutText(ref GoJsonWriter json, string text) => json.Text(Encoding.UTF8.GetBytes(text));
}
