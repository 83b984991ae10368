using System.Collections.Concurrent;
using System.Net.Sockets;
using Netcd.SharedSource;
using Netcd.TestKit.Time;

namespace Netcd.Transport.Tests.Outbound;

public sealed class NameLookupsTests : IDisposable
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly BlockingCollection<Func<string>> _responses = []; // The name server is silent while this is empty.
    private readonly ConcurrentQueue<bool> _ranOnPool = [];
    private readonly NameLookups<string> _lookups;

    public NameLookupsTests() => _lookups = new(
        _ =>
        {
            _ranOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            return _responses.Take()();
        },
        _clock);

    public void Dispose()
    {
        _responses.CompleteAdding(); // Ends the lookups that still wait.
        _responses.Dispose();
    }

    [Fact]
    public async Task Callers_share_one_lookup_that_blocks_no_pool_thread()
    {
        var calls = Enumerable.Range(0, 100).Select(_ => FindAsync()).ToList();
        _responses.Add(static () => "address");

        Assert.Equal(Enumerable.Repeat("address", 100), await Task.WhenAll(calls));
        Assert.Equal([false], _ranOnPool);
    }

    [Fact]
    public async Task A_name_server_that_responds_is_asked_each_time()
    {
        Assert.Equal("old", await FindAsync(static () => "old"));
        Assert.Equal("new", await FindAsync(static () => "new"));

        await Assert.ThrowsAsync<SocketException>(() => FindAsync(Failure(SocketError.HostNotFound)));
    }

    [Fact]
    public async Task The_last_result_stands_in_for_a_late_one()
    {
        await FindAsync(static () => "old");

        var first = FindAsync();
        _clock.Advance(NameLookups<string>.StaleAfter);

        Assert.Equal("old", await first);
        Assert.Equal("old", await FindAsync()); // Without another wait.
    }

    [Fact]
    public async Task The_last_result_stands_in_for_a_day_of_failures()
    {
        await FindAsync(static () => "old");

        Assert.Equal("old", await FindAsync(Failure(SocketError.TryAgain)));
        Assert.Equal("old", await FindAsync(Failure(SocketError.TryAgain)));
        _clock.Advance(NameLookups<string>.StaleAgeMax);
        await Assert.ThrowsAsync<SocketException>(() => FindAsync(Failure(SocketError.TryAgain)));
    }

    [Fact]
    public async Task A_name_that_was_deleted_does_not_come_back()
    {
        await FindAsync(static () => "old");
        await Assert.ThrowsAsync<SocketException>(() => FindAsync(Failure(SocketError.HostNotFound)));

        var failure = await Assert.ThrowsAsync<SocketException>(() => FindAsync(Failure(SocketError.TryAgain)));

        Assert.Equal(SocketError.HostNotFound, failure.SocketErrorCode);
    }

    [Fact]
    public async Task Lookups_beyond_the_limit_fail_at_once_until_one_has_ended()
    {
        var calls = Enumerable.Range(0, NameLookups<string>.NamesMax).Select(i => _lookups.FindAsync($"{i}.test", default)).ToList();

        await Assert.ThrowsAsync<SocketException>(() => FindAsync());
        calls.ForEach(_ => _responses.Add(static () => "other"));
        await Task.WhenAll(calls);

        Assert.Equal("address", await FindAsync(static () => "address"));
    }

    private static Func<string> Failure(SocketError error) => () => throw new SocketException((int)error);

    private Task<string> FindAsync() => _lookups.FindAsync("peer.test", CancellationToken.None);

    private Task<string> FindAsync(Func<string> response)
    {
        _responses.Add(response);
        return FindAsync();
    }
}
