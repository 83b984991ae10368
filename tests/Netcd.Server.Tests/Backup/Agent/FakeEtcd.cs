using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Netcd.Agent;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>An etcd as the agent sees it. Like 3.4.23, it drops the deletions of the very revision that it compacts.</summary>
internal sealed class FakeEtcd
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _time;
    private readonly MvccStore _users = new();
    private int _generation;

    public FakeEtcd(TimeProvider time)
    {
        _time = time;
        Histories = [new EtcdHistory(time)];
    }

    /// <summary>The present history is the last.</summary>
    public List<EtcdHistory> Histories { get; }

    public EtcdHistory History => Histories[^1];

    /// <summary>The TTL of each live lease.</summary>
    public SortedDictionary<long, long> Leases { get; } = [];

    public string Endpoint { get; init; } = "http://etcd:2379";

    public ulong Cluster { get; set; } = 0xc1;

    public ulong Term { get; set; } = 2;

    public ulong RaftIndex { get; set; } = 4;

    public long Compacted { get; private set; }

    public bool IsDown { get; set; }

    /// <summary>Whether it runs 3.4, which lacks <c>AuthStatus</c>.</summary>
    public bool LacksAuthStatus { get; set; }

    public bool BreaksSnapshots { get; set; }

    /// <summary>Null if its port serves only gRPC.</summary>
    public bool? HasV2Keys { get; set; } = false;

    /// <summary>Whether connections outlive a restore, as those to a gRPC proxy do.</summary>
    public bool IsBehindProxy { get; set; }

    /// <summary>A key whose events the watch leaves out.</summary>
    public string? UnreportedKey { get; set; }

    /// <summary>The number of events beyond which a response is too large.</summary>
    public int EventsMax { get; set; } = int.MaxValue;

    /// <summary>The most revisions in one response of a watch.</summary>
    public int RevisionsPerResponse { get; set; } = int.MaxValue;

    /// <summary>A database that it sends as its snapshot.</summary>
    public byte[]? RecordedDatabase { get; set; }

    public int Snapshots { get; private set; }

    /// <summary>The most revisions that a new watch had to catch up on.</summary>
    public long LongestCatchUp { get; private set; }

    /// <summary>The most bytes of values that a new watch had to catch up on.</summary>
    public long LargestCatchUp { get; private set; }

    public IEtcdConnection Connect(Func<bool> isCut) => new Connection(this, _generation, isCut);

    public void BreakConnections() => _generation += IsBehindProxy ? 0 : 1;

    public void Put(string key, string value, long lease = 0) => Write((key, value, lease));

    public void Write(params IEnumerable<(string Key, string? Value, long Lease)> writes)
    {
        RaftIndex++;
        History.Write(writes);
    }

    public void Delete(Func<EtcdHistory.Change, bool> match) =>
        Write([.. History.Keys.Values.Where(match).Select(static found => (found.Key, (string?)null, 0L))]);

    public void Grant(long lease, long ttlSeconds)
    {
        RaftIndex++;
        Leases.Add(lease, ttlSeconds);
    }

    public void Revoke(long lease)
    {
        Leases.Remove(lease);
        Delete(found => found.Lease == lease);
    }

    public void Compact(long revision)
    {
        RaftIndex++;
        Compacted = Math.Max(Compacted, revision);
    }

    public void ChangeUsers(params V3AuthChange[] changes) => Assert.All(changes, change => Assert.IsType<V3Result.Done>(
        new MvccCommandApplier(_users, leaseTtlSecondsMin: 1).Apply(new V3Command.AuthChange(change) { Caller = V3Identity.Leader })));

    /// <summary>Starts a new Raft log with the same IDs, from a snapshot at a revision.</summary>
    public void Restore(long revision)
    {
        Histories.Add(History.CopyUpTo(revision));
        (Term, RaftIndex) = (2, 4);
        Compacted = Math.Min(Compacted, revision);
        foreach (var key in History.Keys.Values.Where(static key => key.Lease != 0))
        {
            Leases.TryAdd(key.Lease, 60);
        }

        BreakConnections();
    }

    private bool Survives(EtcdHistory.Change change) =>
        change.Modified > Compacted || History.KeysAt(Compacted).GetValueOrDefault(change.Key) == change;

    private byte[] SaveSnapshot()
    {
        if (RecordedDatabase is { } recorded)
        {
            return [.. recorded, .. SHA256.HashData(recorded)];
        }

        var users = _users.Freeze();
        BucketSource[] buckets =
        [
            new(MvccBuckets.Keys, ReadKeys), new(MvccBuckets.Leases, ReadLeases), new(MvccBuckets.Meta, ReadMeta),
            .. new[] { MvccBuckets.Auth, MvccBuckets.Users, MvccBuckets.Roles }.Select(
                name => new BucketSource(name, visit => users.Read(name, visit))),
        ];
        var file = new ArrayBufferWriter<byte>();
        SnapshotBackend.Write(RaftIndex, BackendMembership.Empty, buckets, file);
        return [.. file.WrittenSpan, .. SHA256.HashData(file.WrittenSpan)];
    }

    private void ReadKeys(PairVisitor visit)
    {
        for (var revision = 2; revision <= History.Revision; revision++)
        {
            foreach (var (sub, change) in History.ChangesAt(revision).Index().Where(found => Survives(found.Item)))
            {
                var key = new RevisionKey(revision, sub, change.Value is null).WriteTo(new byte[RevisionKey.BytesMax]);
                visit(key, change.Encode(isStored: true));
            }
        }
    }

    private void ReadLeases(PairVisitor visit)
    {
        foreach (var (lease, ttlSeconds) in Leases)
        {
            var key = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(key, lease);
            var value = new ArrayBufferWriter<byte>();
            new ProtoWriter(value).Varint(field: 1, (ulong)lease);
            new ProtoWriter(value).Varint(field: 2, (ulong)ttlSeconds);
            visit(key, value.WrittenSpan);
        }
    }

    private void ReadMeta(PairVisitor visit)
    {
        if (_users.Auth.IsUsed)
        {
            visit(UsersMarker.Key, []);
        }

        if (Compacted > 0)
        {
            visit("finishedCompactRev"u8, new RevisionKey(Compacted, Sub: 0, IsTombstone: false).WriteTo(new byte[RevisionKey.BytesMax]));
        }
    }

    private sealed class Connection(FakeEtcd etcd, int generation, Func<bool> isCut) : IEtcdConnection
    {
        private bool _isClosed;

        public string Endpoint => etcd.Endpoint;

        public Task<EtcdHeader> ReadAsync(CancellationToken cancellationToken) =>
            RespondAsync(() => new EtcdHeader(etcd.Cluster, etcd.Term, etcd.History.Revision), cancellationToken);

        public Task<EtcdStatus> ReadStatusAsync(CancellationToken cancellationToken) =>
            RespondAsync(() => new EtcdStatus(etcd.RaftIndex, DbBytes: 100L << 20, UsedBytes: 100L << 20), cancellationToken);

        public Task<UsersVersion?> ReadUsersVersionAsync(UsersVersion? last, bool mayUseLog, CancellationToken cancellationToken) =>
            RespondAsync<UsersVersion?>(
                () => mayUseLog && etcd.LacksAuthStatus
                    ? throw new EtcdException("unknown method AuthStatus") { IsUnimplemented = true }
                    : new((long)etcd._users.Auth.Revision, etcd._users.Auth.IsEnabled),
                cancellationToken);

        public Task<bool?> HasV2KeysAsync(CancellationToken cancellationToken) => Task.FromResult(etcd.HasV2Keys);

        public Task<long> ReadGrantedTtlAsync(long lease, CancellationToken cancellationToken) =>
            RespondAsync(() => etcd.Leases.GetValueOrDefault(lease), cancellationToken);

        public async IAsyncEnumerable<ReadOnlyMemory<byte>> WatchAsync(
            long revision, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            RequireOpen();
            etcd.LongestCatchUp = Math.Max(etcd.LongestCatchUp, etcd.History.Revision - revision);
            etcd.LargestCatchUp = Math.Max(
                etcd.LargestCatchUp,
                Enumerable.Range((int)revision, (int)Math.Max(etcd.History.Revision - revision + 1, 0))
                    .SelectMany(later => etcd.History.ChangesAt(later)).Sum(static change => change.Value?.Length ?? 0L));
            while (true)
            {
                await Task.Delay(PollInterval, etcd._time, cancellationToken);
                RequireOpen();
                var message = new ArrayBufferWriter<byte>();
                if (revision < etcd.Compacted)
                {
                    new ProtoWriter(message).Varint(field: 5, (ulong)etcd.Compacted);
                }

                var last = Math.Min(etcd.History.Revision, revision + etcd.RevisionsPerResponse - 1);
                for (; revision >= etcd.Compacted && revision <= last; revision++)
                {
                    WriteEvents(message, etcd.History.ChangesAt(revision));
                }

                yield return message.WrittenMemory;
            }
        }

        public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadSnapshotAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            var file = await RespondAsync(etcd.SaveSnapshot, cancellationToken);
            etcd.Snapshots++;
            yield return file.AsMemory(0, 100);
            await Task.Delay(5 * PollInterval, etcd._time, cancellationToken);
            RequireOpen();
            yield return etcd.BreaksSnapshots ? throw new EtcdException("the stream was reset") : file.AsMemory(100);
        }

        public void Dispose() => _isClosed = true;

        private void WriteEvents(ArrayBufferWriter<byte> message, IReadOnlyList<EtcdHistory.Change> changes)
        {
            if (changes.Count > etcd.EventsMax)
            {
                throw new EtcdException("the message is too large") { NeedsSnapshot = true };
            }

            foreach (var change in changes.Where(change => change.Key != etcd.UnreportedKey && etcd.Survives(change)))
            {
                var encoded = new ArrayBufferWriter<byte>();
                new ProtoWriter(encoded).Bool(field: 1, change.Value is null);
                new ProtoWriter(encoded).Bytes(field: 2, change.Encode(isStored: false));
                new ProtoWriter(message).Bytes(field: 11, encoded.WrittenSpan);
            }
        }

        private async Task<T> RespondAsync<T>(Func<T> respond, CancellationToken cancellationToken)
        {
            await Task.Delay(PollInterval, etcd._time, cancellationToken);
            RequireOpen();
            return respond();
        }

        private void RequireOpen()
        {
            _isClosed |= etcd.IsDown || generation != etcd._generation || isCut();
            if (_isClosed)
            {
                throw new EtcdException($"{Endpoint}: connection refused");
            }
        }
    }
}
