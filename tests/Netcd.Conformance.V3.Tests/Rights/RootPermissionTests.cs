using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests which v3 calls are denied to anonymous clients while v2 authentication is enabled.</summary>
public sealed class RootPermissionTests : IDisposable
{
    private const string Denied = "PermissionDenied etcdserver: permission denied";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task With_v2_auth_enabled_anonymous_v3_clients_cannot_change_members_or_compact()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100);
        var self = (await server.MembersAsync())[0].ID;
        IMessage[] publicRequests =
        [
            new PutRequest { Key = ByteString.CopyFromUtf8("k") }, new RangeRequest { Key = ByteString.CopyFromUtf8("k") },
            new LeaseGrantRequest { ID = 5, TTL = 60 }, new MemberListRequest(), new StatusRequest(), new AlarmRequest(),
        ];
        IMessage[] rootRequests =
        [
            new HashRequest(), new HashKVRequest(), new DefragmentRequest(), new MoveLeaderRequest { TargetID = self },
            new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = self, Alarm = AlarmType.Nospace },
            new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = self, Alarm = AlarmType.Nospace },
            new MemberAddRequest { PeerURLs = { $"http://127.0.0.1:{FreePorts.Take()}" } }, new MemberRemoveRequest { ID = 5 },
            new MemberUpdateRequest { ID = 5 }, new MemberPromoteRequest { ID = 5 }, new CompactionRequest { Revision = 1 },
        ];
        foreach (var request in rootRequests)
        {
            Assert.NotEqual(Denied, await server.CallAsync(request));
        }

        Assert.Equal(201, await server.PutAsync("/v2/auth/users/root", """{"user":"root","password":"p"}"""));
        Assert.Equal(200, await server.PutAsync("/v2/auth/enable", ""));

        foreach (var request in rootRequests)
        {
            Assert.Equal((request, Denied), (request, await server.CallAsync(request)));
        }

        foreach (var request in publicRequests)
        {
            Assert.NotEqual((request, Denied), (request, await server.CallAsync(request)));
        }

        Assert.StartsWith("403 ", await server.PostAsync("/v3/maintenance/snapshot", "{}"), StringComparison.Ordinal);
        Assert.StartsWith("403 ", await server.PostAsync("/v3/kv/compaction", """{"revision":"2"}"""), StringComparison.Ordinal);
    }
}
