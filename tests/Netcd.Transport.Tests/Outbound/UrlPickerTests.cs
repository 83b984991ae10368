using Netcd.Transport.Outbound;

namespace Netcd.Transport.Tests.Outbound;

/// <summary>Tests which of a peer's URLs is used.</summary>
public sealed class UrlPickerTests
{
    [Fact]
    public void Failures_rotate_through_the_URLs_round_robin()
    {
        var urls = new UrlPicker(["http://a:1", "http://b:1"]);
        var first = urls.Current;
        Assert.Equal("a", first.Host);
        urls.MarkUnreachable(first);
        urls.MarkUnreachable(first); // A second caller reports the same failure later. The other URL has not failed.
        Assert.Equal("b", urls.Current.Host);
        urls.MarkUnreachable(urls.Current);
        Assert.Equal("a", urls.Current.Host);
    }

    [Fact]
    public void New_URLs_are_used_at_once_and_invalid_ones_are_rejected()
    {
        var urls = new UrlPicker(["http://a:1", "http://b:1"]);
        urls.MarkUnreachable(urls.Current);
        urls.Replace(["http://c:1"]);
        Assert.Equal("c", urls.Current.Host);
        Assert.Throws<UriFormatException>(() => urls.Replace(["nonsense"]));
        Assert.Throws<UriFormatException>(() => urls.Replace([]));
        Assert.Equal("c", urls.Current.Host);
    }
}
