using System.Text;
using Netcd.GoText;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Ctl.Recovery;

/// <summary>What an entry of the log does, in one line.</summary>
internal static class Description
{
    /// <exception cref="WireFormatException">The entry holds no request.</exception>
    public static string Of(Entry entry)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            var change = ConfChangeCodec.Decode(entry.Data.Span);
            return $"{change.Type} {change.Member} {Encoding.UTF8.GetString(change.Context.Span)}".TrimEnd();
        }

        return entry.Data.IsEmpty ? "a leader begins its term"
            : LoggedRequest.Read(entry.Data.Span)?.ToString() ?? V3Description.Of(entry.Data);
    }

    /// <summary>A key with its value.</summary>
    public static string Of(ReadOnlySpan<byte> key, byte[]? value, long expirationNs) =>
        GoQuote.Quote(key) + (value is null ? " is a directory" : $" = {GoQuote.Quote(value)}")
        + (expirationNs == 0 ? "" : $" expires={StoredTime.Of(expirationNs)}");
}
