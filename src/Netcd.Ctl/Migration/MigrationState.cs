using System.Text.Json;
using Google.Protobuf;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Migration;

/// <summary>The value of a migration's state key.</summary>
/// <param name="Top">The v2 directory.</param>
/// <param name="Members">The member IDs of the v2 cluster.</param>
/// <param name="PermanentKeys">The number of keys without a lease under the prefix, which shows whether a client has deleted any.</param>
internal sealed record MigrationState(string Top, IReadOnlyList<string> Members, int PermanentKeys)
{
    /// <summary>Returns null if the value is not a state.</summary>
    public static MigrationState? Parse(ByteString value)
    {
        try
        {
            using var json = JsonDocument.Parse(value.Memory);
            var root = json.RootElement;
            return new MigrationState(
                root.GetProperty("v2Key").ToString(), [.. root.GetProperty("v2Members").EnumerateArray().Select(id => id.ToString())],
                root.GetProperty("permanentKeys").GetInt32());
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    public bool HasSameSourceAs(MigrationState other) => Top == other.Top && Members.Intersect(other.Members).Any();

    public ByteString Encode()
    {
        using var text = new StringWriter();
        JsonLine.Print(text, json =>
        {
            json.WriteString("v2Key", Top);
            json.WriteTexts("v2Members", Members);
            json.WriteNumber("permanentKeys", PermanentKeys);
        });
        return ByteString.CopyFromUtf8(text.ToString().TrimEnd());
    }
}
