using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

public sealed class QuotaTests : IDisposable
{
    private const string NoSpace = "ResourceExhausted etcdserver: mvcc: database space exceeded";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Writes_over_quota_fail_until_space_is_freed_and_the_alarm_is_disarmed()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100, "--quota-backend-bytes", "2000000");
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[100_000]) };
        var puts = 0;
        while (await server.CallAsync(put) != NoSpace)
        {
            Assert.True(++puts < 25, "2.5 MB went into 2 MB.");
        }

        Assert.InRange(puts, 10, 25);
        Assert.Contains("NOSPACE", await server.CallAsync(new AlarmRequest()), StringComparison.Ordinal);
        Assert.Equal(NoSpace, await server.CallAsync(new PutRequest { Key = put.Key })); // Even a tiny put fails.

        await server.CallAsync(new CompactionRequest { Revision = puts + 1 });
        await Poll.UntilAsync(
            "there is room again",
            async () =>
            {
                await server.DisarmAlarmsAsync();
                return await server.CallAsync(put) is NoSpace ? null : "done";
            },
            explain: static () => "");
    }
}
