using Netcd.Client.V3;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests the commands at a member whose advertised port serves only gRPC.</summary>
public sealed class GrpcPortTests
{
    [Theory]
    [Trait("Tier", "Integration")]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task A_member_with_a_port_for_HTTP_is_healthy_and_serves_both_APIs(string server)
    {
        using var directory = new TemporaryDirectory();
        var program = server == "etcd" ? ServerProgram.Etcd35 : ServerProgram.Netcd(typeof(GrpcPortTests).Assembly);

        // The test kit waits for HTTP at the client port, so the two change places.
        var options = new ServerOptions { DataDir = directory.Path };
        var (http, grpc) = (options.ClientUrl, $"http://127.0.0.1:{FreePorts.Take()}");
        using var member = await ServerProcess.StartAsync(program, options with
        {
            Extra = ["--listen-client-urls", grpc, "--advertise-client-urls", grpc, "--listen-client-http-urls", http],
        });
        Assert.Equal("OK\n", (await Netcdctl.RunAtAsync(grpc, "put", "/three", "3")).Output);

        foreach (var endpoints in (string[])[grpc, http, $"{grpc},{http}"])
        {
            var doctor = await Netcdctl.RunAtAsync(endpoints, "doctor");
            Assert.True(doctor.ExitCode == 0, doctor.ToString());
            Assert.Matches("(?s)1 of 1 members are healthy.*v3 has 1 key", doctor.Output);
            Assert.Equal(endpoints == grpc, doctor.Output.Contains("are not checked", StringComparison.Ordinal));
            Assert.Matches(@"\n\S+ +leader ", (await Netcdctl.RunAtAsync(endpoints, "top", "--count", "1")).Output);
            Assert.Equal(0, (await Netcdctl.RunV2AtAsync(endpoints, "endpoint", "health")).ExitCode);
        }

        Assert.Equal(0, (await Netcdctl.RunAtAsync(grpc, "endpoint", "health")).ExitCode);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(http, "endpoint", "health")).ExitCode);
        Assert.Equal("2\n", (await Netcdctl.RunAtAsync(http, "set", "/two", "2")).Output);
        Assert.EndsWith("cluster is healthy\n", (await Netcdctl.RunAtAsync(http, "cluster-health")).Output, StringComparison.Ordinal);
        Assert.Equal("2\n", (await Netcdctl.RunAtAsync(http, "get", "/two")).Output); // Each port serves only one API.
        Assert.Contains("serves only v3", (await Netcdctl.RunV2AtAsync(grpc, "ls")).Errors, StringComparison.Ordinal);
        var read = await Netcdctl.RunAsync("etcdctl", ["--endpoints", grpc, .. Netcdctl.TimeoutFlags, "get", "/three"], input: "");
        Assert.Equal((0, "/three\n3\n", ""), (read.ExitCode, read.Output, read.Errors));

        // Only etcd needs a snapshot for a long history.
        using var client = new NetcdV3Client(new NetcdV3ClientOptions { Endpoints = [new Uri(grpc)], RequestTimeout = Poll.Deadline });
        await Parallel.ForAsync(
            0, 10_100, new ParallelOptions { MaxDegreeOfParallelism = 200 },
            async (_, stop) => await client.PutAsync("other", "1", cancellationToken: stop));
        var changes = await Netcdctl.RunAtAsync(grpc, "archive", "changes", "--api", "3", "/three");
        Assert.Equal((0, server == "etcd"), (changes.ExitCode, changes.Errors.Contains("temporary snapshot", StringComparison.Ordinal)));
    }
}
