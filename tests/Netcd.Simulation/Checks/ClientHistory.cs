using System.Globalization;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.TestKit.Histories;
using Request = Netcd.Simulation.Clients.ClientOperation;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Records client requests and responses for the black-box linearizability checker. That checker detects more than
/// <see cref="V2ResponseChecks"/> when a response has a wrong index, and less when a request got no response.
/// </summary>
internal sealed class ClientHistory
{
    private readonly Dictionary<Request, (long InvokedAt, long ReturnedAt, Outcome Outcome)> _requests = [];
    private readonly List<Request> _inOrder = [];
    private long _now;

    public void Invoke(Request request)
    {
        _inOrder.Add(request);
        _requests[request] = (_now++, long.MaxValue, Outcome.Unknown);
    }

    public void Return(Request request, Outcome outcome) =>
        _requests[request] = _requests[request] with { ReturnedAt = _now++, Outcome = outcome };

    public static Outcome OutcomeOf(ProposalResult result) => (result as ProposalResult.V2Applied)?.Result switch
    {
        V2WriteResult.Done done => Outcome.Written(done.Event.Index),
        V2WriteResult.Refused { Error.Code: V2StoreErrorCode.KeyNotFound } => Outcome.Missing(),
        V2WriteResult.Refused { Error.Code: V2StoreErrorCode.KeyExists } => new Outcome { Kind = OutcomeKind.AlreadyExists },
        V2WriteResult.Refused { Error.Code: V2StoreErrorCode.CompareFailed } => new Outcome { Kind = OutcomeKind.CompareFailed },
        _ => Outcome.Unknown,
    };

    /// <param name="stepsMaxPerKey">The search budget. No history of a real run needs this much.</param>
    public void Check(long stepsMaxPerKey = LinearizabilityChecker.StepsMaxPerKey)
    {
        var verdict = LinearizabilityChecker.Check([.. _inOrder.Select(Convert)], stepsMaxPerKey);
        if (verdict.Violation is { } violation)
        {
            throw new SimulationFailedException(Rule.LinearizableHistory, $"the history of the clients is not linearizable: {violation}");
        }

        if (verdict.UndecidedKeys.Count > 0)
        {
            throw new SimulationFailedException(
                Rule.LinearizableHistory,
                $"the history of the clients is too tangled to decide: {string.Join(", ", verdict.UndecidedKeys)}");
        }
    }

    private Operation Convert(Request request)
    {
        var (invokedAt, returnedAt, outcome) = _requests[request];
        return new Operation
        {
            Client = request.Client.ToString(CultureInfo.InvariantCulture),
            Key = request.Key.ToString(),
            Kind = KindOf(request.Command),
            InvokedAt = invokedAt,
            ReturnedAt = returnedAt,
            Value = request.Command is { Method: V2Method.Put, Refresh: null } put ? V2EventRecord.Text(put.Value) : null,
            PreviousValue = request.Command is { PrevValue.Length: > 0 } swap ? V2EventRecord.Text(swap.PrevValue) : null,
            Ttl = request.Ttl,
            Outcome = outcome,
        };
    }

    private static OperationKind KindOf(V2Command? command) => command switch
    {
        null => OperationKind.Get,
        { Method: V2Method.Delete } => OperationKind.Delete,
        { Refresh: true } => OperationKind.Refresh,
        { PrevExist: false } => OperationKind.Create,
        { PrevValue.Length: > 0 } => OperationKind.CompareAndSwap,
        _ => OperationKind.Set,
    };
}
