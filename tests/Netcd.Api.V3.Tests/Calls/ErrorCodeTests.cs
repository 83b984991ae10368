using System.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class ErrorCodeTests
{
    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    public void Each_error_has_the_code_that_it_has_in_that_release(int minor)
    {
        var ours = ListErrors(EtcdFeatures.Of(new Version(3, minor))).ToLookup(static error => error.Status.Detail);
        var lines = File.ReadLines(ServerProgram.InRepository("tests/Netcd.Api.V3.Tests/Calls/EtcdErrorCodes.txt"));
        var compared = (
            from line in lines
            where !line.StartsWith('#')
            let parts = line.Split(" | ")
            let code = parts[0].Split(' ').ElementAtOrDefault(minor - 4) ?? parts[0]
            where code != "-"
            from error in ours[$"etcdserver: {parts[1]}"]
            select (Etcd: code, Netcd: error.Status)).ToList();

        Assert.All(compared, static pair => Assert.Equal(pair.Etcd, $"{pair.Netcd.StatusCode}"));
        Assert.InRange(compared.Count, 50, int.MaxValue);
    }

    /// <summary>A full queue of proposals is left out: every release sends <c>Unknown</c> for it, against its own table.</summary>
    private static IEnumerable<RpcException> ListErrors(EtcdFeatures features) =>
    [
        RpcErrors.NotSupportedForLearner(features),
        .. Enum.GetValues<V3Error>().Select(RpcErrors.Of),
        .. Enum.GetValues<MembershipFailure>().Select(static failure => RpcErrors.Of(new MembershipResult.Failed(failure))),
        .. typeof(ProposalResult).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(static field => field.GetValue(null)).OfType<ProposalResult.Failed>()
            .Where(static failed => failed != ProposalResult.TooManyRequests).Select(RpcErrors.Of),
        .. typeof(RpcErrors).GetMethods(BindingFlags.Static | BindingFlags.Public).Where(static method => method.GetParameters() is [])
            .Select(static method => method.Invoke(null, [])).OfType<RpcException>(),
    ];
}
