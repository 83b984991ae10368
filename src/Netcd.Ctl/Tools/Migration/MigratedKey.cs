using Google.Protobuf;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>The state that a v3 key should have.</summary>
/// <param name="Key">The v3 key.</param>
/// <param name="Value">Null if the key should not exist.</param>
/// <param name="Expiry">When the v2 key expires, by this machine's monotonic clock; null if it is permanent.</param>
internal sealed record MigratedKey(ByteString Key, string? Value, TimeSpan? Expiry)
{
    /// <summary>Whether the v2 API has hidden bytes of its name or value. It is then not written.</summary>
    public bool IsUnreadable { get; init; }
}
