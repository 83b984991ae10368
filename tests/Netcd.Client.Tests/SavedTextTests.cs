using System.Text;
using Netcd.SharedSource;

namespace Netcd.Client.Tests;

public sealed class SavedTextTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void Unicode_with_a_byte_order_mark_is_decoded(string name)
    {
        const string Text = "grün 配置 😀 \ufffd\r\n";
        var encoding = Encoding.GetEncoding(name);

        Assert.Equal(Text, SavedText.Decode([.. encoding.Preamble, .. encoding.GetBytes(Text)]));
    }

    [Theory]
    [InlineData("6772fc6e")] // Windows-1252.
    [InlineData("efbbbf6772fc6e")] // The same behind the mark of UTF-8.
    [InlineData("6772c3")] // Cut off within a letter.
    [InlineData("67007200")] // UTF-16 without a mark.
    [InlineData("fffe61000a")] // UTF-16 with an appended line feed.
    [InlineData("fffe00d86100")] // Half of a surrogate pair.
    [InlineData("fffe000000001100")] // UTF-32 beyond the last character.
    public void Other_bytes_are_no_text(string hex) => Assert.Null(SavedText.Decode(Convert.FromHexString(hex)));
}
