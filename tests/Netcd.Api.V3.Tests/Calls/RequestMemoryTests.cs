using Grpc.Core;
using Netcd.Api.V3.Calls;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class RequestMemoryTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(0, 10)] // Their share, however full the heap is.
    [InlineData(60, 30)] // Half of what is really free.
    public void Requests_that_just_fit_are_admitted_and_a_refusal_ends_with_them(long freeMiB, long limitMiB)
    {
        var memory = new RequestMemory(shareBytes: 10 * MiB, () => freeMiB * MiB);
        using var first = memory.Reserve();
        using var second = memory.Reserve();
        first.Resize((limitMiB - 1) * MiB);
        second.Resize(MiB);

        Assert.Equal(StatusCode.Unavailable, Assert.Throws<RpcException>(() => second.Resize(MiB + 1)).StatusCode);

        first.Dispose();
        first.Resize(MiB); // A reader that outlives its call takes nothing.
        second.Resize(limitMiB * MiB);
    }
}
