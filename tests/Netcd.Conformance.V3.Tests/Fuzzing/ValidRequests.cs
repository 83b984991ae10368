using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.Fuzzing;

/// <summary>Generates well-formed requests for every method, with IDs that the member knows.</summary>
/// <param name="urls">The peer URLs to use.</param>
/// <param name="learner">The only member that requests name, so that the quorum stays.</param>
/// <param name="revision">A revision that is not compacted.</param>
internal sealed class ValidRequests(HeldUrls urls, ulong learner, long revision)
{
    public const long Lease = 7;

    private const int DepthMax = 5;

    /// <summary>Fills a message from its descriptor, so that new methods and fields are covered too.</summary>
    public IMessage V3(MessageDescriptor type, Random random, int depth = 0)
    {
        var message = type.Parser.ParseFrom([]);
        var choices = type.Oneofs.Select(oneof => oneof.Fields[random.Next(oneof.Fields.Count)]).ToList();
        foreach (var field in type.Fields.InDeclarationOrder().Where(field => field.ContainingOneof is null || choices.Contains(field)))
        {
            if (!field.IsRepeated)
            {
                field.Accessor.SetValue(message, ValueOf(field, random, depth));
                continue;
            }

            for (var count = depth < DepthMax ? random.Next(1, 3) : 0; count > 0; count--)
            {
                ((IList)field.Accessor.GetValue(message)).Add(ValueOf(field, random, depth));
            }
        }

        return message;
    }

    /// <summary>Lists a request for each operation of the v2 API. None changes root, so that the test can always log in.</summary>
    public FuzzedV2Request[] V2(Random random)
    {
        var (key, directory) = ($"/d{random.Next(3)}/k{random.Next(3)}", $"/d{random.Next(3)}");
        var peerUrls = $$"""{"peerURLs":["{{urls.Pick(random)}}"]}""";
        const string Permissions = """{"kv":{"read":["/d0/*","/d1"],"write":["/d2*"]}}""";
        return
        [
            new("GET", "/v2/keys", $"{key}?quorum=true"),
            new("GET", "/v2/keys", "/?recursive=true&sorted=true"),
            new("HEAD", "/v2/keys", key),
            new("GET", "/v2/keys", $"{directory}?wait=true&recursive=true&waitIndex=5"),
            new("GET", "/v2/keys", $"{key}?wait=true&stream=true"),
            new("PUT", "/v2/keys", key, "value=v"),
            new("PUT", "/v2/keys", key, "value=v&ttl=100000&noValueOnSuccess=true"),
            new("PUT", "/v2/keys", $"{key}?prevExist=false", "value=created"),
            new("PUT", "/v2/keys", $"{key}?prevExist=true", "ttl=100000&refresh=true"),
            new("PUT", "/v2/keys", $"{key}?prevValue=v", "value=swapped"),
            new("PUT", "/v2/keys", $"{key}?prevIndex=9", "value=swapped"),
            new("PUT", "/v2/keys", $"{directory}/sub", "dir=true&ttl=100000"),
            new("POST", "/v2/keys", directory, "value=queued&ttl=100000"),
            new("DELETE", "/v2/keys", key),
            new("DELETE", "/v2/keys", $"{key}?prevValue=v&prevIndex=9"),
            new("DELETE", "/v2/keys", "/d0?dir=true&recursive=true"),
            new("GET", "/v2/members"),
            new("GET", "/v2/members", "/leader"),
            new("POST", "/v2/members", "", peerUrls),
            new("PUT", "/v2/members", $"/{learner:x}", peerUrls),
            new("DELETE", "/v2/members", $"/{learner:x}"),
            new("GET", "/v2/auth/users"),
            new("GET", "/v2/auth/users", "/u"),
            new("PUT", "/v2/auth/users", "/u", """{"user":"u","password":"p","roles":["r"]}"""),
            new("PUT", "/v2/auth/users", "/u", """{"user":"u","grant":["guest"],"revoke":["r"]}"""),
            new("DELETE", "/v2/auth/users", "/u"),
            new("GET", "/v2/auth/roles"),
            new("GET", "/v2/auth/roles", "/r"),
            new("PUT", "/v2/auth/roles", "/r", $$"""{"role":"r","permissions":{{Permissions}}}"""),
            new("PUT", "/v2/auth/roles", "/r", $$"""{"role":"r","grant":{{Permissions}}}"""),
            new("PUT", "/v2/auth/roles", "/r", $$"""{"role":"r","revoke":{{Permissions}}}"""),
            new("DELETE", "/v2/auth/roles", "/r"),
            new("GET", "/v2/auth/enable"),
            new("PUT", "/v2/auth/enable"),
            new("DELETE", "/v2/auth/enable"),
            new("GET", "/v2/stats", "/self"),
            new("GET", "/v2/stats", "/leader"),
            new("GET", "/v2/stats", "/store"),
            new("GET", "/v2/machines"),
            new("PUT", "/config/local/log", "", """{"Level":"INFO"}"""),
            new("GET", "/health", "?serializable=true&exclude=NOSPACE"),
            new("GET", "/netcd/members"),
            new("GET", "/version"),
            new("GET", "/metrics"),
            new("GET", "/debug/vars"),
        ];
    }

    private object ValueOf(FieldDescriptor field, Random random, int depth) => (field.FieldType, field.Name) switch
    {
        (FieldType.Message, _) => V3(field.MessageType, random, depth + 2),
        (FieldType.Bytes, "range_end") => ByteString.CopyFromUtf8(random.GetItems(["", "", "", "k3", "\0"], 1)[0]),
        (FieldType.Bytes, "name") => ByteString.CopyFromUtf8($"name{random.Next(3)}"),
        (FieldType.Bytes, _) => ByteString.CopyFromUtf8($"k{random.Next(40)}"),
        (FieldType.String, "peerURLs") => urls.Pick(random),
        (FieldType.String, "service") => "",
        (FieldType.String, "hashedPassword") => random.GetItems(["", "", "JDJhJDA0JA=="], 1)[0],
        (FieldType.String, _) when field.ContainingType == AuthenticateRequest.Descriptor => "root",
        (FieldType.String, _) => $"n{random.Next(2)}", // Never root, so that the test can always log in.
        (FieldType.Bool, _) => random.Next(field.Name.StartsWith("ignore", StringComparison.Ordinal) ? 20 : 2) == 0,
        (FieldType.Enum, _) =>
            Enum.ToObject(field.EnumType.ClrType, field.EnumType.Values[random.Next(field.EnumType.Values.Count)].Number),
        (FieldType.UInt64, _) => learner,
        (FieldType.Int64, "TTL") => 100_000L,
        (FieldType.Int64, "ID") => Lease + random.Next(3),
        (FieldType.Int64, "lease") => Lease * random.Next(2),
        (FieldType.Int64, "limit" or "version" or "watch_id") => (long)random.Next(3),
        (FieldType.Int64, _) => revision * random.Next(2),
        _ => throw new NotSupportedException($"Add a value for {field.FullName}."),
    };
}

/// <summary>A v2 request. The route is not mutated; the rest of the target and the body are.</summary>
internal sealed record FuzzedV2Request(string Method, string Route, string Rest = "", string? Body = null);
