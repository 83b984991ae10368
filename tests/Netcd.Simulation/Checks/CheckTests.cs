using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.TestKit.Histories;
using ClientOperation = Netcd.Simulation.Clients.ClientOperation;

namespace Netcd.Simulation.Checks;

/// <summary>Runs each check on a few hand-made events: correct input passes, and a single violation is detected.</summary>
public sealed class CheckTests
{
    private const long LaterNs = 2_000_000_000_000_000_000;
    private static readonly MemberId One = new(1);
    private static readonly MemberId Other = new(2);
    private static readonly KeyPath Key = KeyPath.Parse("/1/d/k");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly V2Store _store = new();
    private readonly V2ReferenceHistory _history = new();
    private readonly RaftSafetyChecks _consensus = new();
    private readonly StoreChecks _stores = new();
    private readonly GracePeriodChecks _grace = new(Second);
    private readonly V2ResponseChecks _clients;
    private readonly V2WatchChecks _watch;

    public CheckTests()
    {
        _clients = new V2ResponseChecks(_history, clockDifferenceMax: TimeSpan.Zero);
        _watch = new V2WatchChecks(_history, "w", KeySpaces.Client);
    }

    [Fact]
    public void Two_leaders_in_a_term_are_detected()
    {
        Assert.True(_consensus.OnLeader(One, 2, Log()));
        Assert.False(_consensus.OnLeader(One, 2, Log()));
        _consensus.OnLeader(Other, 3, Log());

        AssertViolation(Rule.OneLeaderInATerm, () => _consensus.OnLeader(Other, 2, Log()));
    }

    [Fact]
    public void Two_votes_in_a_term_are_detected()
    {
        _consensus.OnVote(One, 2, Other);
        _consensus.OnVote(One, 2, Other);
        _consensus.OnVote(One, 3, One);

        AssertViolation(Rule.OneVoteInATerm, () => _consensus.OnVote(One, 2, One));
    }

    [Fact]
    public void Different_entries_with_the_same_term_and_index_are_detected()
    {
        _consensus.OnEntry(Entry("x"));
        _consensus.OnEntry(Entry("x"));

        AssertViolation(Rule.OneEntryAtAPlace, () => _consensus.OnEntry(Entry("y")));
    }

    [Fact]
    public void A_changed_committed_entry_is_detected()
    {
        _consensus.OnCommitted("n0", 2, new EntryId(2, 1));
        _consensus.OnCommitted("n1", 3, new EntryId(2, 1));

        AssertViolation(Rule.CommittedEntriesStay, () => _consensus.OnCommitted("n2", 4, new EntryId(4, 1)));
    }

    [Fact]
    public void A_leader_that_lacks_a_committed_entry_is_detected()
    {
        _consensus.OnCommitted("n0", 3, new EntryId(2, 1));
        _consensus.OnCommitted("n0", 3, new EntryId(3, 2));
        _consensus.OnLeader(One, 2, Log(2)); // Elected late, in a stale term.
        _consensus.OnLeader(One, 4, Log(2, 3));

        AssertViolation(Rule.CommittedEntriesStay, () => _consensus.OnLeader(One, 5, Log(2)));
        AssertViolation(Rule.CommittedEntriesStay, () => _consensus.OnLeader(One, 6, Log(2, 4)));
    }

    [Fact]
    public void Different_events_on_two_members_are_detected()
    {
        var record = Set("x");
        Assert.True(_history.Add(record, "n0"));
        Assert.False(_history.Add(record, "n1"));

        AssertViolation(Rule.SameEvents, () => _history.Add(record with { Value = "y" }, "n2"));
    }

    [Theory]
    [InlineData("y", 0)] // A different value.
    [InlineData("x", LaterNs)] // A different expiry time.
    public void Different_store_content_at_the_same_index_is_detected(string value, long expirationNs)
    {
        var other = new V2Store();
        Set("x");
        Set("x", into: other);
        CompareAt(5, _store);
        CompareAt(5, other);
        var third = new V2Store();
        third.Set(Key, directory: false, Bytes(value), Expiration.At(expirationNs), nowNs: 0);

        AssertViolation(Rule.EqualStores, () => CompareAt(5, third));
    }

    [Fact]
    public void A_lagging_store_at_the_same_applied_index_is_detected()
    {
        CompareAt(5, _store);
        Set("x");

        AssertViolation(Rule.EqualStores, () => CompareAt(5, _store));
    }

