using System.Text.Json;

namespace Netcd.Client.Keys;

/// <summary>Parses events and nodes from response JSON in a single pass.</summary>
internal static class KeyEventReader
{
    /// <exception cref="NetcdException">The JSON is not an event.</exception>
    public static KeyEvent Read(ReadOnlySpan<byte> json)
    {
        try
        {
            // Allow deeply nested listings. The recursive parser has stack space for a few thousand levels.
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = 4096 });
            reader.Read();
            var (action, node, previous) = (default(string), default(KeyNode), default(KeyNode));
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                if (reader.ValueTextEquals("action"))
                {
                    reader.Read();
                    action = reader.GetString();
                }
                else if (reader.ValueTextEquals("node"))
                {
                    reader.Read();
                    node = ReadNode(ref reader);
                }
                else if (reader.ValueTextEquals("prevNode"))
                {
                    reader.Read();
                    previous = ReadNode(ref reader);
                }
                else
                {
                    reader.Skip();
                }
            }

            // With noValueOnSuccess, the response has no node.
            return new KeyEvent { Action = ActionOf(action), Node = node ?? new KeyNode { Key = "" }, PreviousNode = previous };
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or FormatException)
        {
            throw new NetcdException("The response is not JSON from the keys API; is the endpoint a client URL?", malformed);
        }
    }

    private static KeyNode? ReadNode(ref Utf8JsonReader reader)
    {
        if (reader.TokenType == JsonTokenType.Null)
        {
            return null;
        }

        var (key, value, isDirectory, created, modified) = ("/", default(string), false, 0UL, 0UL);
        var (timeToLive, expiration, nodes) = (default(TimeSpan?), default(DateTimeOffset?), default(List<KeyNode>));
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("key"))
            {
                reader.Read();
                key = reader.GetString() ?? "/";
            }
            else if (reader.ValueTextEquals("value"))
            {
                reader.Read();
                value = reader.GetString();
            }
            else if (reader.ValueTextEquals("dir"))
            {
                reader.Read();
                isDirectory = reader.GetBoolean();
            }
            else if (reader.ValueTextEquals("createdIndex"))
            {
                reader.Read();
                created = reader.GetUInt64();
            }
            else if (reader.ValueTextEquals("modifiedIndex"))
            {
                reader.Read();
                modified = reader.GetUInt64();
            }
            else if (reader.ValueTextEquals("ttl"))
            {
                reader.Read();
                timeToLive = TimeSpan.FromSeconds(reader.GetInt64());
            }
            else if (reader.ValueTextEquals("expiration"))
            {
                reader.Read();
                expiration = reader.GetDateTimeOffset();
            }
            else if (reader.ValueTextEquals("nodes"))
            {
                nodes = ReadNodes(ref reader);
            }
            else
            {
                reader.Skip();
            }
        }

        return new KeyNode
        {
            Key = key,
            Value = value,
            IsDirectory = isDirectory,
            CreatedIndex = created,
            ModifiedIndex = modified,
            TimeToLive = expiration is null ? null : timeToLive ?? TimeSpan.Zero, // Members omit a TTL of zero.
            Expiration = expiration,
            Nodes = nodes ?? [],
        };
    }

    private static List<KeyNode> ReadNodes(ref Utf8JsonReader reader)
    {
        var nodes = new List<KeyNode>();
        reader.Read();
        while (reader.TokenType != JsonTokenType.Null && reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (ReadNode(ref reader) is { } node)
            {
                nodes.Add(node);
            }
        }

        return nodes;
    }

    private static KeyAction ActionOf(string? action) => action switch
    {
        "get" => KeyAction.Get,
        "set" => KeyAction.Set,
        "create" => KeyAction.Create,
        "update" => KeyAction.Update,
        "compareAndSwap" => KeyAction.CompareAndSwap,
        "delete" => KeyAction.Delete,
        "compareAndDelete" => KeyAction.CompareAndDelete,
        "expire" => KeyAction.Expire,
        _ => throw new FormatException($"'{action}' is not an action of the keys API"),
    };
}
