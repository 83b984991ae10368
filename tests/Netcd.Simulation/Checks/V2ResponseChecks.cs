using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;
using Netcd.TestKit.Histories;
using ClientOperation = Netcd.Simulation.Clients.ClientOperation;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Checks every v2 response: writes and quorum reads are linearizable, no acknowledged write is lost, and nothing expires early. The
/// index in a response is its position in the total order of writes, so each response can be checked at once. It must match the history
/// at that index, and must not precede anything that any client had seen when the request was sent.
/// </summary>
internal sealed class V2ResponseChecks(V2ReferenceHistory history, TimeSpan clockDifferenceMax)
{
    private readonly Dictionary<(KeyPath Key, long ExpirationNs), TimeSpan> _earliestExpiry = [];

    private readonly ClientHistory _clientHistory = new();

    /// <summary>The highest index that any client has seen.</summary>
    public ulong KnownIndex { get; private set; }

    public long WritesAcknowledged { get; private set; }

    public long Reads { get; private set; }

    public long Expirations { get; private set; }

    public void OnInvoke(ClientOperation operation, TimeSpan now)
    {
        _clientHistory.Invoke(operation);
        if (operation is { Ttl: { } ttl, Command: { } command })
        {
            _earliestExpiry.TryAdd((operation.Key, command.ExpirationNs), now + ttl - clockDifferenceMax - (ttl / 50));
        }
    }

    public void OnWrite(ClientOperation operation, ProposalResult result)
    {
        if (result is not ProposalResult.V2Applied applied)
        {
            return;
        }

        switch (applied.Result)
        {
            case V2WriteResult.Done done:
                var acknowledged = V2EventRecord.Of(done.Event);
                Require(Rule.CorrectResponses, acknowledged.Index > operation.KnownIndex, operation,
                    $"was acknowledged at index {acknowledged.Index}, older than {operation.KnownIndex}");
                Require(Rule.CorrectResponses, history.At(acknowledged.Index) == acknowledged, operation,
                    $"was acknowledged as {acknowledged}, but what happened there is {history.At(acknowledged.Index)}");
                break;
            case V2WriteResult.Refused refused:
                Require(Rule.CorrectResponses, refused.Error.Index >= operation.KnownIndex, operation,
                    $"was refused at index {refused.Error.Index}, older than {operation.KnownIndex}");
                Require(
                    Rule.CorrectResponses, IsExpectedError(operation, refused.Error), operation,
                    $"was refused with {refused.Error.Code} at {refused.Error.Index}, where the key "
                        + $"is {history.NodeAt(operation.Key, refused.Error.Index)}");
                break;
        }
    }

    public void OnRead(ClientOperation operation, ulong index, StoreNode? node)
    {
        Require(Rule.TrueReads, index >= operation.KnownIndex, operation,
            $"was served from index {index}, older than {operation.KnownIndex}");
        var expected = history.NodeAt(operation.Key, index);
        var value = V2EventRecord.Text(node?.Value);
        Require(
            Rule.TrueReads,
            expected?.Value == value && (expected?.Index ?? 0) == (node?.ModifiedIndex ?? 0),
            operation,
            $"read {value} of {node?.ModifiedIndex} at {index}, where it is {expected}");
    }

    /// <summary>Records that the client has received its response.</summary>
    public void OnReceived(ClientOperation operation, ulong index, Outcome outcome)
    {
        _clientHistory.Return(operation, outcome);
        KnownIndex = Math.Max(KnownIndex, index);
        if (operation.Command is null)
        {
            Reads++;
        }
        else
        {
            WritesAcknowledged++;
        }
    }

    public void OnEvent(V2EventRecord record, TimeSpan now)
    {
        if (record.Action != Netcd.Store.V2.Events.StoreAction.Expire)
        {
            return;
        }

        Expirations++;
        if (history.At(record.PrevIndex) is { } last && _earliestExpiry.TryGetValue((last.Key, last.ExpirationNs), out var until)
            && now < until)
        {
            throw new SimulationFailedException(
                Rule.NoEarlyExpiry,
                $"{record.Key} with {last.Value} expired at {now.TotalSeconds:F3} s and was to live until {until.TotalSeconds:F3} s at "
                    + $"least");
        }
    }

    /// <summary>Checks that the final store, which is the same on all members, matches the responses and the history.</summary>
    public void AtEnd(V2StoreReader store)
    {
        if (KnownIndex > store.CurrentIndex)
        {
            throw new SimulationFailedException(
                Rule.NoLostWrite, $"a client was told of index {KnownIndex}, and the store ends at {store.CurrentIndex}");
        }

        foreach (var key in history.Keys.Where(key => key.IsWithin(KeySpaces.Client)))
        {
            var (last, node) = (history.NodeAt(key, store.CurrentIndex), store.Peek(key));
            if (last?.Value != V2EventRecord.Text(node?.Value) || (last?.Index ?? 0) != (node?.ModifiedIndex ?? 0))
            {
                throw new SimulationFailedException(
                    Rule.NoLostWrite,
                    $"{key} is {V2EventRecord.Text(node?.Value)} of {node?.ModifiedIndex} in the end, but what happened last is {last}");
            }
        }

        _clientHistory.Check();
    }

    private bool IsExpectedError(ClientOperation operation, V2StoreError error)
    {
        var node = history.NodeAt(operation.Key, error.Index);
        return error.Code switch
        {
            V2StoreErrorCode.KeyExists => node is not null,
            V2StoreErrorCode.KeyNotFound => node is null,
            V2StoreErrorCode.CompareFailed => node is not null && node.Value != V2EventRecord.Text(operation.Command!.PrevValue),
            _ => false,
        };
    }

    private static void Require(Rule rule, bool condition, ClientOperation operation, string what)
    {
        if (!condition)
        {
            throw new SimulationFailedException(rule, $"{operation} {what}");
        }
    }
}
