using Netcd.Flags;

namespace Netcd.Tests.Flags;

public sealed class StrayTextTests
{
    [Theory]
    [InlineData("/data\r", "the value ends with a carriage return")]
    [InlineData("/data\r\n", "the value ends with a line feed")]
    [InlineData("\"/data\"", "the value has quotes around it")]
    [InlineData("'/data'", "the value has quotes around it")]
    [InlineData("\u201C/data\u201D", "the value has quotes around it")]
    [InlineData("/data ", "the value has a blank at its end")]
    [InlineData("/data\u00A0", "the value has a blank at its end")]
    [InlineData(" /data", "the value has a blank at its beginning")]
    [InlineData("a\tb", "the value has a control character in it, U+0009")]
    [InlineData("\uFEFF/data", "the value has a control character in it, U+FEFF")]
    public void Stray_characters_are_reported(string text, string cause) => Assert.Equal(cause, StrayText.Detect(text)?.Cause);

    [Theory]
    [InlineData("")]
    [InlineData("\"")]
    [InlineData("/my data/etcd's")]
    [InlineData("\u0645\u06CC\u200C\u062E\u0648\u0627\u0647\u0645")] // A Persian word with a joiner in it.
    public void Plausible_values_are_not_reported(string text) => Assert.Null(StrayText.Detect(text));

    [Fact]
    public void A_value_is_shown_in_one_line() => Assert.Equal("a\\r\\n\\t\\u0007\\u202eb", StrayText.Sanitize("a\r\n\t\a\u202Eb"));

    [Theory]
    [InlineData("http://proxy:3128", "http://proxy:3128")]
    [InlineData("http://user:secret@proxy:3128", "http://user:***@proxy:3128")]
    [InlineData("a=http://u:s@a:1,b=http://u:s@b:1", "a=http://u:***@a:1,b=http://u:***@b:1")]
    public void A_value_is_shown_without_passwords(string text, string shown) => Assert.Equal(shown, StrayText.Sanitize(text));
}
