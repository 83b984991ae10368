using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Updates;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Concurrent updates, against any server. The client's time is virtual, so a turn stalls only if the test says so.</summary>
public abstract class V3UpdateContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private int _attempts;

    private string Key => $"{Prefix}count";

    private NetcdV3Client Updater => field ??= Open(OptionsOf(Server.Url) with
    {
        Time = Clock,
        HealthCheckInterval = Timeout.InfiniteTimeSpan,
    });

    [Fact]
    public async Task A_hundred_updates_of_a_key_take_one_attempt_each_in_their_order_also_through_namespaces()
    {
        var written = await Task.WhenAll(Enumerable.Range(0, 100).Select(number => number % 2 == 0
            ? Updater.UpdateAsync(Key, Append, Deadline)
            : Updater.WithNamespace(Prefix).WithNamespace("co").UpdateAsync("unt", Append, Deadline)));

        Assert.Equal(Enumerable.Range(1, 100), written.Select(static value => value.Length));
        Assert.Equal((100, 0), (_attempts, ReadModifyWrite.QueueOf(Updater).KeyCount));
    }

    [Fact]
    public async Task Updates_of_several_keys_take_turns_after_a_conflict()
    {
        await Task.WhenAll(Enumerable.Range(0, 100).Select(number => Updater.UpdateManyAsync(
            [$"{Prefix}{number}", Key], entries => [V3Operation.Put(Key, Append(entries[1]))], Deadline)));

        // An update has one attempt without a turn. Each of those that succeeds can cost the holder of the turn another attempt.
        Assert.InRange(_attempts, 100, 200);
        Assert.Equal(100, (await Client.GetAsync(Key, Deadline))!.Value.Length);
    }

    [Fact]
    public async Task Updates_that_only_read_a_common_key_do_not_wait_for_each_other()
    {
        await Updater.UpdateManyAsync([Key], _ =>
        {
            Updater.UpdateManyAsync([Key], _ => [V3Operation.Put($"{Prefix}inner", "")], Deadline).GetAwaiter().GetResult();
            return [V3Operation.Put($"{Prefix}outer", "")];
        }, Deadline);

        Assert.Equal(2, (await Client.ListAsync(V3KeyRange.Prefix(Prefix), Deadline)).Entries.Count);
    }

    [Fact]
    public async Task A_function_that_throws_fails_only_its_own_update()
    {
        var failing = Updater.UpdateAsync(Key, _ => throw new FormatException(), Deadline);
        var next = Updater.UpdateAsync(Key, Append, Deadline);

        await Assert.ThrowsAsync<FormatException>(() => failing);
        Assert.Equal("+", await next);
    }

    [Fact]
    public async Task A_function_can_update_its_own_key()
    {
        var inner = new TaskCompletionSource();
        var outer = Task.Run(() => Updater.UpdateAsync(Key, entry =>
        {
            if (entry is null)
            {
                var update = Updater.UpdateAsync(Key, _ => "inner", Deadline);
                inner.SetResult();
                update.GetAwaiter().GetResult();
            }

            return Append(entry);
        }, Deadline));
        await inner.Task.WaitAsync(Deadline);

        Clock.Advance(UpdateQueue.StallLimit);

        Assert.Equal("inner+", await outer);
    }

    [Fact]
    public async Task The_second_conflict_with_another_client_starts_a_pause_and_a_new_read()
    {
        var duration = TimeSpan.FromMilliseconds(400);
        var update = Updater.UpdateAsync(Key, entry =>
        {
            if (_attempts < 2)
            {
                Clock.Advance(duration);
                Client.PutAsync(Key, "other", Deadline).GetAwaiter().GetResult();
            }

            return Append(entry);
        }, Deadline);
        await Poll.UntilAsync(
            "it pauses", () => Volatile.Read(ref _attempts) == 2 && Clock.ListDueTimes().Any(due => due <= UpdateQueue.StallLimit / 2));

        await Client.PutAsync(Key, "meanwhile", Deadline);
        Clock.Advance(UpdateQueue.StallLimit / 2);

        Assert.Equal(("meanwhile+", 3), ((await update).ToString(), _attempts));
    }

    private V3Bytes Append(V3Entry? entry)
    {
        Interlocked.Increment(ref _attempts);
        return $"{entry?.Value}+";
    }
}
