using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

public sealed class WithoutGatewayTests
{
    private const string Flag = "--enable-grpc-gateway=false";

    [Fact]
    public async Task Both_serve_gRPC_but_no_JSON_when_the_gateway_is_disabled()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await V3Server.StartEtcdAsync(directory.Child("etcd"), Flag);
        using var netcd = await V3Server.StartNetcdAsync(directory.Child("netcd"), snapshotCount: 100, Flag);

        var expected = await etcd.PostAsync("/v3/maintenance/status", "{}");

        Assert.StartsWith("404 ", expected, StringComparison.Ordinal);
        Assert.Equal(expected, await netcd.PostAsync("/v3/maintenance/status", "{}"));
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8("k") };
        Assert.Equal(await etcd.CallAsync(range), await netcd.CallAsync(range));
    }
}
