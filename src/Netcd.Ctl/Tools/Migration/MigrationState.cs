using System.Text.Json;
using Google.Protobuf;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>The value of a migration's state key.</summary>
/// <param name="Top">The v2 directory.</param>
/// <param name="Members">The member IDs of the v2 cluster.</param>
/// <param name="PermanentKeys">The number of keys without a lease under the prefix, which shows whether a client has deleted any.</param>
internal sealed record MigrationState(string Top, IReadOnlyList<string> Members, int PermanentKeys)
{
    /// <summary>The number of all keys under the prefix. Null until a run has verified them, which finishes the migration.</summary>
    public int? FinishedKeys { get; init; }

    /// <summary>Returns null if the value is not a state.</summary>
    public static MigrationState? Parse(ByteString value)
    {
        try
        {
            using var json = JsonDocument.Parse(value.Memory);
            var root = json.RootElement;
            return new MigrationState(
                root.GetProperty("v2Key").ToString(), [.. root.GetProperty("v2Members").EnumerateArray().Select(id => id.ToString())],
                root.GetProperty("permanentKeys").GetInt32())
            {
                FinishedKeys = root.TryGetProperty("finishedKeys", out var keys) ? keys.GetInt32() : null,
            };
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    public bool HasSameSourceAs(MigrationState other) => Top == other.Top && Members.Intersect(other.Members).Any();

    public ByteString Encode()
    {
        using var text = new StringWriter { NewLine = "\n" };
        JsonLine.Print(text, json =>
        {
            json.WriteString("v2Key", Top);
            json.WriteTexts("v2Members", Members);
            json.WriteNumber("permanentKeys", PermanentKeys);
            if (FinishedKeys is { } keys)
            {
                json.WriteNumber("finishedKeys", keys);
            }
        });
        return ByteString.CopyFromUtf8(text.ToString().TrimEnd());
    }
}
