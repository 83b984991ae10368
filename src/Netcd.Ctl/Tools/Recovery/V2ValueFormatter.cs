using System.Text;
using System.Text.RegularExpressions;
using Netcd.GoText;
using Netcd.Server.V2.Auth;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Quotes the value of a v2 key. Hides the password hash in the record of a v2 user.</summary>
internal static partial class V2ValueFormatter
{
    [GeneratedRegex(@"(?<=""password""\s*:\s*"")(?:[^""\\]|\\.)+")]
    private static partial Regex PasswordHash { get; }

    public static string Format(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => GoQuote.Quote(key.StartsWith(V2AuthKeys.Users.Span)
        ? Encoding.Latin1.GetBytes(PasswordHash.Replace(Encoding.Latin1.GetString(value), "(hidden)"))
        : value);
}
