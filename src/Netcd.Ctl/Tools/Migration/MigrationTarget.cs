using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Batches;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>The v3 prefix of a migration, with an in-memory copy of its keys. Not thread-safe, and unusable after a failure.</summary>
internal sealed class MigrationTarget(NetcdV3Client client, MigrationPlan plan, MigrationState source, Func<TimeSpan> now)
{
    private readonly ByteString _stateKey = ByteString.CopyFromUtf8(plan.StateKey);
    private readonly V3KeyRange _range = V3KeyRange.Prefix(plan.Prefix);
    private readonly SharedLeases _leases = new(client, now);
    private readonly Queue<long> _ownRevisions = []; // Those that the watch has not shown yet.
    private Dictionary<ByteString, KeyValue> _keys = [];
    private KeyValue? _state;
    private int _permanentKeys;
    private bool _isWatched;
    private bool _isFinished;
    private bool _hasLostKeys;

    public IReadOnlyDictionary<ByteString, KeyValue> Keys => _keys;

    /// <summary>The revision of the last read or write.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether only a migration of this source has written to the prefix since that began.</summary>
    public bool IsResumable { get; private set; }

    /// <summary>Whether a migration has written to the prefix before.</summary>
    public bool HasState => _state is not null;

    /// <summary>The keys whose values the server refuses for their size.</summary>
    public HashSet<ByteString> Oversized { get; } = [];

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        _keys = await ListAsync(cancellationToken);
        _permanentKeys = _keys.Values.Count(key => key.Lease == 0);
        _state = (await client.Keys.RangeAsync(new RangeRequest { Key = _stateKey, Revision = Revision }, cancellationToken))
            .Kvs.FirstOrDefault();
        var state = _state is null ? null : MigrationState.Parse(_state.Value);
        (_isFinished, _hasLostKeys) = (state?.FinishedKeys is not null, state?.FinishedKeys > _keys.Count);
        IsResumable = _state is not null && state is not null && state.HasSameSourceAs(source)
            && state.PermanentKeys == _permanentKeys && _keys.Values.All(key => key.ModRevision <= _state.ModRevision);
        await _leases.ReadAsync(_keys.Values.Select(key => key.Lease), cancellationToken);
    }

    /// <summary>
    /// Returns whether a change may undo the switch after a finished migration: it deletes what may be the only copy, or it creates
    /// what a v3 client may have deleted.
    /// </summary>
    public bool MayUndoSwitch(MigratedKey change) =>
        _isFinished && (change.Value is null || (_hasLostKeys && !_keys.ContainsKey(change.Key)));

    /// <summary>Allows all changes again. The next write records that.</summary>
    public void Restart() => (_isFinished, IsResumable) = (false, false);

    /// <summary>Records that both sides were verified.</summary>
    /// <exception cref="MigrationConflictException">Another client has written meanwhile, which the new state would hide.</exception>
    public async Task FinishAsync()
    {
        _isFinished = true;
        await CommitAsync([]);
        await ReloadAsync(CancellationToken.None);
    }

    /// <summary>Reads all keys again, and checks that they are as they were written.</summary>
    /// <exception cref="MigrationConflictException">They are not.</exception>
    public async Task ReloadAsync(CancellationToken cancellationToken)
    {
        var stored = await ListAsync(cancellationToken);
        var foreign = stored.Values.FirstOrDefault(key => _keys.GetValueOrDefault(key.Key)?.ModRevision != key.ModRevision)
            ?? _keys.Values.FirstOrDefault(key => !_leases.MayHaveExpired(key.Lease) && !stored.ContainsKey(key.Key));
        _keys = foreign is null ? stored : throw ConflictAt(foreign.Key);
    }

    /// <summary>Returns whether a key has this value, and a lease exactly if it expires.</summary>
    public bool HasValue(MigratedKey wanted)
    {
        if (!_keys.TryGetValue(wanted.Key, out var key))
        {
            return wanted.Value is null;
        }

        var hasLease = key.Lease != 0;
        var needsLease = wanted.Expiry is not null;
        return wanted.Value is not null && key.Value == ByteString.CopyFromUtf8(wanted.Value) && hasLease == needsLease;
    }

    /// <summary>Returns whether there is nothing to write. Unlike <see cref="HasValue"/>, it compares when the lease ends.</summary>
    public bool IsCurrent(MigratedKey wanted) =>
        wanted.IsUnreadable || (HasValue(wanted) && (wanted.Value is null || _leases.Fits(_keys[wanted.Key].Lease, wanted.Expiry)));

    /// <summary>Writes the changes in batches, and the state key with each.</summary>
    /// <param name="changes">At most one change per key.</param>
    /// <param name="written">Receives the size of each batch. It may throw to stop.</param>
    /// <exception cref="MigrationConflictException">Another client has changed one of the keys, or the state key.</exception>
    public async Task WriteAsync(IEnumerable<MigratedKey> changes, Action<int> written)
    {
        var writer = new BatchWriter<MigratedKey>(
            static change => change.Key.Length + (change.Value?.Length ?? 0),
            async batch =>
            {
                await CommitAsync(batch);
                written(batch.Count);
            },
            change =>
            {
                Oversized.Add(change.Key);
                written(1);
            });
        foreach (var change in changes)
        {
            if (MayUndoSwitch(change))
            {
                throw new MigrationConflictException(
                    $"it had finished before, and would now {(change.Value is null ? "delete" : "create")} the v3 key "
                        + SingleLine.Escape(change.Key.ToStringUtf8()));
            }

            await writer.AddAsync(change);
        }

        await writer.FlushAsync();
        if (!IsResumable)
        {
            await CommitAsync([]);
        }
    }

    /// <summary>Defines a watch of the prefix from now on. Pass its responses to <see cref="Check"/>.</summary>
    public IAsyncEnumerable<WatchResponse> Watch()
    {
        _isWatched = true;
        return client.Watch(new WatchCreateRequest { Key = _range.Key, RangeEnd = _range.End, StartRevision = Revision + 1 });
    }

    /// <exception cref="MigrationConflictException">An event is neither a write of this migration nor the expiry of a lease.</exception>
    public void Check(WatchResponse response)
    {
        foreach (var change in response.Events.Where(change => change.Kv.Key != _stateKey))
        {
            while (_ownRevisions.TryPeek(out var oldest) && oldest < change.Kv.ModRevision)
            {
                _ownRevisions.Dequeue();
            }

            var isOwn = _ownRevisions.TryPeek(out var own) && own == change.Kv.ModRevision;
            var isLostForGood = _keys.GetValueOrDefault(change.Kv.Key) is { } key && key.ModRevision < change.Kv.ModRevision
                && !_leases.MayHaveExpired(key.Lease);
            if (!isOwn && (change.Type == Event.Types.EventType.Put || isLostForGood))
            {
                throw ConflictAt(change.Kv.Key);
            }
        }
    }

    /// <summary>Invalidates the state, unless another migration has taken it over. A later write may have hidden the conflict.</summary>
    public Task AbandonAsync() => client.Keys.TxnAsync(new TxnRequest
    {
        Compare = { IsUnchanged(_stateKey, _state) },
        Success = { new RequestOp { RequestPut = new PutRequest { Key = _stateKey, Value = ByteString.CopyFromUtf8("conflict") } } },
    });

    /// <summary>Holds if the key is as last seen, or is gone: its lease may have expired.</summary>
    private static Compare IsUnchanged(ByteString key, KeyValue? seen) => new()
    {
        Key = key,
        Target = Compare.Types.CompareTarget.Mod,
        Result = seen is { Lease: not 0 } ? Compare.Types.CompareResult.Less : Compare.Types.CompareResult.Equal,
        ModRevision = seen is { Lease: not 0 } ? seen.ModRevision + 1 : seen?.ModRevision ?? 0,
    };

    private static MigrationConflictException ConflictAt(ByteString key) =>
        new($"another client has changed the v3 key {SingleLine.Escape(ArgumentBytes.Decode(key.Span))}");

    private async Task<Dictionary<ByteString, KeyValue>> ListAsync(CancellationToken cancellationToken)
    {
        var keys = new Dictionary<ByteString, KeyValue>();
        var request = new RangeRequest { Key = _range.Key, RangeEnd = _range.End };
        await foreach (var page in client.Keys.RangePagesAsync(request, cancellationToken: cancellationToken))
        {
            Revision = page.Header.Revision;
            foreach (var key in page.Kvs.Where(key => key.Key != _stateKey))
            {
                keys.Add(key.Key, key);
            }
        }

        return keys;
    }

    private async Task CommitAsync(IReadOnlyList<MigratedKey> batch)
    {
        var txn = new TxnRequest { Compare = { IsUnchanged(_stateKey, _state) } };
        var (puts, oldLeases, permanentKeys) = (new List<KeyValue>(), new List<long>(), _permanentKeys);
        foreach (var change in batch)
        {
            var old = _keys.GetValueOrDefault(change.Key);
            txn.Compare.Add(IsUnchanged(change.Key, old));
            oldLeases.Add(old?.Lease ?? 0);
            permanentKeys += (change is { Value: not null, Expiry: null } ? 1 : 0) - (old is { Lease: 0 } ? 1 : 0);
            if (change.Value is null)
            {
                txn.Success.Add(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = change.Key } });
                continue;
            }

            var lease = await _leases.AcquireAsync(change.Expiry);
            puts.Add(new KeyValue { Key = change.Key, Value = ByteString.CopyFromUtf8(change.Value), Lease = lease });
            txn.Success.Add(new RequestOp { RequestPut = new PutRequest { Key = change.Key, Value = puts[^1].Value, Lease = lease } });
        }

        var keys = _keys.Count + puts.Count - batch.Count(change => _keys.ContainsKey(change.Key));
        var state = (source with { PermanentKeys = permanentKeys, FinishedKeys = _isFinished ? keys : null }).Encode();
        txn.Success.Add(new RequestOp { RequestPut = new PutRequest { Key = _stateKey, Value = state } });
        try
        {
            await SendAsync(txn);
        }
        catch (NetcdV3Exception refused) when (RequestLimits.AreExceeded(refused))
        {
            await ReleaseAsync(puts.Select(put => put.Lease));
            throw;
        }

        (_state, _permanentKeys, IsResumable) = (new KeyValue { ModRevision = Revision }, permanentKeys, true);
        foreach (var change in batch)
        {
            _keys.Remove(change.Key);
            Oversized.Remove(change.Key);
        }

        foreach (var put in puts)
        {
            (put.ModRevision, _keys[put.Key]) = (Revision, put);
        }

        await ReleaseAsync(oldLeases);
    }

    private async Task ReleaseAsync(IEnumerable<long> leases)
    {
        foreach (var lease in leases)
        {
            await _leases.ReleaseAsync(lease);
        }
    }

    private async Task SendAsync(TxnRequest txn)
    {
        var response = await client.Keys.TxnAsync(txn);
        Revision = response.Succeeded
            ? response.Header.Revision
            : throw new MigrationConflictException("another client or migration has changed a key that this one was about to write");
        if (_isWatched)
        {
            _ownRevisions.Enqueue(Revision);
        }
    }
}
