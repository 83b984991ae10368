using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.State;

namespace Netcd.Server.Compatibility.Snapshotting;

/// <summary>
/// Finds the last entry that an etcd must neither replay nor be sent, so that a snapshot must cover it (decision 58). Driver thread only.
/// </summary>
internal sealed class ReplayBarrier(AppliedState state)
{
    private ClusterView _view = state.Cluster.View;
    private Version? _savedVersion;
    private volatile Version? _storageVersion;
    private ulong _index;
    private ulong _savedIndex;
    private ulong _lastV2Index;

    /// <summary>The index of that entry; 0 for none.</summary>
    public ulong Index
    {
        get
        {
            // While rollback to etcd is blocked, no etcd can use the directory anyway.
            if (_lastV2Index > _index && _view.Features.LacksV2 && !V2Rollback.IsClosed(state.V2Store))
            {
                _index = _lastV2Index;
            }

            return _index;
        }
    }

    public bool IsSaved => Index <= _savedIndex;

    /// <summary>The version of the etcd that can open the directory. Any thread.</summary>
    /// <remarks>It falls with the snapshot. It rises with the cluster version, unless a v2 entry would still be replayed.</remarks>
    public Version? StorageVersion => _storageVersion;

    /// <param name="index">The entry that was just applied.</param>
    /// <param name="v2">Its v2 command, or null.</param>
    public void OnApplied(ulong index, V2Command? v2)
    {
        if (v2 is not null)
        {
            _lastV2Index = index;
            _index = v2.Path == V2Rollback.Key ? index : _index; // etcd 3.5 would replay the record to another v2 index.
        }

        if (!ReferenceEquals(_view, state.Cluster.View))
        {
            _index = NeedsBarrier(_view, state.Cluster.View) ? index : _index;
            UpdateView();
        }
    }

    /// <summary>Call it when a snapshot is durable, and the WAL names it.</summary>
    public void OnSaved(ulong index, Version? version)
    {
        if (index >= _savedIndex)
        {
            (_savedIndex, _savedVersion) = (index, version);
            UpdateView();
        }
    }

    /// <summary>An etcd panics at a version above its own. It decides a further learner by its release and its flags.</summary>
    private bool NeedsBarrier(ClusterView before, ClusterView after) =>
        (before.Version != after.Version && (before.Features.HasStorageVersion || after.Features.HasStorageVersion))
        // etcd 3.6 can take over at 3.5, and may be upgraded before its first snapshot.
        || (before is { Version: not null, Features.AdmitsEtcd36: false } && after.Features.AdmitsEtcd36 && _lastV2Index > _savedIndex)
        || after.LearnerCount > Math.Max(before.LearnerCount, 1);

    private void UpdateView()
    {
        _view = state.Cluster.View;
        _storageVersion = _lastV2Index <= _savedIndex && _view.ParsedVersion > _savedVersion ? _view.ParsedVersion : _savedVersion;
    }
}
