using Netcd.Api.Tests.Running;

namespace Netcd.Api.Tests.Debug;

public sealed class ScrubEndpointTests
{
    private const string Path = "/config/local/scrub";

    [Fact]
    public async Task Only_root_sees_and_starts_a_pass()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SetUpAuthAsync();

        Assert.Equal(401, (await server.GetAsync(Path)).Status);
        Assert.Equal(401, (await server.SendAsAsync("root:wrong", "PUT", Path)).Status);
        Assert.Equal(405, (await server.SendAsAsync("root:pw", "POST", Path)).Status);
        Assert.Equal("{\"running\":false,\"readBytes\":0,\"damage\":[]}\n", (await server.SendAsAsync("root:pw", "GET", Path)).Body);
        Assert.Matches("\"running\":true|\"lastEnd\"", (await server.SendAsAsync("root:pw", "PUT", Path)).Body);
    }
}
