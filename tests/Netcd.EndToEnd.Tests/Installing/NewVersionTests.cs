using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Installing;

/// <summary>Replaces the binary of a running server with a new version.</summary>
[Trait("Tier", "System")]
public sealed class NewVersionTests
{
    [Theory]
    [InlineData("cp $1 $2", false)] // Linux refuses it: "Text file busy".
    [InlineData("cp -f $1 $2", true)]
    [InlineData("install -m 755 $1 $2", true)]
    [InlineData("cp $1 $2.new && mv -f $2.new $2", true)]
    [InlineData("tar -cC ${1%/*} netcd | tar -xC ${2%/*}", true)]
    public async Task Copying_a_new_version_over_a_running_one_is_harmless(string copy, bool isReplaced)
    {
        using var directory = new TemporaryDirectory();
        var installed = directory.Child("bin/netcd");
        var next = directory.Child("next/netcd");
        // Copy in a child process. If this process had the binary open for writing, a concurrently started child would inherit the
        // descriptor and make exec fail.
        var prepared = await ShippedBinary.ShellAsync(
            "mkdir ${2%/*} ${3%/*}; cp $1 $2; cp $1 $3; echo next version >>$3", ShippedBinary.Path, installed, next);
        Assert.Equal(string.Empty, prepared.Errors);
        var program = TestServers.Netcd with { Path = installed };
        var options = new ServerOptions { DataDir = directory.Child("data") };
        using (var running = await ServerProcess.StartAsync(program, options))
        {
            var copied = await ShippedBinary.ShellAsync(copy, next, installed);

            Assert.Equal(isReplaced, copied.Status == 0);
            // Code that has not run yet must still be loadable.
            Assert.Equal(201, (await running.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/foo", "value=bar"))).Status);
            Assert.Equal(200, (await running.GetAsync("/v2/keys/?recursive=true&sorted=true")).Status);
            Assert.Equal(200, (await running.GetAsync("/v2/members")).Status);
            Assert.Equal(200, (await running.GetAsync("/metrics")).Status);
            Assert.Equal(404, (await running.GetAsync("/v2/auth/users/nobody")).Status);
            Assert.Equal(143, await running.StopAsync());
        }

        Assert.Equal(isReplaced, new FileInfo(installed).Length == new FileInfo(next).Length);
        using var again = await ServerProcess.StartAsync(program, options);
        Assert.Contains("\"value\":\"bar\"", (await again.GetAsync("/v2/keys/foo")).Body, StringComparison.Ordinal);
    }
}
