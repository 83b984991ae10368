using System.Collections.Concurrent;
using System.Text;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Tests.Auth;

[Trait("Threads", "Real")]
public sealed class LoginQueueTests : IDisposable
{
    private readonly SemaphoreSlim _entered = new(initialCount: 0);
    private readonly SemaphoreSlim _gate = new(initialCount: 0);
    private readonly ConcurrentQueue<string> _verified = new();
    private readonly LoginQueue _queue;

    public LoginQueueTests() => _queue = new LoginQueue(DedicatedThreads.Instance, threadsMax: 1, Verify);

    public void Dispose()
    {
        _gate.Release(10_000); // Unblocks any verification that is still waiting.
    }

    [Fact]
    public async Task Origins_are_served_round_robin()
    {
        List<Task<bool>> all = [Enqueue("a", "a0")];
        await _entered.WaitAsync(); // a0 is being verified; the others will queue.
        foreach (var name in new[] { "a1", "a2", "a3", "b1", "b2", "c1" })
        {
            all.Add(Enqueue(name[..1], name));
        }

        _gate.Release(all.Count);
        await Task.WhenAll(all);

        Assert.Equal(["a0", "a1", "b1", "c1", "a2", "b2", "a3"], _verified);
    }

    [Fact]
    public async Task Identical_attempts_are_verified_once()
    {
        List<Task<bool>> all = [Enqueue("a", "a0")];
        await _entered.WaitAsync();
        all.AddRange(Enumerable.Range(0, 64).Select(i => Enqueue($"{i}", "same")));

        _gate.Release(2);

        Assert.All(await Task.WhenAll(all), Assert.True);
        Assert.Equal(["a0", "same"], _verified);
    }

    [Fact]
    public async Task A_canceled_attempt_is_not_verified()
    {
        using var cancellation = new CancellationTokenSource();
        var first = Enqueue("a", "a0");
        await _entered.WaitAsync();
        var second = Enqueue("a", "a1", cancellationToken: cancellation.Token);
        var third = Enqueue("a", "a2");

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        _gate.Release(2);
        await Task.WhenAll(first, third);

        Assert.Equal(["a0", "a2"], _verified);
    }

    [Fact]
    public async Task The_queue_and_the_share_of_one_origin_are_bounded()
    {
        var first = Enqueue("a", "first");
        await _entered.WaitAsync();
        var fromOneOrigin = Enumerable.Range(0, 768).Select(i => TryEnqueue("a", $"a{i}")).ToArray();
        Assert.All(fromOneOrigin, Assert.NotNull);
        Assert.Null(TryEnqueue("a", "one too many"));

        var fromOthers = Enumerable.Range(0, 256).Select(i => TryEnqueue($"{i}", $"b{i}")).ToArray();
        Assert.All(fromOthers, Assert.NotNull);
        Assert.Null(TryEnqueue("z", "one too many"));
        Assert.NotNull(TryEnqueue("z", "a7")); // Joins an identical attempt that is already queued.

        _gate.Release(2000);
        await first;
        await Task.WhenAll(fromOneOrigin.Concat(fromOthers).OfType<Task<bool>>());
        Assert.NotNull(TryEnqueue("a", "later"));
    }

    [Fact]
    public async Task A_flood_from_many_origins_leaves_room_for_a_new_origin()
    {
        var first = Enqueue("a", "first");
        await _entered.WaitAsync();
        var flood = Flood(originCount: 100, attemptCount: 1024, isKnown: false);
        var honest = TryEnqueue("honest", "honest");

        Assert.NotNull(honest);
        Assert.InRange(flood.Count, 768, 1023);
        _gate.Release(2000);
        Assert.True(await honest);
        await Task.WhenAll([first, .. flood]);
    }

    [Fact]
    public async Task A_full_queue_of_unknown_logins_neither_rejects_nor_delays_a_known_one()
    {
        List<Task<bool>> all = [Enqueue("a", "under way")];
        await _entered.WaitAsync();
        all.AddRange(Flood(originCount: 2000, attemptCount: 1, isKnown: false));
        Assert.Null(TryEnqueue("z", "one too many"));

        all.Add(Enqueue("known", "honest", isKnown: true));
        _gate.Release(2000);
        await Task.WhenAll(all);

        Assert.Equal(["under way", "honest"], _verified.Take(2));
    }

