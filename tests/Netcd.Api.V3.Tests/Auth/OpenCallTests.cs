using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Options;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests the calls that an operator has opened to anybody.</summary>
public sealed class OpenCallTests
{
    [Fact]
    public async Task An_open_call_ignores_credentials_and_opens_no_other()
    {
        await using var running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        var key = ByteString.CopyFromUtf8("k");
        foreach (var request in (IMessage[])
        [
            new LeaseGrantRequest { ID = 1, TTL = 600 }, new PutRequest { Key = key, Lease = 1 },
            new AuthUserAddRequest { Name = "root", Password = "p" }, new AuthUserGrantRoleRequest { User = "root", Role = "root" },
            new AuthEnableRequest(),
        ])
        {
            Assert.Equal(StatusCode.OK, await CallAsync(open: [], request));
        }

        IMessage[] openable =
        [
            new MemberListRequest(), new StatusRequest(), new LeaseKeepAliveRequest { ID = 1 }, new LeaseGrantRequest { TTL = 600 },
            new LeaseTimeToLiveRequest { ID = 1, Keys = true }, new LeaseLeasesRequest(), new AlarmRequest(),
            new CompactionRequest { Revision = 2 }, new MoveLeaderRequest { TargetID = running.Member.Id.Value },
        ];
        Assert.Equal(V3Options.OpenableCalls.Length, openable.Length);
        foreach (var (name, request) in V3Options.OpenableCalls.Zip(openable))
        {
            Assert.Equal((name, StatusCode.Unauthenticated), (name, await CallAsync([.. V3Options.OpenableCalls.Remove(name)], request)));
            Assert.Equal((name, StatusCode.OK), (name, await CallAsync([name], request)));
        }

        Assert.Equal(StatusCode.Unauthenticated, await CallAsync(["Range"], new RangeRequest { Key = key }));

        async Task<StatusCode> CallAsync(string[] open, IMessage request)
        {
            var api = new InProcessV3Api(running.Member, user: null, InProcessV3Api.Options with { OpenCalls = [.. open] });
            var failure = await Record.ExceptionAsync(() => api.CallAsync<IMessage>(request, "an expired token", CancellationToken.None));
            return failure is null ? StatusCode.OK : Assert.IsType<RpcException>(failure).StatusCode;
        }
    }
}
