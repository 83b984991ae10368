namespace Netcd.GoText.Tests;

public sealed class GoUrlTests
{
    [Theory]
    [InlineData("\t", @"\t")]
    [InlineData("\a\v", @"\a\v")]
    [InlineData("\u0001é\u00a0", @"\x01é\u00a0")]
    public void An_invalid_URL_is_quoted_as_in_Go(string path, string quoted) => Assert.Equal(
        $"parse \"http://127.0.0.1:1/{quoted}\": net/url: invalid control character in URL",
        GoUrl.ValidateMemberUrl($"http://127.0.0.1:1/{path}"));
}