    [Fact]
    public void A_watcher_that_receives_every_event_passes()
    {
        foreach (var value in new[] { "x", "y", "z" })
        {
            Deliver(WriteAndRecord(value));
        }

        Assert.Null(_watch.Missed(_history.LastIndex));
    }

    [Fact]
    public void A_gap_in_watch_events_is_detected()
    {
        Deliver(WriteAndRecord("x"));
        WriteAndRecord("y");
        var last = WriteAndRecord("z");

        AssertViolation(Rule.WatchedInOrder, () => Deliver(last));
    }

    [Fact]
    public void A_duplicate_or_wrong_watch_event_is_detected()
    {
        var first = WriteAndRecord("x");
        Deliver(first);
        var second = WriteAndRecord("y");

        AssertViolation(Rule.WatchedInOrder, () => Deliver(first));
        AssertViolation(Rule.WatchedInOrder, () => Deliver(WithValue(second, "q")));
    }

    [Fact]
    public void A_stalled_watcher_misses_the_last_event()
    {
        Deliver(WriteAndRecord("x"));
        var last = WriteAndRecord("y");

        Assert.Equal(last.Index, _watch.Missed(_history.LastIndex)?.Index);
    }

    [Fact]
    public void A_watch_rejected_for_a_recent_index_is_detected()
    {
        WriteAndRecord("x");

        AssertViolation(Rule.WatchedInOrder, () => _watch.OnHistoryCleared(_store.CurrentIndex));
    }

    [Fact]
    public void A_write_acknowledged_at_the_wrong_index_is_detected()
    {
        var first = WriteAndRecord("x");
        var second = WriteAndRecord("y");
        _clients.OnWrite(Write("x"), Done(first));

        AssertViolation(Rule.CorrectResponses, () => _clients.OnWrite(Write("y"), Done(WithValue(second, "z"))));
        AssertViolation(Rule.CorrectResponses, () => _clients.OnWrite(Write("x", known: first.Index), Done(first)));
    }

    [Fact]
    public void A_wrong_error_response_is_detected()
    {
        var index = WriteAndRecord("x").Index;
        _clients.OnWrite(Write("y"), Refused(V2StoreErrorCode.KeyExists, index));

        AssertViolation(Rule.CorrectResponses, () => _clients.OnWrite(Write("y"), Refused(V2StoreErrorCode.KeyNotFound, index)));
        AssertViolation(Rule.CorrectResponses, () => _clients.OnWrite(Write(
            "y", known: index + 1), Refused(V2StoreErrorCode.KeyExists, index)));
    }

    [Fact]
    public void A_wrong_or_stale_read_is_detected()
    {
        var first = WriteAndRecord("x").Index;
        var old = _store.Peek(Key);
        var second = WriteAndRecord("y").Index;
        _clients.OnRead(Read(known: second), second, _store.Peek(Key));
        _clients.OnRead(Read(known: first), first, old);

        AssertViolation(Rule.TrueReads, () => _clients.OnRead(Read(known: second), first, old));
        AssertViolation(Rule.TrueReads, () => _clients.OnRead(Read(known: second), second, old));
        AssertViolation(Rule.TrueReads, () => _clients.OnRead(Read(known: second), second, node: null));
    }

    [Fact]
    public void An_acknowledged_write_missing_from_the_final_store_is_detected()
    {
        var operation = Write("x");
        _clients.OnInvoke(operation, TimeSpan.Zero);
        _clients.OnReceived(operation, WriteAndRecord("x").Index, Outcome.Written(_store.CurrentIndex));
        _clients.AtEnd(_store);

        AssertViolation(Rule.NoLostWrite, () => _clients.AtEnd(new V2Store())); // Its index is too low.
        var other = new V2Store();
        Set("y", into: other);
        AssertViolation(Rule.NoLostWrite, () => _clients.AtEnd(other));
    }

    [Fact]
    public void A_non_linearizable_client_history_is_detected()
    {
        var history = new ClientHistory();
        Record(history, Write("x"), Outcome.Written(3));
        Record(history, Read(), Outcome.Found("x", 3));
        history.Check();
        Record(history, Write("y"), Outcome.Written(4));
        Record(history, Read(), Outcome.Found("x", 3));

        AssertViolation(Rule.LinearizableHistory, () => history.Check());
    }

