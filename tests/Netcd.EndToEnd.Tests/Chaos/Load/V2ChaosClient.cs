using System.Globalization;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>A v2 client that sends sequential operations to random members and records the results.</summary>
internal sealed class V2ChaosClient(
    ProcessCluster cluster, HistoryRecorder history, ObservedIndexTracker observed, Func<long> now, string name, int seed) : IDisposable
{
    private const int KeyCount = 12;
    private const int MaxTtlSeconds = 5;

    private readonly Random _random = new(seed);
    private readonly ClientConnections _connections = new(cluster, new Random(seed));

    // The last seen state of each key, so that some compare-and-swaps succeed.
    private readonly Dictionary<string, (string Value, ulong Index)> _lastSeen = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>Runs until canceled, starting at most one operation per <paramref name="interval"/>.</summary>
    public async Task RunAsync(TimeSpan interval, CancellationToken stop)
    {
        using var pace = new PeriodicTimer(interval);
        while (!stop.IsCancellationRequested)
        {
            await ExecuteAsync(_connections.Choose(), Next());
            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    public void Dispose() => _connections.Dispose();

    private Operation Next()
    {
        var number = _random.Next(KeyCount);
        var key = string.Create(CultureInfo.InvariantCulture, $"{ChaosLoad.RootKey}/k{number}");
        var value = string.Create(CultureInfo.InvariantCulture, $"{name}-{++_count}");
        var (seenValue, seenIndex) = _lastSeen.GetValueOrDefault(key, ("none", 1UL));
        var comparesIndex = number % 2 == 0; // Only half of the keys, because those that compare by index cannot be checked in a backup.
        var operation = new Operation
        {
            Client = name,
            Key = key,
            Kind = OperationKind.Get,
            InvokedAt = now(),
            ReturnedAt = 0,
            Outcome = Outcome.Unknown,
        };
        var compared = operation with
        {
            PreviousValue = comparesIndex ? null : seenValue,
            PreviousIndex = comparesIndex ? seenIndex : 0,
        };
        return _random.Next(20) switch
        {
            < 7 => operation,
            < 11 => operation with { Kind = OperationKind.Set, Value = value },
            < 12 => operation with { Kind = OperationKind.Set, Value = value, Ttl = TimeSpan.FromSeconds(_random.Next(1, MaxTtlSeconds)) },
            < 14 => operation with { Kind = OperationKind.Create, Value = value },
            < 15 => operation with { Kind = OperationKind.Update, Value = value },
            < 18 => compared with { Kind = OperationKind.CompareAndSwap, Value = value },
            < 19 => operation with { Kind = OperationKind.Delete },
            _ => compared with { Kind = OperationKind.CompareAndDelete },
        };
    }

    private async Task ExecuteAsync(ProcessMember member, Operation operation)
    {
        var (isSent, response) = await _connections.TryExchangeAsync(member, RequestOf(operation));
        if (!isSent)
        {
            return;
        }

        var outcome = Outcome.Unknown;
        if (response is not null)
        {
            outcome = V2ResponseParser.OutcomeOf(operation, response);
            observed.Add(member, response.EtcdIndex);
        }

        history.Add(operation with { ReturnedAt = now(), Outcome = outcome });
        UpdateLastSeen(operation, outcome);
    }

    private void UpdateLastSeen(Operation operation, Outcome outcome)
    {
        if (operation.IsWrite && !operation.IsDeletion && outcome is { Kind: OutcomeKind.Done, Index: > 0 })
        {
            _lastSeen[operation.Key] = (operation.Value ?? "", outcome.Index);
        }
        else if (outcome is { Kind: OutcomeKind.Done, Before: { Value: { } value, ModifiedIndex: var index } } && !operation.IsWrite)
        {
            _lastSeen[operation.Key] = (value, index);
        }
    }

    private static RawRequest RequestOf(Operation operation)
    {
        var target = $"/v2/keys{operation.Key}";
        var condition = operation switch
        {
            { Kind: OperationKind.Create } => "prevExist=false",
            { Kind: OperationKind.Update } => "prevExist=true",
            { PreviousValue: { } value } => $"prevValue={value}",
            { PreviousIndex: > 0 and var index } => $"prevIndex={index}",
            _ => null,
        };
        var form = string.Join('&', new[]
        {
            $"value={operation.Value}",
            operation.Ttl is { } ttl ? $"ttl={ttl.TotalSeconds}" : null,
            condition,
        }.OfType<string>());
        return operation switch
        {
            { Kind: OperationKind.Get } => RawRequest.Get($"{target}?quorum=true"),
            { IsDeletion: true } =>
                RawRequest.Create("DELETE", condition is null ? target : $"{target}?{condition}", headers: [], body: null),
            _ => RawRequest.WithForm("PUT", target, form),
        };
    }
}
