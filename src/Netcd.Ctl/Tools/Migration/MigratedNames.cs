using System.Text.Json;
using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>
/// The v3 users and roles that came from one v2 cluster, recorded in a v3 key. Any other of the same name may be somebody else's.
/// </summary>
internal sealed class MigratedNames(IReadOnlyList<string> v2Members)
{
    private const string KeyPrefix = "netcdctl-migrate-users:"; // Without a slash, so that it is in the prefix of no migration.

    private ByteString _key = ByteString.CopyFromUtf8(KeyPrefix + v2Members[0]);

    public HashSet<string> Users { get; } = new(StringComparer.Ordinal);

    public HashSet<string> Roles { get; } = new(StringComparer.Ordinal);

    public static async Task<MigratedNames> ReadAsync(NetcdV3Client v3, IReadOnlyList<string> v2Members)
    {
        var (names, range) = (new MigratedNames(v2Members), V3KeyRange.Prefix(KeyPrefix));
        var records = await v3.Keys.RangeAsync(new RangeRequest { Key = range.Key, RangeEnd = range.End });
        foreach (var key in records.Kvs)
        {
            names.Add(key);
        }

        return names;
    }

    public Task WriteAsync(NetcdV3Client v3)
    {
        using var text = new StringWriter();
        JsonLine.Print(text, json =>
        {
            json.WriteTexts("v2Members", v2Members);
            json.WriteTexts("users", Users.Order(StringComparer.Ordinal));
            json.WriteTexts("roles", Roles.Order(StringComparer.Ordinal));
        });
        return v3.Keys.PutAsync(new PutRequest { Key = _key, Value = ByteString.CopyFromUtf8(text.ToString().TrimEnd()) });
    }

    private void Add(KeyValue record)
    {
        try
        {
            using var json = JsonDocument.Parse(record.Value.Memory);
            var (members, users, roles) = (Texts("v2Members"), Texts("users"), Texts("roles"));
            if (members.Intersect(v2Members).Any())
            {
                _key = record.Key;
                Users.UnionWith(users);
                Roles.UnionWith(roles);
            }

            string[] Texts(string name) => [.. json.RootElement.GetProperty(name).EnumerateArray().Select(text => text.ToString())];
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            // Not a record, so it vouches for no name.
        }
    }
}
