using System.Threading.Channels;
using Grpc.Core;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>Watches and sessions of the v3 client across compactions, restores and faults of a member.</summary>
public sealed class V3ResumeTests
{
    [Fact]
    public async Task An_idle_watch_survives_a_compaction_of_other_keys_and_a_restart()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var clock = new ProgressClock();
        var client = cluster.CreateV3Client(options => options with { Time = clock, RequestTimeout = Poll.Deadline });
        var watch = client.WatchAsync("quiet").GetAsyncEnumerator(); // Ends with the client.
        await watch.MoveNextAsync();
        await cluster.V3Client.PutAsync("busy", "1");
        var revision = await cluster.V3Client.PutAsync("busy", "2");
        var next = watch.MoveNextAsync().AsTask();

        for (var reports = 0; reports < 3; reports++)
        {
            await clock.EndPauseAsync(); // The next pause begins once the watch has read the member's report.
        }

        await cluster.V3Client.Keys.CompactAsync(new CompactionRequest { Revision = revision });
        await cluster.Members[0].StopAsync();
        await cluster.Members[0].StartAsync();
        await cluster.CreateV3Client().PutAsync("quiet", "last");

        await next.WaitAsync(Poll.Deadline);
        Assert.Equal("last", Assert.Single(watch.Current.Changes).Entry.Value.ToString());
    }

    [Fact]
    public async Task A_watch_and_a_lock_end_when_the_revision_goes_back()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("key", "1");
        await using var held = await cluster.V3Client.LockAsync("lock", new() { Ttl = TimeSpan.FromHours(1) });
        await using var watch = cluster.V3Client.WatchAsync("key").GetAsyncEnumerator();
        await watch.MoveNextAsync();

        await cluster.Members[0].KillAsync();
        Directory.Delete(cluster.Members[0].DataDirectory, recursive: true);
        await cluster.Members[0].StartAsync();

        var failure = await Assert.ThrowsAsync<WatchCanceledException>(() => watch.MoveNextAsync().AsTask().WaitAsync(Poll.Deadline));
        Assert.Equal(1, failure.CompactRevision);
        Assert.Contains("List the keys again", failure.Message, StringComparison.Ordinal);
        await Poll.UntilAsync("the lock is lost", () => !held.IsHeld);
    }

    [Theory]
    [InlineData(StatusCode.Unknown, "not a primary lessor", true)]
    [InlineData(StatusCode.Unknown, "context deadline exceeded", true)]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: too many requests", true)]
    [InlineData(StatusCode.PermissionDenied, "etcdserver: permission denied", false)]
    public async Task A_session_survives_a_fault_of_a_member_but_not_a_refusal(StatusCode status, string message, bool survives)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var renewals = 0;
        var client = cluster.CreateV3Client(options => options with
        {
            Wrap = next => new RenewalHandler(next, () => Interlocked.Increment(ref renewals) > 1 ? null : new()
            {
                Headers = { { "grpc-status", $"{(int)status}" }, { "grpc-message", Uri.EscapeDataString(message) } },
            }),
        });
        await using var session = await client.OpenSessionAsync(TimeSpan.FromHours(1));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(21));

        await Poll.UntilAsync("the renewal is repeated or given up", () => Volatile.Read(ref renewals) > 1 || !session.IsAlive);
        Assert.Equal(survives, session.IsAlive);
    }

    /// <summary>The system's clock, except that only the test ends the pause before a watch's progress request.</summary>
    private sealed class ProgressClock : TimeProvider
    {
        private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

        private readonly Channel<Action> _pauses = Channel.CreateUnbounded<Action>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var isPause = dueTime == Pause && _pauses.Writer.TryWrite(() => callback(state));
            return base.CreateTimer(callback, state, isPause ? Timeout.InfiniteTimeSpan : dueTime, period);
        }

        public async Task EndPauseAsync() => (await _pauses.Reader.ReadAsync().AsTask().WaitAsync(Poll.Deadline))();
    }

    /// <summary>Responds to a renewal with an error, if there is one.</summary>
    private sealed class RenewalHandler(HttpMessageHandler next, Func<HttpResponseMessage?> error) : DelegatingHandler(next)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri?.AbsolutePath == "/etcdserverpb.Lease/LeaseKeepAlive" && error() is { } response
                ? Task.FromResult(response)
                : base.SendAsync(request, cancellationToken);
    }
}
