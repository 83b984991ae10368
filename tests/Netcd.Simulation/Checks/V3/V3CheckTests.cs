using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using PutRequest = Netcd.Api.V3.Messages.PutRequest;
using RangeRequest = Netcd.Api.V3.Messages.RangeRequest;
using TxnRequest = Netcd.Api.V3.Messages.TxnRequest;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Runs each v3 check on a few hand-made changes: correct input passes, and a single violation is detected.</summary>
public sealed class V3CheckTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly MvccStore _keys = new();
    private readonly V3ReferenceHistory _history = new();
    private readonly LeaseChecks _leases = new();
    private readonly RevisionChecks _members;
    private readonly V3ResponseChecks _responses;
    private readonly V3WatchChecks _watch;

    public V3CheckTests()
    {
        _members = new RevisionChecks(_history);
        _responses = new V3ResponseChecks(_history);
        _watch = new V3WatchChecks(_history, "w", prefix: "");
        ApplyAndRecord(Put("a", "1")); // Revision 2.
        ApplyAndRecord(Put("a", "2"));
        ApplyAndRecord(new Mvcc.Requests.TxnRequest(Compares: [], Success: [Put("b", "1"), Delete("a")], Failure: []));
    }

    [Fact]
    public void A_member_with_a_different_change_at_a_revision_is_detected()
    {
        var other = new MvccStore();
        other.Apply(Put("a", "1"));
        _members.Observe(host: 1, "n1", other);
        other.Apply(Put("a", "3"));

        AssertViolation(Rule.SameEvents, () => _members.Observe(host: 1, "n1", other));
    }

    [Fact]
    public void A_directory_copy_without_the_last_revision_is_detected()
    {
        var check = _members.CreateCopyCheck(host: 0, "n0");
        check(_keys);

        AssertViolation(Rule.AcknowledgedWritesAreOnDisk, () => check(new MvccStore()));
    }

    [Fact]
    public void A_write_response_that_contradicts_the_history_is_detected()
    {
        var (put, response) = (ClientPut("a", "2"), new PutResponse { Header = At(3), PrevKv = Key("a", "1", 2, 2, 1) });
        _responses.OnPut(put, response, known: 2);

        AssertViolation(Rule.TrueRevisions, () => _responses.OnPut(put, response, known: 3));
        AssertViolation(Rule.TrueRevisions, () => _responses.OnPut(ClientPut("a", "3"), response, known: 2));
        AssertViolation(Rule.TrueRevisions, () => _responses.OnPut(put, new PutResponse { Header = At(3) }, known: 2));
    }

    [Fact]
    public void A_wrong_or_stale_range_is_detected()
    {
        var (range, found) = (new RangeRequest { Key = Text("a") }, new RangeResponse { Header = At(3), Kvs = { Key("a", "2", 2, 3, 2) } });
        _responses.OnRange(range, found, known: 3);
        _responses.OnRange(new RangeRequest { Key = Text("a"), Serializable = true }, found, known: 4);
        _responses.OnRange(new RangeRequest { Key = Text("a"), Revision = 4 }, new RangeResponse { Header = At(4) }, known: 4);

        AssertViolation(Rule.TrueRevisions, () => _responses.OnRange(range, found, known: 4));
        AssertViolation(Rule.TrueRevisions, () => _responses.OnRange(range, new RangeResponse { Header = At(3) }, known: 3));
        AssertViolation(Rule.TrueRevisions, () => _responses.OnRange(new RangeRequest { Key = Text("a"), Revision = 2 }, found, known: 3));
    }

    [Fact]
    public void A_wrongly_evaluated_comparison_is_detected()
    {
        var txn = new TxnRequest
        {
            Compare =
            {
                new Netcd.Api.V3.Messages.Compare
                {
                    Key = Text("a"),
                    Target = Netcd.Api.V3.Messages.Compare.Types.CompareTarget.Mod,
                    ModRevision = 3,
                },
            },
        };
        _responses.OnTxn(txn, new TxnResponse { Header = At(3), Succeeded = true }, known: 3);

        AssertViolation(Rule.TrueRevisions, () => _responses.OnTxn(txn, new TxnResponse { Header = At(3) }, known: 3));
        AssertViolation(Rule.TrueRevisions, () => _responses.OnTxn(txn, new TxnResponse { Header = At(4), Succeeded = true }, known: 3));
    }

    [Fact]
    public void A_rejection_of_an_available_revision_is_detected()
    {
        var compacted = new Status(StatusCode.OutOfRange, "required revision has been compacted");
        AssertViolation(Rule.TrueRevisions, () => _responses.OnRejected(requested: 3, compacted));

        _history.RecordCompaction(3);
        _responses.OnRejected(requested: 3, compacted);
        AssertViolation(
            Rule.TrueRevisions, () => _responses.OnRejected(requested: 3, new Status(StatusCode.OutOfRange, "it is a future revision")));
    }

    [Fact]
    public void An_acknowledged_revision_missing_at_the_end_is_detected()
    {
        _responses.OnReceived(4);
        _responses.AtEnd(4);

        AssertViolation(Rule.NoLostWrite, () => _responses.AtEnd(3));
    }

    [Fact]
    public void A_watch_that_receives_every_event_passes()
    {
        _watch.OnResponse(WatchResponseAt(3, PutEvent("a", "1", 2, 2, 1), PutEvent("a", "2", 2, 3, 2)));
        _watch.OnResponse(WatchResponseAt(4, PutEvent("b", "1", 4, 4, 1), DeleteEvent("a", 4)));
        _watch.OnResponse(WatchResponseAt(4));

        Assert.Null(_watch.Missed(_history.Last));
    }

    [Fact]
    public void A_missing_duplicate_or_wrong_watch_event_is_detected()
    {
        AssertViolation(Rule.WatchedInOrder, () => _watch.OnResponse(WatchResponseAt(3, PutEvent("a", "2", 2, 3, 2))));
        AssertViolation(Rule.WatchedInOrder, () => _watch.OnResponse(WatchResponseAt(2, PutEvent("a", "9", 2, 2, 1))));
        AssertViolation(Rule.WatchedInOrder, () => _watch.OnResponse(WatchResponseAt(2)));
        _watch.OnResponse(WatchResponseAt(2, PutEvent("a", "1", 2, 2, 1)));
        AssertViolation(Rule.WatchedInOrder, () => _watch.OnResponse(WatchResponseAt(2, PutEvent("a", "1", 2, 2, 1))));
    }

    [Fact]
    public void A_transaction_split_across_watch_responses_is_detected()
    {
        _watch.OnResponse(WatchResponseAt(3, PutEvent("a", "1", 2, 2, 1), PutEvent("a", "2", 2, 3, 2)));

        AssertViolation(Rule.WholeRevisions, () => _watch.OnResponse(WatchResponseAt(4, PutEvent("b", "1", 4, 4, 1))));
    }

    [Fact]
    public void A_watch_canceled_for_an_uncompacted_revision_is_detected()
    {
        AssertViolation(Rule.WatchedInOrder, () => _watch.OnCompacted(compacted: 1, current: 4));

        _watch.OnCompacted(compacted: 3, current: 4);
        Assert.Equal(5, _watch.Next);
    }

    [Fact]
    public void A_lease_that_expires_early_is_detected()
    {
        _keys.Grant(id: 7, ttlSeconds: 10);
        _leases.OnGrantOrRenewal(lease: 7, requestedAt: Second, ttl: 10 * Second);
        _leases.Observe(host: 0, _keys.Leases, now: Second);
        _keys.Revoke(id: 7);

        AssertViolation(Rule.LeasesLast, () => _leases.Observe(host: 0, _keys.Leases, now: 10 * Second));
    }

    [Fact]
    public void A_renewal_accepted_after_expiry_or_rejected_before_it_is_detected()
    {
        _leases.OnGrantOrRenewal(lease: 7, requestedAt: Second, ttl: 10 * Second);
        AssertViolation(Rule.LeasesLast, () => _leases.OnRenewalRejected(lease: 7, _leases.EarliestExpiry(7), now: 10 * Second));
        _leases.OnRenewalRejected(lease: 7, _leases.EarliestExpiry(7), now: 11 * Second);
        _leases.OnMissing(lease: 7, now: 11 * Second);

        AssertViolation(Rule.LeasesLast, () => _leases.OnGrantOrRenewal(lease: 7, requestedAt: 10 * Second, ttl: 10 * Second));
    }

    [Fact]
    public void A_revoked_lease_may_end_early()
    {
        _leases.OnGrantOrRenewal(lease: 7, requestedAt: Second, ttl: 10 * Second);
        _leases.OnRevoke(lease: 7);
        _leases.OnMissing(lease: 7, now: 2 * Second);

        Assert.Empty(_leases.Active);
        Assert.Equal(0, _leases.Expired);
    }

    private static void AssertViolation(Rule rule, Action check) =>
        Assert.Equal(rule, Assert.Throws<SimulationFailedException>(check).Rule);

    private void ApplyAndRecord(MvccRequest request)
    {
        _keys.Apply(request);
        _members.Observe(host: 0, "n0", _keys);
    }

    private static Mvcc.Requests.PutRequest Put(string key, string value) => new() { Key = Text(key).Memory, Value = Text(value).Memory };

    private static Mvcc.Requests.DeleteRangeRequest Delete(string key) => new(KeyRange.Of(Text(key).Memory), WithPrevious: false);

    private static PutRequest ClientPut(string key, string value) => new() { Key = Text(key), Value = Text(value), PrevKv = true };

    private static ResponseHeader At(long revision) => new() { Revision = revision };

    private static WatchResponse WatchResponseAt(long revision, params Event[] events) =>
        new() { Header = At(revision), Events = { events } };

    private static Event PutEvent(string key, string value, long created, long modified, long version) =>
        new() { Kv = Key(key, value, created, modified, version) };

    private static Event DeleteEvent(string key, long revision) =>
        new() { Type = Event.Types.EventType.Delete, Kv = new KeyValue { Key = Text(key), ModRevision = revision } };

    private static KeyValue Key(string key, string value, long created, long modified, long version) => new()
    {
        Key = Text(key),
        Value = Text(value),
        CreateRevision = created,
        ModRevision = modified,
        Version = version,
    };

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