    [Fact]
    public void An_undecidable_client_history_fails()
    {
        var history = new ClientHistory();
        Record(history, Write("x"), Outcome.Written(3));
        Record(history, Read(), Outcome.Found("x", 3));

        AssertViolation(Rule.LinearizableHistory, () => history.Check(stepsMaxPerKey: 1));
    }

    [Fact]
    public void A_key_that_expires_early_is_detected()
    {
        _clients.OnInvoke(Write("x", LaterNs, ttl: 10 * Second), now: Second);
        _store.Set(Key, directory: false, Bytes("x"), Expiration.At(LaterNs), nowNs: 0);
        _store.DeleteExpired(LaterNs, nowNs: 0);
        V2EventRecord[] events = [.. _store.EventsAfter(0).Select(V2EventRecord.Of)];
        Assert.All(events, record => _history.Add(record, "n0"));

        _clients.OnEvent(events[^1], now: 11 * Second);
        AssertViolation(Rule.NoEarlyExpiry, () => _clients.OnEvent(events[^1], now: 10 * Second));
    }

    [Fact]
    public void A_key_that_expires_in_the_grace_period_of_a_new_leader_is_detected()
    {
        var expired = Set("x") with { Action = StoreAction.Expire };
        _grace.OnTerm(3, now: Second);
        _grace.OnProposed(new EntryId(3, 5), now: 1.5 * Second);
        _grace.OnProposed(new EntryId(3, 6), now: 2 * Second);
        _grace.OnExpired(expired, [new EntryId(2, 4), new EntryId(3, 5)]); // Possibly proposed by an earlier leader.
        _grace.OnExpired(expired, [new EntryId(3, 6)]);

        AssertViolation(Rule.GraceOfNewLeaders, () => _grace.OnExpired(expired, [new EntryId(3, 5)]));
    }

    private static void AssertViolation(Rule rule, Action check) =>
        Assert.Equal(rule, Assert.Throws<SimulationFailedException>(check).Rule);

    /// <summary>Creates a log whose entries have these terms.</summary>
    private static RaftSafetyChecks.LogView Log(params ulong[] terms) =>
        new(Compacted: 0, (ulong)terms.Length, index => terms[(int)index - 1]);

    private static Entry Entry(string data) => new() { Type = EntryType.Normal, Id = new EntryId(2, 1), Data = Bytes(data) };

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private void CompareAt(ulong appliedIndex, V2Store store) =>
        _stores.OnApplied("n", appliedIndex, store.CurrentIndex, store.Peek(KeyPath.Root)!.Value);

    private V2EventRecord Set(string value, V2Store? into = null) => V2EventRecord.Of(Write(value, into ?? _store));

    /// <summary>Writes a value and records the event in the history.</summary>
    private StoreEvent WriteAndRecord(string value)
    {
        var storeEvent = Write(value, _store);
        _history.Add(V2EventRecord.Of(storeEvent), "n0");
        return storeEvent;
    }

    private static StoreEvent Write(string value, V2Store store) =>
        ((V2WriteResult.Done)store.Set(Key, directory: false, Bytes(value), Expiration.At(0), nowNs: 0)).Event;

    private static StoreEvent WithValue(StoreEvent original, string value) =>
        new() { Action = original.Action, Node = original.Node with { Value = Bytes(value) }, PrevNode = original.PrevNode };

    private void Deliver(StoreEvent storeEvent) => _watch.OnEvent(storeEvent);

    private static ClientOperation Write(string value, long expirationNs = 0, TimeSpan? ttl = null, ulong known = 0) => new()
    {
        Client = 1,
        Key = Key,
        Command = new V2Command { Method = V2Method.Put, Path = Key, Value = Bytes(value), ExpirationNs = expirationNs },
        InvokedAt = TimeSpan.Zero,
        KnownIndex = known,
        Ttl = ttl,
    };

    private static ClientOperation Read(ulong known = 0) =>
        new() { Client = 2, Key = Key, InvokedAt = TimeSpan.Zero, KnownIndex = known };

    private static ProposalResult.V2Applied Done(StoreEvent storeEvent) => new(new V2WriteResult.Done(storeEvent));

    private static ProposalResult.V2Applied Refused(V2StoreErrorCode code, ulong index) =>
        new(new V2WriteResult.Refused(new V2StoreError(code, Key.Span, index)));

    private static void Record(ClientHistory history, ClientOperation operation, Outcome outcome)
    {
        history.Invoke(operation);
        history.Return(operation, outcome);
    }
}
