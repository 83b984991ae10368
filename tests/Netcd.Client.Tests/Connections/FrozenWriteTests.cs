using System.Net;
using Netcd.Client.Keys;
using Netcd.TestKit.Time;

namespace Netcd.Client.Tests.Connections;

/// <summary>How long a write waits at a member that has received it and then froze. The time is virtual.</summary>
public sealed class FrozenWriteTests
{
    private static readonly Uri Frozen = new("http://frozen:2379");
    private static readonly Uri Healthy = new("http://healthy:2379");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_waits_for_its_timeout_but_a_renewal_ends_when_the_client_leaves(bool isRenewal)
    {
        SynchronizationContext.SetSynchronizationContext(null);
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var client = new NetcdClient(
            new NetcdClientOptions { Endpoints = [Frozen, Healthy], Wrap = _ => new Members(), Time = clock });

        var write = client.Keys.RefreshAsync("/a", TimeSpan.FromMinutes(1), new WriteOptions { IsHarmlessIfLate = isRenewal });
        clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal((Healthy, isRenewal), (client.Endpoints[0], write.IsCompleted));
        clock.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(Frozen, Assert.Single((await Assert.ThrowsAsync<ClusterUnavailableException>(() => write)).Failures).Endpoint);
    }

    [Fact]
    public void The_join_of_a_lock_ends_when_the_client_leaves()
    {
        SynchronizationContext.SetSynchronizationContext(null);
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var client = new NetcdClient(
            new NetcdClientOptions { Endpoints = [Frozen, Healthy], Wrap = _ => new Members(), Time = clock });

        var join = client.Keys.EnqueueAsync("/lock", "me", TimeSpan.FromMinutes(1), CancellationToken.None);
        clock.Advance(TimeSpan.FromSeconds(3));

        Assert.True(join.IsCompleted);
    }

    private sealed class Members : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await (request.Content?.CopyToAsync(Stream.Null, cancellationToken) ?? Task.CompletedTask);
            if (request.RequestUri!.Host == Frozen.Host)
            {
                var never = new TaskCompletionSource();
                using var canceling = cancellationToken.Register(() => never.SetCanceled(cancellationToken));
                await never.Task;
            }

            return new HttpResponseMessage(HttpStatusCode.OK);
        }
    }
}
