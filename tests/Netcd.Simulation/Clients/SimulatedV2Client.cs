using System.Globalization;
using System.Text;
using Netcd.Server;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Server.Time;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.Store.V2;
using Netcd.TestKit.Histories;

namespace Netcd.Simulation.Clients;

/// <summary>A simulated v2 client.</summary>
/// <param name="simulation">The simulation.</param>
/// <param name="random">The client's own random generator.</param>
/// <param name="number">The client's number.</param>
/// <param name="keys">The keys that it writes and reads.</param>
/// <param name="ttlKeys">Keys that it writes only with a TTL, and refreshes. Often no client refreshes them, and they expire.</param>
internal sealed class SimulatedV2Client(
    Simulation simulation, SimulationRandom random, int number, IReadOnlyList<KeyPath> keys, IReadOnlyList<KeyPath> ttlKeys)
    : SimulatedClient(simulation, random)
{
    private int _count;
    private string _lastValue = "";

    protected override Func<SimulatedProcess, Member, Task<Action>> Choose(Member target)
    {
        var operation = ChooseOperation(target);
        Simulation.Checks.Clients.OnInvoke(operation, Simulation.Timeline.Now);
        return (process, member) => ServeAsync(process, member, operation);
    }

    private ClientOperation ChooseOperation(Member target)
    {
        var kind = Random.Below(100);
        var key = kind switch
        {
            < 42 or (>= 56 and < 82) => Random.Pick(keys),
            < 56 => Random.Pick(ttlKeys),
            _ => Random.Pick([.. keys, .. ttlKeys]),
        };
        var value = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{number}-{++_count}"));
        TimeSpan? ttl = kind is >= 38 and < 56 ? TimeSpan.FromSeconds(1 + Random.Below(6)) : null;
        var command = new V2Command
        {
            Method = V2Method.Put,
            Path = key,
            Value = value,
            ExpirationNs = ttl is { } limited ? ExpirationAfter(limited, target) : 0,
        };
        V2Command? chosen = kind switch
        {
            < 49 => command,
            < 56 => command with { PrevExist = true, Refresh = true, Value = [] },
            < 64 => command with { PrevExist = false },
            < 74 => command with { PrevValue = Encoding.UTF8.GetBytes(_lastValue.Length > 0 ? _lastValue : "x") },
            < 82 => command with { Method = V2Method.Delete, Value = [] },
            _ => null,
        };
        return new ClientOperation
        {
            Client = number,
            Key = key,
            Command = chosen,
            InvokedAt = Simulation.Timeline.Now,
            KnownIndex = Simulation.Checks.Clients.KnownIndex,
            Ttl = ttl,
        };
    }

    /// <summary>Computes the expiry time as the API does when a request arrives.</summary>
    private static long ExpirationAfter(TimeSpan ttl, Member target) =>
        target.Clock.BeginTtl().ToUnixNs() + ((long)ttl.TotalMilliseconds * 1_000_000);

    private async Task<Action> ServeAsync(SimulatedProcess process, Member member, ClientOperation operation)
    {
        if (operation.Command is not { } command)
        {
            return await ReadAsync(process, member, operation);
        }

        var result = await member.Proposals.ProposeAsync(command, CancellationToken.None);
        Simulation.Checks.Clients.OnWrite(operation, result);
        ulong? index = (result as ProposalResult.V2Applied)?.Result switch
        {
            V2WriteResult.Done done => done.Event.Index,
            V2WriteResult.Refused refused => refused.Error.Index,
            _ => null,
        };
        return ResponseHandler(operation, index, EventValue(result), ClientHistory.OutcomeOf(result));
    }

    private async Task<Action> ReadAsync(SimulatedProcess process, Member member, ClientOperation operation)
    {
        if (await Simulation.Bug.OnRead(process, member.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask()) is not null)
        {
            return ResponseHandler(operation, index: null, value: null, Outcome.Unknown);
        }

        var index = member.V2Store.CurrentIndex;
        var node = member.V2Store.Peek(operation.Key);
        Simulation.Checks.Clients.OnRead(operation, index, node);
        var value = V2EventRecord.Text(node?.Value);
        return ResponseHandler(operation, index, value, node is { } found ? Outcome.Found(value!, found.ModifiedIndex) : Outcome.Missing());
    }

    private static string? EventValue(ProposalResult result) =>
        result is ProposalResult.V2Applied { Result: V2WriteResult.Done { Event.Node.Value: { } value } }
            ? Encoding.UTF8.GetString(value)
            : null;

    /// <summary>Returns the client's handler for a response. A null index means an error with an unknown outcome.</summary>
    private Action ResponseHandler(ClientOperation operation, ulong? index, string? value, Outcome outcome) => () =>
    {
        if (index is { } seen)
        {
            Simulation.Checks.Clients.OnReceived(operation, seen, outcome);
            _lastValue = value ?? _lastValue;
        }
    };
}
