using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Tests;

#pragma warning disable NETCD001, NETCD002 // The tests look at the overloads that the compiler chooses.

public sealed class OverloadTests
{
    private static readonly JsonTypeInfo<int> Number = JsonSerializerOptions.Default.GetTypeInfo<int>();
    private static readonly CancellationToken Canceled = new(canceled: true);

    [Fact]
    public void The_compiler_warns_of_a_string_as_a_range_and_of_a_number_as_a_lease()
    {
        AssertWarning(
            "NETCD001",
            client => client.ListAsync("/app/"), client => client.RangeAsync("/app/"),
            client => ((INetcdV3Client)client).ListAsync("/app/"), client => ((INetcdV3Client)client).RangeAsync("/app/"),
            client => client.ListAsync("/app/", Canceled), client => client.RangeAsync("/app/", Canceled));
        AssertWarning(
            "NETCD002",
            client => client.PutAsync("k", "v", 30), client => ((INetcdV3Client)client).PutAsync("k", "v", 30, Canceled),
            client => client.PutJsonAsync("k", 1, Number, 30), _ => V3Operation.Put("k", "v", 30));
        AssertWarning(
            id: null,
            client => client.ListAsync(V3KeyRange.Of("k")), client => client.DeleteAsync("k"), client => client.WatchAsync("k"),
            client => client.PutAsync("k", "v"), client => client.PutAsync("k", "v", 30L), client => client.PutAsync("k", "v", leaseId: 0),
            client => client.PutJsonAsync("k", 1, Number), _ => V3Operation.Put("k", "v"));
    }

    [Fact]
    public async Task Each_call_takes_a_token_without_the_optional_argument_before_it()
    {
        using var client = new NetcdV3Client("127.0.0.1:1");
        Func<Task>[] calls =
        [
            () => client.PutAsync("k", "v", Canceled), () => client.PutJsonAsync("k", 1, Number, Canceled),
            () => client.ListAsync(V3KeyRange.All, Canceled), () => client.RangeAsync(V3KeyRange.All, Canceled).CountAsync().AsTask(),
            () => client.WatchAsync("k", Canceled).CountAsync().AsTask(), () => client.LockAsync("k", Canceled),
            () => client.TryLockAsync("k", Canceled), () => client.CampaignAsync("k", "v", Canceled),
        ];

        foreach (var call in calls)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(call);
        }
    }

    private static void AssertWarning(string? id, params Expression<Func<NetcdV3Client, object>>[] calls) => Assert.All(
        calls, call => Assert.Equal(id, ((MethodCallExpression)call.Body).Method.GetCustomAttribute<ObsoleteAttribute>()?.DiagnosticId));
}
