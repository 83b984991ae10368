using CountOnce;
using Netcd.TestKit.Files;

namespace Netcd.Client.V3.Tests;

/// <summary>The sample <c>samples/count-once</c>, and the mistake that it avoids.</summary>
public abstract class V3CountOnceContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private int _transactions;

    private string Key => $"{Prefix}count";

    [Fact]
    public async Task An_update_that_is_repeated_after_a_lost_response_counts_twice()
    {
        var client = OpenLosingTheFirstWrite();
        Task IncrementAsync() => client.UpdateAsync(Key, static count => $"{count?.Value}+1", Deadline);

        Assert.True((await Assert.ThrowsAsync<NetcdV3Exception>(IncrementAsync)).MayHaveBeenApplied);
        await IncrementAsync();

        Assert.Equal("+1+1", await Client.GetStringAsync(Key, Deadline));
    }

    [Fact]
    public async Task The_sample_counts_once_after_a_lost_response()
    {
        await Counter.IncrementAsync(OpenLosingTheFirstWrite(), Key, "first");

        Assert.Equal(4, _transactions); // Two attempts, each with a read and a conditional transaction.
        Assert.Equal("1", await Client.GetStringAsync(Key, Deadline));
        var lease = (await Client.GetAsync($"{Key}/requests/first", Deadline))!.LeaseId;
        Assert.Equal(3600, (await Client.Leases.TimeToLiveAsync(new() { ID = lease }, Deadline)).GrantedTTL);
    }

    [Fact]
    public async Task The_sample_counts_each_ID_once_among_concurrent_requests()
    {
        var view = Client.WithNamespace(Prefix);

        await Task.WhenAll(Enumerable.Range(0, 12).Select(number => Counter.IncrementAsync(view, "count", $"{number % 4}")));

        Assert.Equal("4", await Client.GetStringAsync(Key, Deadline));
    }

    [Fact]
    public void The_manual_shows_the_code_of_the_sample()
    {
        var section = File.ReadAllText(Path.Combine(SourceTree.Root, "docs", "dotnet-client.md")).Split("### Count an update once")[1];
        var sample = File.ReadAllText(Path.Combine(SourceTree.Root, "samples", "count-once", "Counter.cs"));

        Assert.Contains(Words(section.Split("```csharp")[1].Split("```")[0]), Words(sample), StringComparison.Ordinal);

        static string Words(string code) => string.Join(' ', code.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>An update reads in its first transaction, and writes in its second. The member commits that one.</summary>
    private NetcdV3Client OpenLosingTheFirstWrite() => Open(OptionsOf(Server.Url) with
    {
        Wrap = next => new InterceptingHandler(next, "/Txn", () => Interlocked.Increment(ref _transactions) == 2),
    });
}
