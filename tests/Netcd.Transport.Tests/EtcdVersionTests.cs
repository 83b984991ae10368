namespace Netcd.Transport.Tests;

/// <summary>Tests the parsing of member versions.</summary>
public sealed class EtcdVersionTests
{
    [Theory]
    [InlineData("3.4.23", "3.4.23")]
    [InlineData("3.5.0-rc.1", "3.5.0")]
    [InlineData("3.4.23+git", "3.4.23")]
    [InlineData("not_decided", null)]
    [InlineData("-rc.1", null)]
    [InlineData(null, null)]
    public void A_version_is_read_without_its_suffix(string? text, string? numbers) =>
        Assert.Equal(numbers, EtcdVersion.TryParse(text, out var version) ? version.ToString() : null);
}
