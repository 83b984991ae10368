using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Store;

namespace Netcd.Server.State;

/// <summary>
/// All that the log has made of this member's data: what a snapshot holds, what a follower is sent, and what a restart begins
/// with.
/// </summary>
/// <remarks>Driver thread only, but for reading <see cref="Keys"/> and <see cref="Revisions"/>.</remarks>
/// <param name="keys">The keys of the v2 API.</param>
/// <param name="revisions">The keys of the v3 API.</param>
/// <param name="revisionsIndex">The last entry that the v3 keys include; they may be ahead of the v2 keys.</param>
internal sealed class AppliedState(KeyStore keys, RevisionStore revisions, ulong revisionsIndex)
{
    private ulong _revisionsIndex = revisionsIndex;

    /// <summary>The state before the first entry.</summary>
    public AppliedState()
        : this(new KeyStore(), new RevisionStore(), revisionsIndex: 0)
    {
    }

    /// <summary>The keys of the v2 API, with members, users and roles.</summary>
    public KeyStore Keys => keys;

    /// <summary>The keys of the v3 API; none at a member that does not serve it.</summary>
    public RevisionStore Revisions => revisions;

    /// <summary>The entry up to which <see cref="Revisions"/> had everything when it was read.</summary>
    public ulong RevisionsIndex => _revisionsIndex;

    /// <summary>Reads both stores, at a restart or from a leader's snapshot. Any thread.</summary>
    /// <param name="snapshotData">The v2 keys; null if there is no snapshot yet.</param>
    /// <param name="readBackend">Reads the v3 keys; null at a member that does not keep them.</param>
    /// <exception cref="Store.Persistence.StoreFormatException">The snapshot's data is not a v2 store.</exception>
    /// <exception cref="StoredFormatException">The v3 keys in the backend are malformed.</exception>
    public static AppliedState Load(IEnumerable<ReadOnlyMemory<byte>>? snapshotData, BucketReader? readBackend)
    {
        var keys = snapshotData is null ? new KeyStore() : KeyStore.Load(snapshotData);
        if (readBackend is null)
        {
            return new AppliedState(keys, new RevisionStore(), revisionsIndex: 0);
        }

        var loader = new RevisionLoader();
        var index = readBackend(RevisionLoader.Buckets, loader.Add);
        return new AppliedState(keys, loader.Finish(), index);
    }

    /// <summary>The state of this moment, which can be written while the log goes on.</summary>
    public FrozenState Freeze() => new(keys.Freeze(), revisions.Freeze());

    /// <summary>Takes the place of what is here.</summary>
    public void Restore(AppliedState loaded)
    {
        keys.Restore(loaded.Keys);
        revisions.Restore(loaded.Revisions);
        _revisionsIndex = loaded.RevisionsIndex;
    }
}