    [Fact]
    public async Task Known_origins_share_their_queue_round_robin()
    {
        List<Task<bool>> all = [Enqueue("a", "under way")];
        await _entered.WaitAsync();
        all.AddRange(Flood(originCount: 1, attemptCount: 1024, isKnown: true));
        Assert.Equal(1 + 768, all.Count);

        all.Add(Enqueue("known", "honest", isKnown: true));
        _gate.Release(2000);
        await Task.WhenAll(all);

        Assert.Equal(["under way", "0/0", "honest", "0/1"], _verified.Take(4));
    }

    [Fact]
    public async Task One_unknown_login_is_served_after_every_eight_known_ones()
    {
        List<Task<bool>> all = [Enqueue("a", "under way")];
        await _entered.WaitAsync();
        all.Add(Enqueue("x", "x1"));
        all.Add(Enqueue("x", "x2"));
        all.AddRange(Enumerable.Range(0, 10).Select(i => Enqueue("known", $"k{i}", isKnown: true)));

        _gate.Release(all.Count);
        await Task.WhenAll(all);

        Assert.Equal(
            ["under way", "k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7", "x1", "k8", "k9", "x2"],
            _verified);
    }

    [Fact]
    public async Task A_queued_attempt_is_promoted_when_a_known_origin_makes_the_same_attempt()
    {
        List<Task<bool>> all = [Enqueue("a", "under way")];
        await _entered.WaitAsync();
        all.AddRange(Flood(originCount: 3, attemptCount: 2, isKnown: false));
        all.Add(Enqueue("new", "same"));
        all.Add(Enqueue("known", "same", isKnown: true));

        _gate.Release(all.Count);
        await Task.WhenAll(all);

        Assert.Equal(["under way", "same", "0/0", "1/0", "2/0", "0/1", "1/1", "2/1"], _verified);
    }

    [Fact]
    public async Task An_exception_reaches_its_waiter_and_the_queue_continues()
    {
        var failing = Enqueue("a", "fail");
        var next = Enqueue("a", "next");
        _gate.Release(2);

        await Assert.ThrowsAsync<InvalidOperationException>(() => failing);
        Assert.True(await next);
    }

    /// <summary>Makes the given number of attempts from each origin and returns those that were queued.</summary>
    private List<Task<bool>> Flood(int originCount, int attemptCount, bool isKnown) =>
    [
        .. from attempt in Enumerable.Range(0, attemptCount)
           from origin in Enumerable.Range(0, originCount)
           let waiting = TryEnqueue($"{origin}", $"{origin}/{attempt}", isKnown)
           where waiting is not null
           select waiting,
    ];

    private Task<bool> Enqueue(
        string origin, string password, bool isKnown = false, CancellationToken cancellationToken = default) =>
        TryEnqueue(origin, password, isKnown, cancellationToken) ?? throw new InvalidOperationException("There is no room.");

    private Task<bool>? TryEnqueue(
        string origin, string password, bool isKnown = false, CancellationToken cancellationToken = default)
    {
        var bytes = Encoding.UTF8.GetBytes(password);
        return _queue.VerifyAsync(OriginOf(origin), isKnown, bytes, bytes, "", onMatch: static () => { }, cancellationToken);
    }

    /// <summary>Maps each name of up to eight characters to a distinct origin.</summary>
    private static ClientKey OriginOf(string name) =>
        new(name.Aggregate(0UL, (number, letter) => (number << 8) | letter), 0);

    private bool Verify(ReadOnlySpan<byte> password, string hash)
    {
        var name = Encoding.UTF8.GetString(password);
        _entered.Release();
        _gate.Wait();
        _verified.Enqueue(name);
        return name == "fail" ? throw new InvalidOperationException("as the test wants it") : true;
    }
}
