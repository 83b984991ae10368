using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Cluster;
using Netcd.Server.Memory;
using Netcd.Store.V2;

namespace Netcd.Server.State;

/// <summary>The state machine's data: what a snapshot holds, what a follower is sent, and what a restart begins with.</summary>
/// <remarks>Driver thread only, except for reading <see cref="V2Store"/> and <see cref="V3Store"/>.</remarks>
internal sealed class AppliedState
{
    private readonly IBucketOwner[] _owners;
    private readonly V3StoreBuckets _v3;
    private readonly CarriedBuckets _carried;
    private readonly ClusterBuckets _cluster;

    /// <summary>Creates the state before the first entry.</summary>
    public AppliedState()
        : this(new V2Store(), keepsValues: true)
    {
    }

    private AppliedState(V2Store keys, bool keepsValues)
    {
        _v3 = new V3StoreBuckets(keepsValues);
        _carried = new CarriedBuckets(_v3.Store);
        _cluster = new ClusterBuckets(new ClusterState(keys));
        (V2Store, V3Store, _owners) = (keys, _v3.Store, [_v3, _cluster, _carried]);
    }

    /// <summary>The members, the cluster version and the downgrade.</summary>
    public ClusterState Cluster => _cluster.State;

    /// <summary>The v2 keys, users and roles.</summary>
    public V2Store V2Store { get; }

    /// <summary>The v3 keys, leases, alarms, users and roles.</summary>
    public MvccStore V3Store { get; }

    /// <inheritdoc cref="CarriedBuckets.HasInactiveUsers"/>
    public bool HasInactiveUsers => _carried.HasInactiveUsers;

    /// <summary>The last entry that the buckets included when they were loaded. They may be ahead of the v2 keys.</summary>
    public ulong ConsistentIndex { get; private set; }

    /// <summary>Loads the state, at a restart or from a leader's snapshot. Any thread.</summary>
    /// <param name="snapshotData">The v2 keys; null if there is no snapshot yet.</param>
    /// <param name="readBackend">Reads the buckets; null if there are none.</param>
    /// <param name="keepsValues">Whether the v3 values stay in memory. If not, call <see cref="Attach"/> before reading one.</param>
    /// <exception cref="Store.V2.Persistence.V2StoreFormatException">The snapshot's data is not a v2 store.</exception>
    /// <exception cref="MvccFormatException">The v3 keys in the backend are malformed.</exception>
    public static AppliedState Load(IEnumerable<ReadOnlyMemory<byte>>? snapshotData, BucketReader? readBackend, bool keepsValues = true)
    {
        var state = new AppliedState(snapshotData is null ? new V2Store() : V2Store.Load(snapshotData), keepsValues);
        var names = state._owners.SelectMany(static owner => owner.Buckets).Distinct();
        state.ConsistentIndex = readBackend?.Invoke(names, state.LoadKey, keepsValues ? null : state._v3.LoadHeader) ?? 0;
        Array.ForEach(state._owners, static owner => owner.FinishLoad());
        state.Cluster.Load(state._cluster.Loaded with { Index = state.ConsistentIndex });
        return state;
    }

    /// <summary>Lets the v3 store read its values from the file that it was loaded from.</summary>
    public void Attach(BackendStore file, MemoryBudget memory, ILogger logger) =>
        V3Store.Attach(new BackendValues(file, logger), memory.ValueCacheBytes);

    /// <summary>Returns the state of this moment, which can be written while the log goes on.</summary>
    public FrozenState Freeze() => new(V2Store.Freeze(), _owners);

    /// <summary>Replaces the state with a loaded one.</summary>
    public void Restore(AppliedState loaded)
    {
        if (loaded.V2Store.CurrentIndex < V2Store.CurrentIndex)
        {
            V2Store.Rebase(loaded.V2Store); // etcd 3.6 and later make the store anew for each snapshot.
        }
        else
        {
            V2Store.Restore(loaded.V2Store);
        }

        foreach (var (owner, replacement) in _owners.Zip(loaded._owners))
        {
            owner.Restore(replacement);
        }

        ConsistentIndex = loaded.ConsistentIndex;
    }

    private void LoadKey(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        foreach (var owner in _owners)
        {
            if (owner.TryLoad(bucket, key, value))
            {
                return;
            }
        }
    }
}
