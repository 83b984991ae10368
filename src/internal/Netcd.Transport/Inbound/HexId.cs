using System.Globalization;
using System.Text;
using Netcd.Raft;

namespace Netcd.Transport.Inbound;

/// <summary>Parses a member ID in the hexadecimal form used in paths and headers.</summary>
internal static class HexId
{
    public static bool TryParse(ReadOnlySpan<byte> text, out MemberId member)
    {
        var isNumber = ulong.TryParse(
            Encoding.ASCII.GetString(text), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value);
        member = new MemberId(value);
        return isNumber;
    }
}
