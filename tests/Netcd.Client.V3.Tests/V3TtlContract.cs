using Netcd.Client.V3.Keys;

namespace Netcd.Client.V3.Tests;

/// <summary>Puts with a TTL, and the leases that they share.</summary>
public abstract class V3TtlContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private NetcdV3Client Timed => field ??= Open(OptionsOf(Server.Url) with { Time = Clock });

    [Fact]
    public async Task A_key_with_a_TTL_is_deleted()
    {
        var revision = await Client.WithNamespace(Prefix).PutWithTtlAsync("key", "1", TimeSpan.FromSeconds(1));

        var deleted = await Client.WatchAsync(Prefix + "key", new() { StartRevision = revision + 1 }, Deadline)
            .SelectMany(batch => batch.Changes).FirstAsync();

        Assert.Equal(Watching.V3ChangeKind.Delete, deleted.Kind);
    }

    [Theory]
    [InlineData(200, 10)]
    [InlineData(86_400, 60)]
    [InlineData(365 * 86_400, 60)]
    public async Task A_lease_is_shared_while_it_outlives_the_TTL(int ttl, int slack)
    {
        var first = await PutAsync(ttl);
        Clock.Advance(TimeSpan.FromSeconds(slack));
        Assert.Equal(first, await PutAsync(ttl));
        Assert.NotEqual(first, await PutAsync(ttl / 2));

        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.NotEqual(first, await PutAsync(ttl));
        Assert.Equal(ttl + slack, (await ((INetcdV3Admin)Client).Leases.TimeToLiveAsync(new() { ID = first })).GrantedTTL);
    }

    [Fact]
    public async Task A_put_takes_a_new_lease_if_the_shared_one_is_gone()
    {
        var first = await PutAsync(ttl: 3600);
        await Client.Leases.RevokeAsync(new() { ID = first });

        Assert.NotEqual(first, await PutAsync(ttl: 3600));
    }

    [Fact]
    public async Task A_lease_takes_at_most_a_thousand_puts()
    {
        await PutAsync(ttl: 3600);

        await Parallel.ForAsync(1, 1001, new ParallelOptions { MaxDegreeOfParallelism = 100 }, async (number, token) =>
            await Timed.PutWithTtlAsync($"{Prefix}{number}", "1", TimeSpan.FromHours(1), token));

        var leases = (await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries.CountBy(entry => entry.LeaseId);
        Assert.Equal([1, 1000], leases.Select(lease => lease.Value).Order());
    }

    /// <summary>Returns the lease that the key got.</summary>
    private async Task<long> PutAsync(int ttl)
    {
        await Timed.PutWithTtlAsync(Prefix + "key", "1", TimeSpan.FromSeconds(ttl), Deadline);
        return (await Client.GetAsync(Prefix + "key"))!.LeaseId;
    }
}
