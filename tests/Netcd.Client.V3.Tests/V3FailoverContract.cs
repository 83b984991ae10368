using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>A member that goes silent, and credentials that change. No timeout and no ping comes to the client's help.</summary>
public abstract class V3FailoverContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private static readonly V3LockOptions Long = new() { Ttl = TimeSpan.FromHours(1) };

    [Fact]
    public async Task Calls_that_end_by_their_own_token_leave_a_frozen_member()
    {
        using var relay = new FreezingRelay(Server.Port);
        var client = OpenWithoutTimeouts(relay.Url, Server.Url);
        await client.PutAsync(Prefix, "1");
        relay.Freeze();

        await Poll.UntilAsync("a get succeeds", TryGetAsync, () => "");

        // Only a call to the frozen member is still pending at the next poll.
        async Task<string?> TryGetAsync()
        {
            using var impatient = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
            var get = client.GetStringAsync(Prefix, impatient.Token);
            await ((Task)get).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return get.IsCanceled ? null : await get;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Watches_and_locks_move_with_the_client_and_a_write_waits_for_its_caller(int addresses)
    {
        using var relay = new FreezingRelay(Server.Port);
        var client = addresses == 1 ? OpenWithoutTimeouts(relay.Url) : OpenWithoutTimeouts(relay.Url, Server.Url);
        var held = await Client.LockAsync(Prefix + "lock", Long);
        var waiting = client.LockAsync(Prefix + "lock", Long, Deadline);
        await using var watch = client.WatchAsync(Prefix + "key", cancellationToken: Deadline).GetAsyncEnumerator();
        await NextAsync(watch);
        await Poll.UntilAsync(
            "both contend", async () => (await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries.Count == 2 ? "" : null, () => "");

        (addresses == 1 ? relay.FreezeOpenConnections : (Action)relay.Freeze)();
        using var patience = new CancellationTokenSource();
        var write = client.PutAsync(Prefix + "lost", "1", cancellationToken: patience.Token);
        await Client.PutAsync(Prefix + "key", "1");
        await held.DisposeAsync();

        Assert.Equal("1", Assert.Single((await NextAsync(watch)).Changes).Entry.Value);
        await using var next = await waiting;
        Assert.Null(await client.GetAsync(Prefix + "lost", Deadline));
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
    }

    [Fact]
    public async Task An_unanswered_ping_ends_a_write_at_a_member_that_the_client_has_left()
    {
        using var relay = new FreezingRelay(Server.Port);
        var client = Open(OptionsOf(relay.Url, Server.Url) with
        {
            RequestTimeout = Timeout.InfiniteTimeSpan,
            KeepAliveTime = TimeSpan.FromSeconds(2),
            KeepAliveTimeout = TimeSpan.FromSeconds(3),
        });
        await client.PutAsync(Prefix, "1");
        relay.Freeze();

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => client.PutAsync(Prefix, "2", cancellationToken: Deadline));

        Assert.Equal((true, true), (failure.IsTransient, failure.MayHaveBeenApplied));
    }

    [Fact]
    public async Task A_contender_whose_member_freezes_while_it_leaves_the_queue_moves_on()
    {
        using var relay = new FreezingRelay(Server.Port);
        var queue = OpenWithoutTimeouts(relay.Url, Server.Url).QueueOf(Prefix);
        var lease = await Client.Leases.GrantAsync(new() { TTL = 300 });
        var (own, _) = await queue.JoinAsync(lease.ID, "me", Deadline);
        relay.Freeze();

        await queue.LeaveAsync(own, Deadline);

        Assert.Empty((await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries);
    }

    [Fact]
    public async Task A_contender_whose_member_freezes_while_it_joins_the_queue_moves_on()
    {
        using var relay = new FreezingRelay(Server.Port);
        var client = Open(OptionsOf(relay.Url, Server.Url) with
        {
            RequestTimeout = Timeout.InfiniteTimeSpan,
            KeepAliveTime = Timeout.InfiniteTimeSpan,
            Wrap = next => new BeforeRequestHandler(next, "Txn", relay.Freeze),
        });

        await using var held = await client.LockAsync(Prefix, Long, Deadline);

        Assert.Equal(held.Key, Assert.Single((await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries).Key);
    }

    [Fact]
    public async Task A_lost_lease_is_revoked_once_its_TTL_is_over_and_a_member_is_back()
    {
        using var relay = new TcpRelay(Server.Port);
        var lost = await Open(OptionsOf(relay.Url) with { Time = Clock }).LockAsync(Prefix, Long);
        await relay.CutAsync();
        Clock.Jump(Long.Ttl * 0.95);
        await UntilCanceledAsync(lost.Lost);
        relay.Restore();

        // Its holder may still be stopping.
        await Clock.WaitForTimersAsync(Long.Ttl * 0.05);
        Assert.NotNull(await Client.GetAsync(lost.Key));
        Clock.Jump(Long.Ttl * 0.05);

        await Poll.UntilAsync("the key is gone", FindGoneAsync, () => "");

        async Task<string?> FindGoneAsync()
        {
            Clock.Advance(TimeSpan.FromMilliseconds(10)); // For a backoff.
            return await Client.GetAsync(lost.Key) is null ? "" : null;
        }
    }

    [Fact]
    public async Task A_first_renewal_that_has_waited_for_a_whole_TTL_is_not_the_last()
    {
        using var relay = new TcpRelay(Server.Port);
        await relay.CutAsync();
        var lease = await Client.Leases.GrantAsync(new() { TTL = 300 });
        var failures = 0;
        var client = Open(OptionsOf(relay.Url) with
        {
            Time = Clock,
            RequestTimeout = Timeout.InfiniteTimeSpan,
            OnTransientFailure = _ => Interlocked.Increment(ref failures),
        });
        await using var renewals = client.Leases.KeepAliveAsync(lease.ID, Deadline).GetAsyncEnumerator();
        var first = NextAsync(renewals);
        await Poll.UntilAsync("an attempt has failed", () => Volatile.Read(ref failures) > 0);
        Clock.Jump(TimeSpan.FromHours(1));
        relay.Restore();
        await Poll.UntilAsync("it is renewed", () =>
        {
            Clock.Advance(TimeSpan.FromMilliseconds(10)); // For a backoff.
            return first.IsCompleted;
        });

        var second = NextAsync(renewals);
        Clock.Jump(TimeSpan.FromSeconds(100));

        Assert.Equal(300, (await second).TTL);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_lease_is_renewed_behind_a_proxy_that_cancels_a_renewal_whose_request_stream_has_ended()
    {
        using var proxy = new GrpcProxy(Server.Url);
        var client = Open(OptionsOf(proxy.Url));
        var lease = await Client.Leases.GrantAsync(new() { TTL = 300 });

        Assert.Equal(300, (await client.Leases.KeepAliveOnceAsync(lease.ID, Deadline)).TTL);
    }

    [Fact]
    public async Task A_canceled_waiter_returns_without_a_member_and_leaves_the_queue_later()
    {
        using var relay = new TcpRelay(Server.Port);
        using var impatient = new CancellationTokenSource();
        await using var held = await Client.LockAsync(Prefix, Long);
        var waiting = Open(OptionsOf(relay.Url)).LockAsync(Prefix, Long, impatient.Token);
        await UntilKeysAsync(2);
        await relay.CutAsync();

        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        relay.Restore();

        await UntilKeysAsync(1);

        Task UntilKeysAsync(int count) => Poll.UntilAsync(
            $"{count} contend",
            async () => (await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries.Count == count ? "" : null,
            () => "");
    }

    [Fact]
    public async Task A_running_client_takes_new_certificate_files_and_a_new_password()
    {
        using var certificates = new CertificateFolder();
        var (good, own, port) = (certificates.Good, certificates.UntrustedAuthority.Issue("own"), FreePorts.Take());
        using var member = await ServerProcess.StartAsync(Server.Program, new ServerOptions
        {
            DataDir = certificates.Child("data"),
            SecureClientPort = port,
            Extra =
            [
                "--cert-file", good.CertFile, "--key-file", good.KeyFile, "--client-cert-auth", "--trusted-ca-file",
                certificates.Authority.File, "--bcrypt-cost", "4",
            ],
        });
        await member.EnableRootAsync("first");
        var (caFile, refusals) = (certificates.Child("trusted.pem"), 0);
        var passwords = new Queue<string?>([null, "first", "second"]);
        File.Copy(certificates.UntrustedAuthority.File, caFile);
        var client = Open(NetcdV3ClientOptions.Parse($"127.0.0.1:{port};CaFile={caFile};CertFile={own.CertFile};KeyFile={own.KeyFile}") with
        {
            UserName = "root",
            PasswordProvider = _ => new(passwords.Peek() ?? throw new IOException(passwords.Dequeue())),
            RequestTimeout = Timeout.InfiniteTimeSpan,
            OnTransientFailure = _ => Interlocked.Increment(ref refusals),
        });
        var put = client.PutAsync("key", "1", cancellationToken: Deadline);
        await Poll.UntilAsync("the provider and the handshake have failed", () => Volatile.Read(ref refusals) >= 2);

        own.ReplaceBy(certificates.Authority.Issue("renewed"));
        File.Copy(certificates.Authority.File, caFile, overwrite: true);
        await put;
        await client.Auth.UserChangePasswordAsync(new() { Name = "root", Password = "second" }, Deadline);
        passwords.Dequeue();

        Assert.Equal(1, (await client.GetAsync("key", Deadline))!.Version);
    }

    private NetcdV3Client OpenWithoutTimeouts(params string[] urls) =>
        Open(OptionsOf(urls) with { RequestTimeout = Timeout.InfiniteTimeSpan, KeepAliveTime = Timeout.InfiniteTimeSpan });

    private sealed class BeforeRequestHandler(HttpMessageHandler next, string method, Action action) : DelegatingHandler(next)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.EndsWith(method, StringComparison.Ordinal))
            {
                action();
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
