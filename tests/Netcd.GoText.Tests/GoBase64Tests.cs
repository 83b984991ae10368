namespace Netcd.GoText.Tests;

/// <summary>Matches Go 1.19's standard base64 decoding, as observed through etcd 3.4.23.</summary>
public sealed class GoBase64Tests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("Zm9v", "666F6F")]
    [InlineData("Zm9vZg==", "666F6F66")]
    [InlineData("Zm9vZh==", "666F6F66")] // The unused bits of the last digit need not be zero.
    [InlineData("Zm9vZm/\n=\n", "666F6F666F")]
    [InlineData("\r\nZ\nm9vZg\n=\n=\n", "666F6F66")]
    public void Line_breaks_are_allowed_anywhere(string text, string bytes) =>
        Assert.Equal(bytes, Convert.ToHexString(GoBase64.Decode(text)));

    [Theory]
    [InlineData("%%%", 0)]
    [InlineData("Zm 9v", 2)]
    [InlineData("Zm-_", 2)]
    [InlineData("Zm9vé", 4)]
    [InlineData("Z", 0)] // An incomplete group is reported at its first byte.
    [InlineData("Zm9vZg", 4)]
    [InlineData("Zm9vZg=", 7)]
    [InlineData("Zm9v=", 4)]
    [InlineData("Zm=v", 2)]
    [InlineData("=m9v", 0)]
    [InlineData("Zm9vZg===", 8)]
    [InlineData("Zm9vZg==Zm9v", 8)]
    [InlineData("Zm9vZmY=Zg==", 8)]
    [InlineData("\nZm9v%", 5)]
    public void An_error_reports_the_byte_offset(string text, int offset)
    {
        var malformed = Assert.Throws<FormatException>(() => GoBase64.Decode(text));

        Assert.Equal($"illegal base64 data at input byte {offset}", malformed.Message);
    }
}
