namespace Netcd.GoText.Tests;

public sealed class EditDistanceTests
{
    [Theory]
    [InlineData("", "get", 3, 3)]
    [InlineData("wacth", "watch", 2, 1)]
    [InlineData("kitten", "sitting", 3, 3)]
    public void A_swap_counts_once_only_on_request(string from, string to, int plain, int withSwaps) => Assert.Equal(
        (plain, withSwaps), (EditDistance.Between(from, to, swapIsOneEdit: false), EditDistance.Between(from, to, swapIsOneEdit: true)));
}
